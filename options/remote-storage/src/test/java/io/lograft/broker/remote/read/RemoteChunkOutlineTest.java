package io.lograft.broker.remote.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectIndex;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchOptions;
import io.lograft.record.BatchReader;
import io.lograft.record.Compression;
import io.lograft.record.DecodedRecord;
import io.lograft.record.RecordBatch;
import io.lograft.record.RecordCursor;
import io.lograft.record.RecordHeader;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A chunk with small, large, compressed and transactional batches. */
final class RemoteChunkOutlineTest {
    private static final long BASE_OFFSET = 1_000;

    private final ByteArrayOutputStream written = new ByteArrayOutputStream();
    private final Random random = new Random(1);
    private long nextOffset = BASE_OFFSET;
    private byte[] chunk;
    private RemoteChunkOutline outline;

    @BeforeEach
    void outlineChunk() {
        BatchOptions plain = BatchOptions.plain(Compression.NONE);
        append(plain, 2, 10);
        append(plain, 1, 10);
        append(plain, 100, 300);
        append(plain.withLogAppendTime(77), 5, 9_000);
        append(plain, 1, 10);
        append(BatchOptions.plain(Compression.GZIP), 10, 2_000);
        append(
                BatchOptions.idempotent(Compression.NONE, 9, (short) 2, Integer.MAX_VALUE - 5)
                        .withFlags(BatchHeader.TRANSACTIONAL_ATTRIBUTE),
                20,
                2_000);
        chunk = written.toByteArray();
        RemoteObjectIndex index = new RemoteObjectIndex(
                List.of(new RemoteObjectIndex.Chunk(BASE_OFFSET, nextOffset, 0, chunk.length, 0, 0)), List.of());
        RemoteObject object = new RemoteObject("a.log", BASE_OFFSET, nextOffset, chunk.length, 0, 0, 0, 0);
        outline = new RemoteChunkOutline(
                new RemoteChunkCache.Location(object, index, 0, Optional.empty()), ByteBuffer.wrap(chunk));
    }

    private void append(BatchOptions options, int count, int valueBytesMax) {
        BatchBuilder builder = new BatchBuilder(1 << 20);
        for (int i = 0; i < count; i++) {
            byte[] value = new byte[random.nextInt(valueBytesMax)];
            random.nextBytes(value);
            builder.append(
                    random.nextInt(100_000), new byte[] {(byte) i}, value, List.of(new RecordHeader("h", new byte[] {
                        (byte) i
                    })));
        }
        byte[] batch = builder.build(options);
        RecordBatch.of(batch).assign(nextOffset, 3);
        written.writeBytes(batch);
        nextOffset += count;
    }

    private byte[] download(RemoteChunkOutline.Range range) {
        return Arrays.copyOfRange(chunk, (int) range.position(), (int) range.position() + range.sizeBytes());
    }

    /** Describes each record with all that a client can learn about it. */
    private static List<String> records(ByteBuffer batches) {
        List<String> records = new ArrayList<>();
        for (BatchReader reader = BatchReader.over(batches); reader.advance(); ) {
            BatchHeader header = reader.batch().header();
            assertThat(reader.batch().verifyCrc()).isTrue();
            assertThat(header.recordCount()).isEqualTo(header.lastOffsetDelta() + 1);
            for (RecordCursor cursor = reader.batch().records(); cursor.advance(); ) {
                DecodedRecord record = cursor.record();
                long sequence = header.baseSequence() + record.offset() - header.baseOffset();
                records.add(List.of(
                                record.offset(),
                                record.timestampMs(),
                                Arrays.hashCode(record.key()),
                                Arrays.hashCode(record.value()),
                                record.headers().getFirst().value()[0],
                                header.attributes(),
                                header.leaderEpoch(),
                                header.producerId(),
                                header.producerEpoch(),
                                header.hasProducer() ? sequence & Integer.MAX_VALUE : -1)
                        .toString());
            }
        }
        return records;
    }

    @Test
    void eachRangeHasTheRecordsThatWereWritten() throws ObjectStoreException {
        List<String> all = records(ByteBuffer.wrap(chunk));
        for (long offset = BASE_OFFSET; offset < nextOffset; offset++) {
            for (int bytesMax : new int[] {1, 10_000, 30_000}) {
                RemoteChunkOutline.Range range = outline.recordsFrom(offset, bytesMax);
                ByteBuffer batches = range.verified(download(range));

                assertThat(offset).isBetween(range.baseOffset(), range.nextOffset() - 1);
                assertThat(batches.limit())
                        .isLessThanOrEqualTo(range.location().chunk().sizeBytes());
                assertThat(records(batches)).isEqualTo(all.subList((int) (range.baseOffset() - BASE_OFFSET), (int)
                        (range.nextOffset() - BASE_OFFSET)));

                RemoteChunkOutline.Range whole = outline.batchesFrom(offset, bytesMax);
                assertThat(whole.verified(download(whole))).isEqualTo(ByteBuffer.wrap(download(whole)));
            }
        }
    }

    @Test
    void everyDamagedOrMissingByteOfARangeIsNoticed() {
        RemoteChunkOutline.Range range = outline.recordsFrom(BASE_OFFSET + 3, 9_000);
        byte[] bytes = download(range);
        for (int at = 0; at < bytes.length; at++) {
            bytes[at] ^= 1;
            assertThatThrownBy(() -> range.verified(bytes)).hasMessageContaining("a.log in remote storage is damaged");
            bytes[at] ^= 1;
        }
        assertThatThrownBy(() -> range.verified(Arrays.copyOf(bytes, bytes.length - 1)))
                .isInstanceOf(ObjectStoreException.class);
    }

    @Test
    void theCacheGivesBorrowedRoomBackAndKeepsWhatWasUsedLast() {
        RemoteOutlineCache cache = new RemoteOutlineCache(outline.sizeBytes());
        cache.borrow(outline.sizeBytes());
        cache.keep(startOf(0), outline);
        cache.keep(startOf(1), outline);
        cache.keep(startOf(1), outline);
        assertThat(cache.find(startOf(0))).isPresent();

        cache.borrow(0);

        assertThat(cache.usedBytes()).isEqualTo(outline.sizeBytes());
        assertThat(cache.find(startOf(0))).isPresent();
        assertThat(cache.find(startOf(1))).isEmpty();
    }

    private static RemoteChunkCache.Position startOf(int partition) {
        return new RemoteChunkCache.Position(new PartitionId(new TopicId(1, 1), partition), 0, BASE_OFFSET);
    }
}
