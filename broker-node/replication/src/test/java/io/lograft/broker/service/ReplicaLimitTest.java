package io.lograft.broker.service;

import static io.lograft.broker.fuzz.FuzzedMetadata.OTHER;
import static io.lograft.broker.fuzz.FuzzedMetadata.SELF;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.fuzz.FuzzedMetadata;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.PartitionTarget;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.control.ConfiguredTopicDefaults;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Two brokers, of which one or both have announced {@code max.broker.partitions}. */
final class ReplicaLimitTest {
    private final FuzzedMetadata metadata = new FuzzedMetadata();
    private final TopicAdminService topics =
            new TopicAdminService(metadata::submit, ConfiguredTopicDefaults.STANDARD, metadata::image);

    @Test
    void aTopicThatDoesNotFitIsRefusedUntilAnotherIsDeleted() {
        limit(SELF, 10);
        assertThat(create("first", 8, 2).isOk()).isTrue();

        assertThat(create("second", 3, 2).message())
                .isEqualTo("topic second: broker 1 has 8 replicas and would get 3 more, but may have 10 (limit"
                        + " max.broker.partitions, which by default grows with the heap); give it more heap, add"
                        + " brokers, or delete topics");
        assertRefused(topics.create("second", 3, 2, Map.of(), true));
        assertRefused(topics.create("second", List.of(List.of(1), List.of(1), List.of(1)), Map.of(), false));
        assertRefused(topics.addPartitions("first", 11));
        assertThat(topics.addPartitions("first", 10).join().isOk()).isTrue();

        topics.delete("first", Optional.empty()).join();
        assertThat(create("second", 10, 2).isOk()).isTrue();
    }

    @Test
    void theTopicsOfOneRequestCountTogether() {
        limit(SELF, 10);
        TopicCommandBatch batch = new TopicCommandBatch(metadata.image(), metadata::submit);
        CompletableFuture<MetadataCommandReply> first = topics.in(batch).create("first", 6, 2, Map.of(), false);
        CompletableFuture<MetadataCommandReply> second = topics.in(batch).create("second", 6, 2, Map.of(), false);
        batch.send();

        assertThat(first.join().isOk()).isTrue();
        assertRefused(second);
    }

    @Test
    void aBrokerWithoutRoomForItsShareIsLeftOut() {
        limit(SELF, 2);

        assertThat(create("orders", 10, 1).isOk()).isTrue();
        assertThat(metadata.image().replicaCounts().of(OTHER)).isEqualTo(10);
    }

    @Test
    void aBrokerBeyondItsLimitKeepsItsReplicasAndGetsOnlyInternalTopics() {
        create("orders", 10, 2);
        limit(SELF, 5);
        long index = metadata.image().index();

        assertRefused(topics.createAutomatically("asked"));
        assertThat(metadata.image().index()).as("the quorum is not asked").isEqualTo(index);
        metadata.topic(new TopicId(1, 1), "__consumer_offsets", 3);
        assertThat(metadata.image().replicaCounts().of(SELF)).isEqualTo(13);
    }

    @Test
    void aReassignmentMovesOnlyThePartitionsThatFit() {
        topics.create("orders", List.of(List.of(2), List.of(2), List.of(2)), Map.of(), false)
                .join();
        limit(SELF, 2);
        TopicId id = metadata.image().topic("orders").orElseThrow().id();
        MetadataCommand move = new MetadataCommand.ReassignPartitions(
                IntStream.range(0, 3)
                        .mapToObj(number -> new PartitionTarget(new PartitionId(id, number), List.of(SELF)))
                        .toList(),
                0,
                false);

        // The repetition adds no replica to the partitions that are moving.
        for (int round = 0; round < 2; round++) {
            assertThat(((MetadataCommandReply.Parts)
                                    metadata.submit(move).join().result())
                            .replies())
                    .map(MetadataCommandReply::error)
                    .containsExactly(ErrorCode.NONE, ErrorCode.NONE, ErrorCode.POLICY_VIOLATION);
        }
    }

    @Test
    void anInternalTopicIsPlacedOnAFullBrokerAndMovesThere() {
        create("orders", 2, 2);
        limit(SELF, 1);
        TopicId id = new TopicId(1, 1);
        MetadataCommand.CreateTopic topic = MetadataCommand.CreateTopic.ofInternalTopic(
                id, "__probe", 0, 0, new TreeMap<>(), ConfiguredTopicDefaults.STANDARD.resolve(metadata.image()), 0);

        metadata.submit(new MetadataCommand.PlaceTopic(topic, List.of(List.of(SELF), List.of(OTHER))))
                .join();
        assertThat(metadata.image().replicaCounts().of(SELF)).isEqualTo(3);

        metadata.submit(new MetadataCommand.ReassignPartitions(
                        List.of(new PartitionTarget(new PartitionId(id, 1), List.of(SELF))), 0, false))
                .join();
        assertThat(metadata.image().replicaCounts().of(SELF)).isEqualTo(4);
    }

    /** The voters of 0.8.0 refuse the setting, and all voters must decide alike. */
    @Test
    void thereIsNoLimitAtVersion10() {
        metadata.useVersion(10);

        assertThat(limit(SELF, 1).isOk()).isFalse();
        assertThat(create("orders", 2, 2).isOk()).isTrue();
    }

    private MetadataCommandReply limit(BrokerId broker, int count) {
        return metadata.submit(new MetadataCommand.AlterSettings(
                        SettingsOwner.broker(broker),
                        new TreeMap<>(Map.of("max.broker.partitions", Integer.toString(count))),
                        new TreeSet<>(),
                        false))
                .join();
    }

    private MetadataCommandReply create(String name, int partitionCount, int replicationFactor) {
        return topics.create(name, partitionCount, replicationFactor, Map.of(), false)
                .join();
    }

    private static void assertRefused(CompletableFuture<MetadataCommandReply> reply) {
        assertThat(reply.join().error()).isEqualTo(ErrorCode.POLICY_VIOLATION);
        assertThat(reply.join().message()).contains("max.broker.partitions");
    }
}
