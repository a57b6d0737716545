package io.lograft.broker.console;

import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.record.RecordHeader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * Describes a record of a dead-letter topic for the web console: why its processing failed, and where the original
 * record is. The details come from the headers that a queue, Kafka Connect or Spring writes. Pure.
 */
record DeadLetterDetails(
        String reason,
        Optional<String> queue,
        Optional<String> denial,
        Optional<String> attempts,
        Optional<String> topic,
        Optional<String> partition,
        Optional<String> offset) {
    private static final String OF_QUEUE = "__dlq.errors.";
    private static final int BYTES_MAX = 1_000;

    /**
     * Reads the dead-letter headers, or returns empty if there are none. {@code denial} returns why the user lacks a
     * permission.
     */
    static Optional<DeadLetterDetails> of(
            List<RecordHeader> headers, BiFunction<Operation, Resource, Optional<String>> denial) {
        Optional<String> queue = last(headers, OF_QUEUE + "group");
        Optional<String> reason = last(headers, OF_QUEUE + "message")
                .or(() -> last(headers, "__connect.errors.exception.message"))
                .or(() -> last(headers, "kafka_dlt-exception-message"));
        if (queue.isEmpty() && reason.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new DeadLetterDetails(
                reason.orElse(""),
                queue,
                queue.flatMap(name -> denial.apply(Operation.READ, Resource.group(name))),
                last(headers, OF_QUEUE + "delivery.count"),
                last(headers, OF_QUEUE + "topic"),
                last(headers, OF_QUEUE + "partition"),
                last(headers, OF_QUEUE + "offset")));
    }

    private static Optional<String> last(List<RecordHeader> headers, String name) {
        return headers.reversed().stream()
                .filter(header -> header.key().equals(name))
                .findFirst()
                .map(RecordHeader::value)
                .filter(value -> value.length > 0)
                .map(value -> new String(value, 0, Math.min(value.length, BYTES_MAX), StandardCharsets.UTF_8)
                        + (value.length > BYTES_MAX ? "…" : ""));
    }
}
