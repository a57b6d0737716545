package io.lograft.broker.remote.restore;

import static io.lograft.broker.remote.TieredBroker.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.lograft.broker.queue.redrive.RedrivePositions;
import io.lograft.broker.remote.TieredBroker;
import io.lograft.broker.remote.backup.GroupOffsetsForBackup;
import io.lograft.broker.remote.format.BackedUpGroupOffset;
import io.lograft.broker.remote.format.BackupObjectKeys;
import io.lograft.broker.remote.legacy.LegacyOffsetBackup;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.RemoteExtent;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.model.EpochStart;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.GroupAtRisk;
import io.lograft.proto.v1.RestoreTopicResponse;
import io.lograft.proto.v1.RewindOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A stage reads "input", and writes one result to "orders" for each record. Its offsets are saved every second. */
final class StageRestoreTest {
    private static final PartitionId INPUT = new PartitionId(new TopicId(7, 7), 0);
    private static final PartitionId ADDED = new PartitionId(INPUT.topic(), 1);

    private final TieredBroker broker =
            new TieredBroker("remote.storage.enable=true", "remote.upload.interval.ms=600000");

    private BackupObjectKeys kind = BackupObjectKeys.GROUPS;
    private Set<TopicId> outputs = Set.of(ORDERS.topic());
    private final List<GroupOffsetsForBackup> otherShards = new ArrayList<>();
    private int coordinatorEpoch;
    private long doneCount;
    private long lostCount;

    @BeforeEach
    void backUp() {
        broker.submit(new MetadataCommand.CreateTopic(
                INPUT.topic(), "input", 2, 1, new TreeMap<>(), TopicDefaults.STANDARD, 0, false, false));
        RestoreRig.backUpAtVersion6(
                broker,
                () -> Stream.concat(Stream.of(shard()), otherShards.stream()).toList(),
                partitions ->
                        CompletableFuture.completedFuture(Map.of(ORDERS, doneCount - lostCount, INPUT, 9L, ADDED, 9L)));
        broker.pass(3_000);
    }

    private GroupOffsetsForBackup shard() {
        List<BackedUpGroupOffset> offsets =
                doneCount == 0 ? List.of() : List.of(new BackedUpGroupOffset("stage", INPUT, doneCount, ""));
        return new GroupOffsetsForBackup(kind, 0, coordinatorEpoch, offsets, Map.of("stage", outputs), Set.of());
    }

    /** Only the first results are uploaded at once. */
    private void work(int count) {
        broker.write(count);
        doneCount += count;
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
        otherShards.forEach(shard -> extents.put(shard.offsets().getFirst().partition(), input));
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

        assertThat(restoredOffset(0)).isZero();
    }

    @Test
    void offsetsFromBeforeItsOutputWasKnownProveNothing() {
        work(2);
        coordinatorEpoch++;
        outputs = Set.of();
        work(2);
        outputs = Set.of(ORDERS.topic());
        work(1);

        assertThat(plan(2).atRisk()).extracting(GroupAtRisk::getName).containsExactly("stage");
    }

    @Test
    void theNextCoordinatorKeepsTheCheckpoints() {
        work(2);
        work(2);
        coordinatorEpoch++;
        work(1);
        work(1);

        assertThat(restoredOffset(2)).isEqualTo(2);
    }

    @Test
    void theCheckpointsStayFewWhileNothingIsUploaded() {
        work(2);
        broker.alter("remote.log.copy.disable=true");
        for (int i = 0; i < 100; i++) {
            work(1);
        }

        LoadedClusterBackup backup = RestoreRig.backupOf(broker, "cluster");
        assertThat(backup.groups().stages().getFirst().checkpoints()).hasSizeBetween(10, 33);
        assertThat(restoredOffset(2)).isEqualTo(2);
        assertThat(restoredOffset(100)).isBetween(95L, 100L);
    }

    @Test
    void ifUploadedOutputIsLostTooItIsNamed() {
        work(2);
        work(2);

        assertThat(plan(1).atRisk()).extracting(GroupAtRisk::getName).containsExactly("stage");
    }

    @Test
    void aGroupWhoseOutputIsNotKnownKeepsItsOffsetAndIsNamed() {
        outputs = Set.of();
        work(2);
        work(2);

        assertThat(restoredOffset(2)).isEqualTo(4);
        assertThat(plan(2).atRisk()).extracting(GroupAtRisk::getName).containsExactly("stage");
    }

    @Test
    void theGroupWithAQueuesRedrivePositionIsNotNamed() {
        kind = BackupObjectKeys.QUEUES;
        work(2);
        broker.store.objects.put(
                new BackupObjectKeys.Version(BackupObjectKeys.GROUPS.prefix("cluster") + "0/", 0, 1).key(),
                new LegacyOffsetBackup(
                                List.of(new BackedUpGroupOffset("stage.redrive", ORDERS, 2, "")), Optional.empty())
                        .encode());

        assertThat(plan(2).groups()).containsKey("stage.redrive");
        assertThat(plan(2).atRisk()).isEmpty();
    }

    /** The group's backup may be newer than the queue's, which then lacks the records that the redrive has opened. */
    @Test
    void theCopyOfARedrivePositionIsNotAheadOfTheQueue() {
        kind = BackupObjectKeys.QUEUES;
        work(2);
        BackedUpGroupOffset copy =
                new BackedUpGroupOffset("stage.redrive", ORDERS, 2, RedrivePositions.GroupOffset.COPY_TEXT);
        broker.store.objects.put(
                new BackupObjectKeys.Version(BackupObjectKeys.GROUPS.prefix("cluster") + "0/", 0, 1).key(),
                new LegacyOffsetBackup(List.of(copy), Optional.empty()).encode());

        assertThat(plan(2).groups().get("stage.redrive")).containsExactly(copy.upTo(0));
    }

    @Test
    void anOutputWithoutRemoteStorageIsNamed() {
        outputs = Set.of(INPUT.topic());
        work(2);

        assertThat(plan(2).atRisk().getFirst().getReason()).contains("input, which does not use remote storage");
    }

    @Test
    void aQueueGoesBackToItsUploadedDeadLettersAndReadsAddedPartitionsWhole() {
        kind = BackupObjectKeys.QUEUES;
        work(2);
        work(2);

        assertThat(plan(2).queues().get("stage"))
                .containsExactly(
                        new BackedUpGroupOffset("stage", INPUT, 2, ""), new BackedUpGroupOffset("stage", ADDED, 0, ""));
    }

    @Test
    void eachPartitionOfAQueueGoesBackByItsOwnBackupAndRedrivesBeginAgain() {
        kind = BackupObjectKeys.QUEUES;
        work(2);
        BackedUpGroupOffset added = new BackedUpGroupOffset("stage", ADDED, 1, "");
        BackedUpGroupOffset redriven = new BackedUpGroupOffset("stage", ORDERS, 1, "redriven:0");
        otherShards.add(new GroupOffsetsForBackup(kind, 1, 0, List.of(added), Map.of("stage", outputs), Set.of()));
        otherShards.add(new GroupOffsetsForBackup(kind, 2, 0, List.of(redriven), Map.of("stage", outputs), Set.of()));
        broker.pass(3_000);
        work(2);

        OffsetRestorePlan plan = plan(2);

        assertThat(plan.queues().get("stage")).containsExactly(new BackedUpGroupOffset("stage", INPUT, 2, ""), added);
        assertThat(plan.notes()).anyMatch(note -> note.contains("begins at its first dead letter"));
    }

    @Test
    void theRestoreOfItsOutputTellsWhereToRewindIt() {
        work(2);
        work(2);
        broker.deleteTopic();
        doneCount++;
        broker.pass(3_000);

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
        kind = BackupObjectKeys.QUEUES;
        work(2);
        addShardWithOtherPartition(Map.of("stage", outputs));
        work(2);
        broker.deleteTopic();

        assertThat(restoreOutput().getGroupsAtRiskList())
                .singleElement()
                .satisfies(queue -> assertThat(queue.getRewindToList())
                        .extracting(RewindOffset::getPartition, RewindOffset::getOffset)
                        .containsExactly(tuple(0, 2L), tuple(1, 1L)));
    }

    @Test
    void aQueueIsNamedWithoutOffsetsIfThoseOfOnePartitionAreNotKnown() {
        kind = BackupObjectKeys.QUEUES;
        work(2);
        addShardWithOtherPartition(Map.of());
        broker.deleteTopic();

        assertThat(restoreOutput().getGroupsAtRiskList())
                .singleElement()
                .satisfies(queue -> assertThat(queue.getRewindToList()).isEmpty());
    }

    private void addShardWithOtherPartition(Map<String, Set<TopicId>> itsOutputs) {
        otherShards.add(new GroupOffsetsForBackup(
                kind, 1, 0, List.of(new BackedUpGroupOffset("stage", ADDED, 1, "")), itsOutputs, Set.of()));
        broker.pass(3_000);
    }

    @Test
    void aRestoreRightAfterTheDeletionNamesItThoughItsBackupShowsNoRisk() {
        work(2);
        broker.write(2);
        broker.deleteTopic();

        assertThat(restoreOutput().getGroupsAtRisk(0).getRewindToList())
                .containsExactly(
                        RewindOffset.newBuilder().setTopic("input").setOffset(2).build());
    }

    @Test
    void aRestoreLongAfterTheDeletionNamesItThoughItsLastBackupsHaveFailed() {
        work(2);
        broker.store.refuses = call -> call.startsWith("put");
        work(2);
        broker.deleteTopic();
        broker.pass(3_000);
        broker.clockAheadMs = 600_000;

        assertThat(restoreOutput().getGroupsAtRisk(0).getRewindToList())
                .extracting(RewindOffset::getOffset)
                .containsExactly(2L);
    }

    @Test
    void aRepeatedRestoreNamesItWithoutOffsets() {
        work(2);
        broker.deleteTopic();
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

        assertThat(offsetIn(plan(uploaded(1_000, restoredAt(INPUT, 1)), uploaded(4))))
                .isEqualTo(1);
    }

    @Test
    void theOffsetsToRewindToPassNoRecordFromAfterARestoreOfItsInput() {
        work(2);
        deleteAndRestoreInput();
        work(2);
        broker.deleteTopic();

        assertThat(restoreOutput().getGroupsAtRisk(0).getRewindToList())
                .extracting(RewindOffset::getOffset)
                .containsExactly(0L);
    }

    @Test
    void recordsThatTakeTheOffsetsOfLostResultsCoverNoCheckpoint() {
        loseTwoOfFourResults();

        assertThat(offsetIn(plan(uploaded(1_000), uploaded(10, restoredAt(ORDERS, 2)))))
                .isEqualTo(2);
    }

    /** No backup shows the rewinding, if the stage is past its former offset again by the next one. */
    @Test
    void anOffsetCommittedBeforeTheGroupCanBeRewoundIsNotACheckpoint() {
        loseTwoOfFourResults();
        doneCount++;
        broker.pass(3_000);

        assertThat(offsetIn(plan(uploaded(1_000), uploaded(3, restoredAt(ORDERS, 2)))))
                .isEqualTo(2);
    }

    @Test
    void anHourAfterTheRestoreOfItsOutputItHasACheckpointAgainThoughItIsIdle() {
        loseTwoOfFourResults();
        broker.clockAheadMs = 3_600_000;
        broker.pass(3_000);

        assertThat(restoredOffset(2)).isEqualTo(4);
    }

    @Test
    void aRestoreSaysSoIfABackupIsDamaged() {
        work(2);
        work(2);
        broker.deleteTopic();
        broker.pass(3_000);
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
        lostCount = 2;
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
