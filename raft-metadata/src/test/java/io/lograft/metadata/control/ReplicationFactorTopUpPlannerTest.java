package io.lograft.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.PartitionTarget;
import io.lograft.metadata.command.TopicGrowth;
import io.lograft.model.PartitionId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ReplicationFactorTopUpPlannerTest {
    private final MetadataWorld world = MetadataWorld.withBrokers(3);

    private PartitionId madeWithoutBroker3(int replicas) {
        world.fence(3);
        PartitionId partition = world.topic("orders", 1, replicas, Map.of());
        assertThat(ReplicationFactorTopUpPlanner.isDue(world.image())).isFalse();
        world.start(3);
        return partition;
    }

    @Test
    void comeOnceTheBrokerIsBackUnlessAnOperatorCancelsThat() {
        PartitionId partition = madeWithoutBroker3(0);

        world.submit(new MetadataCommand.AddMissingReplicas());
        assertThat(world.partition(partition).reassignment().orElseThrow().added())
                .isEqualTo(MetadataWorld.ids(3));
        world.submit(
                new MetadataCommand.ReassignPartitions(List.of(new PartitionTarget(partition, List.of())), 0, false));
        assertThat(world.partition(partition).replicas()).hasSize(2);
        assertThat(ReplicationFactorTopUpPlanner.isDue(world.image())).isFalse();
    }

    @Test
    void aNumberThatWasAskedForStays() {
        madeWithoutBroker3(2);
        assertThat(ReplicationFactorTopUpPlanner.isDue(world.image())).isFalse();
    }

    @Test
    void votersOfEarlierBuildsWouldDecideOtherwise() {
        world.useVersion(2);
        madeWithoutBroker3(0);
        assertThat(world.topic("orders").orElseThrow().growth()).isEqualTo(TopicGrowth.NONE);
    }
}
