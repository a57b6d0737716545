package io.lograft.metadata.command;

import io.lograft.model.FlushMode;
import io.lograft.model.PartitionId;
import java.util.List;

/**
 * A leader's request that the controller change the ISR of one partition, like an entry of Kafka's AlterPartition
 * request.
 *
 * @param leader the leader's id and broker epoch
 * @param partitionEpoch the partition epoch that the proposal is based on; it is stale if the partition has another one
 * @param members the proposed ISR including the leader, with the broker epochs that the leader saw. A leader withdraws
 *     an earlier proposal by proposing the current ISR
 * @param commitMode the partition's next commit mode. If it is a new one, the leader has made sure that every member
 *     holds all committed records as that mode demands
 * @param epochGap the leader's gap, if every member has its log up to the start of the leader epoch, and otherwise NONE
 */
public record IsrProposal(
        PartitionId partition,
        BrokerRef leader,
        int leaderEpoch,
        int partitionEpoch,
        List<BrokerRef> members,
        FlushMode commitMode,
        EpochGap epochGap) {
    public IsrProposal {
        members = List.copyOf(members);
    }
}
