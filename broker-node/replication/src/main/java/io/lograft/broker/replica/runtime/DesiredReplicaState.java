package io.lograft.broker.replica.runtime;

import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.replica.PartitionLeaderAndIsr;
import io.lograft.broker.validation.ProduceRules;
import io.lograft.model.BrokerId;
import io.lograft.model.OffsetGaps;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.util.Set;

/**
 * The state that the cluster metadata prescribes for one of this broker's replicas, including its leader, ISR and log
 * settings.
 *
 * @param produce the validation rules for produced batches
 * @param joining the followers that a reassignment adds and that are not in sync yet. As leader, this replica throttles
 *     what it sends to them
 * @param isInternal true if the topic is a coordinator's internal topic, created by a broker
 */
public record DesiredReplicaState(
        PartitionId id,
        TopicPartition name,
        LogConfig log,
        ProduceRules produce,
        PartitionLeaderAndIsr configuration,
        Joining joining,
        boolean isInternal,
        RemoteLogConfigAndRange remote,
        OffsetGaps gaps) {

    /**
     * Replicas that a reassignment adds and that are not in sync yet.
     *
     * @param bytesPerSecond what this broker sends in all to such replicas of all its partitions; 0 for no limit
     */
    public record Joining(Set<BrokerId> replicas, long bytesPerSecond) {
        public static final Joining NONE = new Joining(Set.of(), 0);

        public Joining {
            replicas = Set.copyOf(replicas);
        }
    }
}
