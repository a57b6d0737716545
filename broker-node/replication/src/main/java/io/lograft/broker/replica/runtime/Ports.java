package io.lograft.broker.replica.runtime;

import io.lograft.broker.log.CorruptLogException;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.replica.transport.LeaderConnections;
import io.lograft.broker.replica.transport.ReplicationServer;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.util.concurrent.Executor;

/**
 * The parts of the broker that a partition's runtime uses besides its log.
 *
 * @param followers streams from followers
 * @param leaders streams to leaders
 * @param threads of the disk that the logs are on
 * @param diskBudget of the disk that the logs are on
 */
public record Ports(
        ReplicationServer followers,
        LeaderConnections leaders,
        ClusterProposals proposals,
        DiskThreads threads,
        StorageFailures failures,
        DiskBudget diskBudget,
        BrokerMetrics metrics,
        CoordinatorPort coordinators) {

    /** For replicas that take no transactions. */
    public Ports(
            ReplicationServer followers,
            LeaderConnections leaders,
            ClusterProposals proposals,
            Executor flushThreads,
            StorageFailures failures,
            DiskBudget diskBudget,
            BrokerMetrics metrics) {
        this(
                followers,
                leaders,
                proposals,
                DiskThreads.sharing(flushThreads),
                failures,
                diskBudget,
                metrics,
                new CoordinatorPort());
    }

    /** Where flush rounds run. */
    Executor flushThreads() {
        return threads.flushes();
    }

    /** Takes reports of failed files. Any thread. */
    public interface StorageFailures {
        /** The directory has failed, and is not used again. */
        void failed(String what, IOException cause);

        /**
         * The files of one replica hold something else than what was written, or cannot be used; all else in the
         * directory is sound.
         */
        void damaged(PartitionId partition, TopicPartition name, IOException damage);

        /** An operation on a replica's files failed: tells of the replica or of the directory, whichever it is. */
        default void report(PartitionId partition, TopicPartition name, IOException failure) {
            if (isOfOneReplica(failure)) {
                damaged(partition, name, failure);
            } else {
                failed(name.toString(), failure);
            }
        }

        /** The same for a read that is repeated later. */
        default void readFailed(PartitionId partition, TopicPartition name, IOException failure) {
            report(partition, name, failure);
        }

        /** True where the other replicas of the directory go on. */
        static boolean isOfOneReplica(IOException failure) {
            return failure instanceof CorruptLogException || DiskFault.of(failure) == DiskFault.FILE;
        }
    }
}
