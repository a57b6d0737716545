package io.lograft.broker.queue.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.queue.QueueRecordBatchView;
import io.lograft.broker.remote.TieredBroker;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a queue downloads for records that become due in random order. The topic is four times as large as the caches. */
final class ScatteredReadsTest {
    private static final int COUNT = 3_000;
    private static final int VALUE_BYTES = 4_000;
    private static final long TOPIC_BYTES = (long) COUNT * VALUE_BYTES;

    private final TieredBroker broker = new TieredBroker(
            Long.MAX_VALUE,
            1 << 20,
            "remote.storage.enable=true",
            "local.retention.bytes=1",
            "remote.upload.interval.ms=1000");
    private final List<Long> offsets = new ArrayList<>(TieredBroker.range(0, COUNT));
    private CachingQueueLog log;

    @BeforeEach
    void uploadRecords() {
        for (int i = 0; i < COUNT; i++) {
            BatchBuilder builder = new BatchBuilder(2 * VALUE_BYTES);
            builder.append(TieredBroker.BEGIN_MS, null, new byte[VALUE_BYTES]);
            broker.write(ByteBuffer.wrap(builder.build(BatchOptions.plain(Compression.NONE))));
        }
        broker.pass(10_000);
        assertThat(broker.log().logStartOffset()).isGreaterThan(COUNT - 300);
        BrokerQueueService.Local local =
                new BrokerQueueService.Local(null, broker.reader(), broker.offsets(), null, 1 << 20);
        QueueContext context =
                new QueueContext(broker::image, local, null, null, new QueueMemoryBudget(1 << 20), null, null);
        log = new CachingQueueLog(context, broker.replica(), 0, broker.replica().loop(), () -> {});
    }

    private Optional<QueueRecordBatchView> read(long offset) {
        return log.batchAt(offset).or(() -> {
            broker.settle();
            return log.batchAt(offset);
        });
    }

    private long bytesToReadAll() {
        long before = broker.store.downloadedBytes;
        offsets.forEach(offset ->
                assertThat(read(offset).orElseThrow().header().baseOffset()).isEqualTo(offset));
        return broker.store.downloadedBytes - before;
    }

    @Test
    @Tag("slow")
    void aScanDownloadsWholeChunksAndASingleRecordOnlyItsPiece() {
        assertThat(bytesToReadAll()).isLessThan(TOPIC_BYTES * 11 / 10);
        assertThat(broker.gets()).isLessThan(50);

        Collections.shuffle(offsets, new Random(1));
        assertThat(bytesToReadAll()).isLessThan(7 * TOPIC_BYTES);
    }

    @Test
    void aDamagedPieceIsNotDelivered() {
        Collections.shuffle(offsets, new Random(1));
        bytesToReadAll();
        // The base offset of the first batch, which the batch's own checksum leaves out.
        broker.store.objects.get(broker.objects().getFirst().key())[7] ^= 1;
        log.close();

        assertThat(read(1)).isEmpty();
        assertThat(log.blockedReason()).startsWith("the log cannot be read");
    }
}
