package io.lograft.client;

import io.lograft.client.transport.ClientTracer;
import io.lograft.record.RecordHeader;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.Scope;
import io.opentelemetry.context.propagation.TextMapPropagator;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the SDK's spans with the application's OpenTelemetry. It uses only what version 1.0 of that API has.
 *
 * <p>Samplers, processors and propagators are the application's code, so each call of them is guarded. After a failure
 * the record continues without that step, and the next record is traced again. Thread-safe.
 */
final class OpenTelemetryClientTracer implements ClientTracer {
    private static final Logger LOG = LoggerFactory.getLogger(LograftTracing.class);
    private static final String PARTITION = "messaging.destination.partition.id";
    private static final String OFFSET = "messaging.lograft.offset";
    private static final String GROUP = "messaging.consumer.group.name";
    private static final String ERROR_TYPE = "error.type";

    private final Tracer tracer;
    private final OpenTelemetryHeaders carrier;
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    OpenTelemetryClientTracer(OpenTelemetry openTelemetry) {
        this.tracer = openTelemetry.getTracer("io.lograft.client");
        TextMapPropagator propagator = openTelemetry.getPropagators().getTextMapPropagator();
        this.carrier = new OpenTelemetryHeaders(propagator);
        if (propagator.equals(TextMapPropagator.noop())
                && !openTelemetry
                        .getTracerProvider()
                        .equals(OpenTelemetry.noop().getTracerProvider())) {
            LOG.warn("this OpenTelemetry has no propagator, so records will carry no trace to their handlers;"
                    + " give its builder W3CTraceContextPropagator with setPropagators");
        }
    }

    /**
     * The parent is the thread's current span. Without one it is the context that the record already has, so that the
     * relay of an outbox continues the trace of each row.
     */
    @Override
    public SendSpan startSend(String topic, List<RecordHeader> headers) {
        Context sender = guarded(Context::current, Context.root());
        Context own = guarded(() -> carrier.read(sender, headers), sender);
        Context parent = spanOf(sender).isValid() ? sender : own;
        Span span = guarded(
                () -> builder("send", topic, SpanKind.PRODUCER, parent, own).startSpan(), Span.getInvalid());
        return new Sending(span, sender, guarded(() -> carrier.write(within(parent, span), headers), headers));
    }

    /**
     * The thread's current span is only linked. As the parent of records without a context, it would collect all that a
     * consumer ever handles in one trace.
     */
    @Override
    public ProcessSpan startProcess(Received record) {
        Context parent = contextOf(record.headers());
        Span span = guarded(() -> processBuilder(record, parent).startSpan(), Span.getInvalid());
        return new Processing(span, enter(guarded(() -> within(parent, span), parent)));
    }

    /** A span has only one parent, so that of a list begins a new trace, and links to each record's. */
    @Override
    public ProcessSpan startProcessBatch(List<Received> records) {
        Span span = guarded(() -> batchBuilder(records).startSpan(), Span.getInvalid());
        return new Processing(span, enter(guarded(() -> within(Context.root(), span), Context.root())));
    }

    private SpanBuilder batchBuilder(List<Received> records) {
        Received first = records.getFirst();
        String topic = first.partition().topic();
        boolean isOneTopic =
                records.stream().allMatch(record -> record.partition().topic().equals(topic));
        SpanBuilder builder = builder(
                        "process", isOneTopic ? topic : "", SpanKind.CONSUMER, Context.root(), Context.current())
                .setAttribute("messaging.batch.message_count", (long) records.size());
        if (!first.group().isEmpty()) {
            builder.setAttribute(GROUP, first.group());
        }
        records.stream()
                .map(record -> spanOf(contextOf(record.headers())))
                .filter(SpanContext::isValid)
                .forEach(builder::addLink);
        return builder;
    }

    Context contextOf(List<RecordHeader> headers) {
        return guarded(() -> carrier.read(Context.root(), headers), Context.root());
    }

    private SpanBuilder processBuilder(Received record, Context parent) {
        SpanBuilder builder = builder(
                        "process", record.partition().topic(), SpanKind.CONSUMER, parent, Context.current())
                .setAttribute(PARTITION, Integer.toString(record.partition().partition()))
                .setAttribute(OFFSET, record.offset());
        if (!record.group().isEmpty()) {
            builder.setAttribute(GROUP, record.group());
        }
        if (record.attempt() != Received.NO_ATTEMPT) {
            builder.setAttribute("messaging.lograft.attempt", (long) record.attempt());
        }
        return builder;
    }

    /** The topic is empty for records of several topics. */
    private SpanBuilder builder(String operation, String topic, SpanKind kind, Context parent, Context related) {
        SpanBuilder builder = tracer.spanBuilder(topic.isEmpty() ? operation : operation + " " + topic)
                .setSpanKind(kind)
                .setParent(parent)
                .setAttribute("messaging.system", "lograft")
                .setAttribute("messaging.operation.name", operation)
                .setAttribute("messaging.operation.type", operation);
        if (!topic.isEmpty()) {
            builder.setAttribute("messaging.destination.name", topic);
        }
        SpanContext linked = spanOf(related);
        if (linked.isValid() && !linked.getSpanId().equals(spanOf(parent).getSpanId())) {
            builder.addLink(linked);
        }
        return builder;
    }

    private static SpanContext spanOf(Context context) {
        return Span.fromContext(context).getSpanContext();
    }

    /** If the span could not be started, its parent is passed on, so that the trace has only a gap. */
    private static Context within(Context parent, Span span) {
        return span.getSpanContext().isValid() ? parent.with(span) : parent;
    }

    private static void markFailed(Span span, String type, String message) {
        span.setAttribute(ERROR_TYPE, type);
        span.setStatus(StatusCode.ERROR, message);
    }

    @SuppressWarnings("MustBeClosedChecker") // A try with resources would not guard the closing.
    private Scope enter(Context context) {
        return guarded(() -> context.makeCurrent(), Scope.noop());
    }

    private <T> T guarded(Supplier<T> step, T otherwise) {
        try {
            return step.get();
        } catch (Throwable e) {
            // This may be the network thread, which owes all other records their results.
            if (hasWarned.compareAndSet(false, true)) {
                LOG.warn("tracing failed, which affects no record; later failures are logged at the level DEBUG", e);
            } else {
                LOG.debug("tracing failed", e);
            }
            return otherwise;
        }
    }

    private void runGuarded(Runnable step) {
        var _ = guarded(
                () -> {
                    step.run();
                    return true;
                },
                false);
    }

    private final class Sending implements SendSpan {
        private final Span span;
        private final Context sender;
        private final List<RecordHeader> headers;

        Sending(Span span, Context sender, List<RecordHeader> headers) {
            this.span = span;
            this.sender = sender;
            this.headers = headers;
        }

        @Override
        public List<RecordHeader> headers() {
            return headers;
        }

        @Override
        public void written(int partition, long offset) {
            runGuarded(() -> {
                span.setAttribute(PARTITION, Integer.toString(partition));
                if (offset >= 0) {
                    span.setAttribute(OFFSET, offset);
                }
                span.end();
            });
        }

        @Override
        public void failed(String type, String message) {
            runGuarded(() -> {
                markFailed(span, type, message);
                span.end();
            });
        }

        @Override
        public void runAsSender(Runnable callbacks) {
            Scope scope = enter(sender);
            try {
                callbacks.run();
            } finally {
                runGuarded(scope::close);
            }
        }
    }

    private final class Processing implements ProcessSpan {
        private final Span span;
        private final Scope scope;

        Processing(Span span, Scope scope) {
            this.span = span;
            this.scope = scope;
        }

        @Override
        public void failed(String type, String message) {
            runGuarded(() -> markFailed(span, type, message));
        }

        @Override
        public void threw(Throwable failure) {
            runGuarded(() -> {
                markFailed(span, failure.getClass().getName(), failure.toString());
                span.recordException(failure);
            });
        }

        @Override
        public void close() {
            runGuarded(scope::close);
            runGuarded(span::end);
        }
    }
}
