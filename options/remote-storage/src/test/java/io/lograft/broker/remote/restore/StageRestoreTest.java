package io.lograft.broker.remote.restore;

import static io.lograft.broker.remote.TieredBroker.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.lograft.broker.queue.redrive.RedrivePositions;
import io.lograft.broker.remote.TieredBroker;
import io.lograft.broker.remote.backup.MetadataBackupWriter;
import io.lograft.broker.remote.format.BackedUpGroupOffset;
import io.lograft.broker.remote.format.BackupObjectKeys;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.RemoteExtent;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.model.EpochStart;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.GroupAtRisk;
import io.lograft.proto.v1.RestoreTopicResponse;
import io.lograft.proto.v1.RewindOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A stage reads "input", and writes one result to "orders" for each record. Its offsets are in the stored backups of a cluster that had no restore points. */
final class StageRestoreTest {
    private static final PartitionId INPUT = new PartitionId(new TopicId(7, 7), 0);
    private static final PartitionId ADDED = new PartitionId(INPUT.topic(), 1);

    private final TieredBroker broker =
            new TieredBroker("remote.storage.enable=true", "remote.upload.interval.ms=600000");

    @BeforeEach
    void backUp() {
        broker.submit(new MetadataCommand.CreateTopic(
                INPUT.topic(), "input", 2, 1, new TreeMap<>(), TopicDefaults.STANDARD, 0, false, false, false));
        new MetadataBackupWriter(RestoreRig.backupContext(broker)).start();
        broker.pass(3_000);
    }

    private void stored(String name) {
        RestoreRig.putLegacyBackups(broker, name);
    }

    /** Only the first results are uploaded at once. */
    private void work(int count) {
        broker.write(count);
        broker.pass(3_000);
    }

    private OffsetRestorePlan plan(long outputEnd) {
        return plan(uploaded(1_000), uploaded(outputEnd));
    }

    private static RemoteExtent uploaded(long end, EpochStart... epochs) {
        return new RemoteExtent(false, 0, end, 1, 1, 1, List.of(epochs));
    }

    private OffsetRestorePlan plan(RemoteExtent input, RemoteExtent output) {
        LoadedClusterBackup backup = RestoreRig.backupOf(broker, "cluster");
        ClusterRestorePlan topics = new ClusterRestorePlan(backup.image(), List.of(), TieredBroker.BEGIN_MS, Map.of());
        SortedMap<PartitionId, RemoteExtent> extents = topics.extents();
        extents.put(INPUT, input);
        extents.put(ADDED, input);
        extents.put(ORDERS, output);
        return new OffsetRestorePlan(backup, topics.topics(), extents);
    }

    private long restoredOffset(long outputEnd) {
        return offsetIn(plan(outputEnd));
    }

    private static long offsetIn(OffsetRestorePlan plan) {
        return plan.groups().get("stage").getFirst().offset();
    }

    @Test
    void itContinuesAtTheNewestOffsetWhoseOutputIsRestored() {
        work(2);
        work(2);
        work(2);

        stored("three-steps");
        assertThat(broker.pointer().extent().endOffset()).isEqualTo(2);
        assertThat(List.of(restoredOffset(2), restoredOffset(5), restoredOffset(6)))
                .containsExactly(2L, 4L, 6L);
        assertThat(plan(2).notes()).singleElement().asString().contains("group stage goes back by 4 offsets", "orders");
        assertThat(plan(2).atRisk()).isEmpty();
        assertThat(plan(6).notes()).isEmpty();
    }

    @Test
    void aNewStageWhoseOutputIsAllLostBeginsAgain() {
        broker.alter("remote.log.copy.disable=true");
        work(3);

        stored("nothing-uploaded");
        assertThat(restoredOffset(0)).isZero();
    }

    @Test
    void offsetsFromBeforeItsOutputWasKnownProveNothing() {
        work(2);
        work(2);
        work(1);

        stored("output-known-late");
        assertThat(plan(2).atRisk()).extracting(GroupAtRisk::getName).containsExactly("stage");
    }

    @Test
    void ifUploadedOutputIsLostTooItIsNamed() {
        work(2);
        work(2);

        stored("two-steps");
        assertThat(plan(1).atRisk()).extracting(GroupAtRisk::getName).containsExactly("stage");
    }

    @Test
    void aGroupWhoseOutputIsNotKnownKeepsItsOffsetAndIsNamed() {
        work(2);
        work(2);

        stored("output-unknown");
        assertThat(restoredOffset(2)).isEqualTo(4);
        assertThat(plan(2).atRisk()).extracting(GroupAtRisk::getName).containsExactly("stage");
    }

    @Test
    void theGroupWithAQueuesRedrivePositionIsNotNamed() {
        work(2);

        stored("queue-with-redrive-group");
        assertThat(plan(2).groups()).containsKey("stage.redrive");
        assertThat(plan(2).atRisk()).isEmpty();
    }

    /** The group's backup may be newer than the queue's, which then lacks the records that the redrive has opened. */
    @Test
    void theCopyOfARedrivePositionIsNotAheadOfTheQueue() {
        work(2);
        BackedUpGroupOffset copy =
                BackedUpGroupOffset.atOffset("stage.redrive", ORDERS, 2, RedrivePositions.GroupOffset.COPY_TEXT);

        stored("queue-with-redrive-copy");
        assertThat(plan(2).groups().get("stage.redrive")).containsExactly(copy.upTo(0));
    }

    @Test
    void anOutputWithoutRemoteStorageIsNamed() {
        work(2);

        stored("output-not-uploaded");
        assertThat(plan(uploaded(2), uploaded(2)).atRisk().getFirst().getReason())
                .contains("input, which does not use remote storage");
    }

    @Test
    void aQueueGoesBackToItsUploadedDeadLettersAndReadsAddedPartitionsWhole() {
        work(2);
        work(2);

        stored("queue");
        assertThat(plan(2).queues().get("stage"))
                .containsExactly(
                        BackedUpGroupOffset.atOffset("stage", INPUT, 2, ""),
                        BackedUpGroupOffset.atOffset("stage", ADDED, 0, ""));
    }

    @Test
    void eachPartitionOfAQueueGoesBackByItsOwnBackupAndRedrivesBeginAgain() {
        work(2);
        BackedUpGroupOffset added = BackedUpGroupOffset.atOffset("stage", ADDED, 1, "");
        work(2);

        stored("queue-in-three-shards");
        OffsetRestorePlan plan = plan(2);

        assertThat(plan.queues().get("stage"))
                .containsExactly(BackedUpGroupOffset.atOffset("stage", INPUT, 2, ""), added);
        assertThat(plan.notes()).anyMatch(note -> note.contains("begins at its first dead letter"));
    }

    @Test
    void theRestoreOfItsOutputTellsWhereToRewindIt() {
        work(2);
        work(2);
        broker.deleteTopic();
        broker.pass(3_000);

        stored("commit-after-deletion");
        RestoreTopicResponse report = RestoreRig.outcome(
                broker,
                new TopicRestore(RestoreRig.context(broker), new RecordedOffsets())
                        .restore("orders", Optional.empty(), ""));

        assertThat(report.getGroupsAtRisk(0).getRewindToList())
                .containsExactly(
                        RewindOffset.newBuilder().setTopic("input").setOffset(2).build());
    }

    @Test
    void theRestoreOfItsDeadLettersNamesAQueueOnceWithEachPartitionByItsOwnBackup() {
        work(2);
        work(2);
        broker.deleteTopic();

        stored("queue-in-two-shards");
        assertThat(restoreOutput().getGroupsAtRiskList())
                .singleElement()
                .satisfies(queue -> assertThat(queue.getRewindToList())
                        .extracting(RewindOffset::getPartition, RewindOffset::getOffset)
                        .containsExactly(tuple(0, 2L), tuple(1, 1L)));
    }

    @Test
    void aQueueIsNamedWithoutOffsetsIfThoseOfOnePartitionAreNotKnown() {
        work(2);
        broker.deleteTopic();

        stored("queue-with-one-unknown-shard");
        assertThat(restoreOutput().getGroupsAtRiskList())
                .singleElement()
                .satisfies(queue -> assertThat(queue.getRewindToList()).isEmpty());
    }

    @Test
    void aRestoreRightAfterTheDeletionNamesItThoughItsBackupShowsNoRisk() {
        work(2);
        broker.write(2);
        broker.deleteTopic();

        stored("one-step");
        assertThat(restoreOutput().getGroupsAtRisk(0).getRewindToList())
                .containsExactly(
                        RewindOffset.newBuilder().setTopic("input").setOffset(2).build());
    }

    @Test
    void aRepeatedRestoreNamesItWithoutOffsets() {
        work(2);
        broker.deleteTopic();
        stored("one-step");
        restoreOutput();

        assertThat(restoreOutput().getGroupsAtRiskList())
                .singleElement()
                .satisfies(group -> assertThat(group.getRewindToList()).isEmpty());
    }

    @Test
    void aCheckpointFromBeforeARestoreOfItsInputPassesNoLaterRecord() {
        work(2);
        work(2);
        deleteAndRestoreInput();
        work(2);

        stored("input-restored");
        assertThat(offsetIn(plan(uploaded(1_000, restoredAt(INPUT, 1)), uploaded(4))))
                .isEqualTo(1);
    }

    @Test
    void theOffsetsToRewindToPassNoRecordFromAfterARestoreOfItsInput() {
        work(2);
        deleteAndRestoreInput();
        work(2);
        broker.deleteTopic();

        stored("input-restored-early");
        assertThat(restoreOutput().getGroupsAtRisk(0).getRewindToList())
                .extracting(RewindOffset::getOffset)
                .containsExactly(0L);
    }

    @Test
    void recordsThatTakeTheOffsetsOfLostResultsCoverNoCheckpoint() {
        loseTwoOfFourResults();

        stored("output-restored");
        assertThat(offsetIn(plan(uploaded(1_000), uploaded(10, restoredAt(ORDERS, 2)))))
                .isEqualTo(2);
    }

    @Test
    void aDeposedCoordinatorsLateBackupIsNotTheNewest() {
        stored("two-steps-and-deletion");
        List<String> keys = groupBackups();
        String ofSuccessor = new BackupObjectKeys.Version(BackupObjectKeys.GROUPS.prefix("cluster") + "0/", 1, 1).key();
        broker.store.objects.put(ofSuccessor, broker.store.objects.remove(keys.getFirst()));

        assertThat(restoredOffset(1_000)).isEqualTo(2);
    }

    @Test
    void aDamagedBackupIsReplacedByTheOneBefore() {
        stored("two-steps-and-deletion");
        broker.store.objects.get(groupBackups().getLast())[15]++;

        assertThat(restoredOffset(1_000)).isEqualTo(2);
        assertThat(RestoreRig.backupOf(broker, "cluster").notes())
                .singleElement()
                .asString()
                .contains("is damaged");
    }

    @Test
    void aRestoreSaysSoIfABackupIsDamaged() {
        work(2);
        work(2);
        broker.deleteTopic();
        broker.pass(3_000);
        stored("two-steps-and-deletion");
        broker.store.objects.get(groupBackups().getLast())[15]++;

        RestoreTopicResponse report = restoreOutput();

        assertThat(RestoreRig.findings(report.getNotesList()))
                .singleElement()
                .asString()
                .contains("which groups wrote to it", "is damaged");
        assertThat(report.getGroupsAtRiskList())
                .extracting(GroupAtRisk::getName)
                .containsExactly("stage");
    }

    @Test
    void aRestoreReadsTheNewerBackupIfTheListedOnesArePrunedMeanwhile() {
        work(2);
        work(2);
        broker.deleteTopic();
        stored("two-steps-and-deletion");
        List<String> listed = groupBackups();
        String newer = new BackupObjectKeys.Version(BackupObjectKeys.GROUPS.prefix("cluster") + "0/", 1, 1).key();
        broker.store.refuses = call -> {
            if (call.equals("get " + listed.getLast())) {
                broker.store.objects.put(newer, broker.store.objects.get(listed.getLast()));
                listed.forEach(broker.store.objects::remove);
            }
            return false;
        };

        RestoreTopicResponse report = restoreOutput();

        assertThat(RestoreRig.findings(report.getNotesList())).isEmpty();
        assertThat(report.getGroupsAtRiskList())
                .extracting(GroupAtRisk::getName)
                .containsExactly("stage");
    }

    private List<String> groupBackups() {
        return RestoreRig.keys(broker, BackupObjectKeys.GROUPS.prefix("cluster"), "");
    }

    private void loseTwoOfFourResults() {
        work(2);
        work(2);
        broker.deleteTopic();
        restoreOutput();
    }

    /** Nothing of it is uploaded. */
    private void deleteAndRestoreInput() {
        broker.submit(new MetadataCommand.AlterTopic(
                "input", new TreeMap<>(Map.of("remote.storage.enable", "true")), new TreeSet<>(), false));
        broker.deleteUnsealed("input");
        restore("input", INPUT.topic());
    }

    private EpochStart restoredAt(PartitionId partition, long offset) {
        return new EpochStart(
                broker.image().topic(partition.topic()).orElseThrow().restoredEpoch(), offset);
    }

    private RestoreTopicResponse restoreOutput() {
        return restore("orders", ORDERS.topic());
    }

    private RestoreTopicResponse restore(String name, TopicId id) {
        return RestoreRig.outcome(
                broker,
                new TopicRestore(RestoreRig.context(broker), new RecordedOffsets()).restore(name, Optional.of(id), ""));
    }
}
