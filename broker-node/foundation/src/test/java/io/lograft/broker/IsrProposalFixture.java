package io.lograft.broker;

import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.EpochGap;
import io.lograft.metadata.command.IsrProposal;
import io.lograft.model.FlushMode;
import io.lograft.model.PartitionId;
import java.util.List;

/** Creates values of {@code IsrProposal} for tests, with defaults for the parts that a test does not care about. */
public final class IsrProposalFixture {
    private IsrProposalFixture() {}

    /** Creates a proposal for a partition whose members fsync every record before it is committed. */
    public static IsrProposal proposal(
            PartitionId partition, BrokerRef leader, int leaderEpoch, int partitionEpoch, List<BrokerRef> members) {
        return new IsrProposal(
                partition, leader, leaderEpoch, partitionEpoch, members, FlushMode.COMMIT, EpochGap.NONE);
    }
}
