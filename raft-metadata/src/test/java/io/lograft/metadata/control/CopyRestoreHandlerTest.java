package io.lograft.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.codec.MetadataCommandCodec;
import io.lograft.metadata.codec.MetadataRecordCodec;
import io.lograft.metadata.command.Feature;
import io.lograft.metadata.command.LostReplica;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.RestoreStep;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.model.OffsetGaps;
import io.lograft.model.PartitionId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What the quorum decides when the brokers start from a copy of their files. */
final class CopyRestoreHandlerTest {
    private static final long NOW_MS = 1_800_000_000_000L;
    private static final long STEP = OffsetGaps.STEP;

    private final MetadataWorld world = MetadataWorld.withBrokers(3);
    private final PartitionId orders = world.topic("orders", 2, 3, Map.of());

    /** The world's checks forbid an epoch that jumps, so these steps have an image of their own. */
    private ClusterImage image = world.image();

    @Test
    void offsetsEpochsAndProducerIdsJump() {
        report(1, 100);

        PartitionImage partition = image.partition(orders).orElseThrow();
        assertThat(image.gapsOf(orders).bounds()).containsExactly(100L, 2 * STEP);
        assertThat(partition.leaderEpoch()).isGreaterThanOrEqualTo(MetadataBackupRestorer.epochAt(NOW_MS));
        assertThat(partition.lastUncleanEpoch()).isEqualTo(partition.leaderEpoch() - 1);
        assertThat(image.nextProducerId()).isGreaterThan(STEP);
        assertThat(image.gapsOf(new PartitionId(orders.topic(), 1)))
                .as("nothing is known of its end yet")
                .isEqualTo(OffsetGaps.NONE);
    }

    @Test
    void aGroupThatIsNewerThanTheCopyStartsAtTheFirstRecord() {
        report(1, 100);

        assertThat(image.earliestReset(NOW_MS).orElseThrow().covers("orders")).isTrue();
    }

    @Test
    void aKafkaStreamsApplicationWaits() {
        PartitionId changelog = world.topic("count-totals-changelog", 1, 3, Map.of());
        image = world.image();

        LostReplica log = LostReplica.withoutMissingLog(changelog, LostReplica.Cause.RESTART, 0, 100);
        apply(new MetadataCommand.RestoreFromStorage(new RestoreStep.SkipLost(1, image.index(), NOW_MS, List.of(log))));

        assertThat(image.unconfirmedChangelogs("count")).containsExactly("count-totals-changelog");
    }

    @Test
    void theGapBeginsAtTheLongestLogInAnyOrderOfReports() {
        report(1, 0);
        MetadataRecord.CopyRestoreRecord begun = image.remote().copyRestore();
        report(1, 5 * STEP + 7);
        report(1, 90);

        assertThat(image.gapsOf(orders).bounds()).containsExactly(5 * STEP + 7, 7 * STEP);
        assertThat(image.remote().copyRestore()).isEqualTo(begun);
    }

    @Test
    void aBrokerThatStartsAfterTheNextElectionChangesNothing() {
        report(1, 100);
        unfenceAll();
        assertThat(image.partition(orders).orElseThrow().hasLeader()).isTrue();
        List<MetadataRecord> before = image.toRecords();

        report(1, 103);

        assertThat(image.toRecords()).isEqualTo(before);
    }

    @Test
    void noBrokerThatIsLiveOnlyInTheCopyIsElectedBeforeItsReport() {
        report(1, 90);

        apply(new MetadataCommand.FenceBrokers(
                List.of(world.ref(world.partition(orders).leader()))));
        report(1, 100);

        assertThat(image.gapsOf(orders).bounds()).containsExactly(100L, 2 * STEP);
    }

    @Test
    void aFailoverPassesTheJumpsThatAnyRestoreOfFilesHasLost() {
        for (int number : List.of(2, 3)) {
            apply(new MetadataCommand.RestoreFromStorage(new RestoreStep.SkipLost(number, 0, NOW_MS, List.of())));
        }

        failOver();

        assertThat(image.gapsOf(orders).floor()).isEqualTo(4 * STEP);
    }

    @Test
    void schemaIdsPassThoseOfALostFailover() {
        failOver();
        assertThat(OffsetGapPlanner.jumpsBetween(world.image(), image)).isOne();

        report(2, 2 * STEP + 5);

        assertThat(image.remote().copyRestore().dueSchemaJumpCount())
                .as("a failover of a topic with one gap makes schema ids jump twice")
                .isGreaterThan(2);
    }

    private void failOver() {
        List<Long> ends = List.of(100L, 100L);
        image = image.apply(
                image.index() + 1,
                OffsetGapPlanner.afterEnds(image, image.topic("orders").orElseThrow(), ends, ends));
    }

    @Test
    void anEmptyReplicaDoesNotUndoAnEarlierGap() {
        report(1, 100);

        report(2, 0);
        report(2, 2 * STEP + 50);

        assertThat(image.gapsOf(orders).bounds()).containsExactly(100L, 2 * STEP, 2 * STEP + 50, 4 * STEP);
    }

    @Test
    void restoresThatTheCopyDoesNotKnowOfAreSkippedToo() {
        report(3, 100);

        assertThat(image.gapsOf(orders).floor()).isEqualTo(6 * STEP);
        assertThat(image.remote().copyRestore().dueSchemaJumpCount()).isEqualTo(9);
    }

    @Test
    void aDeletedTopicJumpsAsFarWhenItIsRestored() {
        PartitionId deleted = world.topic("deleted", 1, 3, Map.of("remote.storage.enable", "true"));
        world.submit(new MetadataCommand.DeleteTopic("deleted", Optional.empty()));
        image = world.image()
                .apply(world.image().index() + 1, List.of(new MetadataRecord.RemoveTopicRecord(deleted.topic(), 1)));
        report(3, 100);
        unfenceAll();

        var undelete =
                new MetadataCommand.RestoreFromStorage(new RestoreStep.Undelete(deleted.topic(), 0, "", 0, false));
        long index = image.index() + 1;
        image = image.apply(
                index, MetadataCommandDispatcher.decide(image, index, undelete).records());

        assertThat(image.gapsOf(deleted).floor()).isEqualTo(6 * STEP);
    }

    @Test
    void theFirstFloorOfSchemaIdsCounts() {
        report(1, 100);

        apply(new MetadataCommand.RestoreFromStorage(new RestoreStep.SetSchemaIdFloor(20_000)));
        apply(new MetadataCommand.RestoreFromStorage(new RestoreStep.SetSchemaIdFloor(40_000)));

        MetadataRecord.CopyRestoreRecord restore = image.remote().copyRestore();
        assertThat(restore.schemaIdFloor()).isEqualTo(20_000);
        assertThat(MetadataRecordCodec.fromBytes(MetadataRecordCodec.toBytes(restore)))
                .isEqualTo(restore);
        assertThat(ClusterImage.empty().apply(image.index(), image.toRecords())).isEqualTo(image);
    }

    private void unfenceAll() {
        for (int id = 1; id <= 3; id++) {
            apply(new MetadataCommand.UnfenceBroker(world.ref(id), List.of()));
        }
    }

    private void report(int number, long endOffset) {
        LostReplica log = LostReplica.withoutMissingLog(orders, LostReplica.Cause.RESTART, 0, endOffset);
        apply(new MetadataCommand.RestoreFromStorage(
                new RestoreStep.SkipLost(number, image.index(), NOW_MS, List.of(log))));
    }

    private void apply(MetadataCommand command) {
        assertThat(MetadataCommandCodec.fromBytes(MetadataCommandCodec.toBytes(command)))
                .isEqualTo(command);
        if (command instanceof MetadataCommand.RestoreFromStorage) {
            assertThat(command.neededVersion()).isEqualTo(Feature.COPY_RESTORES.version());
        }
        long index = image.index() + 1;
        image = image.apply(
                index, MetadataCommandDispatcher.decide(image, index, command).records());
    }
}
