package io.lograft.client.transport.queue;

import io.lograft.client.transport.Session;
import io.lograft.client.transport.group.Coordinator;
import io.lograft.model.Failure;
import io.lograft.proto.v1.QueueHeartbeatRequest;
import io.lograft.proto.v1.QueueServiceGrpc;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a worker on its queue's list of members. Leases do not depend on that, so a failure stops no work. For all
 * threads.
 */
final class WorkerHeartbeats {
    private static final Logger LOG = LoggerFactory.getLogger(WorkerHeartbeats.class);
    private static final long TIMEOUT_MS = 5_000;

    private final Session session;
    private final Coordinator coordinator;
    private final QueueHeartbeatRequest request;

    // Guarded by this.
    private CompletableFuture<?> underWay = CompletableFuture.completedFuture(null);
    private boolean hasLeft;

    WorkerHeartbeats(Session session, WorkerSettings settings) {
        this.session = session;
        this.coordinator = Coordinator.ofGroup(session, settings.queue());
        this.request = QueueHeartbeatRequest.newBuilder()
                .setQueue(settings.queue())
                .setMember(settings.member())
                .setClientId(settings.clientId())
                .addAllTopics(settings.topics())
                .build();
    }

    /** Completes with the failure of the first heartbeat, or with null. Heartbeats go on until {@link #leave}. */
    synchronized CompletableFuture<Failure> beat(long timeoutMs) {
        if (hasLeft) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Failure> done = coordinator
                .ask(QueueServiceGrpc.getQueueHeartbeatMethod(), request, timeoutMs)
                .thenApply(reply -> {
                    if (reply.failure() != null) {
                        LOG.debug("a heartbeat for queue {} failed: {}", request.getQueue(), reply.failure());
                    }
                    long delayMs = reply.failure() == null ? reply.answer().getIntervalMs() : TIMEOUT_MS;
                    session.loop().schedule(() -> beat(TIMEOUT_MS), delayMs);
                    return reply.failure();
                });
        underWay = done;
        return done;
    }

    /** Waits for the heartbeat under way, which would otherwise join again. If this fails, the session times out. */
    synchronized CompletableFuture<?> leave() {
        hasLeft = true;
        return underWay.thenCompose(done -> coordinator.ask(
                QueueServiceGrpc.getQueueHeartbeatMethod(),
                request.toBuilder().setLeave(true).build(),
                TIMEOUT_MS));
    }
}
