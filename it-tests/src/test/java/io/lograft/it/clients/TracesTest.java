package io.lograft.it.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Consumer;
import io.lograft.client.ExactlyOnceStage;
import io.lograft.client.Lograft;
import io.lograft.client.LograftTracing;
import io.lograft.client.NewTopic;
import io.lograft.client.ProducerRecord;
import io.lograft.client.queue.NewQueue;
import io.lograft.client.queue.QueueConsumer;
import io.lograft.it.fixtures.Curl;
import io.lograft.it.fixtures.SharedCluster;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.ContextPropagators;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** One trace leads through a real broker, from Kafka's producer or from HTTP to the SDK's handlers. */
@Tag("clients")
@Timeout(120)
class TracesTest {
    @RegisterExtension
    final SharedCluster shared = new SharedCluster(1);

    private final InMemorySpanExporter exporter = InMemorySpanExporter.create();
    private final OpenTelemetry telemetry = OpenTelemetrySdk.builder()
            .setTracerProvider(SdkTracerProvider.builder()
                    .addSpanProcessor(SimpleSpanProcessor.create(exporter))
                    .build())
            .setPropagators(ContextPropagators.create(W3CTraceContextPropagator.getInstance()))
            .build();
    private final Span origin = telemetry.getTracer("shop").spanBuilder("order").startSpan();
    private final String originId = origin.getSpanContext().getSpanId();
    private Lograft cluster;

    @BeforeEach
    void connect() {
        cluster = Lograft.connect(shared.bootstrap());
        LograftTracing.install(cluster, telemetry);
        for (String topic : List.of("orders", "invoices")) {
            cluster.admin().createTopic(NewTopic.of(topic).withPartitions(1));
        }
    }

    @AfterEach
    void allSpansAreOfOneTrace() {
        cluster.close();
        assertThat(exporter.getFinishedSpanItems())
                .extracting(SpanData::getTraceId)
                .containsOnly(origin.getSpanContext().getTraceId());
    }

    @Test
    void fromKafkasProducerThroughARetryToTheDeadLetterAndItsRedrive() throws Exception {
        cluster.queues()
                .create(NewQueue.of("traced-billing", "orders")
                        .withBackoff(Duration.ofMillis(10), Duration.ofMillis(10))
                        .withDeadLetterTopic("dlq.traced"));
        sendWithKafkasProducer();

        QueueConsumer failing = cluster.queue("traced-billing");
        failing.process(1, delivery -> {
            if (delivery.attempt() == 1) {
                throw new IOException("the bank is down");
            }
            delivery.reject("no such account");
            failing.close();
        });
        processOne("dlq.traced");
        cluster.queues().redrive("traced-billing");
        QueueConsumer repaired = cluster.queue("traced-billing");
        repaired.processAsync(1, delivery -> {
            repaired.close();
            return cluster.producer().send(ProducerRecord.of("invoices", "paid"));
        });

        List<SpanData> attempts = spans("process orders");
        assertThat(attempts)
                .extracting(span -> span.getStatus().getDescription())
                .containsExactly("java.io.IOException: the bank is down", "no such account", "");
        assertThat(attempts).extracting(SpanData::getParentSpanId).containsOnly(originId);
        assertThat(parentsOf("process dlq.traced")).containsExactly(originId);
        assertThat(parentsOf("send invoices"))
                .containsExactly(attempts.getLast().getSpanId());
        cluster.queues().delete("traced-billing");
    }

    @Test
    void fromHttpThroughAStageAndBackToHttp() throws Exception {
        Curl curl = Curl.at(shared.brokers(), shared.brokers().ids().getFirst());
        curl.with("-H", "traceparent: 00-" + origin.getSpanContext().getTraceId() + "-" + originId + "-01")
                .with("-H", "tracestate: shop=north")
                .post("/topics/orders/records", "two coffees")
                .assertIs(200);

        ExactlyOnceStage stage = cluster.stage("traced-stage", "traced-stage-1");
        stage.run(List.of("orders"), order -> {
            stage.close();
            return List.of(ProducerRecord.of("invoices", order.value()).withHeaders(order.headers()));
        });
        processOne("invoices");

        SpanData send = spans("send invoices").getFirst();
        assertThat(parentsOf("process orders")).containsExactly(originId);
        assertThat(send.getParentSpanId())
                .isEqualTo(spans("process orders").getFirst().getSpanId());
        assertThat(send.getStatus().getStatusCode()).isEqualTo(StatusCode.UNSET);
        assertThat(parentsOf("process invoices")).containsExactly(send.getSpanId());
        assertThat(curl.get("/topics/invoices/partitions/0/records?offset=0").body())
                .containsOnlyOnce("traceparent")
                .contains(send.getTraceId() + "-" + send.getSpanId(), "shop=north");
    }

    /** Writes the context as OpenTelemetry's instrumentation of that producer does. */
    private void sendWithKafkasProducer() throws Exception {
        var record = new org.apache.kafka.clients.producer.ProducerRecord<>("orders", "42", "two coffees");
        telemetry
                .getPropagators()
                .getTextMapPropagator()
                .inject(
                        Context.root().with(origin),
                        record.headers(),
                        (headers, name, value) -> headers.add(name, value.getBytes(UTF_8)));
        Map<String, Object> settings =
                Map.of("bootstrap.servers", shared.brokers().kafkaBootstrap());
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.send(record).get();
        }
    }

    private void processOne(String topic) {
        Consumer consumer = cluster.consumer("traced-reader-of-" + topic).subscribe(topic);
        consumer.process(record -> consumer.close());
    }

    private List<SpanData> spans(String name) {
        return exporter.getFinishedSpanItems().stream()
                .filter(span -> span.getName().equals(name))
                .toList();
    }

    private List<String> parentsOf(String name) {
        return spans(name).stream().map(SpanData::getParentSpanId).toList();
    }
}
