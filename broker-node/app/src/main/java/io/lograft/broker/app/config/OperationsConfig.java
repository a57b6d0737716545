package io.lograft.broker.app.config;

import io.lograft.broker.app.schema.ExternalRegistryAddress;
import java.util.List;
import java.util.Optional;

/**
 * The broker's operational configuration: its rack, role, logging, web console and external schema registry.
 *
 * @param rack empty for none
 * @param readsFromFollowers true if consumers may read from a follower in their rack
 * @param consoleHosts further host names under which the console is served without TLS
 * @param takesRemoteChanges true if the console accepts changes from other machines without authentication
 * @param isControllerOnly true if this node gets no replicas
 * @param deletesTopics false if no topic may be deleted
 * @param replicasMax how many replicas this broker may be given
 */
public record OperationsConfig(
        String rack,
        boolean readsFromFollowers,
        String loggingLevel,
        String loggingFormat,
        boolean hasConsole,
        List<String> consoleHosts,
        boolean takesRemoteChanges,
        boolean isControllerOnly,
        boolean deletesTopics,
        int replicasMax,
        Optional<ExternalRegistryAddress> schemaRegistry) {}
