package io.lograft.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.client.fake.FakeCluster;
import io.lograft.client.fake.Fault;
import io.lograft.model.TopicPartition;
import io.lograft.record.RecordHeader;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.baggage.Baggage;
import io.opentelemetry.api.baggage.propagation.W3CBaggagePropagator;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.ContextPropagators;
import io.opentelemetry.context.propagation.TextMapPropagator;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.SpanProcessor;
import io.opentelemetry.sdk.trace.data.LinkData;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Queues and transactions need a real broker, so TracesTest has them. */
@Timeout(60)
class LograftTracingTest {
    private static final ProducerRecord ORDER = ProducerRecord.of("orders", "key", "two coffees");
    private static final TopicPartition FIRST = new TopicPartition("orders", 0);
    private static final String OTHER_TRACE = "0af7651916cd43dd8448eb211c80319c";
    private static final String OTHER_PARENT = "00-" + OTHER_TRACE + "-b7ad6b7169203331-01";
    private static final TextMapPropagator W3C =
            TextMapPropagator.composite(W3CTraceContextPropagator.getInstance(), W3CBaggagePropagator.getInstance());

    private final FakeCluster fake = new FakeCluster(1);
    private final Lograft cluster = Lograft.connect(fake.bootstrap());
    private final InMemorySpanExporter exporter = InMemorySpanExporter.create();
    private final SpanProcessor exporting = SimpleSpanProcessor.create(exporter);
    private final OpenTelemetry telemetry = telemetry(exporting, W3C);
    private final LograftTracing tracing = LograftTracing.install(cluster, telemetry);
    private final Span request =
            telemetry.getTracer("shop").spanBuilder("request").startSpan();
    private final Context inRequest = Context.root().with(request);

    @BeforeEach
    void createTopic() {
        fake.createTopic("orders", 1);
    }

    @AfterEach
    void close() {
        cluster.close();
        fake.close();
        assertThat(Context.current()).as("no scope stays open").isSameAs(Context.root());
    }

    @Test
    void aSendIsAChildOfTheCallersSpanAndTheRecordNamesIt() {
        ProducerRecord delayed = ORDER.withTextHeader("shop", "north").deliverAfter(Duration.ZERO);
        List<RecordHeader> before = List.copyOf(delayed.headers());

        inRequest.wrap(() -> send(delayed)).run();

        SpanData send = only("send orders");
        assertThat(send.getKind()).isEqualTo(SpanKind.PRODUCER);
        assertThat(send.getParentSpanContext()).isEqualTo(request.getSpanContext());
        assertThat(fake.records(FIRST).get(0).headers()).containsAll(before).hasSize(3);
        assertThat(storedHeaders(0)).endsWith(parentHeader(send));
        assertThat(delayed.headers()).isEqualTo(before);
    }

    @Test
    void theResultEndsTheSpan() {
        fake.faults(partition -> Fault.SILENCE);
        Producer producer = cluster.producer();
        CompletableFuture<RecordMetadata> sent = producer.send(ORDER);
        assertThat(exporter.getFinishedSpanItems()).isEmpty();

        producer.close(Duration.ZERO);

        assertThat(sent).isCompletedExceptionally();
        assertThat(only("send orders").getStatus().getStatusCode()).isEqualTo(StatusCode.ERROR);
    }

    @Test
    void aPartitionerThatThrowsEndsTheSpan() {
        Producer producer = cluster.producer(ProducerOptions.builder()
                .partitioner((record, count) -> {
                    throw new IllegalStateException("no partition");
                })
                .build());

        assertThatThrownBy(() -> producer.send(ORDER)).hasMessage("no partition");
        assertThat(only("send orders").getStatus().getDescription()).contains("no partition");
    }

    @Test
    void anEarlierContextIsReplacedAndLinked() {
        ProducerRecord copied = ORDER.withTextHeader("traceparent", "broken")
                .withTextHeader("TraceParent", OTHER_PARENT)
                .withTextHeader("tracestate", "old=1");

        inRequest.wrap(() -> send(copied)).run();

        SpanData send = only("send orders");
        assertThat(send.getParentSpanContext()).isEqualTo(request.getSpanContext());
        assertThat(linkedTraces(send)).containsExactly(OTHER_TRACE);
        assertThat(storedHeaders(0)).containsExactly(parentHeader(send));
    }

    @Test
    void outsideOfASpanARecordContinuesItsOwnTrace() {
        send(ORDER.withTextHeader("traceparent", OTHER_PARENT).withTextHeader("tracestate", "old=1"));

        SpanData send = only("send orders");
        assertThat(send.getTraceId()).isEqualTo(OTHER_TRACE);
        assertThat(send.getLinks()).isEmpty();
        assertThat(storedHeaders(0)).containsExactly(parentHeader(send), "tracestate=old=1");
    }

    @Test
    void aCallbackRunsInTheContextOfItsSend() {
        CompletableFuture<Span> seen = new CompletableFuture<>();

        inRequest
                .wrap(() -> cluster.producer().send(ORDER, (written, failure) -> seen.complete(Span.current())))
                .run();

        assertThat(seen.join()).isSameAs(request);
    }

    @Test
    void aNamedProducerStillFindsItsDuplicates() {
        assertThat(cluster.namedProducer("import").send(ORDER, 7).join().isDuplicate())
                .isFalse();
        assertThat(cluster.namedProducer("import").send(ORDER, 7).join().isDuplicate())
                .isTrue();

        assertThat(fake.records(FIRST)).hasSize(1);
        assertThat(spans("send orders")).hasSize(2);
        assertThat(storedHeaders(0))
                .containsExactly(parentHeader(spans("send orders").get(0)));
    }

    @Test
    void aClientWithAHeaderIsTracedLikeItsOrigin() {
        try (Lograft proxied = cluster.withHeader("tenant", "north")) {
            proxied.producer().send(ORDER).join();
        }

        assertThat(storedHeaders(0)).containsExactly(parentHeader(only("send orders")));
    }

    @Test
    void aRecordThatFitsOnlyWithoutTheContextIsSentWithoutIt() {
        Producer producer =
                cluster.producer(ProducerOptions.builder().recordBytesMax(1_000).build());

        producer.send(ProducerRecord.of("orders", new byte[940])).join();

        assertThat(storedHeaders(0)).isEmpty();
    }

    @Test
    void aHandlerContinuesTheTraceWithItsBaggageAndItsFailureIsRecorded() {
        inRequest
                .with(Baggage.builder().put("customer", "Jörg").build())
                .wrap(() -> send(ORDER))
                .run();
        Consumer consumer = reader();

        assertThatThrownBy(() -> consumer.process(record -> {
                    cluster.producer().send(ORDER).join();
                    throw new IOException(Baggage.current().getEntryValue("customer") + " has no account");
                }))
                .hasRootCauseMessage("Jörg has no account");

        SpanData process = only("process orders");
        assertThat(process.getKind()).isEqualTo(SpanKind.CONSUMER);
        assertThat(process.getParentSpanId())
                .isEqualTo(spans("send orders").get(0).getSpanId());
        assertThat(spans("send orders").get(1).getParentSpanId()).isEqualTo(process.getSpanId());
        assertThat(process.getStatus().getStatusCode()).isEqualTo(StatusCode.ERROR);
        assertThat(process.getEvents()).hasSize(1);
    }

    @Test
    void aPolledRecordIsAChildOfItsSendAndOnlyLinksToTheLoop() {
        send(ORDER);
        ConsumerRecord record = read(1).get(0);

        inRequest.wrap(() -> tracing.process(record, () -> {})).run();

        String sendId = only("send orders").getSpanId();
        assertThat(only("process orders").getParentSpanId()).isEqualTo(sendId);
        assertThat(linkedTraces(only("process orders")))
                .containsExactly(request.getSpanContext().getTraceId());
        assertThat(Span.fromContext(tracing.contextOf(record)).getSpanContext().getSpanId())
                .isEqualTo(sendId);
    }

    @Test
    void aRecordWithoutAReadableContextBeginsATrace() {
        try (Lograft plain = Lograft.connect(fake.bootstrap())) {
            Producer producer = plain.producer();
            producer.send(ORDER);
            producer.send(ORDER.withHeader("traceparent", null));
            producer.send(
                    ORDER.withHeader("traceparent", new byte[] {0, -1, -2}).withHeader("baggage", new byte[] {-1}));
            producer.send(ORDER.withTextHeader("traceparent", OTHER_PARENT.substring(1)));
        }

        inRequest
                .wrap(() -> read(4).forEach(record -> tracing.process(record, () -> {})))
                .run();

        assertThat(spans("process orders"))
                .hasSize(4)
                .noneMatch(span -> span.getParentSpanContext().isValid());
    }

    @ParameterizedTest
    @ValueSource(strings = {"onStart", "onEnd", "inject", "extract"})
    void aFailureOfOpenTelemetryFailsNoRecord(String method) {
        AtomicInteger failures = new AtomicInteger();
        LograftTracing.install(
                cluster,
                telemetry(
                        failingIn(method, SpanProcessor.class, exporting, failures),
                        failingIn(method, TextMapPropagator.class, W3C, failures)));
        List<String> handled = new ArrayList<>();

        send(ORDER.withTextHeader("traceparent", OTHER_PARENT));
        Consumer consumer = reader();
        consumer.process(record -> {
            handled.add(record.valueText());
            consumer.close();
        });

        assertThat(handled).containsExactly("two coffees");
        assertThat(failures).hasPositiveValue();
    }

    @Test
    void theSpanOfAListLinksToEachRecord() {
        send(ORDER);
        send(ORDER.withTextHeader("traceparent", OTHER_PARENT));
        Consumer consumer = reader();
        List<String> current = new ArrayList<>();

        consumer.processBatches(10, records -> {
            current.add(Span.current().getSpanContext().getSpanId());
            if (records.get(records.size() - 1).offset() == 1) {
                consumer.close();
            }
        });

        assertThat(spans("process orders")).extracting(SpanData::getSpanId).isEqualTo(current);
        assertThat(spans("process orders").stream().flatMap(span -> linkedTraces(span).stream()))
                .containsExactly(spans("send orders").get(0).getTraceId(), OTHER_TRACE);
    }

    private static <T> T failingIn(String name, Class<T> type, T working, AtomicInteger failures) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (self, method, given) -> {
            if (method.getName().equals(name)) {
                failures.incrementAndGet();
                throw new NoSuchMethodError("planted in " + name);
            }
            return method.getName().equals("isStartRequired") ? true : method.invoke(working, given);
        }));
    }

    private static OpenTelemetry telemetry(SpanProcessor processor, TextMapPropagator propagator) {
        return OpenTelemetrySdk.builder()
                .setTracerProvider(
                        SdkTracerProvider.builder().addSpanProcessor(processor).build())
                .setPropagators(ContextPropagators.create(propagator))
                .build();
    }

    private void send(ProducerRecord record) {
        cluster.producer().send(record).join();
    }

    private Consumer reader() {
        Consumer consumer = cluster.consumer();
        consumer.assign(List.of(FIRST));
        consumer.seek(FIRST, 0);
        return consumer;
    }

    private List<ConsumerRecord> read(int count) {
        Consumer consumer = reader();
        List<ConsumerRecord> records = new ArrayList<>();
        while (records.size() < count) {
            records.addAll(consumer.poll(Duration.ofSeconds(1)));
        }
        return records;
    }

    private List<SpanData> spans(String name) {
        return exporter.getFinishedSpanItems().stream()
                .filter(span -> span.getName().equals(name))
                .toList();
    }

    private SpanData only(String name) {
        assertThat(spans(name)).hasSize(1);
        return spans(name).get(0);
    }

    private List<String> storedHeaders(int offset) {
        return fake.records(FIRST).get(offset).headers().stream()
                .map(header -> header.key() + "=" + new String(header.value(), StandardCharsets.UTF_8))
                .toList();
    }

    private static String parentHeader(SpanData span) {
        return "traceparent=00-" + span.getTraceId() + "-" + span.getSpanId() + "-"
                + span.getSpanContext().getTraceFlags().asHex();
    }

    private static List<String> linkedTraces(SpanData span) {
        return span.getLinks().stream()
                .map(LinkData::getSpanContext)
                .map(SpanContext::getTraceId)
                .toList();
    }
}
