package io.lograft.broker.gateway;

import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.Failure;
import io.lograft.proto.v1.SubscribeRequest;
import io.lograft.proto.v1.SubscribeResponse;
import io.lograft.wire.ErrorCodes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Commits a client's offsets for one gRPC Subscribe stream, on which the broker runs a consumer on the client's behalf.
 * The commits' results go back to the client in request order. If too many commits are in flight, a new commit waits
 * for the oldest. Owned by: the stream's thread.
 */
final class SubscribeStreamOffsetCommitter {
    private static final int IN_FLIGHT_MAX = 64;
    private static final long WAIT_MS_MAX = 9_000;
    private static final Failure TIMED_OUT = ErrorCodes.failure(
            ErrorCode.REQUEST_TIMED_OUT, "the coordinator did not answer the commit for " + WAIT_MS_MAX + " ms");

    private final SimpleApiSubscribeSession session;
    private final SubscribeStreamReader reader;
    private final ArrayDeque<Commit> inFlight = new ArrayDeque<>();

    /** One commit with its outcome, and the positions that were refused before it was sent. */
    private record Commit(
            List<SubscribeRequest.Position> positions,
            Map<SubscribeRequest.Position, Failure> refused,
            CompletableFuture<Failure> outcome) {}

    SubscribeStreamOffsetCommitter(SimpleApiSubscribeSession session, SubscribeStreamReader reader) {
        this.session = session;
        this.reader = reader;
    }

    /** Commits the positions to the group, except those that are invalid or not assigned to this client. */
    void commit(SubscribeRequest.Commit request, Predicate<TopicPartition> isAssigned) {
        if (inFlight.size() >= IN_FLIGHT_MAX) {
            await(inFlight.peek());
            sendDone();
        }
        Map<SubscribeRequest.Position, Failure> refused = new HashMap<>();
        Map<TopicPartition, Long> offsets = new HashMap<>();
        for (SubscribeRequest.Position position : request.getPositionsList()) {
            String fault = SubscribeRequestValidator.fault(position);
            if (fault != null) {
                refused.put(position, ErrorCodes.failure(ErrorCode.INVALID_REQUEST, fault));
                continue;
            }
            TopicPartition partition = new TopicPartition(position.getTopic(), position.getPartition());
            if (isAssigned.test(partition)) {
                offsets.put(partition, position.getOffset());
            } else {
                refused.put(position, SimpleApiRecordConverter.notAssigned(partition));
            }
        }
        CompletableFuture<Failure> outcome =
                offsets.isEmpty() ? CompletableFuture.completedFuture(null) : reader.commit(offsets);
        outcome.whenComplete((failure, broken) -> session.wake());
        inFlight.add(new Commit(request.getPositionsList(), refused, outcome));
    }

    /** Sends the results of completed commits, in order. */
    void sendDone() {
        while (!inFlight.isEmpty() && inFlight.peek().outcome().isDone()) {
            Commit done = inFlight.poll();
            Failure failure = done.outcome().getNow(null);
            SubscribeResponse.Builder response = SubscribeResponse.newBuilder();
            for (SubscribeRequest.Position position : done.positions()) {
                SubscribeResponse.CommitResult.Builder result = SubscribeResponse.CommitResult.newBuilder()
                        .setTopic(position.getTopic())
                        .setPartition(position.getPartition())
                        .setOffset(position.getOffset());
                Failure own = done.refused().getOrDefault(position, failure);
                if (own != null) {
                    result.setFailure(own);
                }
                response.addCommitted(result);
            }
            session.send(response.build());
        }
    }

    /** Waits for all commits in flight, and sends their results. */
    void awaitAll() {
        new ArrayList<>(inFlight).forEach(SubscribeStreamOffsetCommitter::await);
        sendDone();
    }

    private static void await(Commit commit) {
        commit.outcome()
                .completeOnTimeout(TIMED_OUT, WAIT_MS_MAX, TimeUnit.MILLISECONDS)
                .join();
    }
}
