package io.lograft.broker.gateway.queue;

import io.lograft.client.LograftException;
import io.lograft.client.queue.DeliveryOutcome;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.SettleOneRequest;
import io.lograft.proto.v1.WorkRequest;
import java.time.Duration;
import java.util.List;

/**
 * Validates, on the broker, the queue requests of the simple API. An invalid request causes an exception with
 * INVALID_REQUEST. Does no I/O.
 */
final class SimpleApiQueueRequestValidator {
    private static final int TOPICS_MAX = 1_000;

    private SimpleApiQueueRequestValidator() {}

    static void checkQueue(String queue, List<String> topics) {
        check(!queue.isEmpty(), "queue is missing");
        check(topics.size() <= TOPICS_MAX, topics.size() + " topics are more than " + TOPICS_MAX);
    }

    static DeliveryOutcome outcome(WorkRequest.Settle settle) {
        check(settle.getPauseMs() >= 0, "pause_ms " + settle.getPauseMs() + " is negative");
        return switch (settle.getAction()) {
            case WORK_ACTION_ACK -> DeliveryOutcome.ACK;
            case WORK_ACTION_RETRY ->
                settle.hasPauseMs()
                        ? DeliveryOutcome.retryAfter(Duration.ofMillis(settle.getPauseMs()), settle.getReason())
                        : DeliveryOutcome.retry(settle.getReason());
            case WORK_ACTION_REJECT -> DeliveryOutcome.reject(settle.getReason());
            case WORK_ACTION_RENEW -> DeliveryOutcome.RENEW;
            case WORK_ACTION_UNTRIED -> DeliveryOutcome.RELEASE;
            case WORK_ACTION_UNSPECIFIED, UNRECOGNIZED ->
                throw new LograftException(ErrorCode.INVALID_REQUEST, "a settlement has no action");
        };
    }

    static DeliveryOutcome outcome(SettleOneRequest request) {
        WorkRequest.Settle.Builder settle = WorkRequest.Settle.newBuilder()
                .setActionValue(request.getActionValue())
                .setReason(request.getReason());
        return outcome((request.hasPauseMs() ? settle.setPauseMs(request.getPauseMs()) : settle).build());
    }

    static void check(boolean isFine, String fault) {
        if (!isFine) {
            throw new LograftException(ErrorCode.INVALID_REQUEST, fault);
        }
    }
}
