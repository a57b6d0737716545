package io.lograft.broker.mirror;

import io.lograft.metadata.setting.ProducedRecordSettingTable;
import io.lograft.record.BatchFault;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchReader;
import io.lograft.record.BatchRewriter;
import io.lograft.record.BatchValidator;
import io.lograft.record.RecordBatch;
import io.lograft.record.RecordCursor;
import io.lograft.record.TransactionMarker;
import io.lograft.record.legacy.LegacyConverter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;

/**
 * Prepares the batches that a mirror has fetched from its source cluster for appending to the local log. It keeps only
 * the batches that a {@code read_committed} consumer would see, validates them, converts them to format version 2, and
 * strips their producer ids. It modifies the fetched bytes in place. Does no I/O.
 */
public final class MirrorSourceBatchFilter {
    /** An empty batch stands for 2^31 offsets, so a longer gap would take megabytes. No real log has one. */
    static final long GAP_MAX = 1L << 45;

    private static final BatchValidator VALIDATOR =
            BatchValidator.forOtherLogs(ProducedRecordSettingTable.BATCH_BYTES_LIMIT);
    private static final int LEGACY_BATCH_BYTES = 64 << 10;

    private final List<RecordBatch> visible = new ArrayList<>();
    private final Queue<MirrorFetchResult.Aborted> abortsAhead =
            new PriorityQueue<>(Comparator.comparingLong(MirrorFetchResult.Aborted::firstOffset));
    private final Set<Long> abortingProducers = new HashSet<>();
    private long nextOffset;
    private int lastEpoch = -1;
    private boolean hasHoles;
    private Optional<String> fault = Optional.empty();

    /** Parses the response to a fetch at this offset, up to the first batch that is truncated or cannot be copied. */
    public MirrorSourceBatchFilter(MirrorFetchResult.Records answer, long offset) {
        nextOffset = offset;
        abortsAhead.addAll(answer.aborted());
        ByteBuffer bytes = answer.bytes().slice();
        int legacyEnd = 0;
        while (isWhole(bytes, legacyEnd) && bytes.get(legacyEnd + BatchHeader.MAGIC_POSITION) < BatchHeader.MAGIC) {
            legacyEnd += frameBytes(bytes, legacyEnd);
        }
        if (legacyEnd == 0) {
            takeAll(bytes);
            return;
        }
        // In a log that was upgraded, batches follow the messages. The next read gets those.
        LegacyConverter.Converted converted =
                new LegacyConverter(LEGACY_BATCH_BYTES, 0).convert(bytes.limit(legacyEnd));
        takeAll(converted.batches());
        lastEpoch = -1;
        fault = fault.or(() -> converted.fault().map(BatchFault::message));
    }

    private static boolean isWhole(ByteBuffer bytes, int position) {
        int left = bytes.limit() - position;
        return left > BatchHeader.MAGIC_POSITION
                && frameBytes(bytes, position) > BatchHeader.MAGIC_POSITION
                && frameBytes(bytes, position) <= left;
    }

    private static int frameBytes(ByteBuffer bytes, int position) {
        return bytes.getInt(position + BatchHeader.LENGTH_POSITION) + BatchHeader.LOG_OVERHEAD_BYTES;
    }

    private void takeAll(ByteBuffer bytes) {
        BatchReader batches = BatchReader.over(bytes);
        while (fault.isEmpty() && batches.advance()) {
            take(batches.batch());
        }
        int left = bytes.limit() - batches.position();
        boolean isCutOff = left <= BatchHeader.MAGIC_POSITION || frameBytes(bytes, batches.position()) > left;
        if (!isCutOff) {
            fault = fault.or(() -> batches.fault().map(BatchFault::message));
        }
    }

    private void take(RecordBatch batch) {
        // This comes first, because dropping the producer renews the checksum.
        if (!batch.verifyCrc()) {
            fault = Optional.of("its checksum is wrong");
            return;
        }
        BatchHeader header = batch.header();
        if (header.baseOffset() < 0 || header.baseOffset() - nextOffset > GAP_MAX) {
            fault = Optional.of("it names the offset " + header.baseOffset());
            return;
        }
        boolean isVisible = isVisible(batch);
        if (header.nextOffset() <= nextOffset) {
            return;
        }
        // A Lograft sends a last offset without a record as a marker without a producer.
        hasHoles |= header.baseOffset() > nextOffset
                || header.recordCount() < header.nextOffset() - header.baseOffset()
                || (header.isControl() && !header.hasProducer());
        if (isVisible) {
            batch.assign(header.baseOffset(), 0);
            if (header.hasProducer() || header.isTransactional() || header.baseSequence() >= 0) {
                batch.forgetProducer();
            }
            fault = VALIDATOR
                    .check(batch)
                    .or(() -> VALIDATOR.checkRecords(batch, RecordCursor.DECOMPRESSED_BYTES_MAX))
                    .map(BatchFault::message);
            if (fault.isPresent()) {
                return;
            }
            visible.add(header.baseOffset() < nextOffset ? from(nextOffset, batch) : batch);
        }
        nextOffset = header.nextOffset();
        lastEpoch = header.leaderEpoch();
    }

    private boolean isVisible(RecordBatch batch) {
        BatchHeader header = batch.header();
        while (!abortsAhead.isEmpty() && abortsAhead.peek().firstOffset() <= header.lastOffset()) {
            abortingProducers.add(abortsAhead.remove().producerId());
        }
        if (header.isControl()) {
            TransactionMarker.read(batch.bytes(), 0)
                    .filter(marker -> marker.outcome() == TransactionMarker.Outcome.ABORT)
                    .ifPresent(marker -> abortingProducers.remove(marker.producerId()));
            return false;
        }
        return header.recordCount() != 0
                && !(header.isTransactional() && abortingProducers.contains(header.producerId()));
    }

    /** The rest of a batch. After a deletion of records, a log can start in the middle of one. */
    private static RecordBatch from(long offset, RecordBatch batch) {
        BatchHeader whole = batch.header();
        BatchRewriter rest = new BatchRewriter();
        rest.begin(
                new BatchHeader(
                        offset,
                        whole.sizeBytes(),
                        whole.leaderEpoch(),
                        whole.crc(),
                        whole.attributes(),
                        (int) (whole.lastOffset() - offset),
                        whole.baseTimestampMs(),
                        whole.maxTimestampMs(),
                        whole.producerId(),
                        whole.producerEpoch(),
                        whole.baseSequence(),
                        whole.recordCount()),
                BatchRewriter.SAME_HORIZON);
        for (RecordCursor records = batch.records(); records.advance(); ) {
            if (records.record().offset() >= offset) {
                rest.keep(records.record());
            }
        }
        return RecordBatch.at(rest.finish(), 0);
    }

    public List<RecordBatch> visible() {
        return visible;
    }

    /** The offset after all that was read, visible or not. */
    public long nextOffset() {
        return nextOffset;
    }

    /** Returns whether compaction at the source has removed records within the offset range that was read. */
    boolean hasHoles() {
        return hasHoles;
    }

    /** The source's leader epoch of the last batch; -1 if there is none. */
    int lastEpoch() {
        return lastEpoch;
    }

    /** Why the batch at {@link #nextOffset} cannot be copied. */
    public Optional<String> fault() {
        return fault.map(why -> "the source's batch at offset " + nextOffset + " cannot be copied: " + why);
    }
}
