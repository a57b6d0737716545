package io.lograft.broker.log.cache;

import static io.lograft.broker.log.cache.SegmentReadCache.BLOCK_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.testing.TestSeeds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each run here has ten offsets, and its base offset at both ends of its bytes. */
final class SegmentReadCacheTest {
    private static final String FILE = "file";

    private long nowMs;
    private final SegmentReadCache cache = new SegmentReadCache(2 * BLOCK_BYTES, () -> nowMs);

    @Test
    void aRunIsFoundByItsOriginAndAnyOfItsOffsets() throws IOException {
        loadAndSend(10, 100);

        assertThat(List.of(has(9), has(10), has(19), has(20))).containsExactly(false, true, true, false);
        assertThat(cache.loan().find("another file", 10)).isEmpty();
    }

    @Test
    void theLeastRecentlyUsedBlockIsOverwritten() throws IOException {
        loadAndSend(0, BLOCK_BYTES);
        loadAndSend(10, BLOCK_BYTES);
        assertThat(has(0)).isTrue();

        loadAndSend(20, BLOCK_BYTES);

        assertThat(List.of(has(0), has(10), has(20))).containsExactly(true, false, true);
    }

    @Test
    void aRunHasToBeLoadedAgainAfterAWhileHoweverOftenItIsRead() throws IOException {
        loadAndSend(0, 100);
        nowMs = SegmentReadCache.AGE_MS_MAX;
        assertThat(has(0)).isTrue();

        nowMs++;
        assertThat(has(0)).isFalse();

        loadAndSend(0, 100);
        assertThat(has(0)).isTrue();
    }

    @Test
    void anExpiredBlockIsOverwrittenBeforeTheCacheGrows() throws IOException {
        CachedBatchRange expired = loadAndSend(0, BLOCK_BYTES);
        nowMs = SegmentReadCache.AGE_MS_MAX + 1;

        loadAndSend(10, BLOCK_BYTES);

        assertThat(isIntact(expired)).isFalse();
    }

    @Test
    void smallRunsShareABlock() throws IOException {
        try (SegmentReadCache.Loan loan = cache.loan()) {
            for (int i = 0; i < 100; i++) {
                load(loan, 10L * i, 10_000);
            }
            assertThat(cache.lentBytes()).isEqualTo(BLOCK_BYTES);
        }
    }

    @Test
    void whileAllBlocksAreHeldAReadGetsTheHeap() throws IOException {
        SegmentReadCache.Loan stalled = cache.loan();
        CachedBatchRange first = load(stalled, 0, BLOCK_BYTES);
        CachedBatchRange second = load(stalled, 10, BLOCK_BYTES);

        assertThat(loadAndSend(20, BLOCK_BYTES).bytes().isDirect()).isFalse();
        assertThat(has(20)).isFalse();
        assertThat(List.of(first, second)).allMatch(SegmentReadCacheTest::isIntact);
        assertThat(cache.lentBytes()).isEqualTo(2L * BLOCK_BYTES);

        stalled.close();
        assertThat(loadAndSend(20, BLOCK_BYTES).bytes().isDirect()).isTrue();
    }

    @Test
    void aRunThatExceedsABlockGetsTheHeap() throws IOException {
        assertThat(loadAndSend(0, BLOCK_BYTES + 1).bytes().isDirect()).isFalse();
    }

    @Test
    void aBlockIsHeldUntilItsLastLoanEnds() throws IOException {
        SegmentReadCache.Loan first = cache.loan();
        SegmentReadCache.Loan second = cache.loan();
        load(first, 0, 100);
        SegmentReadCache.Loan branch = second.branch();
        assertThat(branch.find(FILE, 0)).isPresent();
        second.adopt(branch);

        branch.close();
        first.close();
        first.close();
        assertThat(cache.lentBytes()).isEqualTo(BLOCK_BYTES);

        second.close();
        assertThat(cache.lentBytes()).isZero();
    }

    @Test
    void theLaterOfTwoLoadsOfARunOutlivesTheEarlier() throws IOException {
        loadAndSend(0, BLOCK_BYTES);
        loadAndSend(0, BLOCK_BYTES);

        loadAndSend(10, BLOCK_BYTES);

        assertThat(has(0)).isTrue();
    }

    @Test
    @Tag("seeded")
    void readersOnSeveralThreadsNeverSeeTheBytesOfAnotherRun() throws Exception {
        List<Callable<Boolean>> readers = new ArrayList<>();
        for (int reader = 0; reader < 4; reader++) {
            Random random = new Random(TestSeeds.one() + reader);
            readers.add(() -> readsIntactRuns(random));
        }
        try (ExecutorService threads = Executors.newFixedThreadPool(readers.size())) {
            for (Future<Boolean> reader : threads.invokeAll(readers)) {
                assertThat(reader.get()).isTrue();
            }
        }
        assertThat(cache.lentBytes()).isZero();
    }

    private boolean readsIntactRuns(Random random) throws IOException {
        boolean areIntact = true;
        for (int answer = 0; answer < 2_000; answer++) {
            try (SegmentReadCache.Loan loan = cache.loan()) {
                List<CachedBatchRange> runs = new ArrayList<>();
                for (int partition = 0; partition < 3; partition++) {
                    long offset = 10L * random.nextInt(100);
                    Optional<CachedBatchRange> found = loan.find(FILE, offset);
                    runs.add(found.isPresent() ? found.get() : load(loan, offset, 16 + random.nextInt(100_000)));
                }
                areIntact &= runs.stream().allMatch(SegmentReadCacheTest::isIntact);
            }
        }
        return areIntact;
    }

    private boolean has(long offset) {
        try (SegmentReadCache.Loan loan = cache.loan()) {
            return loan.find(FILE, offset)
                    .filter(SegmentReadCacheTest::isIntact)
                    .isPresent();
        }
    }

    private CachedBatchRange loadAndSend(long offset, int bytes) throws IOException {
        try (SegmentReadCache.Loan loan = cache.loan()) {
            return load(loan, offset, bytes);
        }
    }

    private static CachedBatchRange load(SegmentReadCache.Loan loan, long offset, int bytes) throws IOException {
        return loan.load(
                FILE,
                bytes,
                target -> new CachedBatchRange(
                        offset, offset + 10, target.putLong(0, offset).putLong(bytes - Long.BYTES, offset)));
    }

    private static boolean isIntact(CachedBatchRange run) {
        return run.bytes().getLong(0) == run.baseOffset()
                && run.bytes().getLong(run.bytes().limit() - Long.BYTES) == run.baseOffset();
    }
}
