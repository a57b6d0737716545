package io.lograft.cli.migration;

import io.lograft.cli.Deadline;
import io.lograft.cli.FileErrorMessages;
import io.lograft.client.Admin;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchReader;
import io.lograft.record.ChunkBuilder;
import io.lograft.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * Copies one partition's records from Kafka's log files to the cluster at their original offsets, skipping those
 * already imported. Not thread-safe.
 */
final class PartitionImporter {
    private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(60);
    private static final long RETRY_MS = 300;

    private final Admin admin;
    private final ImportedRecordVerifier comparison;
    private final TopicPartition partition;
    private final ImportSourcePartition source;
    /** If true, the partition's records below the source's first offset are deleted. */
    private final boolean startsLikeSource;

    private final LongAdder progress;
    /** Records in chunks that are committed. */
    private long written;

    private long collected;

    /**
     * The outcome for the partition.
     *
     * @param written how many records
     * @param damages that were found on the way
     * @param failure why it did not come to its end, else empty
     */
    record Result(
            TopicPartition partition,
            ImportSourcePartition source,
            long written,
            List<String> damages,
            String failure) {}

    PartitionImporter(
            Lograft cluster,
            TopicPartition partition,
            ImportSourcePartition source,
            boolean startsLikeSource,
            LongAdder progress) {
        this.admin = cluster.admin();
        this.comparison = new ImportedRecordVerifier(cluster, partition, source);
        this.partition = partition;
        this.source = source;
        this.startsLikeSource = startsLikeSource;
        this.progress = progress;
    }

    /**
     * Imports the records from this offset to the end.
     *
     * @param skipsDamage see {@link ImportSourcePartition#read}
     */
    Result run(long fromOffset, boolean skipsDamage) throws InterruptedException {
        List<String> damages = new ArrayList<>();
        String failure = "";
        try {
            write(fromOffset, skipsDamage, damages);
        } catch (IOException e) {
            failure = FileErrorMessages.text(e);
        } catch (LograftException e) {
            failure = e.getMessage();
        }
        return new Result(partition, source, written, damages, failure);
    }

    private void write(long fromOffset, boolean skipsDamage, List<String> damages)
            throws IOException, InterruptedException {
        try (ImportSourcePartition.Reader reader =
                source.read(Math.max(fromOffset, source.firstOffset()), skipsDamage)) {
            ChunkBuilder chunk = new ChunkBuilder(fromOffset);
            for (RecordBatch batch = reader.next(); batch != null; batch = reader.next()) {
                if (!source.isVisible(batch)) {
                    continue;
                }
                if (chunk.isFullFor(batch)) {
                    send(chunk.take());
                }
                chunk.add(batch);
                collected += batch.recordCount();
                progress.add(batch.recordCount());
            }
            chunk.fillTo(source.endOffset());
            if (!chunk.isEmpty()) {
                send(chunk.take());
            }
            damages.addAll(reader.damages());
        }
        long first = source.firstOffset();
        if (startsLikeSource
                && first > 0
                && admin.beginningOffsets(List.of(partition)).get(partition) < first) {
            admin.deleteRecords(Map.of(partition, first));
        }
    }

    /** Sends until all is committed. After a failure, the part of the chunk that is in the log is not sent again. */
    private void send(ByteBuffer chunk) throws IOException, InterruptedException {
        Deadline deadline = new Deadline(RETRY_TIMEOUT);
        for (ByteBuffer left = chunk; left.hasRemaining(); left = rest(left)) {
            try {
                admin.appendAtOffset(partition, left.slice());
                break;
            } catch (LograftException e) {
                // The log end may be above the high watermark for a while.
                boolean isRetriable = e.code().isRetriable() || e.code() == ErrorCode.OFFSET_OUT_OF_RANGE;
                if (!isRetriable || !deadline.sleep(RETRY_MS)) {
                    throw e;
                }
            }
        }
        written = collected;
    }

    /**
     * Returns the chunk's batches beyond the log end. Throws unless the log ends with exactly the batches before them.
     */
    private ByteBuffer rest(ByteBuffer chunk) throws IOException {
        long start = BatchHeader.read(chunk, chunk.position()).baseOffset();
        long end = admin.endOffsets(List.of(partition)).get(partition);
        if (end == start) {
            return chunk;
        }
        BatchReader batches = BatchReader.over(chunk);
        while (batches.advance()) {
            if (batches.batch().nextOffset() == end) {
                OptionalLong difference = comparison.firstDifference(start, end, ImportedRecordVerifier.Gaps.NONE);
                if (difference.isPresent()) {
                    throw otherWriter("has another record at offset " + difference.getAsLong());
                }
                return chunk.duplicate().position(batches.position());
            }
        }
        throw otherWriter("ends at offset " + end + " now");
    }

    private LograftException otherWriter(String finding) {
        return new LograftException(
                ErrorCode.OFFSET_OUT_OF_RANGE,
                partition + " " + finding + ": something else writes to it while it is imported. Stop that producer,"
                        + " and run the import again");
    }
}
