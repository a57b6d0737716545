package io.lograft.broker.replica;

import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.FailedResult;
import io.lograft.model.Failure;
import io.lograft.record.RecordFault;
import java.util.List;
import java.util.Optional;

/** The result of producing one batch to a partition: an acknowledgement or a refusal. */
public sealed interface ProduceOutcome {

    /**
     * The batch is acknowledged as its {@link RequiredAcks} ask.
     *
     * @param baseOffset offset of the first record
     * @param leaderEpoch epoch of the leader that answers
     * @param logStartOffset first offset kept
     * @param replicasHolding how many replicas have the batch, as far as the leader knows
     * @param replicasFlushed how many of them have fsynced it
     * @param duplicate true for the recognised retry of a batch that is in the log already
     */
    record Acknowledged(
            long baseOffset,
            int leaderEpoch,
            long logStartOffset,
            int replicasHolding,
            int replicasFlushed,
            boolean duplicate)
            implements ProduceOutcome {}

    /**
     * The batch is not acknowledged.
     *
     * @param leader the leader, as far as this replica knows; empty while there is none
     * @param leaderEpoch epoch of that leader
     * @param records those that are at fault; empty if the refusal is about the whole batch
     */
    record Refused(Failure failure, Optional<BrokerId> leader, int leaderEpoch, List<RecordFault> records)
            implements ProduceOutcome, FailedResult {
        /** A refusal that blames no record. */
        public Refused(ErrorCode code, String message, Optional<BrokerId> leader, int leaderEpoch) {
            this(new Failure(code, message), leader, leaderEpoch, List.of());
        }

        /** A refusal that names no leader. */
        public Refused(ErrorCode code, String message) {
            this(new Failure(code, message));
        }

        /** A refusal that names no leader. */
        public Refused(Failure failure) {
            this(failure, Optional.empty(), -1, List.of());
        }
    }
}
