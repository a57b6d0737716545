package io.lograft.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.client.fake.FakeCluster;
import io.lograft.client.fake.Fault;
import io.lograft.model.TopicPartition;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class LograftMetricsTest {
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final ProducerRecord ORDER = ProducerRecord.of("orders", "key", "two coffees");
    private static final TopicPartition FIRST = new TopicPartition("orders", 0);

    private final FakeCluster fake = new FakeCluster(1);
    private final Lograft cluster = Lograft.connect(fake.bootstrap());
    private final MeterRegistry registry = new SimpleMeterRegistry();

    @BeforeEach
    void bind() {
        fake.createTopic("orders", 1);
        new LograftMetrics(cluster, Tags.of("cluster", "shop")).bindTo(registry);
    }

    @AfterEach
    void closeAndFindEachMeterInTheDocument() throws IOException {
        cluster.close();
        fake.close();
        String document = Files.readString(Path.of("../docs/clients/java-sdk.md"));
        assertThat(registry.getMeters())
                .allMatch(meter -> document.contains("`" + meter.getId().getName() + "`"));
    }

    @Test
    void aRecordThatIsSentAgainCountsOnce() {
        AtomicReference<Fault> next = new AtomicReference<>(Fault.NOT_ENOUGH_REPLICAS);
        fake.faults(partition -> next.getAndSet(Fault.NONE));
        cluster.producer().send(ORDER).join();

        assertThat(value("producer.records", "topic", "orders")).isOne();
        assertThat(value("producer.latency", "topic", "orders")).isOne();
        assertThat(value("producer.refusals", "code", "NOT_ENOUGH_REPLICAS")).isOne();
        assertThat(registry.find("lograft.producer.errors").meters()).isEmpty();
    }

    @Test
    void recordsWaitUntilTheyFail() {
        fake.faults(partition -> Fault.SILENCE);
        Producer producer = cluster.producer();
        producer.send(ORDER);
        producer.send(ORDER.withPartition(7));
        assertThat(value("producer.waiting")).isOne();
        assertThat(value("producer.errors", "code", "UNKNOWN_PARTITION")).isOne();

        producer.close(Duration.ZERO);
        assertThat(value("producer.waiting")).isZero();
        assertThat(registry.get("lograft.producer.errors").counters()).hasSize(2);
    }

    @Test
    void aGroupShowsWhatItReadAndHowFarItIsBehind() {
        Producer producer = cluster.producer();
        for (int i = 0; i < 3; i++) {
            producer.send(ORDER).join();
        }
        ConsumerOptions options = ConsumerOptions.builder()
                .pollRecordsMax(1)
                .autoCommit(Duration.ZERO)
                .build();
        Consumer consumer = cluster.consumer("billing", options).subscribe("orders");
        for (int read = 1; read <= 3; read++) {
            while (consumer.poll(LONG).isEmpty()) {
                assertThat(Thread.interrupted()).isFalse();
            }
            assertThat(value("consumer.records", "group", "billing")).isEqualTo(read);
            assertThat(value("consumer.lag", "group", "billing")).isEqualTo(3 - read);
        }
        consumer.poll(Duration.ZERO);
        consumer.commit();

        assertThat(value("consumer.bytes")).isPositive().isEqualTo(value("producer.bytes"));
        assertThat(value("consumer.commit")).isOne();
        assertThat(value("consumer.rebalances", "change", "assigned")).isOne();

        assertThatThrownBy(() -> cluster.consumer("billing").commit(Map.of(FIRST, new OffsetAndMetadata(1, -1, ""))))
                .isInstanceOf(LograftException.class);
        assertThat(value("consumer.errors", "operation", "commit")).isOne();
    }

    @Test
    void aPollThatThrowsIsAnError() {
        Consumer consumer = cluster.consumer(
                ConsumerOptions.builder().offsetReset(OffsetReset.ERROR).build());
        consumer.assign(FIRST);
        assertThatThrownBy(() -> consumer.poll(LONG)).isInstanceOf(LograftException.class);
        assertThat(value("consumer.errors", "group", "", "code", "OFFSET_OUT_OF_RANGE"))
                .isOne();
    }

    @Test
    void aRegistryThatThrowsStopsNeitherRecordsNorOtherRegistries() {
        MeterRegistry clashing = new SimpleMeterRegistry();
        clashing.timer("lograft.producer.records", "topic", "orders");
        new LograftMetrics(cluster).bindTo(clashing);

        assertThat(cluster.producer().send(ORDER)).succeedsWithin(LONG);
        assertThat(value("producer.records")).isOne();
    }

    /** The value of a gauge; the count of a counter or a timer. */
    private double value(String name, String... tags) {
        return registry.get("lograft." + name)
                .tag("cluster", "shop")
                .tags(tags)
                .meter()
                .measure()
                .iterator()
                .next()
                .getValue();
    }
}
