package io.lograft.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.fuzz.FuzzedMetadata;
import io.lograft.broker.log.config.CleanupConfig;
import io.lograft.broker.log.config.CompactionConfig;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.config.RestoreHoldConfig;
import io.lograft.broker.log.config.RetentionConfig;
import io.lograft.broker.log.config.TopicTieredStorageConfig;
import io.lograft.broker.replica.runtime.DesiredReplicaState;
import io.lograft.broker.validation.ProduceRules;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.EpochGap;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.MirrorChange;
import io.lograft.metadata.command.MoveReason;
import io.lograft.metadata.command.Reassignment;
import io.lograft.metadata.command.ReplicaAssignment;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.Deletion;
import io.lograft.model.FlushMode;
import io.lograft.model.InternalTopic;
import io.lograft.model.SealedNames;
import io.lograft.model.TopicId;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A topic's own settings go before the broker's. */
class DesiredReplicaStateFactoryTest {
    private static final LogConfig BROKER = LogConfig.DEFAULTS.withCleanup(CleanupConfig.withoutHolds(
            true, false, new RetentionConfig(1_000, 2_000), CompactionConfig.ofUserTopic(0.3, 4, 50, 6)));

    @Test
    void theExpiryOfProducersFollowsAChangeAtRunTime() {
        FuzzedMetadata cluster = new FuzzedMetadata();
        cluster.topic(new TopicId(1, 1), "orders", 1);
        assertThat(producerExpiry(cluster.image())).isEqualTo(BROKER.producerExpiry());

        cluster.submit(new MetadataCommand.AlterSettings(
                SettingsOwner.ALL_BROKERS,
                new TreeMap<>(Map.of("producer.id.expiration.ms", "5000")),
                new TreeSet<>(),
                false));

        assertThat(producerExpiry(cluster.image())).isEqualTo(Duration.ofSeconds(5));
    }

    private static Duration producerExpiry(ClusterImage image) {
        return logOf(image, image.topic("orders").orElseThrow()).producerExpiry();
    }

    private static LogConfig logOf(ClusterImage image, TopicImage topic) {
        ReplicaDefaults defaults =
                new ReplicaDefaults(1, BROKER, ProduceRules.of(1 << 20), TopicTieredStorageConfig.DEFAULTS);
        return DesiredReplicaStateFactory.spec(
                        image,
                        topic,
                        TopicReplicaSettings.of(image, topic, FuzzedMetadata.SELF, defaults),
                        topic.partitions().getFirst(),
                        FuzzedMetadata.SELF,
                        defaults)
                .log();
    }

    @Test
    void aMirrorSuspendsTheRetentionWithoutChangingTheValuesThatAreSaved() {
        FuzzedMetadata cluster = new FuzzedMetadata();
        TopicId id = new TopicId(1, 1);
        Mirror mirror = new Mirror(
                "old",
                new Mirror.Source("source:9092", "", "source", ""),
                Mirror.Selection.ALL,
                0,
                false,
                Mirror.State.RUNNING);
        cluster.submit(new MetadataCommand.AlterMirror(new MirrorChange.Define(mirror)));
        cluster.submit(new MetadataCommand.AlterMirror(new MirrorChange.LinkNew(
                TopicLink.of(id, "old", new TopicLink.Origin(id, List.of("source"))),
                new MetadataCommand.CreateTopic(
                        id, "orders", 1, 2, new TreeMap<>(), TopicDefaults.STANDARD, 0, false, false, false))));

        CleanupConfig cleanup =
                logOf(cluster.image(), cluster.image().topic(id).orElseThrow()).cleanup();

        assertThat(cleanup.retention()).isEqualTo(new RetentionConfig(-1, -1));
        assertThat(cleanup.configuredRetention()).isEqualTo(BROKER.cleanup().retention());
    }

    /** Its last manifest saves the retention, and a cluster's restore gives that to the topic. */
    @Test
    void aDeletedTopicKeepsItsRecordsWithoutChangingItsRetention() {
        FuzzedMetadata cluster = new FuzzedMetadata();
        cluster.topic(new TopicId(1, 1), "orders", 1);
        TopicImage live = cluster.image().topic("orders").orElseThrow();
        TopicImage sealed = new TopicImage(
                live.id(),
                SealedNames.of(live.name(), live.id()),
                live.minInsyncReplicas(),
                live.flushMode(),
                live.configs(),
                live.internal(),
                live.growth(),
                live.restoredEpoch(),
                live.restoredMs(),
                live.partitions());

        CleanupConfig cleanup = logOf(cluster.image(), sealed).cleanup();

        assertThat(cleanup.retention()).isEqualTo(BROKER.cleanup().retention());
        assertThat(Deletion.values())
                .filteredOn(deletion -> !cleanup.allows(deletion))
                .containsExactly(Deletion.BY_AGE, Deletion.BY_SIZE);
    }

    @Test
    void aTopicThatSaysNothingFollowsTheBroker() {
        assertThat(TopicReplicaSettings.logConfig(BROKER, Map.of(), Optional.empty(), RestoreHoldConfig.NONE))
                .isEqualTo(BROKER);
    }

    @Test
    void aTopicSaysWhatBecomesOfItsOldRecords() {
        Map<String, String> topic = Map.of(
                "cleanup.policy", "compact, delete",
                "retention.ms", "-1",
                "retention.bytes", "77",
                "min.cleanable.dirty.ratio", "0.25",
                "min.compaction.lag.ms", "8",
                "max.compaction.lag.ms", "9",
                "delete.retention.ms", "10");
        assertThat(TopicReplicaSettings.logConfig(BROKER, topic, Optional.empty(), RestoreHoldConfig.NONE)
                        .cleanup())
                .isEqualTo(CleanupConfig.withoutHolds(
                        true, true, new RetentionConfig(-1, 77), CompactionConfig.ofUserTopic(0.25, 8, 9, 10)));
    }

    @Test
    void aCompactedTopicIsNotDeletedFrom() {
        CleanupConfig cleanup = TopicReplicaSettings.logConfig(
                        BROKER, Map.of("cleanup.policy", "compact"), Optional.empty(), RestoreHoldConfig.NONE)
                .cleanup();
        assertThat(cleanup.compacts()).isTrue();
        assertThat(cleanup.deletes()).isFalse();
    }

    @Test
    void aCoordinatorsTopicRollsEarlyWhateverSizeItWasCreatedWith() {
        Map<String, String> topic = Map.of("cleanup.policy", "compact", "segment.bytes", "104857600");
        for (InternalTopic kind : List.of(InternalTopic.OFFSETS, InternalTopic.TRANSACTIONS, InternalTopic.QUEUES)) {
            assertThat(TopicReplicaSettings.logConfig(BROKER, topic, Optional.of(kind), RestoreHoldConfig.NONE)
                            .rollBytes(0))
                    .isEqualTo(512 << 10);
        }
        assertThat(TopicReplicaSettings.logConfig(BROKER, topic, Optional.empty(), RestoreHoldConfig.NONE)
                        .rollBytes(0))
                .isEqualTo(100 << 20);
    }

    @Test
    void addedReplicasGetWhatIsOldAtALimitedRateUntilTheyAreInSync() {
        assertThat(DesiredReplicaStateFactory.joining(moving(MoveReason.OPERATOR, 1_000, 1, 2))
                        .replicas())
                .containsExactlyInAnyOrder(id(3), id(4));
        assertThat(DesiredReplicaStateFactory.joining(moving(MoveReason.OPERATOR, 1_000, 1, 2))
                        .bytesPerSecond())
                .isEqualTo(1_000);
        assertThat(DesiredReplicaStateFactory.joining(moving(MoveReason.OPERATOR, 1_000, 2, 3))
                        .replicas())
                .containsExactly(id(4));
    }

    @ParameterizedTest
    @EnumSource
    void withoutAThrottleOnlyAnOperatorsMoveIsFreeOfTheBrokersRate(MoveReason reason) {
        assertThat(DesiredReplicaStateFactory.joining(moving(reason, 0, 1, 2)))
                .isEqualTo(
                        reason == MoveReason.OPERATOR
                                ? new DesiredReplicaState.Joining(Set.of(id(3), id(4)), 0)
                                : DesiredReplicaState.Joining.NONE);
    }

    /** From replicas 1 and 2 to 3 and 4. */
    private static PartitionImage moving(MoveReason reason, long throttle, int... isr) {
        List<ReplicaAssignment> replicas = Stream.of(1, 2, 3, 4)
                .map(number -> new ReplicaAssignment(id(number), DirectoryId.UNASSIGNED))
                .toList();
        List<BrokerId> members =
                Arrays.stream(isr).mapToObj(DesiredReplicaStateFactoryTest::id).toList();
        Reassignment change = new Reassignment(List.of(id(3), id(4)), List.of(id(3), id(4)), throttle, reason);
        return new PartitionImage(
                0,
                replicas,
                members,
                List.of(),
                List.of(),
                members.getFirst().value(),
                0,
                1,
                -1,
                Optional.of(change),
                false,
                FlushMode.COMMIT,
                EpochGap.NONE);
    }

    private static BrokerId id(int number) {
        return new BrokerId(number);
    }
}
