package io.lograft.client.core;

import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** The retry policies of SDK calls. Each has a timeout for the first attempt, and the errors that are retried. */
public enum ClientRetryPolicy {
    /** A topic, partition or broker that one broker does not know is unknown to the others too. */
    ANY_BROKER(5_000, retriableBut(ErrorCode.UNKNOWN_TOPIC, ErrorCode.UNKNOWN_PARTITION, ErrorCode.UNKNOWN_BROKER)),

    /**
     * The retry rule for long-running changes. An attempt has no timeout of its own. It is retried only if it had no
     * effect or the connection broke; after any other failure, the broker has already tried for long enough.
     */
    LONG_CHANGE(
            Long.MAX_VALUE,
            Set.of(ErrorCode.UNAVAILABLE, ErrorCode.BUSY, ErrorCode.NOT_CONTROLLER, ErrorCode.CONTROLLER_UNAVAILABLE)
                    ::contains),

    /** An operator waits neither for a missing topic nor for a rebalance, which may last long. */
    GROUP_OPERATOR(
            5_000, retriableBut(ErrorCode.UNKNOWN_TOPIC, ErrorCode.UNKNOWN_PARTITION, ErrorCode.REBALANCE_IN_PROGRESS)),

    /** An attempt lasts longer than a coordinator holds a request of a producer or a worker. */
    HELD_BY_COORDINATOR(8_000, ErrorCode::isRetriable),

    /** Offsets of partitions that are taken to exist, even if a leader does not know them yet. */
    OFFSETS(3_000, ErrorCode::isRetriable),

    /** Offsets of partitions that may have been deleted. */
    OFFSETS_IF_PRESENT(3_000, retriableBut(ErrorCode.UNKNOWN_TOPIC, ErrorCode.UNKNOWN_PARTITION)),

    /** A command or settlement is not sent again while a queue's leader may still carry it out, and count it. */
    QUEUE_CHANGE(Long.MAX_VALUE, ErrorCode::isRetriable),

    /** No retries. The caller handles a failure. */
    ONCE(Long.MAX_VALUE, code -> false);

    private final long firstAttemptMs;

    @SuppressWarnings("ImmutableEnumChecker") // The predicates have no state.
    private final Predicate<ErrorCode> repeats;

    ClientRetryPolicy(long firstAttemptMs, Predicate<ErrorCode> repeats) {
        this.firstAttemptMs = firstAttemptMs;
        this.repeats = repeats;
    }

    private static Predicate<ErrorCode> retriableBut(ErrorCode... lasting) {
        return code -> code.isRetriable() && !List.of(lasting).contains(code);
    }

    long firstAttemptMs() {
        return firstAttemptMs;
    }

    /** Returns true if each attempt has its own timeout, so that the call has time left for a retry. */
    public boolean cutsAttemptsShort() {
        return firstAttemptMs != Long.MAX_VALUE;
    }

    public boolean repeatsAfter(Failure failure) {
        return repeats.test(failure.code());
    }
}
