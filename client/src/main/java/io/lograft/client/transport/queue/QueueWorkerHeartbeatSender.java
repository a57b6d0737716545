package io.lograft.client.transport.queue;

import io.lograft.client.transport.Session;
import io.lograft.client.transport.group.CoordinatorClient;
import io.lograft.model.Failure;
import io.lograft.proto.v1.QueueHeartbeatRequest;
import io.lograft.proto.v1.QueueServiceGrpc;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the heartbeats that keep a consumer (worker) in the member list of its queue. A consumer can hold records
 * without being a member, so a failed heartbeat stops no work. Thread-safe.
 */
final class QueueWorkerHeartbeatSender {
    private static final Logger LOG = LoggerFactory.getLogger(QueueWorkerHeartbeatSender.class);
    private static final long TIMEOUT_MS = 5_000;

    private final Session session;
    private final CoordinatorClient coordinator;
    private final QueueHeartbeatRequest request;

    // Guarded by this.
    private CompletableFuture<?> inFlight = CompletableFuture.completedFuture(null);
    private boolean hasLeft;

    QueueWorkerHeartbeatSender(Session session, ClientQueueWorkerSettings settings) {
        this.session = session;
        this.coordinator = CoordinatorClient.ofGroup(session, settings.queue());
        this.request = QueueHeartbeatRequest.newBuilder()
                .setQueue(settings.queue())
                .setMember(settings.member())
                .setClientId(settings.clientId())
                .addAllTopics(settings.topics())
                .build();
    }

    /** Starts heartbeats, which continue until {@link #leave}. Completes with the first one's failure, or with null. */
    synchronized CompletableFuture<Failure> beat(long timeoutMs) {
        if (hasLeft) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Failure> done = coordinator
                .callWithRetries(QueueServiceGrpc.getQueueHeartbeatMethod(), request, timeoutMs)
                .thenApply(reply -> {
                    if (reply.failure() != null) {
                        LOG.debug("a heartbeat for queue {} failed: {}", request.getQueue(), reply.failure());
                    }
                    long delayMs = reply.failure() == null ? reply.response().getIntervalMs() : TIMEOUT_MS;
                    session.loop().schedule(() -> beat(TIMEOUT_MS), delayMs);
                    return reply.failure();
                });
        inFlight = done;
        return done;
    }

    /**
     * Leaves the queue after any heartbeat in flight, which would otherwise rejoin. If this fails, the session times
     * out.
     */
    synchronized CompletableFuture<?> leave() {
        hasLeft = true;
        return inFlight.thenCompose(done -> coordinator.callWithRetries(
                QueueServiceGrpc.getQueueHeartbeatMethod(),
                request.toBuilder().setLeave(true).build(),
                TIMEOUT_MS));
    }
}
