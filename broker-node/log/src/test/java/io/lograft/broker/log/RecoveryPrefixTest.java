package io.lograft.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.lograft.broker.log.io.AtomicFileIo;
import io.lograft.broker.log.io.FaultyFileStore;
import io.lograft.broker.log.journal.WriteAheadJournal;
import io.lograft.model.EpochStart;
import io.lograft.record.BatchHeader;
import io.lograft.testing.TestSeeds;
import io.lograft.testing.TestSize;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A log with a random life is stopped, and then one of its files gets one fault. It must be refused, or be a prefix of
 * what was written, with the true leader epochs and perhaps damaged ranges. An election compares the last epoch and the
 * end of such logs, and relies on that.
 */
final class RecoveryPrefixTest {

    private static final int LIVES = TestSize.of(30, 500);
    private static final int FAULTS_PER_LIFE = 25;
    private static final String FOLDER = LogHarness.NAME.toString();
    private static final long NOW_MS = 1_000;

    enum Stop {
        CLEAN,
        KILL,
        POWER_CUT
    }

    /** A batch as the log has written it. */
    private record Written(BatchHeader header, ByteBuffer bytes) {}

    /**
     * A change of one file.
     *
     * @param epochOffset the offset of the batch whose leader epoch it hits, or -1
     * @param newEpoch what that batch states then
     */
    private record Fault(String description, long epochOffset, int newEpoch) {
        Fault(String description) {
            this(description, -1, -1);
        }
    }

    private FaultyFileStore store;
    private Random random;
    private LogHarness harness;
    private Optional<WriteAheadJournal> journal;
    private final List<Written> written = new ArrayList<>();
    private int epoch;
    private long logStart;
    private long recoveryPoint;
    /** The records below this offset survive the stop. */
    private long keptEnd;

    private int refusals;
    private int cuts;
    private int rewrites;

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    @Tag("seeded")
    void oneFaultLeavesATruePrefixOrARefusal(Stop stop) throws IOException {
        for (long seed : TestSeeds.atLeast(LIVES).toArray()) {
            live(seed, stop);
            String life = stop + ", seed " + seed;
            assertThat(recover(store.copy(), life).orElse(-1)).as(life).isGreaterThanOrEqualTo(keptEnd);

            for (int i = 0; i < FAULTS_PER_LIFE; i++) {
                FaultyFileStore damaged = store.copy();
                Fault fault = damage(damaged);
                if (!leavesNoTrace(fault)) {
                    check(damaged, fault, life);
                }
            }
        }
        assertThat(refusals).isPositive();
        assertThat(rewrites).isPositive();
        assertThat(cuts > 0).isEqualTo(stop != Stop.CLEAN);
    }

    /** In this life, the power cut brings back the deleted marks of the epochs 0 and 5, but not that of epoch 6. */
    @Test
    void anEpochIsRewrittenAlthoughAPowerCutHasBroughtBackOnlySomeMarks() throws IOException {
        live(522, Stop.POWER_CUT, 13);
        assertThat(EpochMarkFiles.among(store.list(FOLDER)))
                .extracting(EpochStart::epoch)
                .startsWith(0, 5, 7);
        int thirdBatch = written.get(0).bytes().limit() + written.get(1).bytes().limit();

        check(store, changeEpoch(store, FOLDER + "/00000000000000000000.log", thirdBatch, 23), "seed 522");

        assertThat(rewrites).isOne();
    }

    private void check(FaultyFileStore damaged, Fault fault, String life) throws IOException {
        String what = life + ", " + fault.description();
        OptionalLong end = recover(damaged, what);
        refusals += end.isEmpty() ? 1 : 0;
        cuts += end.orElse(keptEnd) < keptEnd ? 1 : 0;
        if (fault.epochOffset() >= 0 && fault.epochOffset() < recoveryPoint) {
            assertThat(end.orElse(-1)).as(what).isGreaterThanOrEqualTo(keptEnd);
            assertThat(harness.log.damage().ranges()).as(what).isEmpty();
            rewrites++;
        }
    }

    /**
     * Returns true for the one fault that no recovery can detect. An epoch's first batch was never flushed, the power cut
     * has taken its mark, and the batch now states its predecessor's epoch. A log without that leader has the same files.
     */
    private boolean leavesNoTrace(Fault fault) throws IOException {
        List<BatchHeader> headers = written.stream().map(Written::header).toList();
        int index = headers.stream().map(BatchHeader::baseOffset).toList().indexOf(fault.epochOffset());
        if (index < 1 || fault.epochOffset() < keptEnd) {
            return false;
        }
        int trueEpoch = headers.get(index).leaderEpoch();
        return fault.newEpoch() == headers.get(index - 1).leaderEpoch()
                && EpochMarkFiles.among(store.list(FOLDER)).stream().noneMatch(mark -> mark.epoch() == trueEpoch);
    }

    // ---- the life

    private void live(long seed, Stop stop) throws IOException {
        live(seed, stop, seed);
    }

    private void live(long seed, Stop stop, long crashSeed) throws IOException {
        store = new FaultyFileStore();
        random = new Random(seed);
        written.clear();
        epoch = 0;
        harness = LogHarness.created(store, LogHarness.SMALL);
        beginJournal();
        checkpoint();
        for (int steps = 5 + random.nextInt(60); steps > 0; steps--) {
            step();
        }
        logStart = harness.log.logStartOffset();
        keptEnd = stop == Stop.POWER_CUT ? harness.log.flushedOffset() : harness.log.logEndOffset();
        if (stop == Stop.CLEAN) {
            harness.closeCleanly(keptEnd);
            recoveryPoint = keptEnd;
        }
        store.crash(stop == Stop.POWER_CUT ? FaultyFileStore.Loss.SOME : FaultyFileStore.Loss.NONE, crashSeed);
        // A power cut may bring back a truncation point that a checkpoint has replaced.
        recoveryPoint = Math.min(
                recoveryPoint,
                new TruncationPointFile(new PartitionFiles(store, FOLDER))
                        .read()
                        .orElse(recoveryPoint));
    }

    private void beginJournal() throws IOException {
        journal = random.nextInt(3) == 0
                ? Optional.empty()
                : harness.directory.journals().begin(2 * WriteAheadJournal.SIZE_BYTES_MIN);
    }

    private void step() throws IOException {
        PartitionLog log = harness.log;
        switch (random.nextInt(24)) {
            case 0, 1, 2, 3, 4, 5 -> flush();
            case 6, 7 -> checkpoint();
            case 8, 9, 10 -> epoch += 1 + random.nextInt(2);
            case 11 -> truncate(random.nextLong(log.logStartOffset(), log.logEndOffset() + 1));
            case 12 -> {
                log.advanceLogStart(random.nextLong(log.flushedOffset() / 2 + 1));
                checkpoint();
            }
            case 13 -> {
                store.crash(FaultyFileStore.Loss.NONE, 0);
                harness.open(NOW_MS);
                harness.directory.deleteFormerJournals();
                beginJournal();
            }
            default -> append();
        }
    }

    private void append() throws IOException {
        ByteBuffer batch = Batches.random(random, NOW_MS, 60);
        harness.append(batch, epoch, NOW_MS);
        written.add(new Written(BatchHeader.read(batch, 0), ByteBuffer.wrap(Batches.bytes(batch))));
    }

    private void flush() throws IOException {
        if (journal.isPresent()) {
            JournalFlushes.release(journal.get());
        }
        JournalFlushes.flush(journal, List.of(harness.log));
    }

    private void checkpoint() throws IOException {
        recoveryPoint = harness.log.recoveryPoint().offset();
        harness.checkpoint(harness.log.flushedOffset());
    }

    /** The new leader may have more batches of the epoch that the log then ends with. */
    private void truncate(long offset) throws IOException {
        if (written.stream()
                .anyMatch(batch -> batch.header().baseOffset() < harness.log.logStartOffset()
                        && batch.header().nextOffset() > offset)) {
            return;
        }
        long end = harness.log.truncateTo(offset, NOW_MS);
        written.removeIf(batch -> batch.header().baseOffset() >= end);
        recoveryPoint = Math.min(recoveryPoint, end);
        boolean continues = !written.isEmpty() && random.nextBoolean();
        epoch = continues ? written.getLast().header().leaderEpoch() : epoch + 1;
    }

    // ---- the fault

    private Fault damage(FaultyFileStore disk) throws IOException {
        List<String> paths = new ArrayList<>();
        disk.list(FOLDER).forEach(name -> paths.add(FOLDER + "/" + name));
        disk.list("").stream().filter(name -> name.endsWith(".journal")).forEach(paths::add);
        List<String> segments =
                paths.stream().filter(path -> path.endsWith(".log")).toList();
        int kind = random.nextInt(6);
        List<String> choice = kind < 2 || random.nextBoolean() ? segments : paths;
        String path = choice.get(random.nextBoolean() ? choice.size() - 1 : random.nextInt(choice.size()));
        int sizeBytes = (int) disk.sizeBytes(path);

        if (kind == 5 || sizeBytes == 0) {
            disk.delete(path);
            disk.syncDirectory(AtomicFileIo.parent(path));
            return new Fault(path + " deleted");
        }
        int position = random.nextInt(sizeBytes);
        if (kind == 4) {
            disk.cut(path, position);
            return new Fault(path + " cut to " + position);
        }
        if (kind < 2) {
            // Mostly the new epoch is a plausible one.
            return changeEpoch(disk, path, position, random.nextInt(random.nextInt(4) == 0 ? Integer.SIZE : 3));
        }
        disk.flipBit(path, position, random.nextInt(8));
        return new Fault("a bit at position " + position + " of " + path);
    }

    /** Changes a bit in the leader epoch of the batch around a position. */
    private static Fault changeEpoch(FaultyFileStore disk, String path, int position, int bit) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(AtomicFileIo.read(disk, path));
        int batchAt = 0;
        while (batchAt + BatchHeader.SIZE_BYTES <= bytes.limit()) {
            BatchHeader batch = BatchHeader.read(bytes, batchAt);
            if (batchAt + batch.sizeBytes() > position) {
                disk.flipBit(path, batchAt + BatchHeader.LEADER_EPOCH_POSITION + 3 - bit / 8, bit % 8);
                return new Fault(
                        "bit " + bit + " in the epoch of offset " + batch.baseOffset(),
                        batch.baseOffset(),
                        batch.leaderEpoch() ^ (1 << bit));
            }
            batchAt += batch.sizeBytes();
        }
        return new Fault("nothing");
    }

    // ---- the recovery

    /** Recovers the log, often with a power cut in between, and checks it. Returns its end, or empty if it is refused. */
    private OptionalLong recover(FaultyFileStore disk, String what) throws IOException {
        harness = new LogHarness(disk, LogHarness.SMALL);
        List<String> before = disk.list(FOLDER);
        boolean isInterrupted = random.nextInt(3) == 0;
        try {
            if (isInterrupted) {
                interruptRecovery(disk);
            }
            harness.open(NOW_MS);
        } catch (CorruptLogException refused) {
            assertThat(isInterrupted || disk.list(FOLDER).equals(before))
                    .as("%s: a refused log keeps its files", what)
                    .isTrue();
            return OptionalLong.empty();
        } catch (RuntimeException wrong) {
            fail(what, wrong);
        }
        checkPrefix(harness.log, what);
        return OptionalLong.of(harness.log.logEndOffset());
    }

    private void interruptRecovery(FaultyFileStore disk) throws IOException {
        disk.failAt(1 + random.nextInt(30), FaultyFileStore.Fault.POWER_CUT);
        try {
            harness.open(NOW_MS);
        } catch (FaultyFileStore.PowerCut expected) {
            assertThat(disk.isPowerless()).isTrue();
        }
        disk.crash(FaultyFileStore.Loss.SOME, random.nextLong());
    }

    private void checkPrefix(PartitionLog log, String what) throws IOException {
        long end = log.logEndOffset();
        assertThat(log.logStartOffset()).as(what).isLessThanOrEqualTo(logStart);
        assertThat(end == log.logStartOffset()
                        || written.stream().anyMatch(batch -> batch.header().nextOffset() == end))
                .as("%s: the log ends at offset %d, behind a batch", what, end)
                .isTrue();

        Repairs.scrub(log);
        for (Written batch : written) {
            long offset = batch.header().lastOffset();
            if (offset >= log.logStartOffset() && offset < end) {
                assertThat(log.epochAt(offset))
                        .as("%s: the epoch at offset %d", what, offset)
                        .isEqualTo(batch.header().leaderEpoch());
                if (log.damage().ranges().stream().noneMatch(range -> range.contains(offset))) {
                    assertThat(((LogReadResult.Batches) log.read(offset, 1, end)).slices())
                            .as("%s: the batch at offset %d", what, offset)
                            .containsExactly(batch.bytes());
                }
            }
        }
    }
}
