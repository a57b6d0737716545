package io.lograft.broker.app.config;

import io.lograft.broker.app.schema.HttpRegistry;
import io.lograft.broker.schema.RecordDecoder;
import io.lograft.client.Lograft;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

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

    /**
     * Gives the console a decoder for a user's client. Another registry has one cache for all users. The built-in one
     * checks each user's rights, so they share nothing.
     */
    public Function<Lograft, RecordDecoder> decoders() {
        Optional<RecordDecoder> shared = schemaRegistry.map(registry -> registry.decoder(DECODED_BYTES_MAX));
        return cluster ->
                shared.orElseGet(() -> RecordDecoder.builtIn(cluster.admin().schemas(), DECODED_BYTES_MAX));
    }
}
