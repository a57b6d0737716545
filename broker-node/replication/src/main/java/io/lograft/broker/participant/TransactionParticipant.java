package io.lograft.broker.participant;

import io.lograft.model.PartitionId;

/**
 * A partition or consumer group that a transaction writes to, and that therefore receives its commit or abort marker.
 */
public sealed interface TransactionParticipant {

    record Partition(PartitionId id) implements TransactionParticipant {
        @Override
        public String toString() {
            return "partition " + id;
        }
    }

    /** A group whose offsets the transaction commits. */
    record Group(String groupId) implements TransactionParticipant {
        @Override
        public String toString() {
            return "group '" + groupId + "'";
        }
    }
}
