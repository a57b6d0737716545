package io.lograft.client;

import io.lograft.record.RecordHeader;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.context.propagation.TextMapPropagator;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads and writes a trace's context in record headers, as UTF-8 text like the instrumentation of Kafka's clients.
 * Names are compared without their case, because headers that came over HTTP are in lower case. Pure.
 */
final class OpenTelemetryHeaders implements TextMapGetter<List<RecordHeader>> {
    private final TextMapPropagator propagator;

    OpenTelemetryHeaders(TextMapPropagator propagator) {
        this.propagator = propagator;
    }

    /** Returns the base with what the headers add to it. Propagators ignore values that they cannot parse. */
    Context read(Context base, List<RecordHeader> headers) {
        return headers.isEmpty() ? base : propagator.extract(base, headers, this);
    }

    /** Returns the headers with this context in place of an earlier one. */
    List<RecordHeader> write(Context context, List<RecordHeader> headers) {
        Map<String, String> fields = new LinkedHashMap<>();
        propagator.inject(context, fields, Map::put);
        List<RecordHeader> written = new ArrayList<>(headers);
        if (fields.containsKey("traceparent")) {
            // The state belongs to the parent that is replaced, and an empty new state writes no header.
            written.removeIf(header -> header.key().equalsIgnoreCase("tracestate"));
        }
        fields.forEach((name, value) -> {
            written.removeIf(header -> header.key().equalsIgnoreCase(name));
            written.add(new RecordHeader(name, value.getBytes(StandardCharsets.UTF_8)));
        });
        return List.copyOf(written);
    }

    @Override
    @SuppressWarnings("deprecation") // Older versions of the API require it.
    public Iterable<String> keys(List<RecordHeader> headers) {
        return headers.stream().map(RecordHeader::key).toList();
    }

    /** Returns the value of the last header with this name, or null. */
    @Override
    public String get(List<RecordHeader> headers, String name) {
        for (int i = headers.size() - 1; i >= 0; i--) {
            RecordHeader header = headers.get(i);
            if (header.key().equalsIgnoreCase(name)) {
                return header.value() == null ? null : new String(header.value(), StandardCharsets.UTF_8);
            }
        }
        return null;
    }
}
