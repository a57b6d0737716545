package io.lograft.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.codec.MetadataCommandCodec;
import io.lograft.metadata.codec.MetadataRecordCodec;
import io.lograft.metadata.codec.MetadataReplyCodec;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.metadata.command.Reassignment;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.testing.TestSeeds;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Thousands of random commands, good and bad, with the invariants checked after each. Replay one seed with {@code
 * -Dtests.seed=N}.
 */
final class RandomCommandsTest {
    private static final int STEPS = 1_600;

    static LongStream seeds() {
        return TestSeeds.of(10).stream();
    }

    /** Of four runs, three have a new cluster. The fourth tests the upgrades of the oldest one, by random steps. */
    private static MetadataWorld world(long seed) {
        MetadataWorld world = MetadataWorld.withBrokers(3);
        if (seed % 4 == 3) {
            world.useVersion(MetadataVersion.FIRST);
        }
        return world;
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("seeded")
    void everyImageObeysTheInvariants(long seed) {
        Random random = new Random(seed);
        MetadataWorld world = world(seed);
        Map<ErrorCode, Integer> outcomes = new EnumMap<>(ErrorCode.class);
        int unclean = 0;
        int finished = 0;
        // A reassignment rarely reaches its end, and each new metadata version changes what a seed draws.
        for (int step = 0; step < (finished == 0 ? 4 * STEPS : STEPS); step++) {
            MetadataCommand command = RandomCommands.command(random, world.image(), MetadataVersion.LATEST);
            assertThat(MetadataCommandCodec.fromBytes(MetadataCommandCodec.toBytes(command)))
                    .isEqualTo(command);
            ClusterImage before = world.image();
            MetadataCommandReply reply = world.submit(command);
            finished += finishedCount(before, world.image());
            assertThat(MetadataReplyCodec.fromBytes(MetadataReplyCodec.toBytes(reply)))
                    .isEqualTo(reply);
            count(outcomes, reply);
            unclean += uncleanCount(world.image());
        }
        assertReplays(world);
        // The commands are worth something only if most kinds of outcome occur.
        assertThat(outcomes)
                .as("seed " + seed)
                .containsKeys(
                        ErrorCode.NONE,
                        ErrorCode.NOT_LEADER,
                        ErrorCode.STALE_PARTITION_EPOCH,
                        ErrorCode.STALE_BROKER_EPOCH,
                        ErrorCode.INELIGIBLE_REPLICA,
                        ErrorCode.UNKNOWN_TOPIC,
                        ErrorCode.NO_REASSIGNMENT,
                        ErrorCode.UNKNOWN_BROKER,
                        ErrorCode.ELECTION_NOT_NEEDED,
                        ErrorCode.NO_ELIGIBLE_LEADER,
                        ErrorCode.TOPIC_ALREADY_EXISTS);
        assertThat(finished).as("seed " + seed + ": reassignments at their end").isPositive();
        assertThat(unclean).as("seed " + seed + ": leaders after a power loss").isPositive();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("seeded")
    void verdictsOnHealthBreakNoInvariantAndEveryCommandObeysThem(long seed) {
        Random random = new Random(seed);
        MetadataWorld world = world(seed);
        for (int step = 0; step < STEPS / 2; step++) {
            world.submit(
                    step % 5 == 0
                            ? RandomCommands.judge(random, world.image())
                            : RandomCommands.command(random, world.image(), MetadataVersion.LATEST));
            for (TopicImage topic : world.image().topics()) {
                assertThat(topic.partitions())
                        .allMatch(partition -> new SickReplicaPolicy(world.image(), partition)
                                .apply(topic, PartitionChangeBuilder::new)
                                .equals(partition));
            }
        }
        assertReplays(world);
    }

    /** The records, by way of their bytes, lead to the same image again; so do those of the last image alone. */
    private static void assertReplays(MetadataWorld world) {
        ClusterImage replayed = ClusterImage.empty();
        for (List<MetadataRecord> records : world.history()) {
            List<MetadataRecord> decoded = new ArrayList<>();
            for (MetadataRecord record : records) {
                decoded.add(MetadataRecordCodec.fromBytes(MetadataRecordCodec.toBytes(record)));
            }
            assertThat(decoded).isEqualTo(records);
            replayed = replayed.apply(replayed.index() + 1, decoded);
        }
        assertThat(replayed).isEqualTo(world.image());
        List<MetadataRecord> state = world.image().toRecords();
        assertThat(state.stream().map(MetadataRecord::key)).isSorted().doesNotHaveDuplicates();
        assertThat(ClusterImage.empty().apply(world.image().index(), state)).isEqualTo(world.image());
    }

    private static void count(Map<ErrorCode, Integer> outcomes, MetadataCommandReply reply) {
        outcomes.merge(reply.error(), 1, Integer::sum);
        if (reply.result() instanceof MetadataCommandReply.Parts parts) {
            parts.replies().forEach(part -> count(outcomes, part));
        }
    }

    /** Replicas that were on their way before, and are the target now. */
    private static int finishedCount(ClusterImage before, ClusterImage after) {
        int count = 0;
        for (TopicImage topic : after.topics()) {
            for (PartitionImage partition : topic.partitions()) {
                PartitionId id = new PartitionId(topic.id(), partition.partition());
                Optional<List<BrokerId>> target = before.partition(id)
                        .flatMap(PartitionImage::reassignment)
                        .map(Reassignment::target);
                count += partition.reassignment().isEmpty() && target.equals(Optional.of(partition.replicaIds()))
                        ? 1
                        : 0;
            }
        }
        return count;
    }

    private static int uncleanCount(ClusterImage image) {
        int count = 0;
        for (TopicImage topic : image.topics()) {
            for (PartitionImage partition : topic.partitions()) {
                count += partition.isUnclean() ? 1 : 0;
            }
        }
        return count;
    }
}
