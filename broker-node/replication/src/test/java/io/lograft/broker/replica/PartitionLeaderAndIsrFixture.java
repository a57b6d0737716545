package io.lograft.broker.replica;

import io.lograft.model.BrokerId;
import io.lograft.model.FlushMode;
import java.util.List;
import java.util.Optional;

/** Creates values of {@code PartitionLeaderAndIsr} for tests, with defaults for the parts that a test does not care about. */
public final class PartitionLeaderAndIsrFixture {
    private PartitionLeaderAndIsrFixture() {}

    /** Creates the configuration for a topic that was never renamed, with the commit mode COMMIT. */
    public static PartitionLeaderAndIsr leaderAndIsr(
            BrokerId self,
            long selfBrokerEpoch,
            Optional<BrokerId> leader,
            int leaderEpoch,
            int partitionEpoch,
            List<PartitionLeaderAndIsr.Member> replicas,
            int minimum,
            FlushMode flushMode,
            int lastUncleanEpoch) {
        return new PartitionLeaderAndIsr(
                self,
                selfBrokerEpoch,
                leader,
                leaderEpoch,
                partitionEpoch,
                replicas,
                minimum,
                flushMode,
                lastUncleanEpoch,
                0,
                CommitModes.COMMIT,
                ElectionState.NONE);
    }
}
