package io.lograft.broker.remote;

import static io.lograft.broker.remote.TieredBroker.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.config.CleanupConfig;
import io.lograft.broker.log.config.CompactionConfig;
import io.lograft.broker.log.config.RetentionConfig;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import io.lograft.broker.service.offset.OffsetLookupQuery.Position;
import io.lograft.broker.service.read.PartitionFetchCursor;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.model.ErrorCode;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Uploads, retention and deletions of a tiered partition, with a store and a quorum that fail. */
final class UploadTest {
    static final String[] TIERED = {
        "remote.storage.enable=true", "local.retention.bytes=1", "remote.upload.interval.ms=1000"
    };

    private final TieredBroker broker = new TieredBroker(TIERED);

    private void upload(int count) {
        broker.write(count);
        broker.pass(4_000);
    }

    private void retainBytes(long bytes) {
        broker.cleanUpBy(
                CleanupConfig.withoutHolds(true, false, new RetentionConfig(-1, bytes), CompactionConfig.DEFAULTS));
    }

    @Test
    void aLongHistoryGoesToPagesAndIsReadWhole() {
        upload(300);

        assertThat(broker.pointer().extent().endOffset()).isEqualTo(300);
        assertThat(broker.log().logStartOffset()).isGreaterThan(280);
        assertThat(broker.manifest().entries())
                .anyMatch(RemoteObject::isPage)
                .hasSizeLessThan(broker.objects().size());
        assertThat(broker.readFrom(0)).isEqualTo(range(0, 300));
        broker.assertSwept();
    }

    @Test
    void aBacklogIsUploadedWithOneManifestForManyObjectsAndNoFooterIsRead() {
        broker.store.refuses = call -> true;
        broker.write(300);
        broker.store.refuses = call -> false;
        broker.store.calls.clear();

        broker.pass(30_000);

        assertThat(broker.pointer().extent().endOffset()).isEqualTo(300);
        long objectCount = broker.objects().size();
        assertThat(broker.store.calls.stream()
                        .filter(call -> call.startsWith("put") && call.endsWith(".manifest"))
                        .count())
                .isLessThan(objectCount / 4);
        assertThat(broker.store.calls.stream()
                        .filter(call -> call.startsWith("get") && call.contains(".log"))
                        .count())
                .isLessThan(objectCount / 4);
        assertThat(broker.readFrom(0)).isEqualTo(range(0, 300));
    }

    @Test
    void noManifestNamesAnObjectThatWasBegunButNotStored() {
        Random random = new Random(3);
        broker.store.refuses = call -> call.startsWith("put") && call.endsWith(".log") && random.nextInt(5) == 0;
        broker.write(300);

        broker.pass(200_000);

        assertThat(broker.pointer().extent().endOffset()).isEqualTo(300);
        assertThat(broker.readFrom(0)).isEqualTo(range(0, 300));
        broker.assertSwept();
    }

    @Test
    void anIdlePartitionWritesNothing() {
        upload(20);
        broker.assertSwept();
        broker.store.calls.clear();

        broker.pass(50_000);

        assertThat(broker.store.calls)
                .allMatch(call -> call.startsWith("list "))
                .hasSizeLessThan(3);
    }

    @Test
    void aLeaderThatEndsBeforeAnyStepLeavesNoGapAndNoGarbage() {
        List<Runnable> troubles = List.of(
                () -> broker.store.losesAnswer = call -> call.endsWith(".log"),
                () -> broker.store.refuses = call -> call.startsWith("put") && call.endsWith(".manifest"),
                () -> broker.store.losesAnswer = call -> call.endsWith(".manifest"),
                () -> broker.dropsCommand = command -> true);
        for (Runnable trouble : troubles) {
            long end = broker.pointer().extent().endOffset();
            trouble.run();
            upload(30);
            assertThat(broker.pointer().extent().endOffset()).isEqualTo(end);
            assertThat(broker.log().logStartOffset()).isLessThanOrEqualTo(end);

            broker.reelect();
            broker.store.losesAnswer = call -> false;
            broker.store.refuses = call -> false;
            broker.dropsCommand = command -> false;
            broker.assertSwept();
        }
        assertThat(broker.readFrom(0)).isEqualTo(range(0, 120));
    }

    @Test
    void theLateCommitOfADeposedLeaderIsRefused() {
        List<MetadataCommand> late = new ArrayList<>();
        broker.dropsCommand = late::add;
        upload(5);
        broker.reelect();

        assertThat(broker.submit(late.getFirst()).error()).isEqualTo(ErrorCode.FENCED_LEADER_EPOCH);
    }

    @Test
    void aCommitWithoutAnAnswerCountsOnce() {
        broker.dropsReply = command -> true;
        upload(50);

        broker.assertSwept();
        assertThat(broker.readFrom(0)).isEqualTo(range(0, 50));
    }

    @Test
    void aSweepSparesLaterLeadersAndForeignFiles() {
        upload(5);
        String prefix = RemoteObjectKeys.ofPartition("cluster", TieredBroker.ORDERS);
        List<String> spared =
                List.of(new RemoteObjectKeys(prefix, 1).key(RemoteObjectKeys.OBJECT, 5, 7), prefix + "notes.txt");
        spared.forEach(key -> broker.store.objects.put(key, new byte[1]));

        broker.pass(90_000);

        assertThat(broker.store.objects.keySet()).containsAll(spared);
    }

    @Test
    void bytesCountOnceAgainstRetentionWhateverIsLocalOrHasFailed() {
        broker.alter("local.retention.bytes=-1");
        upload(50);
        broker.store.losesAnswer = call -> call.endsWith(".log");
        upload(50);
        retainBytes(broker.log().sizeBytes());
        broker.reelect();
        broker.pass(10_000);
        broker.store.losesAnswer = call -> false;
        broker.pass(30_000);

        assertThat(broker.offset(new Position.Earliest())).isZero();
    }

    @Test
    void retentionDeletesObjectsInsidePagesToo() {
        upload(300);
        retainBytes(broker.pointer().extent().sizeBytes() / 3);
        broker.assertSwept();

        long start = broker.offset(new Position.Earliest());
        assertThat(start).isBetween(175L, 205L);
        assertThat(broker.readFrom(start)).isEqualTo(range(start, 300));
        assertThat(broker.open(start - 1).state().refusal().orElseThrow().code())
                .isEqualTo(ErrorCode.OFFSET_OUT_OF_RANGE);
    }

    @Test
    void retentionByAgeEmptiesThePartition() {
        upload(50);
        broker.cleanUpBy(
                CleanupConfig.withoutHolds(true, false, new RetentionConfig(20_000, -1), CompactionConfig.DEFAULTS));
        broker.assertSwept();

        assertThat(broker.objects()).isEmpty();
        assertThat(broker.log().logStartOffset()).isEqualTo(50);
    }

    @Test
    void aStalledStoreDelaysNeitherWritesNorLocalReadsAndLosesNothing() {
        upload(30);
        broker.isStalling = true;
        PartitionFetchCursor old = broker.open(0);
        assertThat(broker.drain(old)).isEmpty();
        broker.write(50);
        broker.pass(600_000);

        assertThat(broker.readFrom(30)).isEqualTo(range(30, 80));
        assertThat(broker.uploads().overdueMs()).isGreaterThan(590_000);

        broker.isStalling = false;
        broker.stalled.forEach(Runnable::run);
        broker.pass(3_000);
        assertThat(broker.drain(old)).isEqualTo(range(0, 80));
        assertThat(broker.uploads().overdueMs()).isZero();
    }

    @Test
    void recordsBeyondTheWholeRetentionLeaveTheDiskWhileTheStoreIsDown() {
        upload(30);
        retainBytes(10_000);
        broker.store.refuses = call -> true;
        broker.write(60);
        broker.pass(30_000);
        assertThat(broker.offset(new Position.Earliest())).isZero();

        broker.write(200);
        broker.pass(30_000);
        long start = broker.offset(new Position.Earliest());
        assertThat(broker.log().sizeBytes()).isBetween(10_000L, 11_200L);
        assertThat(broker.readFrom(start)).isEqualTo(range(start, 290));
        assertThat(broker.open(0).state().refusal().orElseThrow().code()).isEqualTo(ErrorCode.OFFSET_OUT_OF_RANGE);

        broker.store.refuses = call -> false;
        broker.assertSwept();
        assertThat(broker.readFrom(start)).isEqualTo(range(start, 290));
    }

    @Test
    void aPartitionThatExpiresWhileTheStoreIsDownKeepsItsOffsets() {
        upload(30);
        broker.store.refuses = call -> true;
        broker.write(20);
        broker.cleanUpBy(
                CleanupConfig.withoutHolds(true, false, new RetentionConfig(20_000, -1), CompactionConfig.DEFAULTS));
        broker.pass(60_000);
        assertThat(broker.log().logStartOffset()).isEqualTo(50);

        broker.loseDisk();
        broker.store.refuses = call -> false;
        broker.assertSwept();
        assertThat(broker.log().logEndOffset()).isEqualTo(50);
        assertThat(broker.manifest().extent().startOffset()).isEqualTo(50);
    }

    @Test
    void aLateFirstCommitBringsNoRecordsBackThatWereDeletedWhileUploadsWereOff() {
        List<MetadataCommand> late = new ArrayList<>();
        broker.dropsCommand = late::add;
        upload(30);
        broker.alter("remote.storage.enable=false");
        assertThat(broker.deleteRecords(25).code()).isEqualTo(ErrorCode.NONE);
        broker.alter("remote.storage.enable=true");

        broker.submit(late.getFirst());
        broker.dropsCommand = command -> false;
        broker.assertSwept();
        assertThat(broker.offset(new Position.Earliest())).isEqualTo(25);
    }

    @Test
    void uploadsContinueWithoutPermissionToDelete() {
        broker.store.refuses = call -> call.startsWith("delete");
        upload(50);
        broker.pass(20_000);
        upload(50);
        assertThat(broker.pointer().extent().endOffset()).isEqualTo(100);

        broker.store.refuses = call -> false;
        broker.assertSwept();
    }

    @Test
    void anEmptyLeaderResumesAtTheRemoteEndAndKnowsTheProducers() {
        BatchOptions first = BatchOptions.idempotent(Compression.NONE, 9, (short) 0, 0);
        broker.write(TieredBroker.batch(first, TieredBroker.BEGIN_MS, "k"));
        upload(39);

        broker.loseDisk();
        assertThat(broker.replica().view().isLeader()).isFalse();
        broker.pass(2_000);
        broker.write(TieredBroker.batch(first, TieredBroker.BEGIN_MS, "k"));
        assertThat(broker.log().logEndOffset()).as("the retry is a duplicate").isEqualTo(40);

        upload(20);
        assertThat(broker.readFrom(0)).isEqualTo(range(0, 60));
        broker.assertSwept();
    }

    @Test
    void anEmptyLeaderDoesNotWaitForEverForTheStore() {
        upload(40);
        broker.store.refuses = call -> true;
        broker.loseDisk();

        broker.pass(32_000);
        broker.write(1);

        assertThat(broker.log().logEndOffset()).isEqualTo(41);
    }

    @Test
    void deletedRecordsAreGoneFromTheManifestBeforeTheAnswer() {
        upload(60);

        assertThat(broker.deleteRecords(25).logStartOffset()).isEqualTo(25);
        assertThat(broker.manifest().extent().startOffset()).isEqualTo(25);
        broker.loseDisk();
        broker.pass(2_000);
        assertThat(broker.offset(new Position.Earliest())).isEqualTo(25);
        assertThat(broker.readFrom(25)).isEqualTo(range(25, 60));
    }

    @Test
    void aStartThatFollowsAMirrorsSourceMovesTheTierToo() {
        upload(60);
        broker.replica().advanceStart(25);
        broker.pass(4_000);
        assertThat(broker.offset(new Position.Earliest())).isEqualTo(25);

        broker.store.refuses = call -> true;
        broker.write(40);
        broker.replica().advanceStart(80);
        broker.pass(4_000);
        assertThat(broker.log().logStartOffset()).as("the tier ends at 60").isLessThanOrEqualTo(60);

        broker.store.refuses = call -> false;
        broker.assertSwept();
        assertThat(broker.offset(new Position.Earliest())).isEqualTo(80);
        assertThat(broker.readFrom(80)).isEqualTo(range(80, 100));
    }

    @Test
    void aDeletionThatTheStoreCannotRecordFailsAndDeletesNothing() {
        upload(60);
        broker.store.refuses = call -> true;

        assertThat(broker.deleteRecords(25).code()).isEqualTo(ErrorCode.REMOTE_STORAGE_UNAVAILABLE);
        assertThat(broker.offset(new Position.Earliest())).isZero();
    }

    @Test
    void theObjectsOfADeletedTopicGoAfterTheDelayAndAnOutage() {
        upload(30);
        broker.submit(new MetadataCommand.DeleteTopic("orders", Optional.empty()));
        broker.pass(15_000);
        assertThat(broker.store.objects).isNotEmpty();
        broker.store.refuses = call -> true;
        broker.pass(60_000);
        assertThat(broker.image().remote().deletedTopics()).hasSize(1);

        broker.store.refuses = call -> false;
        broker.pass(40_000);

        assertThat(broker.store.objects).isEmpty();
        assertThat(broker.image().remote().deletedTopics()).isEmpty();
        assertThat(broker.image().remote().logs()).isEmpty();
    }

    @Test
    void aJumpOfAllClocksDoesNotShortenTheDelayOfADeletedTopic() {
        upload(30);
        broker.submit(new MetadataCommand.DeleteTopic("orders", Optional.empty()));
        broker.pass(3_000);

        broker.clockAheadMs = 86_400_000;
        broker.pass(15_000);

        assertThat(broker.image().remote().isRestorable(TieredBroker.ORDERS.topic()))
                .isTrue();
        assertThat(broker.store.objects).isNotEmpty();
        broker.pass(10_000);
        assertThat(broker.store.objects).isEmpty();
    }

    @Test
    void anOldTopicIsUploadedAtTheRateAndHasNoGapAfterAPause() {
        TieredBroker old = new TieredBroker(2_000);
        old.write(200);
        old.alter(TIERED);
        old.pass(4_000);
        assertThat(old.pointer().extent().endOffset()).isBetween(1L, 100L);

        old.alter("remote.storage.enable=false");
        old.pass(3_000);
        long end = old.pointer().extent().endOffset();
        old.pass(30_000);
        assertThat(old.pointer().extent().endOffset()).isEqualTo(end);

        old.alter("remote.storage.enable=true");
        old.assertSwept();
        assertThat(old.pointer().extent().endOffset()).isEqualTo(200);
        assertThat(old.readFrom(0)).isEqualTo(range(0, 200));
    }

    @Test
    void aHigherRateSpeedsUpTheUploadsThatWait() {
        TieredBroker slow = new TieredBroker(100);
        slow.write(200);
        slow.alter(TIERED);
        slow.pass(4_000);
        assertThat(slow.pointer().extent().endOffset()).isLessThan(100);

        slow.uploads().reconfigure(Long.MAX_VALUE, 86_400_000);
        slow.pass(4_000);

        assertThat(slow.pointer().extent().endOffset()).isEqualTo(200);
    }

    @Test
    void aTopicGivesUpItsObjectsEvenWhileTheStoreIsDown() {
        upload(60);
        assertThat(broker.alter("cleanup.policy=compact").error()).isEqualTo(ErrorCode.INVALID_CONFIG);
        broker.store.refuses = call -> true;

        broker.alter("remote.storage.enable=false", "remote.log.delete.on.disable=true");
        broker.pass(3_000);
        assertThat(broker.offset(new Position.Earliest()))
                .isEqualTo(broker.log().logStartOffset())
                .isPositive();

        broker.store.refuses = call -> false;
        broker.pass(30_000);
        assertThat(broker.store.objects).isEmpty();
    }

    @Test
    void segmentsWithTimestampsInTheFutureLeaveTheDisk() {
        broker.alter("local.retention.bytes=-1", "local.retention.ms=5000");
        for (int i = 0; i < 30; i++) {
            broker.write(TieredBroker.batch(BatchOptions.plain(Compression.NONE), Long.MAX_VALUE / 2, "k"));
        }

        broker.pass(310_000);

        assertThat(broker.log().logStartOffset()).isEqualTo(30);
        assertThat(broker.readFrom(0)).hasSize(30);
    }
}
