package io.lograft.broker.queue;

import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import io.lograft.record.BatchHeader;
import io.lograft.record.DecodedRecord;
import io.lograft.record.RecordHeader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Writes and parses the {@code __dlq.errors.*} headers by which a record in a dead-letter topic identifies its original
 * record. Kafka defines six of these headers. Lograft's additional ones distinguish the original record from a later
 * one with the same offset.
 */
public final class DeadLetterHeaders {
    private static final String PREFIX = "__dlq.errors.";

    /** 0.3.0 ended the message with this if it dropped the value. */
    private static final String LEFT_OUT = " too large for the dead-letter topic)";

    private DeadLetterHeaders() {}

    /** Returns the record's headers followed by the dead-letter headers, which replace any earlier ones. */
    public static List<RecordHeader> of(
            String queue, TopicPartition source, TopicId topicId, DeadLetter letter, List<RecordHeader> own) {
        List<RecordHeader> headers = new ArrayList<>(own);
        headers.removeIf(DeadLetterHeaders::isDeadLetterHeader);
        headers.add(header("topic", source.topic()));
        headers.add(header("partition", source.partition()));
        headers.add(header("offset", letter.offset()));
        headers.add(header("group", queue));
        headers.add(header("delivery.count", letter.attempts()));
        headers.add(header("message", letter.reason()));
        headers.add(header("topic.id", topicId));
        headers.add(header("leader.epoch", letter.epoch()));
        headers.add(header(
                "timestamp", letter.content().map(DecodedRecord::timestampMs).orElse(-1L)));
        return headers;
    }

    private static RecordHeader header(String name, Object value) {
        return new RecordHeader(PREFIX + name, value.toString().getBytes(StandardCharsets.UTF_8));
    }

    private static boolean isDeadLetterHeader(RecordHeader header) {
        return header.key().startsWith(PREFIX);
    }

    /**
     * Parses a record's dead-letter headers, or returns empty if it is not a dead letter of this queue. If a header is
     * repeated, the last value is used.
     */
    public static Optional<ParsedDeadLetter> read(String queue, BatchHeader batch, DecodedRecord record) {
        Map<String, String> headers = new HashMap<>();
        for (RecordHeader header : record.headers()) {
            if (isDeadLetterHeader(header) && header.value() != null) {
                headers.put(
                        header.key().substring(PREFIX.length()), new String(header.value(), StandardCharsets.UTF_8));
            }
        }
        String topic = headers.getOrDefault("topic", "");
        String partition = headers.getOrDefault("partition", "");
        String offset = headers.getOrDefault("offset", "");
        if (!queue.equals(headers.get("group"))
                || !topic.matches("[a-zA-Z0-9._-]{1,249}")
                || !partition.matches("[0-9]{1,9}")
                || !offset.matches("[0-9]{1,18}")) {
            return Optional.empty();
        }
        return Optional.of(new ParsedDeadLetter(
                new DeadLetterPosition(batch.leaderEpoch(), record.offset()),
                topic,
                Integer.parseInt(partition),
                new DeadRecordReference(Long.parseLong(offset), Optional.of(fingerprint(headers, batch, record)))));
    }

    private static DeadRecordReference.Fingerprint fingerprint(
            Map<String, String> headers, BatchHeader batch, DecodedRecord letter) {
        boolean isWhole = !headers.getOrDefault("message", "").endsWith(LEFT_OUT)
                && (letter.hasKey()
                        || letter.hasValue()
                        || !letter.headers().stream().allMatch(DeadLetterHeaders::isDeadLetterHeader));
        OptionalLong digest = isWhole ? OptionalLong.of(digest(letter)) : OptionalLong.empty();
        String topicId = headers.getOrDefault("topic.id", "");
        String epoch = headers.getOrDefault("leader.epoch", "");
        String timestamp = headers.getOrDefault("timestamp", "");
        if (topicId.matches("[0-9a-f]{32}") && epoch.matches("-?[0-9]{1,10}") && timestamp.matches("-?[0-9]{1,18}")) {
            return new DeadRecordReference.Fingerprint(
                    Optional.of(TopicId.parse(topicId)),
                    Math.clamp(Long.parseLong(epoch), -1, Integer.MAX_VALUE),
                    Long.parseLong(timestamp),
                    digest,
                    batch.producerId());
        }
        return new DeadRecordReference.Fingerprint(
                Optional.empty(), -1, letter.timestampMs(), digest, batch.producerId());
    }

    /**
     * Hashes key, value and headers, ignoring dead-letter headers, so that a record and its dead letter have the same
     * digest.
     */
    public static long digest(DecodedRecord record) {
        long digest = mix(mix(0, record.key()), record.value());
        for (RecordHeader header : record.headers()) {
            if (!isDeadLetterHeader(header)) {
                digest = mix(mix(digest, header.key().getBytes(StandardCharsets.UTF_8)), header.value());
            }
        }
        return digest;
    }

    private static long mix(long digest, byte[] part) {
        return 31 * digest + (part == null ? QueueKeyHasher.NO_KEY : QueueKeyHasher.of(part, 0, part.length));
    }
}
