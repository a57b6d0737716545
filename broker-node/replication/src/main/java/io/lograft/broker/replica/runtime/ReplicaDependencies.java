package io.lograft.broker.replica.runtime;

import io.lograft.broker.log.CorruptLogException;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.replica.transport.FollowerToLeaderStreams;
import io.lograft.broker.replica.transport.ReplicationServer;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.util.concurrent.Executor;

/**
 * The broker components that a replica's runtime uses besides its log.
 *
 * @param followers the replication streams from followers
 * @param leaders the replication streams to leaders
 * @param threads the I/O threads of the replica's disk
 * @param diskBudget the free space of the replica's disk
 */
public record ReplicaDependencies(
        ReplicationServer followers,
        FollowerToLeaderStreams leaders,
        ReplicaControllerPort proposals,
        DiskThreads threads,
        StorageFailures failures,
        DiskSpaceBudget diskBudget,
        BrokerMetrics metrics,
        TransactionCoordinatorPort coordinators) {

    /** Where flush rounds run. */
    Executor flushThreads() {
        return threads.flushes();
    }

    /** Takes reports of failed files. Any thread. */
    public interface StorageFailures {
        /** The directory has failed, and is not used again. */
        void failed(String what, IOException cause);

        /** Reports that one replica's files are corrupt or unusable, while the rest of the directory is intact. */
        void damaged(PartitionId partition, TopicPartition name, IOException damage);

        /** Reports that a shortage has cut an operation short, so that the replica has to be opened again. Its files are sound. */
        default void interrupted(PartitionId partition, TopicPartition name, IOException shortage) {}

        /** Reports a failed file operation as an interrupted or damaged replica, or as a failed directory, depending on its cause. */
        default void report(PartitionId partition, TopicPartition name, IOException failure) {
            if (DiskFault.of(failure) == DiskFault.SHORTAGE) {
                interrupted(partition, name, failure);
            } else if (isOfOneReplica(failure)) {
                damaged(partition, name, failure);
            } else {
                failed(name.toString(), failure);
            }
        }

        /** Reports a failed read that will be retried. By default this calls {@link #report}. */
        default void readFailed(PartitionId partition, TopicPartition name, IOException failure) {
            report(partition, name, failure);
        }

        /** Reports that a running replica has known damage. It repeats this every second. */
        default void stillDamaged(PartitionId partition) {}

        /** Reports that a replica keeps expired tombstones until the others are compacted up to this offset. */
        default void tombstonesWait(PartitionId partition, long offset) {}

        /** Reports that a running replica has set its old segments aside. They must be deleted once no replica needs them. */
        default void logSetAside() {}

        /** Returns true if the failure affects only one replica, not the whole directory. */
        static boolean isOfOneReplica(IOException failure) {
            DiskFault fault = DiskFault.of(failure);
            return fault == DiskFault.FILE || (failure instanceof CorruptLogException && fault != DiskFault.SHORTAGE);
        }
    }
}
