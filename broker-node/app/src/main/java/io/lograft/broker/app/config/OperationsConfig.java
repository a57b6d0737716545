package io.lograft.broker.app.config;

import io.lograft.broker.app.schema.SchemaRegistryHttpClient;
import io.lograft.broker.schema.SchemaRecordDecoder;
import io.lograft.client.Lograft;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The broker's operational configuration: its rack, role, logging, web console and external schema registry.
 *
 * @param rack empty for none
 * @param readsFromFollowers true if consumers may read from a follower in their rack
 * @param consoleHosts further host names under which the console is served without TLS
 * @param takesRemoteChanges true if the console accepts changes from other machines without authentication
 * @param isControllerOnly true if this node gets no replicas
 * @param deletesTopics false if no topic may be deleted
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
        Optional<SchemaRegistryHttpClient> schemaRegistry) {
    /** A decoded record takes many times its size, in the memory of a broker that has other work. */
    private static final int DECODED_BYTES_MAX = 1 << 20;

    /**
     * Returns the factory of the console's record decoders. With an external registry, all users share one cache. The
     * built-in registry authorizes each user, so nothing is shared.
     */
    public Function<Lograft, SchemaRecordDecoder> decoders() {
        Optional<SchemaRecordDecoder> shared = schemaRegistry.map(registry -> registry.decoder(DECODED_BYTES_MAX));
        return cluster -> shared.orElseGet(
                () -> SchemaRecordDecoder.builtIn(cluster.admin().schemas(), DECODED_BYTES_MAX));
    }
}
