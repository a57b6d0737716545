package io.lograft.broker.replica;

import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.FailedResult;
import io.lograft.model.Failure;
import io.lograft.model.Isolation;
import java.util.Optional;

/** A replica's decision on a fetch or an end-offset request: the readable range, or an error. */
public sealed interface FetchDecision {

    /**
     * Committed records from the offset asked for up to {@code highWatermark} (exclusive) may be read. Where the offset
     * is not below it, there is nothing to read yet: wait for {@link ReplicaEffect.HighWatermarkChanged}.
     */
    record Committed(long highWatermark, long logStartOffset, int leaderEpoch, long lastStableOffset)
            implements FetchDecision {

        /** Returns the exclusive end of the readable range at this isolation level. */
        public long end(Isolation isolation) {
            return isolation == Isolation.COMMITTED ? lastStableOffset : highWatermark;
        }
    }

    /**
     * Nothing may be read.
     *
     * @param failure the error. Only OFFSET_OUT_OF_RANGE above the log end must be confirmed by a metadata barrier before
     *     it is returned, because the leader may have been deposed without knowing it.
     * @param divergedAt with LOG_TRUNCATED, the first offset that differs from what the client read; else -1
     */
    record Refused(
            Failure failure,
            Optional<BrokerId> leader,
            int leaderEpoch,
            long logStartOffset,
            long logEndOffset,
            long divergedAt)
            implements FetchDecision, FailedResult {
        public Refused {
            if (failure.code() == ErrorCode.LOG_TRUNCATED && divergedAt >= 0) {
                failure = failure.withDetail(Failure.DIVERGING_OFFSET, divergedAt);
            }
        }

        public Refused(
                ErrorCode code,
                String message,
                Optional<BrokerId> leader,
                int leaderEpoch,
                long logStartOffset,
                long logEndOffset,
                long divergedAt) {
            this(
                    new Failure(code, String.valueOf(message)),
                    leader,
                    leaderEpoch,
                    logStartOffset,
                    logEndOffset,
                    divergedAt);
        }
    }
}
