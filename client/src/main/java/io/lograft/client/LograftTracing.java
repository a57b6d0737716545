package io.lograft.client;

import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.context.Context;
import java.util.Objects;

/**
 * OpenTelemetry traces for all producers, consumers, queue workers and stages of a connection. Add
 * {@code opentelemetry-api} to your dependencies; no other part of the SDK needs it.
 *
 * <pre>{@code
 * LograftTracing tracing = LograftTracing.install(cluster, openTelemetry);
 * for (ConsumerRecord record : consumer.poll(Duration.ofSeconds(1))) {
 *     tracing.process(record, () -> bill(record.valueText()));
 * }
 * }</pre>
 *
 * <p>Each send gets a span {@code send TOPIC}, whose context your propagators write into the record's headers. Each
 * call of a handler gets a span {@code process TOPIC}, unless you poll; then use {@link #process}.
 *
 * <p>A handler's span is a child of the record's send, and not only linked to it. So all attempts of a queue's record,
 * its dead letter and its redrive have one trace id, and follow one decision of the sampler.
 *
 * <p>A failure of OpenTelemetry is logged, and fails no record. Thread-safe. It need not be closed.
 */
public final class LograftTracing {
    private final OpenTelemetryClientTracer tracer;

    /** The work on one record, which may throw a checked exception. */
    @FunctionalInterface
    public interface RecordWork<E extends Exception> {
        void run() throws E;
    }

    private LograftTracing(OpenTelemetryClientTracer tracer) {
        this.tracer = tracer;
    }

    /**
     * Traces the connection from now on, also the producers and consumers that it already has. A second call replaces
     * the first, so no record gets two spans.
     */
    public static LograftTracing install(Lograft cluster, OpenTelemetry openTelemetry) {
        OpenTelemetryClientTracer tracer =
                new OpenTelemetryClientTracer(Objects.requireNonNull(openTelemetry, "openTelemetry"));
        cluster.traceWith(tracer);
        return new LograftTracing(tracer);
    }

    /**
     * Runs the work in the span of a record that you have polled, or received from a queue. Throws what the work
     * throws, and marks the span as failed then.
     */
    public <E extends Exception> void process(ConsumerRecord record, RecordWork<E> work) throws E {
        tracer.startProcess(record.received("")).<E>run(work::run);
    }

    /**
     * Returns the context in which a record was sent, or the root context if it has none. Use it for spans of your own,
     * such as one for a whole poll with a link to each record.
     */
    public Context contextOf(ConsumerRecord record) {
        return tracer.contextOf(record.headers());
    }
}
