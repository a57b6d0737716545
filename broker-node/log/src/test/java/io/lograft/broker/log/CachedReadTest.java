package io.lograft.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.log.cache.SegmentReadCache;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.damage.DamagedRange;
import io.lograft.broker.log.damage.RepairBatches;
import io.lograft.broker.log.io.FaultyFileStore;
import io.lograft.record.BatchHeader;
import io.lograft.testing.TestSeeds;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Readers of a log's files that share one {@link SegmentReadCache}. */
final class CachedReadTest {
    private static final String SEGMENT = "orders-0/00000000000000000000.log";
    private static final LogConfig NO_TAIL = LogConfig.DEFAULTS.withTailBytesMax(0);
    private static final int ALL = 8 << 20;

    private final FaultyFileStore store = new FaultyFileStore();
    private final SegmentReadCache cache = new SegmentReadCache(4 * SegmentReadCache.BLOCK_BYTES, () -> 0);

    @Test
    void laterReadersGetTheVerifiedBytesWithoutTheFile() throws IOException {
        PartitionLog log = logOf(store, "a", "b", "c");
        byte[] all = read(log, 0, ALL);
        byte[] second = uncached(log, 1, 1);
        store.failReads(SEGMENT);

        assertThat(read(log, 0, ALL)).isEqualTo(all);
        assertThat(read(log, 1, 1)).isEqualTo(second);
        assertThat(cache.missCount()).isOne();
        assertThat(cache.hitCount()).isEqualTo(2);
    }

    @Test
    void aReaderThatMustNotBlockGetsOnlyWhatIsInMemory() throws IOException {
        PartitionLog log = logOf(store, "a", "b", "c");
        byte[] last = read(log, 2, ALL);
        store.failReads(SEGMENT);

        try (SegmentReadCache.Loan loan = cache.loan().memoryOnlyBranch()) {
            assertThat(bytes(read(log, 2, ALL, Long.MAX_VALUE, loan))).isEqualTo(last);
            assertThat(loan.hasSkippedFile()).isFalse();
            assertThat(read(log, 0, ALL, Long.MAX_VALUE, loan).sizeBytes()).isZero();
            assertThat(loan.hasSkippedFile()).isTrue();
        }
    }

    @Test
    void aReadOfSeveralBlocksIsSharedAndIsOutsideTheHeap() throws IOException {
        String value = "v".repeat(300_000);
        PartitionLog log = logOf(store, value, value, value, value, value, value, value, value);
        byte[] all = uncached(log, 0, ALL);
        assertThat(read(log, 0, ALL)).isEqualTo(all);
        store.failReads(SEGMENT);

        try (SegmentReadCache.Loan loan = cache.loan()) {
            LogReadResult.Batches again = read(log, 0, ALL, Long.MAX_VALUE, loan);
            assertThat(again.slices()).hasSize(3).allMatch(ByteBuffer::isDirect);
            assertThat(bytes(again)).isEqualTo(all);
        }
    }

    @Test
    void aCachedBatchObeysTheLimitOnTheFirstBatch() throws IOException {
        PartitionLog log = logOf(store, "a");
        int sizeBytes = read(log, 0, ALL).length;

        try (SegmentReadCache.Loan loan = cache.loan()) {
            LogReadResult read = log.read(0, new LogReadSizeLimit(1, sizeBytes - 1), Long.MAX_VALUE, loan);
            assertThat(((LogReadResult.Batches) read).sizeBytes()).isZero();
        }
    }

    @Test
    void truncatedBatchesAreNotServed() throws IOException {
        PartitionLog log = logOf(store, "a", "b", "c");
        byte[] before = read(log, 0, ALL);

        log.truncateTo(1, 1_000);
        log.appendAsLeader(Batches.of(1_000, "x"), 1, 1_000);
        log.appendAsLeader(Batches.of(1_000, "y"), 1, 1_000);

        assertThat(read(log, 0, ALL)).isEqualTo(uncached(log, 0, ALL)).isNotEqualTo(before);
    }

    @Test
    void batchesFromBeforeAStartOverAreNotServed() throws IOException {
        PartitionLog log = logOf(store, "a", "b");
        byte[] before = read(log, 0, ALL);

        log.startOver(0, 0, List.of());
        log.appendAsLeader(Batches.of(1_000, "x"), 1, 1_000);

        assertThat(read(log, 0, ALL)).isEqualTo(uncached(log, 0, ALL)).isNotEqualTo(before);
    }

    @Test
    void compactedBatchesAreNotServed() throws IOException {
        LogHarness harness = LogHarness.created(store, Compactions.compacted(NO_TAIL.withSegmentBytes(1024), 0));
        for (int i = 0; i < 40; i++) {
            harness.append(Compactions.batch("key", "value " + i), 1, 1_000);
        }
        byte[] before = read(harness.log, 0, ALL);

        compact(harness);

        assertThat(read(harness.log, 0, ALL))
                .isEqualTo(uncached(harness.log, 0, ALL))
                .isNotEqualTo(before);
    }

    @Test
    void aLogOfTheSameNameSharesNothing() throws IOException {
        read(logOf(store, "old"), 0, ALL);
        PartitionLog recreated = logOf(new FaultyFileStore(), "new");

        assertThat(read(recreated, 0, ALL)).isEqualTo(uncached(recreated, 0, ALL));
    }

    @Test
    void everyReaderMeetsDamageUntilItIsRepaired() throws IOException {
        PartitionLog log = logOf(store, "a", "b");
        byte[] sound = uncached(log, 0, ALL);
        store.flipBit(SEGMENT, sound.length - 2, 0);

        for (int reader = 0; reader < 2; reader++) {
            assertThat(read(log, 0, ALL)).as("the intact batch").isEqualTo(uncached(log, 0, 1));
            assertThatThrownBy(() -> read(log, 1, ALL)).isInstanceOf(CorruptLogException.class);
        }
        assertThat(cache.lentBytes()).isZero();
        repair(log, sound);

        assertThat(read(log, 0, ALL)).isEqualTo(sound);
    }

    @Test
    void cachedBatchesBeforeDamageAreServedAndTheNextReadMeetsIt() throws IOException {
        PartitionLog log = logOf(store, "a", "b");
        byte[] first = read(log, 0, 1);
        store.flipBit(SEGMENT, first.length, 0);

        assertThat(read(log, 0, ALL)).isEqualTo(first);
        assertThatThrownBy(() -> read(log, 1, ALL)).isInstanceOf(CorruptLogException.class);
    }

    @Test
    void theBatchesBeforeAWrongEpochAreServedAndTheNextReadMeetsIt() throws IOException {
        PartitionLog log = logOf(store, "a", "b");
        byte[] first = uncached(log, 0, 1);
        store.flipBit(SEGMENT, first.length + BatchHeader.LEADER_EPOCH_POSITION, 0);

        assertThat(read(log, 0, ALL)).isEqualTo(first);
        assertThatThrownBy(() -> read(log, 1, ALL)).hasMessageContaining("leader epoch");
    }

    @Test
    void theEndOfTheDamageIsFoundInABatchAndBehindAHeader() throws IOException {
        LogHarness harness = LogHarness.created(store, NO_TAIL);
        for (int batch = 0; batch < 4; batch++) {
            harness.append(Batches.of(1_000, "a", "b", "c", "d", "e", "f"), 1, 1_000);
        }
        int sizeBytes = uncached(harness.log, 0, 1).length;

        store.flipBit(SEGMENT, 2 * sizeBytes - 2, 0);
        store.flipBit(SEGMENT, 4 * sizeBytes - 2, 0);
        assertThat(Repairs.scrub(harness.log)).containsExactly(new DamagedRange(6, 12), new DamagedRange(18, 24));

        store.flipBit(SEGMENT, sizeBytes, 0);
        assertThat(Repairs.scrub(harness.log)).containsExactly(new DamagedRange(6, 12), new DamagedRange(18, 24));
    }

    @Test
    void theScrubFindsDamageUnderCachedBatches() throws IOException {
        PartitionLog log = logOf(store, "a", "b");
        byte[] sound = read(log, 0, ALL);
        store.flipBit(SEGMENT, sound.length - 2, 0);

        assertThat(read(log, 0, ALL)).isEqualTo(sound);
        assertThat(log.damage().verify(0, ALL).ranges()).hasSize(1);
        repair(log, sound);

        assertThat(read(log, 0, ALL)).isEqualTo(sound).isEqualTo(uncached(log, 0, ALL));
    }

    static LongStream seeds() {
        return TestSeeds.of(4).stream();
    }

    /** Some answers stay unsent for a while, as those of slow consumers do. */
    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("seeded")
    void everyAnswerIsThatOfTheFileAndStaysSoUntilItsLoanEnds(long seed) throws IOException {
        record Unsent(SegmentReadCache.Loan loan, LogReadResult.Batches batches, ByteBuffer expected) {}
        Random random = new Random(seed);
        LogHarness harness = LogHarness.created(store, Compactions.compacted(NO_TAIL.withSegmentBytes(2048), 0));
        PartitionLog log = harness.log;
        Queue<Unsent> unsent = new ArrayDeque<>();
        for (int step = 0; step < 3_000; step++) {
            int choice = random.nextInt(100);
            if (choice < 20 || log.logEndOffset() == 0) {
                String key = "key " + random.nextInt(30);
                harness.append(Compactions.batch(key, "step " + step, key + "'", "too"), 1, 1_000);
            } else if (choice == 20) {
                log.truncateTo(Math.max(log.compactionReach(), log.logEndOffset() - 2L * random.nextInt(5)), 1_000);
            } else if (choice == 21) {
                compact(harness);
            } else {
                long offset = random.nextLong(log.logEndOffset());
                long end = random.nextBoolean() ? Long.MAX_VALUE : offset + random.nextInt(20);
                int bytesMax = 1 + random.nextInt(1_500);
                LogReadResult.Batches expected = read(log, offset, bytesMax, end, SegmentReadCache.unshared());
                SegmentReadCache.Loan loan = cache.loan();
                LogReadResult.Batches batches = read(log, offset, bytesMax, end, loan);
                assertThat(batches.nextOffset()).isEqualTo(expected.nextOffset());
                unsent.add(new Unsent(loan, batches, ByteBuffer.wrap(bytes(expected))));
            }
            while (unsent.size() > (step < 2_999 ? 20 : 0)) {
                Unsent sent = unsent.remove();
                assertThat(ByteBuffer.wrap(bytes(sent.batches()))).isEqualTo(sent.expected());
                sent.loan().close();
            }
        }
        assertThat(cache.hitCount()).isGreaterThan(100);
        assertThat(cache.lentBytes()).isZero();
    }

    private static void compact(LogHarness harness) throws IOException {
        harness.flush();
        Compactions.run(harness.log, harness.log.logEndOffset(), 2_000, 1 << 16);
    }

    private static void repair(PartitionLog log, byte[] sound) throws IOException {
        Repairs.scrub(log);
        Repairs.fill(log, offset -> new RepairBatches(ByteBuffer.wrap(sound), Long.MAX_VALUE, Optional.empty()));
        assertThat(log.damage().ranges()).isEmpty();
    }

    private static PartitionLog logOf(FaultyFileStore disk, String... values) throws IOException {
        LogHarness harness = LogHarness.created(disk, NO_TAIL);
        for (String value : values) {
            harness.append(Batches.of(1_000, value), 1, 1_000);
        }
        return harness.log;
    }

    private byte[] read(PartitionLog log, long offset, int bytesMax) throws IOException {
        try (SegmentReadCache.Loan loan = cache.loan()) {
            return bytes(read(log, offset, bytesMax, Long.MAX_VALUE, loan));
        }
    }

    private static byte[] uncached(PartitionLog log, long offset, int bytesMax) throws IOException {
        return bytes(read(log, offset, bytesMax, Long.MAX_VALUE, SegmentReadCache.unshared()));
    }

    private static LogReadResult.Batches read(
            PartitionLog log, long offset, int bytesMax, long end, SegmentReadCache.Loan loan) throws IOException {
        return (LogReadResult.Batches) log.read(offset, new LogReadSizeLimit(bytesMax, Integer.MAX_VALUE), end, loan);
    }

    private static byte[] bytes(LogReadResult.Batches batches) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        batches.slices().forEach(slice -> all.writeBytes(Batches.bytes(slice)));
        return all.toByteArray();
    }
}
