package io.lograft.broker.app.config;

import io.lograft.broker.app.schema.HttpRegistry;
import io.lograft.broker.schema.RecordDecoder;
import java.util.List;
import java.util.Optional;

/**
 * The settings of this broker's place and role, and those that concern only operators.
 *
 * @param rack empty for none
 * @param readsFromFollowers consumers may read from a follower in their rack
 * @param consoleHosts further names under which the console answers without TLS
 * @param takesRemoteChanges the console takes changes from other machines without a sign-in
 * @param isControllerOnly this node gets no replicas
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
        Optional<HttpRegistry> schemaRegistry) {
    /** A decoded record takes many times its size, in the memory of a broker that has other work. */
    private static final int DECODED_BYTES_MAX = 1 << 20;

    /** Creates a decoder for the console, with a cache of its own. */
    public RecordDecoder decoder() {
        return schemaRegistry
                .map(registry -> registry.decoder(DECODED_BYTES_MAX))
                .orElseGet(RecordDecoder::withoutRegistry);
    }
}
