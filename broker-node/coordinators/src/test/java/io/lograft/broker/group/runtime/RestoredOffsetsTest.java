package io.lograft.broker.group.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.Founding;
import io.lograft.broker.MetadataCommandFixture;
import io.lograft.broker.coordinator.CoordinatorRecord;
import io.lograft.broker.group.GroupCoordinatorSettings;
import io.lograft.broker.group.GroupCoordinatorTopicView;
import io.lograft.broker.group.GroupEffect;
import io.lograft.broker.group.GroupOffsetsSummary;
import io.lograft.broker.group.GroupRecord;
import io.lograft.broker.group.GroupRequest;
import io.lograft.broker.group.GroupShard;
import io.lograft.broker.group.OffsetCommitTransactionId;
import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.MetadataRecord.RemoteLogRecord;
import io.lograft.metadata.command.RemoteExtent;
import io.lograft.metadata.command.RestoreStep;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.control.MetadataBackupRestorer;
import io.lograft.metadata.control.MetadataCommandDispatcher;
import io.lograft.metadata.control.MetadataCommandResult;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.EpochStart;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * What a coordinator does with the offsets of a topic that is deleted and restored, with 20 of its records uploaded.
 */
final class RestoredOffsetsTest {
    private static final TopicId ORDERS = new TopicId(1, 1);
    private static final TopicId RESULTS = new TopicId(2, 2);
    private static final PartitionId FIRST = new PartitionId(ORDERS, 0);
    private static final GroupShard.Clocks NOW = new GroupShard.Clocks(1_000, 1_000, true);
    private static final OffsetCommitTransactionId TRANSACTION = new OffsetCommitTransactionId(7, 0, 1);

    private final List<CoordinatorRecord> log = new ArrayList<>();
    private ClusterImage image = ClusterImage.empty();
    private final KnownLogStarts logStarts = new KnownLogStarts();
    private GroupShard shard;

    @BeforeEach
    void createATieredTopic() throws IOException {
        BrokerId self = new BrokerId(1);
        Founding.commands("cluster").forEach(this::submit);
        submit(MetadataCommandFixture.registerBroker(
                self, new UUID(1, 1), "", new BrokerAddress("host", 7400, ""), List.of(), true));
        submit(new MetadataCommand.UnfenceBroker(
                new BrokerRef(self, image.brokers().get(self).epoch()), List.of()));
        var tiered = new TreeMap<>(Map.of("remote.storage.enable", "true"));
        submit(new MetadataCommand.CreateTopic(
                ORDERS, "orders", 1, 1, tiered, TopicDefaults.STANDARD, 0, false, false, false));
        submit(new MetadataCommand.CreateTopic(
                RESULTS, "results", 1, 1, tiered, TopicDefaults.STANDARD, 0, false, false, false));
        upload(20, new EpochStart(0, 0));
        failOver();
    }

    private void submit(MetadataCommand command) {
        MetadataCommandResult decision = MetadataCommandDispatcher.decide(image, image.index() + 1, command);
        assertThat(decision.reply().isOk()).as("%s", decision.reply()).isTrue();
        image = image.apply(image.index() + 1, decision.records());
    }

    private void upload(long end, EpochStart... epochs) {
        RemoteExtent extent = new RemoteExtent(false, 0, end, 1, 1, 1, List.of(epochs));
        image = image.apply(image.index() + 1, List.of(new RemoteLogRecord(FIRST, end, "key", extent)));
    }

    /** Deletes the topic and its replica without a last upload, which loses the records that were not uploaded. */
    private void deleteWithoutLastUpload() {
        submit(new MetadataCommand.DeleteTopic("orders", Optional.empty()));
        image = image.apply(
                image.index() + 1,
                List.of(new MetadataRecord.RemoveTopicRecord(
                        ORDERS,
                        image.hostedTopic(ORDERS).orElseThrow().partitions().size())));
    }

    /** Returns the first leader epoch after a restore that loses records. The coordinator hears of neither step. */
    private int deleteAndRestore() {
        deleteWithoutLastUpload();
        submit(new MetadataCommand.RestoreFromStorage(new RestoreStep.Undelete(ORDERS, 0, "", 0, false)));
        return image.partition(FIRST).orElseThrow().leaderEpoch();
    }

    private GroupCoordinatorTopicView topics() {
        return new GroupCoordinatorTopicSnapshot(image, () -> image, (reader, topic) -> true, logStarts);
    }

    private void failOver() throws IOException {
        shard = new GroupShard(
                GroupCoordinatorSettings.withDefaults(1_000, 60_000, 10_000, 30_000, 50, 4, 10, 3_600_000),
                (id, kind) -> {
                    throw new AssertionError("no member joins");
                },
                topics(),
                id -> id);
        for (CoordinatorRecord record : log) {
            shard.replay(GroupRecordCodec.decode(record.key(), record.value()).orElseThrow());
        }
        decide(effects -> shard.loaded(NOW, effects));
    }

    private void decide(Consumer<List<GroupEffect>> call) {
        List<GroupEffect> effects = new ArrayList<>();
        call.accept(effects);
        for (GroupEffect effect : effects) {
            if (effect instanceof GroupEffect.Append append) {
                append.records().forEach(record -> log.add(GroupRecordCodec.encode(record)));
            }
        }
    }

    private void ask(GroupRequest request) {
        decide(effects -> shard.handle(1, request, NOW, effects));
    }

    private static GroupRequest.CommitOffsets commit(long offset) {
        return commit(offset, -1);
    }

    private static GroupRequest.CommitOffsets commit(long offset, int leaderEpoch) {
        return new GroupRequest.CommitOffsets(
                "billing",
                GroupRequest.MemberRef.OUTSIDER,
                List.of(new GroupRequest.OffsetCommit(FIRST, offset, leaderEpoch, "")),
                GroupRequest.CommitRules.ofKafka(0));
    }

    private List<GroupOffsetsSummary> backedUp() {
        return shard.offsetsPageForBackup("", Long.MAX_VALUE).groups();
    }

    private GroupOffsetsSummary standing() {
        return shard.offsetSummaries(0).iterator().next();
    }

    private long offset() {
        return standing().offsets().get(FIRST).offset();
    }

    @Test
    void aBackupHasTheHiddenOffsetsOfASealedTopic() throws IOException {
        ask(commit(15));
        submit(new MetadataCommand.DeleteTopic("orders", Optional.empty()));
        failOver();

        assertThat(standing().offsets()).isEmpty();
        assertThat(backedUp().getFirst().offsets().get(FIRST).offset()).isEqualTo(15);
    }

    @Test
    void whileDeletionsArePausedOffsetsNeitherExpireNorGoWithAnUnknownTopic() throws IOException {
        ask(commit(15));
        ClusterImage known = image;
        image = image.apply(image.index() + 1, List.of(new MetadataRecord.RemoveTopicRecord(ORDERS, 1)));
        image = MetadataBackupRestorer.of(image, 1_800_000_000_000L);
        failOver();
        decide(effects -> shard.topicsChanged(topics(), NOW, effects));
        decide(effects -> shard.tick(new GroupShard.Clocks(86_400_000, 86_400_000, true), effects));
        assertThat(standing().offsets()).as("hidden").isEmpty();

        image = MetadataBackupRestorer.of(known, 1_800_000_600_000L);
        failOver();
        assertThat(offset()).as("after the restore of a newer backup").isEqualTo(15);

        submit(new MetadataCommand.AlterSettings(
                SettingsOwner.ALL_BROKERS, new TreeMap<>(), new TreeSet<>(Set.of("deletions.paused")), false));
        decide(effects -> shard.topicsChanged(topics(), NOW, effects));
        decide(effects -> shard.tick(new GroupShard.Clocks(86_400_000, 86_400_000, true), effects));
        assertThat(offset()).as("while its record may exist").isEqualTo(15);
        logStarts.refresh(_ -> Map.of(FIRST, 16L));
        decide(effects -> shard.tick(new GroupShard.Clocks(86_460_000, 86_460_000, true), effects));
        assertThat(backedUp()).isEmpty();
    }

    @Test
    void aCoordinatorThatLoadsAfterTheRestoreLowersTheOffset() throws IOException {
        ask(commit(50));
        int epoch = deleteAndRestore();
        upload(80, new EpochStart(0, 0), new EpochStart(epoch, 20));

        failOver();

        assertThat(offset()).isEqualTo(20);
    }

    @Test
    void aCoordinatorThatWasPausedThroughTwoRestoresLowersItToTheFirstEnd() {
        ask(commit(50));
        int epoch = deleteAndRestore();
        upload(80, new EpochStart(0, 0), new EpochStart(epoch, 20));
        deleteAndRestore();

        decide(effects -> shard.topicsChanged(topics(), NOW, effects));

        assertThat(offset()).isEqualTo(20);
    }

    @Test
    void anOffsetStaysInTheEpochOfAnElectionThatItsCoordinatorHadMissed() throws IOException {
        ask(commit(15));
        upload(20, new EpochStart(0, 0), new EpochStart(1, 10));
        deleteAndRestore();

        failOver();

        assertThat(offset()).isEqualTo(15);
    }

    private void electInEpoch(PartitionId id, int epoch) {
        var was = image.partition(id).orElseThrow().toRecord(id.topic());
        image = image.apply(
                image.index() + 1,
                List.of(MetadataRecord.PartitionRecord.unpinned(
                        id,
                        was.replicas(),
                        was.isr(),
                        List.of(),
                        List.of(),
                        was.leader(),
                        epoch,
                        epoch,
                        -1,
                        Optional.empty())));
    }

    @Test
    void anOffsetWithinTheRestoredRecordsStaysAfterAnyElections() throws IOException {
        electInEpoch(FIRST, 5);
        upload(80, new EpochStart(0, 0), new EpochStart(5, 20));
        ask(commit(50));
        deleteAndRestore();

        failOver();

        assertThat(offset()).isEqualTo(50);
    }

    @Test
    void anOffsetInAPartitionThatIsAddedAfterTheRestoreStays() throws IOException {
        int epoch = deleteAndRestore();
        submit(new MetadataCommand.AddPartitions("orders", 2, 0, 0));
        PartitionId added = new PartitionId(ORDERS, 1);
        failOver();
        ask(new GroupRequest.CommitOffsets(
                "billing",
                GroupRequest.MemberRef.OUTSIDER,
                List.of(new GroupRequest.OffsetCommit(added, 7, -1, "")),
                GroupRequest.CommitRules.ofKafka(0)));
        electInEpoch(added, epoch + 1);

        failOver();

        assertThat(standing().offsets().get(added).offset()).isEqualTo(7);
    }

    @Test
    void offsetsThatAreCommittedAfterTheRestoreStay() throws IOException {
        deleteAndRestore();
        failOver();
        ask(commit(50));

        failOver();

        assertThat(offset()).isEqualTo(50);
    }

    @Test
    void aLateCommitFromBeforeARestoreIsLoweredToThatEndByTheNextOne() throws IOException {
        int epoch = deleteAndRestore();
        failOver();
        ask(commit(50, 0));
        upload(30, new EpochStart(0, 0), new EpochStart(epoch, 20));
        deleteAndRestore();

        failOver();

        assertThat(offset()).isEqualTo(20);
    }

    @Test
    void anOffsetThatWasPendingThroughTheRestoreIsLoweredWhenItCommits() throws IOException {
        ask(new GroupRequest.CommitInTransaction(commit(50), TRANSACTION));
        deleteAndRestore();
        failOver();

        ask(new GroupRequest.EndTransaction("billing", TRANSACTION, true));

        assertThat(offset()).isEqualTo(20);
    }

    @Test
    void anOffsetWhoseTransactionCommitsWhileItsTopicIsDeletedComesBack() {
        ask(commit(5));
        ask(new GroupRequest.CommitInTransaction(commit(50), TRANSACTION));
        deleteWithoutLastUpload();
        decide(effects -> shard.topicsChanged(topics(), NOW, effects));

        ask(new GroupRequest.EndTransaction("billing", TRANSACTION, true));
        submit(new MetadataCommand.RestoreFromStorage(new RestoreStep.Undelete(ORDERS, 0, "", 0, false)));
        decide(effects -> shard.topicsChanged(topics(), NOW, effects));

        assertThat(offset()).isEqualTo(20);
    }

    @Test
    void storedOutputTopicsLoadAndAreRemovedOnce() throws IOException {
        ask(commit(5));
        log.add(GroupRecordCodec.encode(new GroupRecord.Outputs("billing", new TreeSet<>(Set.of(RESULTS)))));
        failOver();
        int loadedCount = log.size();

        decide(effects -> shard.tick(new GroupShard.Clocks(100_000, 100_000, true), effects));
        decide(effects -> shard.tick(new GroupShard.Clocks(200_000, 200_000, true), effects));

        assertThat(log).hasSize(loadedCount + 1);
        assertThat(log.getLast().key()).isEqualTo(log.get(loadedCount - 1).key());
        assertThat(log.getLast().value()).isEmpty();
        assertThat(offset()).isEqualTo(5);
    }

    @Test
    void theOffsetOfASealedTopicStaysBeyondItsUploads() throws IOException {
        ask(commit(50));
        submit(new MetadataCommand.DeleteTopic("orders", Optional.empty()));
        decide(effects -> shard.topicsChanged(topics(), NOW, effects));
        submit(new MetadataCommand.RestoreFromStorage(new RestoreStep.Undelete(ORDERS, 0, "", 0, false)));
        failOver();

        assertThat(offset()).isEqualTo(50);
    }
}
