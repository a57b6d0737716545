package io.lograft.broker.mirror.runtime;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.mirror.MirrorFailures;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.control.BrokerSettings;
import io.lograft.metadata.control.ConfiguredTopicDefaults;
import io.lograft.metadata.image.ClusterImage;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.LongSupplier;

/**
 * Gives a mirror's threads access to the source cluster that they copy from, and to the local cluster that they copy
 * to. Thread-safe.
 */
public record MirrorContext(
        MirrorSourceClientFactory sources,
        MirrorTargetMetadataClient metadata,
        MirrorTargetLogs logs,
        MirrorTargetClusterClient peers,
        MirrorTargetAccessControl access,
        Settings settings,
        Clock clock,
        LongSupplier random) {

    /**
     * The broker settings that mirrors use.
     *
     * @param newTopicSettings the settings that every new topic of this cluster gets
     * @param fetchBytesMax the memory limit, shared by all mirrors, for records that are requested from a source and
     *     not yet committed here
     * @param broker all settings of this broker, which a check compares with the source's
     */
    public record Settings(
            ConfiguredTopicDefaults topics,
            Map<String, String> newTopicSettings,
            Duration topicsInterval,
            Duration offsetsInterval,
            Duration deletionDelay,
            Duration offsetsRetention,
            long fetchBytesMax,
            BrokerSettings broker) {}

    ClusterImage image() {
        return metadata.image();
    }

    /** Returns for how long a hold may delay a deletion, or 0 if there are no holds. */
    long deletionDelayMs() {
        return settings.deletionDelay().toMillis();
    }

    /** A loop that is not started yet, with a connection of its own to the mirror's source. */
    MirrorLoop loop(String kind, Mirror mirror, MirrorLoop.Work work) {
        return new MirrorLoop(kind + " " + mirror.name(), () -> sources.connect(mirror.source()), work);
    }

    /** Waits on the thread of a request, and throws the future's {@link RequestFailedException}. */
    static <T> T await(CompletableFuture<T> future) {
        try {
            return future.join();
        } catch (CompletionException failed) {
            throw MirrorFailures.of(failed);
        }
    }
}
