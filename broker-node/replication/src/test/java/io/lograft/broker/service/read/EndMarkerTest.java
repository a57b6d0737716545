package io.lograft.broker.service.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.LogReadResult;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchOptions;
import io.lograft.record.BatchRewriter;
import io.lograft.record.Compression;
import io.lograft.record.RecordBatch;
import io.lograft.record.RecordCursor;
import io.lograft.testing.TestSeeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Drawn logs of full, compacted and empty batches, read as librdkafka and KafkaJS read them: the position follows the
 * last record or marker of a response.
 */
@Tag("seeded")
final class EndMarkerTest {
    private static final int LOGS = 300;

    private final List<ByteBuffer> log = new ArrayList<>();
    private final List<Long> stored = new ArrayList<>();
    private long end;

    @Test
    void aReaderFromAnyOffsetGetsEachRecordOnceAndReachesTheEnd() throws IOException {
        for (long seed : TestSeeds.of(LOGS).stream().toArray()) {
            Random random = new Random(seed);
            draw(random);
            for (long start = 0; start < end; start++) {
                long first = start;
                assertThat(readFrom(start, random))
                        .as("seed %d, from offset %d", seed, start)
                        .isEqualTo(stored.stream()
                                .filter(offset -> offset >= first)
                                .toList());
            }
        }
    }

    @Test
    void aDamagedBatchIsSentAsItIs() {
        ByteBuffer damaged = BatchRewriter.filler(0, 9, 0).putInt(BatchHeader.CRC_POSITION, 1);
        LogReadResult.Batches read = new LogReadResult.Batches(List.of(damaged), 10, damaged.remaining());

        assertThat(EndMarker.closing(read, 0)).isSameAs(read);
    }

    private void draw(Random random) {
        log.clear();
        stored.clear();
        end = 0;
        for (int count = random.nextInt(1, 6); count > 0; count--) {
            int records = random.nextInt(1, 5);
            BatchBuilder builder = new BatchBuilder(1_024);
            for (int i = 0; i < records; i++) {
                builder.append(1_000, null, new byte[] {1});
            }
            RecordBatch batch = RecordBatch.of(
                    builder.build(BatchOptions.plain(random.nextBoolean() ? Compression.NONE : Compression.GZIP)));
            batch.assign(end, log.size());
            log.add(compacted(batch, random.nextInt(3) / 2.0, random));
            end += records;
        }
    }

    private ByteBuffer compacted(RecordBatch batch, double keptShare, Random random) {
        BatchRewriter rewriter = new BatchRewriter();
        rewriter.begin(batch.header(), BatchRewriter.SAME_HORIZON);
        for (RecordCursor records = batch.records(); records.advance(); ) {
            if (random.nextDouble() < keptShare) {
                rewriter.keep(records.record());
                stored.add(records.record().offset());
            }
        }
        return rewriter.finish();
    }

    private List<Long> readFrom(long start, Random random) throws IOException {
        List<Long> read = new ArrayList<>();
        for (long position = start; position < end; ) {
            long asked = position;
            long covered = position - 1;
            for (RecordBatch batch : response(position, random)) {
                assertThat(batch.verifyCrc()).isTrue();
                assertThat(covered < asked ? batch.lastOffset() : batch.baseOffset())
                        .as("each batch has new offsets, because Sarama moves on by one even for a batch without any")
                        .isGreaterThan(covered);
                covered = batch.lastOffset();
                for (RecordCursor records = batch.records(); records.advance(); ) {
                    long offset = records.record().offset();
                    if (offset >= position && !batch.header().isControl()) {
                        read.add(offset);
                    }
                    position = Math.max(position, offset + 1);
                }
            }
            assertThat(position).as("the position after a response").isGreaterThan(asked);
        }
        return read;
    }

    private List<RecordBatch> response(long offset, Random random) throws IOException {
        LogReadResult.Batches read =
                (LogReadResult.Batches) new EmptyBatchSkipper(FetchStartPosition.Style.REQUEST_WITH_END_MARKER)
                        .read(from -> someBatches(from, random.nextInt(1, 4)), offset, end);
        List<RecordBatch> batches = new ArrayList<>();
        for (ByteBuffer slice : read.slices()) {
            for (int at = slice.position();
                    at < slice.limit();
                    at += batches.getLast().sizeBytes()) {
                batches.add(RecordBatch.at(slice, at));
            }
        }
        assertThat(batches.stream().mapToInt(RecordBatch::sizeBytes).sum()).isEqualTo(read.sizeBytes());
        return batches;
    }

    /** The batches share one slice, which does not begin at the start of its buffer. */
    private LogReadResult someBatches(long offset, int count) {
        List<ByteBuffer> batches = log.stream()
                .filter(batch -> BatchHeader.read(batch, 0).lastOffset() >= offset)
                .limit(count)
                .toList();
        ByteBuffer slice = ByteBuffer.allocate(2_048).position(7);
        batches.forEach(batch -> slice.put(batch.duplicate()));
        slice.flip().position(7);
        return new LogReadResult.Batches(
                List.of(slice), BatchHeader.read(batches.getLast(), 0).nextOffset(), slice.remaining());
    }
}
