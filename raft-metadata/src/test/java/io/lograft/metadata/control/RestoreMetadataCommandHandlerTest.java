package io.lograft.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.codec.MetadataCommandCodec;
import io.lograft.metadata.codec.MetadataRecordCodec;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.metadata.command.RestoreStep;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.PartitionId;
import io.lograft.model.ReplacedNames;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** What the quorum decides when a deleted topic is restored. */
final class RestoreMetadataCommandHandlerTest {
    private final MetadataWorld world = MetadataWorld.withBrokers(3);

    @Test
    void noReplicaHasItsFormerDirectorySoABrokerThatMissedTheDeletionDropsItsLog() {
        PartitionId id = world.topic("orders", 1, 3, Map.of("remote.storage.enable", "true"));
        assertThat(world.partition(id).replicas())
                .allMatch(replica -> replica.directory().isAssigned());

        world.submit(new MetadataCommand.DeleteTopic("orders", Optional.empty()));
        finishLastUpload(id);
        world.submit(new MetadataCommand.RestoreFromStorage(new RestoreStep.Undelete(id.topic(), 0, "", 0, false)));

        assertThat(world.partition(id).replicas())
                .hasSize(3)
                .noneMatch(replica -> replica.directory().isAssigned());
        assertThat(world.partition(id).hasLeader()).isTrue();
    }

    /** Only a restore that loses records has this time, as one of a topic that was deleted without a last upload. */
    @Test
    void theTopicKeepsTheTimeOfItsRestoreWhenItsSettingsChange() {
        world.useVersion(6);
        PartitionId id = world.topic("orders", 1, 3, Map.of("remote.storage.enable", "true"));
        world.submit(new MetadataCommand.DeleteTopic("orders", Optional.empty()));

        world.submit(new MetadataCommand.RestoreFromStorage(new RestoreStep.Undelete(id.topic(), 0, "", 7_000, false)));
        world.submit(new MetadataCommand.AlterTopic(
                "orders", new TreeMap<>(Map.of("retention.ms", "5000")), new TreeSet<>(), false));

        assertThat(world.image().topic("orders").orElseThrow().restoredMs()).isEqualTo(7_000);
    }

    /** The restore may have lost the partition. A reader that names one of its former epochs has to be told so. */
    @Test
    void aPartitionThatIsAddedAfterARestoreCountsFormerEpochsAsLost() {
        PartitionId first = restoreWithLoss(MetadataVersion.LATEST);

        world.submit(new MetadataCommand.AddPartitions("orders", 2, 0, 0));

        PartitionImage added = world.partition(new PartitionId(first.topic(), 1));
        assertThat(added.lastUncleanEpoch())
                .isPositive()
                .isEqualTo(world.partition(first).lastUncleanEpoch());
        assertThat(added.isUnclean()).isFalse();
    }

    @Test
    void theUncleanEpochOfAnAddedPartitionWaitsForItsMetadataVersion() {
        PartitionId first = restoreWithLoss(7);

        world.submit(new MetadataCommand.AddPartitions("orders", 2, 0, 0));

        PartitionImage added = world.partition(new PartitionId(first.topic(), 1));
        assertThat(added.leaderEpoch()).isPositive();
        assertThat(added.lastUncleanEpoch()).isEqualTo(-1);
    }

    @Test
    void anExchangeInTheLogOfAnEarlierVersionKeepsBothTopics() {
        PartitionId deleted = deleteOrders();
        PartitionId newcomer = world.topic("orders", 2, 3, Map.of());

        assertThat(exchange(deleted).isOk()).isTrue();

        TopicImage restored = world.image().topic("orders").orElseThrow();
        TopicImage replaced = world.image().topic(newcomer.topic()).orElseThrow();
        assertThat(restored.id()).isEqualTo(deleted.topic());
        assertThat(List.of(restored.incarnation(), replaced.incarnation())).containsOnly(1);
        assertThat(replaced.name()).isEqualTo(ReplacedNames.of("orders", restored.id(), 1));
        assertThat(ReplacedNames.isReplaced(replaced.name())).isTrue();
        assertThat(ReplacedNames.isReplaced(restored.name())).isFalse();
        assertThat(world.image().topics())
                .filteredOn(TopicImage::isListedForPatterns)
                .containsExactly(restored);
        assertThat(replaced.partitions()).hasSize(2).allMatch(partition -> partition.leaderEpoch() == 1);
        assertThat(MetadataRecordCodec.fromBytes(MetadataRecordCodec.toBytes(replaced.toRecord())))
                .isEqualTo(replaced.toRecord());
    }

    @Test
    void anExchangeEndsTheSequencesOfTheRestoredTopic() {
        PartitionId deleted = deleteOrders();
        world.topic("orders", 1, 3, Map.of());

        exchange(deleted);

        assertThat(world.image().topic("orders").orElseThrow().growth().renamedEpochs())
                .containsExactly(world.partition(deleted).leaderEpoch());
    }

    @Test
    void aRestoreEndsTheSequencesIfAnotherTopicHasHadTheNameAndIsGone() {
        PartitionId deleted = deleteOrders();
        world.topic("orders", 1, 3, Map.of());
        world.submit(new MetadataCommand.DeleteTopic("orders", Optional.empty()));
        world.submit(new MetadataCommand.AdvanceDeletedTopic(
                deleted.topic(), MetadataCommand.AdvanceDeletedTopic.Step.DATED, 5_000));
        var marker = world.image().remote().deletedTopics().get(deleted.topic());
        assertThat(MetadataRecordCodec.fromBytes(MetadataRecordCodec.toBytes(marker)))
                .isEqualTo(marker);

        exchange(deleted);

        assertThat(world.image().topic("orders").orElseThrow().growth().renamedEpochs())
                .containsExactly(world.partition(deleted).leaderEpoch());
    }

    @Test
    void aRestoreUnderAFreeNameKeepsTheSequences() {
        exchange(deleteOrders());

        assertThat(world.image().topic("orders").orElseThrow().growth().renamedEpochs())
                .isEmpty();
    }

    @Test
    void aTopicThatWasRestoredBeforeThereWereIncarnationsKeepsItsName() {
        world.useVersion(6);
        PartitionId older = deleteOrders();
        PartitionId newer = deleteOrders();
        world.submit(new MetadataCommand.RestoreFromStorage(new RestoreStep.Undelete(newer.topic(), 0, "", 0, false)));
        world.submit(new MetadataCommand.RaiseMetadataVersion(MetadataVersion.LATEST, false));

        assertThat(exchange(older).message()).contains("--as NEW");
    }

    @Test
    void aTopicThatWasRestoredItselfKeepsItsName() {
        PartitionId older = deleteOrders();
        PartitionId newer = deleteOrders();
        exchange(newer);

        assertThat(exchange(older).message()).contains("--as NEW");
        assertThat(world.image().topic("orders").orElseThrow().id()).isEqualTo(newer.topic());
    }

    @Test
    void incarnationsWaitForTheirMetadataVersion() {
        world.useVersion(7);
        PartitionId deleted = deleteOrders();

        world.submit(
                new MetadataCommand.RestoreFromStorage(new RestoreStep.Undelete(deleted.topic(), 0, "", 0, false)));
        assertThat(world.image().topic("orders").orElseThrow().incarnation()).isZero();
    }

    /** Restores a topic that was deleted without a last upload, and then raises the metadata version. */
    private PartitionId restoreWithLoss(int laterVersion) {
        world.useVersion(6);
        PartitionId id = deleteOrders();
        world.submit(new MetadataCommand.RestoreFromStorage(new RestoreStep.Undelete(id.topic(), 0, "", 0, false)));
        world.submit(new MetadataCommand.RaiseMetadataVersion(laterVersion, false));
        return id;
    }

    /** The replicas of a deleted topic stay until then. */
    private void finishLastUpload(PartitionId id) {
        PartitionImage sealed = world.image().hostedPartition(id).orElseThrow();
        assertThat(world.submit(new MetadataCommand.ConfirmTail(world.ref(sealed.leader()), sealed.leaderEpoch(), id)))
                .isEqualTo(MetadataCommandReply.OK);
    }

    private PartitionId deleteOrders() {
        PartitionId id = world.topic("orders", 1, 3, Map.of("remote.storage.enable", "true"));
        world.submit(new MetadataCommand.DeleteTopic("orders", Optional.empty()));
        return id;
    }

    private MetadataCommandReply exchange(PartitionId deleted) {
        return world.submit(MetadataCommandCodec.fromBytes(MetadataCommandCodec.toBytes(exchangeCommand(deleted))));
    }

    private static MetadataCommand exchangeCommand(PartitionId deleted) {
        return new MetadataCommand.RestoreFromStorage(new RestoreStep.Undelete(deleted.topic(), 0, "", 7_000, true));
    }
}
