package io.lograft.broker.service;

import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Submits a client's metadata change, and delays the reply until the other live brokers have applied it too. The client
 * can then use a new topic, user or queue on any broker. Thread-safe.
 */
public record MetadataPropagationSubmitter(
        TimedMetadataCommandSubmitter controller,
        long timeoutMsDefault,
        BrokerId self,
        Supplier<ClusterImage> image,
        Peers peers)
        implements MetadataCommandSubmitter, TimedMetadataCommandSubmitter {
    /** A broker that hangs holds up each change for this long, until it is fenced. */
    static final long PROPAGATION_MS_MAX = 1_000;

    /** The other brokers. */
    public interface Peers {
        /** Completes when the broker's metadata have this index, or fails within the time. */
        CompletableFuture<?> whenCaughtUp(BrokerId broker, long index, long timeoutMs);
    }

    @Override
    public CompletableFuture<MetadataCommandReply> submit(MetadataCommand command) {
        return submit(command, timeoutMsDefault);
    }

    @Override
    public CompletableFuture<MetadataCommandReply> submit(MetadataCommand command, long timeoutMs) {
        long startNs = System.nanoTime();
        return controller.submit(command, timeoutMs).thenCompose(reply -> {
            // Half of the time that is left, so that the client still gets the answer.
            long waitMs = Math.min(
                    PROPAGATION_MS_MAX, (timeoutMs - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs)) / 2);
            if (!reply.isOk() || waitMs <= 0) {
                return CompletableFuture.completedFuture(reply);
            }
            // The change is made, whether or not a broker is late, down, or too old to be asked.
            return awaitPropagation(waitMs).handle((done, failure) -> reply);
        });
    }

    private CompletableFuture<Void> awaitPropagation(long waitMs) {
        ClusterImage now = image.get();
        return CompletableFuture.allOf(now.brokers().values().stream()
                .filter(broker -> broker.isLive() && !broker.id().equals(self))
                .map(broker -> peers.whenCaughtUp(broker.id(), now.index(), waitMs))
                .toArray(CompletableFuture[]::new));
    }
}
