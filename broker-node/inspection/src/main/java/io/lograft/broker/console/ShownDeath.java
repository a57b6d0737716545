package io.lograft.broker.console;

import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.report.Json;
import io.lograft.record.RecordHeader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;

/** Why a dead letter's record failed, from the headers that a queue, Kafka Connect or Spring writes. Pure. */
final class ShownDeath {
    private static final String OF_QUEUE = "__dlq.errors.";
    private static final int BYTES_MAX = 1_000;

    private ShownDeath() {}

    /** Null for a record that is no dead letter. {@code denial} says why the user may not do something. */
    static Map<String, Object> json(List<RecordHeader> headers, BiFunction<Operation, Resource, String> denial) {
        Optional<String> queue = last(headers, OF_QUEUE + "group");
        Optional<String> reason = last(headers, OF_QUEUE + "message")
                .or(() -> last(headers, "__connect.errors.exception.message"))
                .or(() -> last(headers, "kafka_dlt-exception-message"));
        if (queue.isEmpty() && reason.isEmpty()) {
            return null;
        }
        return Json.object(
                "reason", reason.orElse(""),
                "queue", queue.orElse(null),
                "denial",
                        queue.map(name -> denial.apply(Operation.READ, Resource.group(name)))
                                .orElse(null),
                "attempts", last(headers, OF_QUEUE + "delivery.count").orElse(null),
                "topic", last(headers, OF_QUEUE + "topic").orElse(null),
                "partition", last(headers, OF_QUEUE + "partition").orElse(null),
                "offset", last(headers, OF_QUEUE + "offset").orElse(null));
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
