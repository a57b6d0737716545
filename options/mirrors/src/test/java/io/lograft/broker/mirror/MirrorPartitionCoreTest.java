package io.lograft.broker.mirror;

import static io.lograft.record.TransactionMarker.Outcome.ABORT;
import static io.lograft.record.TransactionMarker.Outcome.COMMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.setting.ProducedRecordSettingTable;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import io.lograft.record.RecordBatch;
import io.lograft.record.TransactionMarker;
import io.lograft.testing.TestSeeds;
import io.lograft.testing.TestSize;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class MirrorPartitionCoreTest {
    private final ModelSource source = new ModelSource(0);
    private final ModelCopy copy = new ModelCopy(source);

    @Test
    @Tag("seeded")
    void eachOffsetHasTheSourcesRecordWhateverFailsOnEitherSide() {
        for (long seed : TestSeeds.of(TestSize.of(30, 1_000)).toArray()) {
            Random random = new Random(seed);
            ModelSource written = new ModelSource(random.nextBoolean() ? 0 : 5_000_000_000L);
            ModelCopy copied = new ModelCopy(written);
            copied.isCompacted = random.nextBoolean();
            Map<Long, String> ever = new HashMap<>();
            for (int step = 0; step < 300; step++) {
                step(random, written, copied);
                ever.putAll(written.visible());
            }
            copied.isDiskFull = false;
            copied.settle();

            String run = "seed " + seed;
            assertThat(copied.failures).as(run).isEmpty();
            assertThat(copied.end()).as(run).isEqualTo(written.stableOffset());
            assertThat(copied.start()).as(run).isEqualTo(written.start());
            assertThat(copied.visible().entrySet().containsAll(written.visible().entrySet()))
                    .as(run)
                    .isTrue();
            assertThat(ever.entrySet().containsAll(copied.visible().entrySet()))
                    .as(run)
                    .isTrue();
        }
    }

    @Test
    void aSecondFetchOfOnePartitionIsABug() {
        source.write(3, Compression.NONE);
        copy.settle();
        copy.on(new MirrorPartitionEvent.ReadSent());

        assertThatThrownBy(() -> copy.on(new MirrorPartitionEvent.ReadSent()))
                .hasMessage("a mirror sends a fetch that is not due");
    }

    @Test
    void aThrottledAnswerDoesNotMakeTheCopyCompareItsTailAgain() {
        source.write(3, Compression.NONE);
        copy.settle();
        copy.pass(5_000);

        copy.on(new MirrorPartitionEvent.ReadSent());
        copy.on(new MirrorPartitionEvent.Fetched(new MirrorFetchResult.Throttled(), false));

        assertThat(copy.core().phase()).isEqualTo(MirrorPartitionCore.Phase.COPYING);
        assertThat(copy.core().nextRead().orElseThrow().offset()).isEqualTo(3);
        assertThat(copy.core().lastError()).isEmpty();
        assertThat(copy.causeOfLag()).contains("throttles");
    }

    /** Answers the next fetch without records, although the source has committed up to this offset. */
    private void answerEmpty(long endOffset) {
        answerEmpty(endOffset, false);
    }

    private void answerEmpty(long endOffset, boolean followsOtherRecords) {
        copy.on(new MirrorPartitionEvent.ReadSent());
        copy.on(new MirrorPartitionEvent.Fetched(
                new MirrorFetchResult.Records(ByteBuffer.allocate(0), List.of(), 0, endOffset, endOffset),
                followsOtherRecords));
    }

    @Test
    void anEmptyAnswerEndsAnErrorOnlyIfTheCopyHasEverything() {
        copy.on(new MirrorPartitionEvent.Interrupted("its next records may be damaged"));
        copy.pass(MirrorPartitionCore.RETRY_MS);
        copy.on(new MirrorPartitionEvent.Opened(MirrorLocalLogTail.find(0, 0, offset -> null), false, false, 0, 0, 0));

        answerEmpty(3);
        assertThat(copy.core().lastError()).contains("damaged");

        answerEmpty(0);
        assertThat(copy.core().lastError()).isEmpty();
    }

    @Test
    void aSourceThatSendsNoneOfItsRecordsIsNamedAsTheCauseOfTheLag() {
        copy.settle();
        source.write(3, Compression.NONE);
        copy.pass(5_000);

        answerEmpty(3);
        assertThat(copy.causeOfLag()).contains("sends none");

        copy.read(1);
        assertThat(copy.causeOfLag()).isEmpty();
    }

    @Test
    void aCopyThatGetsOnlyEmptyAnswersForLongWaits() {
        copy.settle();
        source.write(3, Compression.NONE);

        answerEmpty(3);
        assertThat(copy.core().lastError()).isEmpty();
        copy.pass(60_000);
        answerEmpty(3);
        assertThat(copy.core().lastError()).contains("sends none");

        copy.settle();
        source.write(3, Compression.NONE);
        answerEmpty(6);
        assertThat(copy.core().lastError()).isEmpty();
    }

    @Test
    void aCopyIsNotStalledWhileOtherPartitionsHaveTheirTurn() {
        copy.settle();
        source.write(3, Compression.NONE);

        answerEmpty(3, true);
        copy.pass(600_000);
        answerEmpty(3, true);
        assertThat(copy.core().lastError()).isEmpty();

        answerEmpty(3, false);
        assertThat(copy.core().lastError()).contains("sends none");
    }

    @Test
    void aCheckOfTheTailThatGetsOnlyEmptyAnswersForLongWaits() {
        source.write(3, Compression.NONE);
        copy.settle();
        copy.pause(0);
        copy.open();

        answerEmpty(3);
        copy.pass(60_000);
        answerEmpty(3);

        assertThat(copy.core().phase()).isEqualTo(MirrorPartitionCore.Phase.CHECKING);
        assertThat(copy.core().lastError()).contains("sends none");
    }

    @Test
    void recordsBehindAnOpenTransactionCountAsLag() {
        source.write(1, Compression.NONE);
        source.writeInTransaction(1);
        source.write(30, Compression.NONE);
        copy.settle();

        assertThat(copy.end()).isEqualTo(1);
        assertThat(copy.core().lag().sourceEndOffset()).isEqualTo(32);
        assertThat(copy.lagMs()).isGreaterThan(9_000);
        assertThat(copy.causeOfLag()).contains("open transaction");

        source.endTransaction(COMMIT);
        copy.settle();
        assertThat(copy.causeOfLag()).isEmpty();
    }

    private static void step(Random random, ModelSource source, ModelCopy copy) {
        switch (random.nextInt(24)) {
            case 0, 1, 2 -> source.write(1 + random.nextInt(4), Compression.NONE);
            case 3, 4 -> source.writeInTransaction(1 + random.nextInt(3));
            case 5, 6 -> source.endTransaction(random.nextBoolean() ? COMMIT : ABORT);
            case 7 -> source.deleteBelow(source.start() + random.nextInt(12));
            case 8 -> {
                source.electLeader();
                copy.on(new MirrorPartitionEvent.Interrupted("the source has a new leader"));
            }
            case 9 -> copy.changeLeader(random.nextBoolean());
            case 10 -> copy.isDiskFull = random.nextInt(4) == 0;
            case 11 -> {
                if (copy.isCompacted) {
                    source.compact(random);
                }
            }
            case 12, 13, 14, 15, 16 -> copy.commit();
            default -> copy.read(1 + random.nextInt(3));
        }
    }

    @ParameterizedTest
    @EnumSource(Compression.class)
    void aBatchIsCutWhereTheSourcesLogStarts(Compression codec) {
        source.write(10, codec);
        source.deleteBelow(4);
        copy.settle();

        assertThat(copy.visible()).hasSize(6).isEqualTo(source.visible());
        assertThat(copy.gaps).isEmpty();
    }

    @Test
    void anOpenTransactionIsAwaitedAndAnAbortedOneLeavesNoRecord() {
        source.write(1, Compression.NONE);
        source.writeInTransaction(2);
        source.write(1, Compression.NONE);
        copy.settle();
        assertThat(copy.end()).isOne();

        source.endTransaction(ABORT);
        copy.settle();
        assertThat(copy.visible()).containsOnlyKeys(0L, 3L);
        assertThat(copy.end()).isEqualTo(5);
    }

    @Test
    void aSourceThatHasBecomeShorterStopsTheCopy() {
        copyThreeBatchesAndLoseOne();
        copy.changeLeader(true);

        hasFailedAtSix("its log ends before offset 6");
    }

    @Test
    void aNewLeaderNoticesOtherRecordsAtTheSameOffsets() {
        copyThreeBatchesAndLoseOne();
        source.write(5, Compression.NONE);
        copy.changeLeader(true);

        hasFailedAtSix("another record at offset 4");
    }

    @Test
    void theEpochShowsALossWhoseRecordsCannotBeCompared() {
        copy.isCompacted = true;
        copyThreeBatchesAndLoseOne();
        source.writeInTransaction(3);
        source.endTransaction(ABORT);

        hasFailedAtSix("truncated to offset 4");
    }

    @Test
    void aRecordWhereTheCopyHasAMarkerIsALoss() {
        source.writeInTransaction(5);
        source.endTransaction(COMMIT);
        copy.settle();
        source.lose(1);
        source.write(1, Compression.NONE);
        source.endTransaction(COMMIT);
        source.write(2, Compression.NONE);
        copy.changeLeader(true);

        hasFailedAtSix("a record at offset 5");
    }

    private void copyThreeBatchesAndLoseOne() {
        IntStream.range(0, 3).forEach(batch -> source.write(2, Compression.NONE));
        copy.settle();
        source.lose(1);
    }

    private void hasFailedAtSix(String reason) {
        copy.settle();
        source.write(20, Compression.NONE);
        copy.settle();
        assertThat(copy.failures).singleElement().asString().contains(reason);
        assertThat(copy.end()).isEqualTo(6);
    }

    @Test
    void oneAnswerOfADeposedLeaderIsNoFailure() {
        source.write(2, Compression.NONE);
        copy.settle();
        copy.on(new MirrorPartitionEvent.ReadSent());
        copy.on(new MirrorPartitionEvent.Fetched(new MirrorFetchResult.OutOfRange(0), false));
        source.write(2, Compression.NONE);
        copy.settle();

        assertThat(copy.failures).isEmpty();
        assertThat(copy.end()).isEqualTo(4);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aGapIsReportedAndOnlyACompactedTopicDropsWhatItWouldKeep(boolean isCompacted) {
        copy.keepsRecords = true;
        copy.isCompacted = isCompacted;
        source.write(2, Compression.NONE);
        copy.settle();
        source.write(5, Compression.NONE);
        source.write(1, Compression.NONE);
        source.deleteBelow(7);
        copy.settle();

        assertThat(copy.gaps).containsExactly(new TopicLink.Gap(2, 7));
        assertThat(copy.visible().keySet()).isEqualTo(isCompacted ? Set.of(7L) : Set.of(0L, 1L, 7L));
    }

    @Test
    void aDeletionThatNoHoldReleasesIsFollowedAfterTheDelay() {
        copy.deletionDelayMs = 60_000;
        source.write(5, Compression.NONE);
        copy.settle();
        source.deleteBelow(5);
        copy.settle();
        assertThat(copy.visible()).hasSize(5);

        copy.pass(50_000);
        copy.settle();
        assertThat(copy.start()).isEqualTo(5);
    }

    @Test
    void aNewLeaderDoubtsAllThatTheSourceHasDeleted() {
        source.write(5, Compression.NONE);
        copy.settle();
        source.deleteBelow(3);
        copy.settle();
        assertThat(copy.core().completeFromOffset()).isZero();

        source.write(2, Compression.NONE);
        source.deleteBelow(7);
        copy.settle();
        assertThat(copy.core().completeFromOffset()).isEqualTo(7);

        copy.changeLeader(true);
        assertThat(copy.core().completeFromOffset()).isEqualTo(Long.MAX_VALUE);
        copy.settle();
        assertThat(copy.core().completeFromOffset()).isEqualTo(7);
    }

    @Test
    void aCopyThatMayHaveMissedTombstonesStopsUntilItIsResumed() {
        copy.isCompacted = true;
        source.write(1, Compression.NONE);
        copy.settle();
        copy.pause(MirrorPartitionCore.TOMBSTONE_MS_MIN + 1);
        source.write(1, Compression.NONE);
        copy.settle();
        assertThat(copy.failures).as("nothing was compacted").isEmpty();

        copy.pause(MirrorPartitionCore.TOMBSTONE_MS_MIN + 1);
        source.write(1, Compression.NONE);
        source.write(1, Compression.NONE);
        source.compact(2);
        copy.settle();
        assertThat(copy.failures).singleElement().asString().contains("delete.retention.ms", "after offset 2");
        assertThat(copy.end()).isEqualTo(2);

        copy.pause(0);
        copy.settle();
        assertThat(copy.failures).hasSize(1);
        assertThat(copy.visible()).containsOnlyKeys(0L, 1L, 3L);
    }

    @Test
    void onlyAMarkerWithoutAProducerStandsForACompactedRecord() {
        assertThat(readMarkerOf(-1).hasHoles()).isTrue();
        assertThat(readMarkerOf(7).hasHoles()).isFalse();
    }

    private static MirrorSourceBatchFilter readMarkerOf(long producerId) {
        ByteBuffer marker = new TransactionMarker(
                        producerId, (short) Math.min(0, producerId), TransactionMarker.Outcome.COMMIT, 0)
                .toBatch(0);
        return new MirrorSourceBatchFilter(new MirrorFetchResult.Records(marker, List.of(), 0, 1, 1), 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNewLeaderKnowsHowLongTheCopyWasBehind(boolean wasDown) {
        copy.isCompacted = true;
        source.write(1, Compression.NONE);
        copy.settle();
        copy.pass(MirrorPartitionCore.TOMBSTONE_MS_MIN + 1);
        if (!wasDown) {
            copy.settle();
        }
        source.write(1, Compression.NONE);
        source.write(1, Compression.NONE);
        source.compact(1);

        copy.changeLeader(true);
        copy.settle();

        assertThat(copy.failures).hasSize(wasDown ? 1 : 0);
        assertThat(copy.end()).isEqualTo(wasDown ? 1 : 3);
    }

    @Test
    void aFullDiskMakesTheCopyWaitAndTheLagGrow() {
        copy.settle();
        copy.isDiskFull = true;
        source.write(3, Compression.NONE);
        copy.settle();
        assertThat(copy.core().lastError()).contains("DISK_FULL");
        assertThat(copy.lagMs()).isGreaterThanOrEqualTo(2 * MirrorPartitionCore.CONFIRM_FAILURE_MS);
        assertThat(copy.core().lag().sourceEndOffset()).isEqualTo(3);

        copy.isDiskFull = false;
        copy.settle();
        assertThat(copy.visible()).hasSize(3);
        assertThat(copy.core().lastError()).isEmpty();
        assertThat(copy.lagMs()).isZero();
    }

    @Test
    void aBatchAboveTheLimitOfAnyTopicStopsTheCopyAtItsOffset() {
        source.add(batchOfBytes(2 << 20));
        source.add(batchOfBytes(ProducedRecordSettingTable.BATCH_BYTES_LIMIT));
        copy.settle();

        assertThat(copy.end()).isOne();
        assertThat(copy.failures).singleElement().asString().contains("offset 1", "more than the limit");
    }

    @Test
    void aDamagedBatchDoesNotGetANewChecksum() {
        RecordBatch batch = batchOfBytes(10);
        batch.bytes().put(batch.sizeBytes() - 3, (byte) 1);
        source.add(batch);
        copy.settle();

        assertThat(copy.end()).isZero();
        assertThat(copy.failures).singleElement().asString().contains("checksum");
    }

    private static RecordBatch batchOfBytes(int size) {
        BatchBuilder builder = new BatchBuilder(Integer.MAX_VALUE);
        builder.append(1_000, null, new byte[size]);
        return RecordBatch.of(builder.build(BatchOptions.idempotent(Compression.NONE, 5, (short) 0, 0)));
    }

    @ParameterizedTest
    @ValueSource(bytes = {0, 1})
    void oldMessageFormatsAreConverted(byte magic) {
        SimpleRecord[] messages = IntStream.range(0, 3)
                .mapToObj(i -> new SimpleRecord(1_000, new byte[] {(byte) i}))
                .toArray(SimpleRecord[]::new);
        ByteBuffer set = MemoryRecords.withRecords(
                        magic,
                        40,
                        org.apache.kafka.common.compress.Compression.gzip().build(),
                        messages)
                .buffer();

        MirrorSourceBatchFilter batches =
                new MirrorSourceBatchFilter(new MirrorFetchResult.Records(set, List.of(), 0, 43, 43), 41);

        assertThat(batches.fault()).isEmpty();
        assertThat(batches.nextOffset()).isEqualTo(43);
        assertThat(batches.visible()).singleElement().satisfies(batch -> {
            assertThat(batch.baseOffset()).isEqualTo(41);
            assertThat(batch.recordCount()).isEqualTo(2);
        });
    }
}
