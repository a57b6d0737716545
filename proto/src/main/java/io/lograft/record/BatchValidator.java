package io.lograft.record;

import io.lograft.model.ErrorCode;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Validates a record batch before a broker appends it. It checks the header and the checksum without decompressing;
 * {@link #checkRecords(RecordBatch, int)} also checks the records. It returns faults, and never throws for bad bytes.
 * Immutable and thread-safe.
 */
public final class BatchValidator {

    /** The wire form of "no producer" in all three producer fields. */
    private static final int NO_PRODUCER = -1;

    private static final int ATTRIBUTES_OF_CLIENTS = BatchHeader.CODEC_ATTRIBUTES
            | BatchHeader.LOG_APPEND_TIME_ATTRIBUTE
            | BatchHeader.TRANSACTIONAL_ATTRIBUTE
            | BatchHeader.CONTROL_ATTRIBUTE;
    private static final int ATTRIBUTES_OF_LEADERS = ATTRIBUTES_OF_CLIENTS | BatchHeader.DELETE_HORIZON_ATTRIBUTE;

    private static final int ATTRIBUTES_OF_OTHER_LOGS =
            BatchHeader.CODEC_ATTRIBUTES | BatchHeader.LOG_APPEND_TIME_ATTRIBUTE | BatchHeader.DELETE_HORIZON_ATTRIBUTE;

    private enum Origin {
        CLIENT,
        LEADER,
        OTHER_LOG
    }

    private final Origin origin;
    private final int sizeBytesMax;
    private final int decompressedRecordBytesMax;

    private BatchValidator(Origin origin, int sizeBytesMax) {
        this(origin, sizeBytesMax, Integer.MAX_VALUE);
    }

    private BatchValidator(Origin origin, int sizeBytesMax, int decompressedRecordBytesMax) {
        this.origin = origin;
        this.sizeBytesMax = sizeBytesMax;
        this.decompressedRecordBytesMax = decompressedRecordBytesMax;
    }

    /**
     * Returns a validator for batches from clients, which may not be control batches or use log append time. It ignores
     * the base offset and leader epoch, which the leader replaces. Some Kafka clients send a sequence without a
     * producer id, or a wrong maximum timestamp; {@link #checkRecords(RecordBatch, int)} corrects both.
     *
     * @param sizeBytesMax greatest size of a batch, header included
     */
    public static BatchValidator forClients(int sizeBytesMax) {
        return new BatchValidator(Origin.CLIENT, sizeBytesMax);
    }

    /**
     * Returns a validator for batches from a leader or from disk. It allows any size, and the gaps that compaction
     * leaves.
     */
    public static BatchValidator forLeaders() {
        return new BatchValidator(Origin.LEADER, Integer.MAX_VALUE);
    }

    /**
     * Returns a validator for batches that are imported from another log with their offsets. It allows gaps, but no
     * producer ids or transactions, which are meaningless in this cluster. A wrong maximum timestamp is corrected.
     *
     * @param sizeBytesMax greatest size of a batch, header included
     */
    public static BatchValidator forOtherLogs(int sizeBytesMax) {
        return new BatchValidator(Origin.OTHER_LOG, sizeBytesMax);
    }

    /** Returns a copy that refuses a compressed batch in which one record expands to more than this. */
    public BatchValidator limitingDecompressedRecords(int recordBytesMax) {
        return new BatchValidator(origin, sizeBytesMax, recordBytesMax);
    }

    /** Checks that the buffer has exactly one batch between position and limit, and that it is sound. */
    public BatchVerdict checkSingle(ByteBuffer buffer) {
        Optional<BatchFault> tooLarge = checkSize(buffer.remaining());
        if (tooLarge.isPresent()) {
            return BatchVerdict.refused(tooLarge.get());
        }
        BatchReader reader = BatchReader.over(buffer);
        if (!reader.advance()) {
            return BatchVerdict.refused(reader.fault()
                    .orElseGet(() -> new BatchFault(ErrorCode.INVALID_REQUEST, "there is no batch in 0 bytes")));
        }
        Optional<BatchFault> fault = check(reader.batch());
        if (fault.isEmpty() && reader.position() != buffer.limit()) {
            fault = refused((buffer.limit() - reader.position()) + " bytes follow the batch of "
                    + reader.batch().sizeBytes() + " bytes; exactly one batch is expected");
        }
        return fault.isPresent() ? BatchVerdict.refused(fault.get()) : BatchVerdict.accepted(reader.batch());
    }

    /** Checks all batches between position and limit, and returns the first fault. */
    public Optional<BatchFault> checkAll(ByteBuffer buffer) {
        BatchReader reader = BatchReader.over(buffer);
        while (reader.advance()) {
            Optional<BatchFault> fault = check(reader.batch());
            if (fault.isPresent()) {
                return fault;
            }
        }
        return reader.fault();
    }

    /** Checks one batch whose frame is known to be whole. */
    public Optional<BatchFault> check(RecordBatch batch) {
        BatchHeader header = batch.header();
        Optional<BatchFault> fault = checkSize(header.sizeBytes());
        if (fault.isPresent()) {
            return fault;
        }
        // Check the CRC first, because no other field can be trusted if it is wrong.
        int crc = batch.crcOfContent();
        if (crc != header.crc()) {
            return corrupt("checksum is " + Integer.toHexString(crc) + ", the header says "
                    + Integer.toHexString(header.crc()));
        }
        fault = checkAttributes(header);
        if (fault.isEmpty()) {
            fault = checkCounts(header);
        }
        return fault.isEmpty() ? checkProducer(header) : fault;
    }

    /**
     * Checks what a checksum cannot: the records' count, layout, offset order (without gaps for clients) and maximum
     * timestamp. It decompresses them as a stream, and holds only one buffer.
     *
     * @param plainBytesMax bound on the decompressed size of the records
     */
    public Optional<BatchFault> checkRecords(RecordBatch batch, int plainBytesMax) {
        return checkRecords(batch, plainBytesMax, Long.MIN_VALUE, Long.MAX_VALUE);
    }

    /**
     * Checks the records like {@link #checkRecords(RecordBatch, int)}, and that their timestamps are within these
     * bounds. Records without a timestamp are allowed.
     *
     * @param earliestMs in milliseconds since the epoch, as {@code latestMs}
     */
    public Optional<BatchFault> checkRecords(RecordBatch batch, int plainBytesMax, long earliestMs, long latestMs) {
        BatchHeader header = batch.header();
        RecordLayoutScanner walk = new RecordLayoutScanner(header, origin == Origin.CLIENT, plainBytesMax);
        BatchFault fault = walk.run(batch);
        boolean isTimestampWrong = header.recordCount() > 0 && walk.maxTimestampMs() != header.maxTimestampMs();
        if (fault == null && isTimestampWrong && origin == Origin.LEADER) {
            fault = BatchFault.corrupt("greatest timestamp of the records is " + walk.maxTimestampMs()
                    + ", the header says " + header.maxTimestampMs());
        }
        if (fault != null) {
            // A client would send the same bytes again; a log's batch may be intact at another replica.
            boolean isRefusal = origin != Origin.LEADER && fault.code() == ErrorCode.CORRUPT_BATCH;
            return isRefusal ? refused(fault.message()) : Optional.of(fault);
        }
        if (walk.largestRecordBytes() > decompressedRecordBytesMax && header.codecBits() != Compression.NONE.bits()) {
            return refused("a record has " + walk.largestRecordBytes() + " bytes after decompression, more than"
                    + " max.decompressed.message.bytes=" + decompressedRecordBytesMax);
        }
        boolean hasStraySequence = header.producerId() == NO_PRODUCER && !isWithoutProducer(header);
        if (origin != Origin.LEADER && (isTimestampWrong || hasStraySequence)) {
            batch.correct(isTimestampWrong ? walk.maxTimestampMs() : header.maxTimestampMs());
        }
        if (header.recordCount() == 0 || (walk.minTimestampMs() >= earliestMs && walk.maxTimestampMs() <= latestMs)) {
            return Optional.empty();
        }
        return Optional.of(new BatchFault(
                ErrorCode.INVALID_TIMESTAMP,
                "records have timestamps from " + walk.minTimestampMs() + " to " + walk.maxTimestampMs()
                        + ", allowed is from " + earliestMs + " to " + latestMs));
    }

    static BatchFault unknownCodec(BatchHeader header) {
        return new BatchFault(ErrorCode.UNSUPPORTED_COMPRESSION, "codec " + header.codecBits() + " is not known");
    }

    private Optional<BatchFault> checkSize(int sizeBytes) {
        return sizeBytes <= sizeBytesMax
                ? Optional.empty()
                : Optional.of(new BatchFault(
                        ErrorCode.RECORD_TOO_LARGE,
                        "the batch has " + sizeBytes + " bytes, more than the limit of " + sizeBytesMax));
    }

    private Optional<BatchFault> checkAttributes(BatchHeader header) {
        int known = switch (origin) {
            case CLIENT -> ATTRIBUTES_OF_CLIENTS;
            case LEADER -> ATTRIBUTES_OF_LEADERS;
            case OTHER_LOG -> ATTRIBUTES_OF_OTHER_LOGS;
        };
        if ((header.attributes() & ~known) != 0) {
            return refused("unknown attribute bits in " + Integer.toHexString(header.attributes() & 0xffff));
        }
        if (Compression.forBits(header.codecBits()).isEmpty()) {
            return Optional.of(unknownCodec(header));
        }
        if (origin != Origin.CLIENT) {
            return Optional.empty();
        }
        if (header.isControl()) {
            return refused("a client may not write control batches");
        }
        return header.isLogAppendTime() ? refused("only the broker may set the log append time") : Optional.empty();
    }

    private Optional<BatchFault> checkCounts(BatchHeader header) {
        int span = header.lastOffsetDelta() + 1;
        if (header.lastOffsetDelta() < 0 || span <= 0) {
            return corrupt("last offset delta is " + header.lastOffsetDelta());
        }
        if (origin == Origin.CLIENT) {
            return header.recordCount() == span
                    ? Optional.empty()
                    : corrupt("record count is " + header.recordCount() + ", but the last offset delta is "
                            + header.lastOffsetDelta());
        }
        if (header.recordCount() < 0 || header.recordCount() > span) {
            return corrupt("record count is " + header.recordCount() + " for " + span + " offsets");
        }
        if (header.baseOffset() < 0 || header.lastOffset() < 0 || header.leaderEpoch() < 0) {
            return corrupt("base offset is " + header.baseOffset() + " and leader epoch " + header.leaderEpoch());
        }
        return Optional.empty();
    }

    private Optional<BatchFault> checkProducer(BatchHeader header) {
        if (origin == Origin.OTHER_LOG && !isWithoutProducer(header)) {
            return refused("producer id " + header.producerId() + " belongs to another cluster");
        }
        boolean none = isWithoutProducer(header) || (origin == Origin.CLIENT && header.producerId() == NO_PRODUCER);
        // Markers that end a transaction have a producer and no sequence.
        int sequenceMin = header.isControl() ? -1 : 0;
        boolean whole = header.producerId() >= 0 && header.producerEpoch() >= 0 && header.baseSequence() >= sequenceMin;
        return none || whole
                ? Optional.empty()
                : refused("producer id " + header.producerId() + ", epoch " + header.producerEpoch() + " and sequence "
                        + header.baseSequence() + " do not fit together");
    }

    private static boolean isWithoutProducer(BatchHeader header) {
        return header.producerId() == NO_PRODUCER
                && header.producerEpoch() == NO_PRODUCER
                && header.baseSequence() == NO_PRODUCER;
    }

    private static Optional<BatchFault> refused(String message) {
        return Optional.of(new BatchFault(ErrorCode.INVALID_REQUEST, message));
    }

    private static Optional<BatchFault> corrupt(String message) {
        return Optional.of(BatchFault.corrupt(message));
    }
}
