package io.lograft.broker.service.offset;

import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.replica.FetchVerdict;
import io.lograft.broker.service.Leaderships;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import java.util.Optional;

/** The answer to an {@link OffsetQuestion}. */
public sealed interface OffsetFinding {
    /** Stands for an offset or a timestamp that there is not. */
    long NONE = -1;

    /**
     * The offset.
     *
     * @param offset {@link #NONE} where no record fits to the question
     * @param timestampMs of its record where that was looked at, else {@link #NONE}
     * @param leaderEpoch of the leader that answers
     * @param offsetEpoch the leader epoch that the offset belongs to: that of its record, or of the leader that will
     *     write it. For the end of an epoch it is the epoch that ends there, and -1 without an offset
     * @param ageMs how long ago its record got its timestamp, for a question for an age
     * @param sequence of its record, for a question for a producer; 0 where none is remembered
     */
    record Found(long offset, long timestampMs, int leaderEpoch, int offsetEpoch, long ageMs, long sequence)
            implements OffsetFinding {
        static Found nothing(int leaderEpoch) {
            return new Found(NONE, NONE, leaderEpoch, -1, 0, 0);
        }

        static Found at(long offset, long timestampMs, PartitionLog log, int leaderEpoch) {
            int written = log.epochAt(offset);
            return new Found(offset, timestampMs, leaderEpoch, written < 0 ? leaderEpoch : written, 0, 0);
        }

        Found withAge(long ms) {
            return new Found(offset, timestampMs, leaderEpoch, offsetEpoch, ms, sequence);
        }

        Found withSequence(long number) {
            return new Found(offset, timestampMs, leaderEpoch, offsetEpoch, ageMs, number);
        }
    }

    /** There is no answer here now. */
    record Refused(ErrorCode code, String message, Optional<BrokerId> leader, int leaderEpoch)
            implements OffsetFinding {
        static Refused of(ErrorCode code, String message) {
            return new Refused(code, message, Optional.empty(), -1);
        }

        static Refused of(Leaderships.Absence absence) {
            return new Refused(absence.code(), absence.message(), absence.leader(), absence.leaderEpoch());
        }

        static Refused of(FetchVerdict.Refused verdict) {
            return new Refused(verdict.code(), verdict.message(), verdict.leader(), verdict.leaderEpoch());
        }
    }
}
