package io.lograft.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicId;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Replicas at chosen brokers, written as "leader,follower" for each partition. */
final class ManualAssignmentValidatorTest {
    private final MetadataWorld world = MetadataWorld.withBrokers(4);

    @Test
    void replicasArePlacedAsAssigned() {
        assertThat(create("3,1", "4,3"))
                .isEqualTo(MetadataCommandReply.ok(new MetadataCommandReply.TopicOutcome(new TopicId(9, 9), 2, 2)));
        assertThat(add(3, "2,4").isOk()).isTrue();
        assertThat(world.image().topic("orders").orElseThrow().partitions())
                .extracting(partition -> partition.replicaIds() + " led by " + partition.leader())
                .containsExactly("[3, 1] led by 3", "[4, 3] led by 4", "[2, 4] led by 2");
    }

    @Test
    void anImpossibleAssignmentIsRefused() {
        world.fence(4);
        assertThat(create().error()).isEqualTo(ErrorCode.INVALID_PARTITION_COUNT);
        assertThat(create("").error()).isEqualTo(ErrorCode.INVALID_REPLICATION_FACTOR);
        assertThat(create("1,2", "1").error()).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(create("1,1").error()).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(create("1,9").error()).isEqualTo(ErrorCode.UNKNOWN_BROKER);
        assertThat(create("1,4").error()).isEqualTo(ErrorCode.INELIGIBLE_REPLICA);
        assertThat(world.image().topics()).isEmpty();

        assertThat(create("1,2").isOk()).isTrue();
        assertThat(add(3, "1,2").error()).as("one is missing").isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(add(2, "1").error()).isEqualTo(ErrorCode.INVALID_REPLICATION_FACTOR);
        assertThat(add(1, "1,2").error()).as("there is one already").isEqualTo(ErrorCode.INVALID_REQUEST);
    }

    private MetadataCommandReply create(String... replicas) {
        return world.submit(new MetadataCommand.PlaceTopic(
                new MetadataCommand.CreateTopic(
                        new TopicId(9, 9),
                        "orders",
                        0,
                        0,
                        new TreeMap<>(),
                        TopicDefaults.STANDARD,
                        0,
                        false,
                        false,
                        false),
                brokers(replicas)));
    }

    private MetadataCommandReply add(int partitionCount, String... replicas) {
        return world.submit(new MetadataCommand.PlacePartitions(
                new MetadataCommand.AddPartitions("orders", partitionCount, 0, 0), brokers(replicas)));
    }

    private static List<List<BrokerId>> brokers(String... partitions) {
        return Arrays.stream(partitions)
                .map(replicas -> Arrays.stream(replicas.split(",", -1))
                        .filter(id -> !id.isEmpty())
                        .map(Integer::valueOf)
                        .map(BrokerId::new)
                        .toList())
                .toList();
    }
}
