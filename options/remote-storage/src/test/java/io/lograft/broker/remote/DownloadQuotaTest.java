package io.lograft.broker.remote;

import static io.lograft.broker.remote.TieredBroker.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.remote.format.RemoteObjectIndex.Chunk;
import io.lograft.broker.remote.store.RemoteTransferRateLimiter;
import io.lograft.broker.service.read.FetchBufferPool;
import io.lograft.broker.service.read.PartitionFetchCursor;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A broker that may download 100 bytes a second, and so needs about twenty seconds for each object. */
final class DownloadQuotaTest {
    private static final int BYTES_PER_SECOND = 100;

    private final RemoteTransferRateLimiter pace = new RemoteTransferRateLimiter(BYTES_PER_SECOND);
    private final TieredBroker broker = new TieredBroker(Long.MAX_VALUE, pace, 1024, UploadTest.TIERED);
    private List<Chunk> chunks;

    @BeforeEach
    void upload() {
        broker.write(120);
        broker.pass(4_000);
        chunks = broker.objects().stream()
                .flatMap(object -> broker.downloads().index(object).join().asOneChunk().chunks().stream())
                .toList();
    }

    @Test
    void allReadersShareTheRate() {
        long second = chunks.get(1).baseOffset();
        PartitionFetchCursor early = broker.open(chunks.get(2).baseOffset());
        early.poll();
        early.read(300, Integer.MAX_VALUE, FetchBufferPool.unpooled().loan());
        broker.settle();
        PartitionFetchCursor late = broker.open(0);
        assertThat(broker.drain(late)).isEmpty();

        broker.pass(msOf(chunks.get(2)) - 500);
        assertThat(broker.drain(late)).isEmpty();
        broker.pass(1_000);

        assertThat(pace.totalDelayMs()).isEqualTo(msOf(chunks.get(2)));
        assertThat(broker.drain(late)).isEqualTo(range(0, second));
    }

    @Test
    void aThrottledReaderGetsEveryRecordAndNoError() {
        PartitionFetchCursor cursor = broker.open(0);
        List<Long> read = broker.drain(cursor);
        assertThat(read).isEqualTo(range(0, chunks.get(1).baseOffset()));

        for (Chunk chunk : chunks) {
            broker.pass(msOf(chunk) + 250);
            read.addAll(broker.drain(cursor));
            assertThat(cursor.state().refusal()).isEmpty();
        }

        assertThat(read).isEqualTo(range(0, 120));
    }

    @Test
    void aHigherRateEndsTheWaitOfAReader() {
        PartitionFetchCursor cursor = broker.open(0);
        List<Long> read = broker.drain(cursor);
        assertThat(read).isEqualTo(range(0, chunks.get(1).baseOffset()));

        pace.limitTo(Long.MAX_VALUE);
        broker.pass(1_250);
        read.addAll(broker.drain(cursor));

        assertThat(read).isEqualTo(range(0, 120));
    }

    @Test
    void localAndCachedRecordsDoNotWait() {
        long second = chunks.get(1).baseOffset();
        assertThat(broker.readFrom(0)).isEqualTo(range(0, second));
        broker.write(2);

        assertThat(broker.readFrom(120)).containsExactly(120L, 121L);
        assertThat(broker.readFrom(0)).isEqualTo(range(0, second));
    }

    private static long msOf(Chunk chunk) {
        return 1_000L * chunk.sizeBytes() / BYTES_PER_SECOND;
    }
}
