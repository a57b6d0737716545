package io.lograft.broker.dump.format;

import io.lograft.broker.report.Json;
import io.lograft.record.BatchHeader;
import io.lograft.record.Compression;
import io.lograft.record.DecodedRecord;
import io.lograft.record.RecordHeader;
import io.lograft.record.TransactionMarker;
import java.util.List;
import java.util.Optional;

/** Converts record batches, old-format messages and records into the output entries of {@code log dump}. Pure. */
public final class BatchDumpFormatter {
    private static final String BATCH = "batch";
    private static final int CONTROL_TYPE_POSITION = 2;
    private static final int CONTROL_KEY_BYTES = 4;

    private record Batch(
            long position,
            int sizeBytes,
            long baseOffset,
            long lastOffset,
            int recordCount,
            int leaderEpoch,
            int magic,
            String codec,
            String timestampType,
            Optional<Long> baseTimestampMs,
            long maxTimestampMs,
            Optional<Long> deleteHorizonMs,
            long producerId,
            int producerEpoch,
            int baseSequence,
            int lastSequence,
            boolean isTransactional,
            boolean isControl,
            String crc,
            boolean isValid) {}

    private record LegacyBatch(
            long position,
            int sizeBytes,
            long baseOffset,
            long lastOffset,
            int recordCount,
            int magic,
            String codec,
            String timestampType,
            long maxTimestampMs,
            String crc,
            boolean isValid) {}

    private record Entry(
            long offset,
            long timestampMs,
            int sequence,
            String key,
            String keyEncoding,
            String value,
            String valueEncoding,
            List<Header> headers,
            @Json.Flat Optional<Record> meaning) {}

    private record Header(String name, String value, String valueEncoding) {}

    /** The epoch is the number in the value of a transaction's marker, where Kafka has its coordinator's epoch. */
    private record Control(
            Optional<String> control, @Json.IfPresent Optional<Integer> coordinatorEpoch) {}

    private BatchDumpFormatter() {}

    /** A batch of format 2. */
    public static LogDumpEntry batch(BatchHeader header, long position, boolean isValid) {
        boolean hasHorizon = (header.attributes() & BatchHeader.DELETE_HORIZON_ATTRIBUTE) != 0;
        Optional<Long> first = Optional.of(header.baseTimestampMs());
        return new LogDumpEntry(
                BATCH,
                new Batch(
                        position,
                        header.sizeBytes(),
                        header.baseOffset(),
                        header.lastOffset(),
                        header.recordCount(),
                        header.leaderEpoch(),
                        BatchHeader.MAGIC,
                        codec(header.codecBits()),
                        timestampType(header.isLogAppendTime()),
                        hasHorizon ? Optional.empty() : first,
                        header.maxTimestampMs(),
                        hasHorizon ? first : Optional.empty(),
                        header.producerId(),
                        header.producerEpoch(),
                        header.baseSequence(),
                        header.lastSequence(),
                        header.isTransactional(),
                        header.isControl(),
                        Integer.toHexString(header.crc()),
                        isValid));
    }

    /** A message of format 0 or 1, or the wrapper of a compressed set of them. */
    public static LogDumpEntry legacy(LegacyMessageInfo message, long position, int recordCount, boolean isValid) {
        boolean isLogAppendTime = (message.attributes() & BatchHeader.LOG_APPEND_TIME_ATTRIBUTE) != 0;
        return new LogDumpEntry(
                BATCH,
                new LegacyBatch(
                        position,
                        message.sizeBytes(),
                        message.baseOffset(),
                        message.lastOffset(),
                        recordCount,
                        message.magic(),
                        codec(message.attributes() & BatchHeader.CODEC_ATTRIBUTES),
                        message.magic() == 0 ? "none" : timestampType(isLogAppendTime),
                        message.maxTimestampMs(),
                        Integer.toHexString(message.crc()),
                        isValid));
    }

    /** The printed fields of a message of an older format. */
    public record LegacyMessageInfo(
            int sizeBytes,
            long baseOffset,
            long lastOffset,
            byte magic,
            byte attributes,
            long maxTimestampMs,
            int crc) {}

    /**
     * A record.
     *
     * @param sequence of its producer, -1 for none
     * @param meaning further fields, for a control record and for a record of an internal topic
     */
    public static LogDumpEntry record(DecodedRecord record, int sequence, Optional<Record> meaning) {
        TextOrBase64Bytes key = TextOrBase64Bytes.of(record.key());
        TextOrBase64Bytes value = TextOrBase64Bytes.of(record.value());
        return new LogDumpEntry(
                "record",
                new Entry(
                        record.offset(),
                        record.timestampMs(),
                        sequence,
                        key.text(),
                        key.encoding(),
                        value.text(),
                        value.encoding(),
                        record.headers().stream()
                                .map(BatchDumpFormatter::header)
                                .toList(),
                        meaning));
    }

    /** The meaning of a control record. */
    public static Record control(DecodedRecord record) {
        return new Control(
                Optional.ofNullable(controlType(record)),
                TransactionMarker.outcomeOf(record).map(outcome -> TransactionMarker.numberOf(record)));
    }

    /** The type in the key of a control record; null where it has none. */
    private static String controlType(DecodedRecord record) {
        byte[] key = record.key();
        if (key == null || key.length < CONTROL_KEY_BYTES) {
            return null;
        }
        int type = (key[CONTROL_TYPE_POSITION] << 8) | (key[CONTROL_TYPE_POSITION + 1] & 0xff);
        return switch (type) {
            case 0 -> "abort";
            case 1 -> "commit";
            default -> Integer.toString(type);
        };
    }

    private static Header header(RecordHeader header) {
        TextOrBase64Bytes value = TextOrBase64Bytes.of(header.value());
        return new Header(header.key(), value.text(), value.encoding());
    }

    private static String codec(int bits) {
        return Compression.forBits(bits).map(Compression::label).orElse("unknown-" + bits);
    }

    private static String timestampType(boolean isLogAppendTime) {
        return isLogAppendTime ? "log-append" : "create";
    }
}
