package io.lograft.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.log.cache.SegmentReadCache;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.config.RetentionConfig;
import io.lograft.broker.log.damage.DamagedRange;
import io.lograft.broker.log.damage.GiveUpPlanner;
import io.lograft.broker.log.damage.RepairBatches;
import io.lograft.broker.log.io.CheckpointFile;
import io.lograft.broker.log.io.FaultyFileStore;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.io.ForwardingStore;
import io.lograft.broker.log.io.LogFile;
import io.lograft.broker.log.retention.RetentionPolicy;
import io.lograft.broker.log.state.PartitionProducerStatus;
import io.lograft.broker.log.state.SequenceCheckResult;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import io.lograft.record.SentSequences;
import io.lograft.record.TransactionMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A log with transactions is damaged, and then repaired from a peer, copied, truncated or given up. */
@Tag("slow")
final class LogDamageTest {
    private static final int END = 48;
    private static final LogConfig CONFIG = LogHarness.SMALL.withTailBytesMax(0);

    /** When the damage happens. After a kill, no producer snapshot covers the last segment. */
    enum Moment {
        RUNNING,
        STOPPED,
        KILLED
    }

    private final PartitionLog peer;
    private FaultyFileStore store;
    private LogHarness harness;

    LogDamageTest() throws IOException {
        peer = written(new FaultyFileStore()).log;
    }

    /** Two producers have overlapping transactions with alternating outcomes. Each batch has one offset. */
    private static LogHarness written(FileStore disk) throws IOException {
        LogHarness written = LogHarness.created(disk, CONFIG);
        for (int number = 0; number < END / 6; number++) {
            int epoch = 1 + number / 3;
            for (int i = 0; i < 4; i++) {
                written.append(
                        Transactions.batch(1 + i % 2, 0, 2 * number + i / 2, "key", "value " + number + i),
                        epoch,
                        1_000);
            }
            for (int producer = 1; producer <= 2; producer++) {
                written.append(
                        Transactions.marker(
                                producer,
                                0,
                                (number + producer) % 2 == 0
                                        ? TransactionMarker.Outcome.ABORT
                                        : TransactionMarker.Outcome.COMMIT,
                                number),
                        epoch,
                        1_000);
            }
        }
        written.flush();
        written.flush();
        written.checkpoint(END);
        return written;
    }

    private interface Harm {
        void apply() throws IOException;
    }

    private void damage(Moment moment, Harm harm) throws IOException {
        store = new FaultyFileStore();
        harness = written(store);
        switch (moment) {
            case RUNNING -> {}
            case STOPPED -> harness.closeCleanly(END);
            case KILLED -> harness.abandon();
        }
        harm.apply();
        if (moment != Moment.RUNNING) {
            harness.open(1_000);
        }
        Repairs.scrub(harness.log);
    }

    private String segment(int index) {
        return new PartitionFiles(store, LogHarness.NAME.toString())
                .path(peer.segments().get(index).baseOffset(), PartitionFiles.LOG_SUFFIX);
    }

    private void flip(long offset, int byteInBatch) throws IOException {
        int index = (int) peer.segments().stream()
                .filter(each -> each.nextOffset() <= offset)
                .count();
        int position = ((LogReadResult.Batches)
                        peer.read(peer.segments().get(index).baseOffset(), 1 << 20, offset))
                .sizeBytes();
        store.flipBit(segment(index), position + byteInBatch, 1);
    }

    private void killAndOpen() throws IOException {
        store.crash(FaultyFileStore.Loss.ALL, 1);
        harness.open(1_000);
    }

    private static List<Compactions.Seen> committed(PartitionLog log) throws IOException {
        return Transactions.readCommitted(log, 0, END, 200);
    }

    private void assertRepairs(String what) throws IOException {
        Repairs.fillFrom(harness.log, peer);
        for (int starts = 0; starts < 2; starts++) {
            assertThat(Repairs.scrub(harness.log)).as(what).isEmpty();
            assertThat(harness.log.damage().known().isEmpty()).as(what).isTrue();
            assertThat(committed(harness.log)).as(what).isEqualTo(committed(peer));
            assertThat(harness.log.epochs()).as(what).isEqualTo(peer.epochs());
            assertThat(harness.log.producers()).as(what).isEqualTo(peer.producers());
            killAndOpen();
        }
    }

    @ParameterizedTest
    @EnumSource
    void aFlippedBitCostsExactlyItsBatchUntilAPeerFillsIt(Moment moment) throws IOException {
        for (long offset : LongStream.range(0, END).toArray()) {
            for (int field : List.of(7, 8, 11, 16, 20, 26, 50, 60, 66)) {
                String what = "offset " + offset + ", byte " + field;
                damage(moment, () -> flip(offset, field));
                assertThat(harness.log.damage().ranges())
                        .as(what)
                        .containsExactly(new DamagedRange(offset, offset + 1));
                assertThatThrownBy(() -> harness.log.read(offset, 1, END)).isInstanceOf(DamagedRangeException.class);
                assertThat(harness.readFrom(offset + 1, 100).length > 0)
                        .as(what)
                        .isEqualTo(offset + 1 < END);
                assertRepairs(what);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void aWrongLeaderEpochIsRewrittenWithoutAnotherCopy(Moment moment) throws IOException {
        for (long offset : LongStream.range(0, END).toArray()) {
            damage(moment, () -> flip(offset, offset % 2 == 0 ? 15 : 12));

            assertThat(harness.log.damage().known().isEmpty()).isTrue();
            killAndOpen();
            assertThat(committed(harness.log)).isEqualTo(committed(peer));
            assertThat(harness.log.epochs()).isEqualTo(peer.epochs());
        }
    }

    @Test
    void aWrongLeaderEpochReachesNoReaderAndNoOtherCopy() throws IOException {
        damage(Moment.RUNNING, () -> {});
        flip(5, 15);

        assertThatThrownBy(() -> harness.log.read(5, 1, END)).isInstanceOf(CorruptLogException.class);
        assertThat(harness.log.damage().readIntact(4, 400))
                .isEqualTo(peer.damage().readIntact(4, 400));
    }

    @Test
    void segmentsThatWereCutOrDeletedAfterACleanStopKeepTheirOffsets() throws IOException {
        for (int index : IntStream.range(0, peer.segments().size()).toArray()) {
            for (int size : List.of(0, 30, 200)) {
                damage(Moment.STOPPED, () -> store.cut(segment(index), size));
                assertRepairs("cut " + index + " to " + size);
            }
            damage(Moment.STOPPED, () -> store.delete(segment(index)));
            assertRepairs("deleted " + index);
        }
        damage(Moment.STOPPED, () -> {
            for (int index = 0; index < peer.segments().size(); index++) {
                store.delete(segment(index));
            }
        });
        assertThat(harness.log.damage().ranges()).containsExactly(new DamagedRange(0, END));
        assertRepairs("all deleted");
    }

    /** A later log start would spread to the other replicas, which would delete their intact records. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void firstSegmentsThatWereDeletedAfterAKillDoNotMoveTheLogStart(int count) throws IOException {
        damage(Moment.KILLED, () -> {
            for (int index = 0; index < count; index++) {
                store.delete(segment(index));
            }
        });

        assertThat(harness.log.logStartOffset()).isZero();
        assertThat(harness.log.damage().ranges())
                .containsExactly(new DamagedRange(0, peer.segments().get(count).baseOffset()));
        assertRepairs("deleted " + count);
    }

    @ParameterizedTest
    @EnumSource
    void unreadableSideFilesCostNoRecord(Moment moment) throws IOException {
        for (String suffix : List.of("index", ".snapshot", "-checkpoint", "(index|snapshot)", "(00.log|snapshot)")) {
            damage(moment, () -> {
                for (String name : store.list(LogHarness.NAME.toString())) {
                    if (name.matches(".*" + suffix)) {
                        store.failReads(LogHarness.NAME + "/" + name);
                    }
                }
            });
            assertRepairs(suffix);
        }
    }

    @Test
    void missingIndexesDoNotKeepTheirSegmentFromLeavingTheLog() throws IOException {
        damage(Moment.RUNNING, () -> store.delete(segment(0).replace(".log", ".timeindex")));

        harness.log.advanceLogStart(peer.segments().get(1).baseOffset());
        harness.checkpoint(END);

        assertThat(store.exists(segment(0))).isFalse();
    }

    @Test
    void aSegmentWhoseNewestRecordIsDamagedDoesNotExpireEarly() throws IOException {
        long dayMs = 86_400_000;
        store = new FaultyFileStore();
        store.clock(() -> 6 * dayMs);
        harness = LogHarness.created(store, CONFIG);
        harness.append(Batches.of(0, "old"), 1, 0);
        harness.append(Batches.of(6 * dayMs, "new"), 1, 6 * dayMs);
        long sizeBytes = harness.log.sizeBytes();
        harness.closeCleanly(2);
        store.cut(segment(0), (int) sizeBytes - 10);
        harness.open(6 * dayMs);
        RetentionConfig tenDays = new RetentionConfig(10 * dayMs, -1);

        assertThat(harness.log.damage().ranges()).containsExactly(new DamagedRange(1, 2));
        assertThat(RetentionPolicy.logStart(harness.log.retained(), tenDays, 2, OptionalLong.of(15 * dayMs)))
                .isZero();
        assertThat(RetentionPolicy.logStart(harness.log.retained(), tenDays, 2, OptionalLong.of(16 * dayMs)))
                .isEqualTo(2);
    }

    @Test
    void abortedRecordsThatAnErasureHasRemovedStayAbortedWhenAPeerBringsThemBack() throws IOException {
        damage(Moment.RUNNING, () -> {});
        harness.log.advanceLogStart(1);
        harness.log.requestErasure();
        harness.checkpoint(END);
        harness.log.compacted(Compactions.begin(harness.log, END, 1_000).run());
        // The offsets 0 and 1 have only headers now, and 1 was aborted.
        store.flipBit(segment(0), BatchHeader.SIZE_BYTES + 30, 1);
        assertThat(Repairs.scrub(harness.log)).containsExactly(new DamagedRange(1, 2));

        Repairs.fillFrom(harness.log, peer);

        assertThat(Transactions.readCommitted(harness.log, 1, END, 200))
                .isEqualTo(Transactions.readCommitted(peer, 1, END, 200));
    }

    @Test
    void aSegmentThatIsDeletedWhileItIsOpenIsWrittenAgain() throws IOException {
        for (int index : List.of(1, peer.segments().size() - 1)) {
            damage(Moment.RUNNING, () -> {
                harness.log.read(peer.segments().get(index).baseOffset(), 1, END);
                store.delete(segment(index));
            });
            assertThat(store.exists(segment(index))).isTrue();
            killAndOpen();
            assertThat(committed(harness.log)).isEqualTo(committed(peer));
        }
    }

    @Test
    void aLogWhoseEndWasCutAfterAKillDoesNotOpen() {
        assertThatThrownBy(() -> damage(
                        Moment.KILLED, () -> store.cut(segment(peer.segments().size() - 1), 200)))
                .isInstanceOf(CorruptLogException.class);
    }

    @Test
    void batchesInAValueAreNotTakenForTheLogs() throws IOException {
        store = new FaultyFileStore();
        harness = LogHarness.created(store, CONFIG);
        BatchBuilder outer = new BatchBuilder(1 << 20);
        outer.append(1_000, null, Batches.bytes(peer.damage().readIntact(1, 200).batches()));
        harness.append(ByteBuffer.wrap(outer.build(BatchOptions.plain(Compression.NONE))), 1, 1_000);
        for (int i = 0; i < 3; i++) {
            harness.append(Batches.of(1_000, "real"), 1, 1_000);
        }
        byte[] real = harness.readFrom(1, 1_000);
        try (LogFile file = store.open(segment(0), FileStore.OpenMode.WRITE)) {
            file.write(0, ByteBuffer.allocate(BatchHeader.SIZE_BYTES));
        }

        assertThat(Repairs.scrub(harness.log)).containsExactly(new DamagedRange(0, 1));
        assertThat(harness.readFrom(1, 1_000)).isEqualTo(real);
    }

    @Test
    void aLostMarkerHoldsBackProducersAndTheReadersOfItsTransaction() throws IOException {
        damage(Moment.KILLED, () -> flip(46, 66));
        BatchHeader next = BatchHeader.read(Transactions.batch(2, 0, 16, "key", "value"), 0);

        assertThatThrownBy(() -> committed(harness.log))
                .hasMessageContaining("offsets 46 to 46")
                .hasMessageContaining("from offset 42");
        assertThat(harness.log.checkSequence(next, SentSequences.NONE, 0))
                .isInstanceOf(SequenceCheckResult.Refused.class);
        assertThat(harness.log.openTransactions())
                .as("what a leader would abort as orphans")
                .isEmpty();
        harness.log.damage().resumeWrites();
        harness.closeCleanly(END);
        harness.open(1_000);
        assertThat(harness.log.checkSequence(next, SentSequences.NONE, 0)).isEqualTo(SequenceCheckResult.NEW);
        assertThatThrownBy(() -> committed(harness.log)).isInstanceOf(DamagedRangeException.class);
        assertRepairs("after a snapshot without the marker");
    }

    @ParameterizedTest
    @EnumSource
    void aPowerCutAtAnyStepOfARepairLosesNothing(FaultyFileStore.Loss loss) throws IOException {
        for (int operations = 1; ; operations++) {
            damage(Moment.KILLED, () -> {
                store.cut(segment(1), 300);
                flip(46, 66);
            });
            store.failAt(operations, FaultyFileStore.Fault.POWER_CUT);
            try {
                Repairs.fillFrom(harness.log, peer);
                assertThat(operations).isGreaterThan(20);
                return;
            } catch (FaultyFileStore.PowerCut cut) {
                store.crash(loss, operations);
            }
            harness.open(1_000);
            assertRepairs("after " + operations + " operations");
        }
    }

    @Test
    void aCopyHasTheSameDamagedRangeAndCanStillBeRepaired() throws IOException {
        for (long offset : LongStream.range(0, END).toArray()) {
            damage(Moment.RUNNING, () -> flip(offset, 66));
            copy();
            killAndOpen();
            assertThat(harness.log.damage().ranges()).containsExactly(new DamagedRange(offset, offset + 1));
            assertRepairs("offset " + offset);
        }
    }

    /** Continues with a new follower of the log. */
    private void copy() throws IOException {
        PartitionLog leader = harness.log;
        leader.damage().markUnavailable(leader.damage().ranges());
        store = new FaultyFileStore();
        harness = LogHarness.created(store, CONFIG);
        follow(leader);
    }

    private void follow(PartitionLog leader) throws IOException {
        for (long offset = harness.log.logEndOffset(); offset < END; offset = harness.log.logEndOffset()) {
            Optional<LogReadResult.Batches> placeholder = leader.damage().placeholderAt(offset);
            var read =
                    placeholder.isPresent() ? placeholder.get() : (LogReadResult.Batches) leader.read(offset, 300, END);
            assertThat(harness.log.appendAsFollower(read.slices().getFirst(), 1_000))
                    .isInstanceOf(AppendResult.Appended.class);
        }
        harness.flush();
    }

    @Test
    void aTruncationInOrBehindDamageEndsExactlyAtItsOffset() throws IOException {
        for (long end = 15; end < 23; end++) {
            damage(Moment.RUNNING, () -> {});
            for (long offset = 16; offset < 20; offset++) {
                flip(offset, 16);
            }
            assertThat(harness.log.truncateTo(end, 1_000)).isEqualTo(end);
            killAndOpen();
            assertThat(harness.log.logEndOffset()).isEqualTo(end);
            follow(peer);
            assertRepairs("truncated to " + end);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 7, 15})
    void givingUpARangeKeepsTheOutcomesAndSequencesOutsideIt(int length) throws IOException {
        for (long start = 0; start + length <= END; start++) {
            DamagedRange range = new DamagedRange(start, start + length);
            damage(Moment.RUNNING, () -> {
                for (long offset = range.startOffset(); offset < range.endOffset(); offset++) {
                    flip(offset, 66);
                }
            });
            List<Compactions.Seen> others = committed(peer).stream()
                    .filter(seen -> !range.contains(seen.offset()))
                    .toList();

            assertThat(giveUp(range).undecided()).isEmpty();
            assertThat(committed(harness.log)).as("%s", range).isEqualTo(others);
            copy();
            assertThat(committed(harness.log)).as("a copy without %s", range).isEqualTo(others);
            assertThat(harness.log.openTransactions()).isEmpty();
            assertThat(harness.log.producers()).hasSize(2).allMatch(producer -> producer.lastSequence() == 15);
        }
    }

    @Test
    void givingUpALostMarkerAbortsOnlyTheTransactionWhoseOutcomeIsUnknown() throws IOException {
        damage(Moment.RUNNING, () -> flip(10, 66));
        copy();

        assertThat(giveUp(new DamagedRange(10, 11)).undecided())
                .extracting(PartitionProducerStatus::openOffset)
                .containsExactly(6L);
        assertThat(committed(harness.log)).isEqualTo(committed(peer));
    }

    @Test
    void rangesThatATransactionMaySpanAreGivenUpInOrder() throws IOException {
        damage(Moment.RUNNING, () -> {
            flip(2, 66);
            flip(4, 66);
        });
        assertThat(giveUp(new DamagedRange(4, 5)).earlierRange()).contains(new DamagedRange(2, 3));
        giveUp(new DamagedRange(2, 3));
        giveUp(new DamagedRange(4, 5));
        assertThat(committed(harness.log))
                .isEqualTo(committed(peer).stream()
                        .filter(seen -> seen.offset() != 2)
                        .toList());
    }

    @Test
    void anUnreadableSegmentIsNotReplacedWithZeros() throws IOException {
        damage(Moment.RUNNING, () -> store.failReads(segment(0)));
        assertThatThrownBy(() -> harness.log.damage().beginRebuild(0).finish()).hasMessageContaining("cannot be read");
    }

    @Test
    void aPartlyFilledUnreadableSegmentIsSetAsideAndNotKeptForGood() throws IOException {
        store = new FaultyFileStore();
        harness = written(new ForwardingStore(store) {
            @Override
            public boolean link(String path, String secondPath) throws IOException {
                open(secondPath, OpenMode.REPLACE).close();
                return true;
            }
        });
        store.failReads(segment(0));
        Repairs.scrub(harness.log);
        Repairs.fill(
                harness.log,
                offset -> offset == 0 ? peer.damage().readIntact(0, 1) : RepairBatches.noneBefore(Long.MAX_VALUE));

        assertThat(LogFolder.list(store, LogFolder.State.DAMAGED::equals)).hasSize(1);
        assertThat(LogFolder.list(store, LogFolder.State.KEPT::equals)).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"STOPPED", "KILLED"})
    void aCopyThatHasLostItsListOfRangesStillReplaysThem(Moment moment) throws IOException {
        damage(Moment.RUNNING, () -> flip(10, 66));
        copy();
        if (moment == Moment.STOPPED) {
            harness.closeCleanly(END);
        } else {
            harness.flush();
            harness.abandon();
        }
        store.delete("orders-0/damaged-ranges");
        harness.open(1_000);
        Repairs.scrub(harness.log);
        assertThatThrownBy(() -> Transactions.readCommitted(harness.log, 6, 10, 200))
                .as("a transaction whose marker is in the range")
                .isInstanceOf(DamagedRangeException.class);
        assertRepairs("without the file");
    }

    @Test
    void aReaderGetsTheErrorIfCompactionHasMergedTheStartOfADoubtfulTransactionAway() throws IOException {
        store = new FaultyFileStore();
        harness = LogHarness.created(store, CONFIG);
        harness.append(Compactions.batch("a", "1", "b", "1", "c", "1"), 1, 1_000);
        harness.append(Compactions.batch("d", "damaged"), 1, 1_000);
        harness.append(Compactions.batch("e", "1"), 1, 1_000);
        harness.closeCleanly(5);
        // A snapshot from before the compaction says that a transaction began within what is now one batch.
        CheckpointFile.replace(store, "orders-0/damaged-ranges", List.of("gap 3 4 1 false"));
        harness.open(1_000);

        assertThatThrownBy(() -> harness.log.readCommitted(
                        0, new LogReadSizeLimit(200, Integer.MAX_VALUE), 5, SegmentReadCache.unshared()))
                .isInstanceOf(DamagedRangeException.class);
    }

    private GiveUpPlanner.Plan giveUp(DamagedRange range) throws IOException {
        GiveUpPlanner.Plan plan = harness.log.damage().planGiveUp(range, 1_000).orElseThrow();
        Repairs.fill(harness.log, offset -> plan.batches());
        return plan;
    }
}
