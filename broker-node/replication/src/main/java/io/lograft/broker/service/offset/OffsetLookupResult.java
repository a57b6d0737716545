package io.lograft.broker.service.offset;

import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.replica.FetchDecision;
import io.lograft.broker.service.PartitionLeaderLookup;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.FailedResult;
import io.lograft.model.Failure;
import java.util.Optional;

/** The result of an {@link OffsetLookupQuery}: an offset or a refusal. */
public sealed interface OffsetLookupResult {
    /** The value for a missing offset or timestamp. */
    long NONE = -1;

    /**
     * A successful lookup.
     *
     * @param offset {@link #NONE} if no record matches the query
     * @param timestampMs the record's timestamp if it was read, else {@link #NONE}
     * @param leaderEpoch the epoch of the responding leader
     * @param offsetEpoch the leader epoch of the record, or of the leader that will write it. For an epoch's end
     *     offset, it is the epoch that ends there. It is -1 without an offset.
     * @param ageMs the record's age, for an age query
     * @param sequence the record's sequence, for a producer query; 0 if none is known
     */
    record Found(long offset, long timestampMs, int leaderEpoch, int offsetEpoch, long ageMs, long sequence)
            implements OffsetLookupResult {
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

    /** This broker cannot serve the query now. */
    record Refused(Failure failure, Optional<BrokerId> leader, int leaderEpoch)
            implements OffsetLookupResult, FailedResult {
        public Refused(ErrorCode code, String message, Optional<BrokerId> leader, int leaderEpoch) {
            this(new Failure(code, message), leader, leaderEpoch);
        }

        static Refused of(ErrorCode code, String message) {
            return new Refused(code, message, Optional.empty(), -1);
        }

        static Refused of(PartitionLeaderLookup.NotLeaderError notLeader) {
            return new Refused(notLeader.code(), notLeader.message(), notLeader.leader(), notLeader.leaderEpoch());
        }

        static Refused of(FetchDecision.Refused verdict) {
            return new Refused(verdict.code(), verdict.message(), verdict.leader(), verdict.leaderEpoch());
        }
    }
}
