package io.lograft.broker.replica.runtime;

import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.replica.PartitionConfiguration;
import io.lograft.broker.validation.ProduceRules;
import io.lograft.model.BrokerId;
import io.lograft.model.OffsetGaps;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.util.Set;

/**
 * One replica of this broker as the metadata want it.
 *
 * @param produce what batches from clients must be like
 * @param joining whom a leader here sends what has been written before at a limited rate only
 * @param isInternal the mark that the metadata give to a topic that a broker created for a coordinator
 */
public record ReplicaSpec(
        PartitionId id,
        TopicPartition name,
        LogConfig log,
        ProduceRules produce,
        PartitionConfiguration configuration,
        Joining joining,
        boolean isInternal,
        RemoteSpec remote,
        OffsetGaps gaps) {

    /** Without remote storage. */
    public ReplicaSpec(
            PartitionId id,
            TopicPartition name,
            LogConfig log,
            ProduceRules produce,
            PartitionConfiguration configuration,
            Joining joining,
            boolean isInternal) {
        this(id, name, log, produce, configuration, joining, isInternal, RemoteSpec.NONE, OffsetGaps.NONE);
    }

    /** Where no replica joins at a limited rate. */
    public ReplicaSpec(
            PartitionId id,
            TopicPartition name,
            LogConfig log,
            ProduceRules produce,
            PartitionConfiguration configuration) {
        this(id, name, log, produce, configuration, Joining.NONE, false);
    }

    /**
     * Replicas that a reassignment adds and that are not in sync yet.
     *
     * @param bytesPerSecond what this broker sends in all to such replicas of all its partitions; positive
     */
    public record Joining(Set<BrokerId> replicas, long bytesPerSecond) {
        public static final Joining NONE = new Joining(Set.of(), Long.MAX_VALUE);

        public Joining {
            replicas = Set.copyOf(replicas);
        }
    }
}
