package io.lograft.broker.replica.runtime;

import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.replica.PartitionLeaderAndIsr;
import io.lograft.broker.validation.ProduceRules;
import io.lograft.model.OffsetGaps;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;

/** Creates values of {@code DesiredReplicaState} for tests, with defaults for the parts that a test does not care about. */
public final class DesiredReplicaStateFixture {
    private DesiredReplicaStateFixture() {}

    /** Creates a specification without remote storage or throttled followers. */
    public static DesiredReplicaState unthrottled(
            PartitionId id,
            TopicPartition name,
            LogConfig log,
            ProduceRules produce,
            PartitionLeaderAndIsr configuration) {
        return new DesiredReplicaState(
                id,
                name,
                log,
                produce,
                configuration,
                DesiredReplicaState.Joining.NONE,
                false,
                RemoteLogConfigAndRange.NONE,
                OffsetGaps.NONE);
    }

    /** Creates a specification without remote storage. */
    public static DesiredReplicaState withoutRemoteStorage(
            PartitionId id,
            TopicPartition name,
            LogConfig log,
            ProduceRules produce,
            PartitionLeaderAndIsr configuration,
            DesiredReplicaState.Joining joining,
            boolean isInternal) {
        return new DesiredReplicaState(
                id,
                name,
                log,
                produce,
                configuration,
                joining,
                isInternal,
                RemoteLogConfigAndRange.NONE,
                OffsetGaps.NONE);
    }
}
