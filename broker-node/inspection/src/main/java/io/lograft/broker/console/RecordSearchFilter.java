package io.lograft.broker.console;

import io.lograft.client.ConsumerRecord;
import io.lograft.record.RecordHeader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Filters the web console's record search by key, text, header and time. An empty text matches every record. Pure.
 *
 * @param key the whole key
 * @param text part of the key or the value
 * @param header {@code NAME} or {@code NAME=VALUE}
 * @param sinceMs timestamps from this one up to {@code untilMs}, both included
 */
record RecordSearchFilter(String key, String text, String header, long sinceMs, long untilMs) {
    static RecordSearchFilter of(ConsoleQueryParameters query) {
        return new RecordSearchFilter(
                query.text("key"),
                query.text("text"),
                query.text("header"),
                query.number("since", Long.MIN_VALUE),
                query.number("until", Long.MAX_VALUE));
    }

    boolean matches(ConsumerRecord record) {
        return record.timestampMs() >= sinceMs
                && record.timestampMs() <= untilMs
                && (key.isEmpty() || StandardCharsets.UTF_8.encode(key).equals(record.keyBuffer()))
                && (header.isEmpty() || record.headers().stream().anyMatch(this::isWanted))
                && (text.isEmpty() || hasText(record.keyBuffer()) || hasText(record.valueBuffer()));
    }

    /** Searches in place: a value may have 64 MiB, and twice that as a string. */
    private boolean hasText(ByteBuffer bytes) {
        byte[] wanted = text.getBytes(StandardCharsets.UTF_8);
        int last = bytes == null ? -1 : bytes.remaining() - wanted.length;
        for (int start = 0; start <= last; start++) {
            if (bytes.get(start) == wanted[0]
                    && bytes.slice(start, wanted.length).equals(ByteBuffer.wrap(wanted))) {
                return true;
            }
        }
        return false;
    }

    private boolean isWanted(RecordHeader candidate) {
        byte[] value = candidate.value();
        return header.equals(candidate.key())
                || (value != null && header.equals(candidate.key() + "=" + new String(value, StandardCharsets.UTF_8)));
    }
}
