package io.lograft.it.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.client.Consumer;
import io.lograft.client.ConsumerOptions;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.NamedProducer;
import io.lograft.client.OffsetAndMetadata;
import io.lograft.client.OffsetReset;
import io.lograft.client.Producer;
import io.lograft.client.ProducerOptions;
import io.lograft.client.ProducerRecord;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.model.Failure;
import io.lograft.model.OffsetGaps;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A cluster comes back with 100 of its 150 records, and gets 80 more. Its clients remember offsets from before. */
@Tag("storage")
@Tag("long")
class StoredOffsetsTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final String END_OF_EARLIEST_RESET = "broker config --remove auto.offset.reset.earliest.until";
    private static final Duration POLL = Duration.ofMillis(200);

    @RegisterExtension
    final ClusterProcesses first = new ClusterProcesses(1);

    @RegisterExtension
    final ClusterProcesses second = new ClusterProcesses(1).withKafka();

    private final Operator restored = new Operator(second);

    @Test
    void noClientTakesANewRecordForALostOne(@TempDir Path directory) throws IOException {
        String url = "file://" + Files.createDirectory(directory.resolve("bucket"));
        String[] settings = {"remote.storage.url=" + url, "offsets.topic.num.partitions=1"};
        first.start(directory.resolve("first"), settings);
        int lostEpoch = loseTheTail();
        second.start(directory.resolve("second"), settings);
        restored.sees("cluster describe", "metadata version " + MetadataVersion.LATEST);
        assertThat(restored.runs("cluster restore --from " + url)).contains("group release billing");
        assertThat(restored.runs("cluster restore --execute --from " + url)).contains(END_OF_EARLIEST_RESET);
        releaseTheStreamsApplications();

        try (Lograft cluster = Lograft.connect(second.bootstrap());
                Consumer consumer = cluster.consumer()) {
            write(cluster, "new", 80);
            assertThat(restored.runs("storage status")).containsPattern("orders +tiered, paused +1 +\\d+ +\\d+ +80 ");
            assertThat(copy(cluster, 150, 80))
                    .extracting(ConsumerRecord::valueText)
                    .containsOnly("new");
            assertThat(restored.runs("consume copies --from-beginning --until-end")
                            .lines())
                    .hasSize(230);
            restored.sees("group describe billing", "lag of all: 90\\b");
            assertThat(startOf(cluster, "newer than the point")).isZero();
            restored.runs(END_OF_EARLIEST_RESET);
            assertThat(startOf(cluster, "new")).isEqualTo(2 * OffsetGaps.STEP + 80);

            consumer.assign(ORDERS);
            consumer.seek(ORDERS, new OffsetAndMetadata(150, lostEpoch, ""));
            assertThatThrownBy(() -> consumer.poll(Operator.WAIT))
                    .hasMessageContaining("diverge at 100")
                    .isInstanceOfSatisfying(
                            LograftException.class,
                            truncated -> assertThat(truncated.failure().details())
                                    .containsEntry(Failure.DIVERGING_OFFSET, "100")
                                    .containsKey(Failure.PARTITION));
        }
        assertKafkaReads(150, 80);
        assertKafkaReads(90, 90);

        restored.runs("topic delete-records orders:0 --before " + 2 * OffsetGaps.STEP);
        assertKafkaReads(100, 80);
        try (Lograft cluster = Lograft.connect(second.bootstrap());
                Consumer consumer = cluster.consumer(
                        ConsumerOptions.builder().offsetReset(OffsetReset.ERROR).build())) {
            consumer.assign(ORDERS);
            consumer.seek(ORDERS, new OffsetAndMetadata(100, lostEpoch, ""));
            assertThat(consumer.poll(Operator.WAIT).getFirst().offset()).isEqualTo(2 * OffsetGaps.STEP);
        }
    }

    /** The backup has the group of one application, and only the changelog of the other. */
    private void releaseTheStreamsApplications() {
        try (Lograft cluster = Lograft.connect(second.bootstrap())) {
            assertThat(cluster.admin().groups().describe("billing").waitsForRelease())
                    .isTrue();
        }
        for (String application : List.of("billing", "young")) {
            String release = "group release " + application;
            assertThat(restored.runs("group explain --seconds 0 " + application))
                    .contains(release);
            assertThat(restored.runs(release)).contains(application + "-totals-changelog");
        }
        assertThat(restored.runs("group explain --seconds 0 billing")).doesNotContain("waits for you");
        assertThat(restored.runs("group release billing")).contains("does not wait");
        assertThat(restored.tries("group release misspelled").err()).contains("UNKNOWN_GROUP");
    }

    private static long startOf(Lograft cluster, String group) {
        try (Consumer consumer = cluster.consumer(
                group, ConsumerOptions.builder().offsetReset(OffsetReset.LATEST).build())) {
            consumer.assign(ORDERS);
            return consumer.position(ORDERS);
        }
    }

    /** Returns the leader epoch of the lost records. Their copies are not lost. */
    private int loseTheTail() {
        Operator operator = new Operator(first);
        operator.sees("cluster describe", "metadata version " + MetadataVersion.LATEST);
        operator.runs("topic create orders -p 1 -c remote.storage.enable=true");
        operator.runs("topic create copies -p 1 -c remote.storage.enable=true");
        operator.runs("topic create billing-totals-changelog -p 1");
        operator.runs("topic create young-totals-changelog -p 1");
        try (Lograft cluster = Lograft.connect(first.bootstrap())) {
            write(cluster, "kept", 100);
            operator.runs("group reset-offsets billing --topic orders:0 --to-offset 90");
            operator.runs("cluster backup");
            operator.runs("topic alter orders -c remote.log.copy.disable=true");
            write(cluster, "lost", 50);
            int epoch = copy(cluster, 0, 150).getLast().leaderEpoch();
            operator.runs("cluster backup");
            return epoch;
        } finally {
            first.kill(List.of(1));
        }
    }

    private static void write(Lograft cluster, String value, int count) {
        try (Producer producer = cluster.producer()) {
            Stream.generate(() -> producer.send(ProducerRecord.of("orders", value)))
                    .limit(count)
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    /** As a stage that takes its sequences from the offsets. */
    private static List<ConsumerRecord> copy(Lograft cluster, long fromOffset, int count) {
        List<ConsumerRecord> read = new ArrayList<>();
        try (Consumer consumer = cluster.consumer();
                NamedProducer copies = cluster.namedProducer(
                        "copier", ProducerOptions.builder().build())) {
            consumer.assign(ORDERS);
            consumer.seek(ORDERS, fromOffset);
            Eventually.holds(Operator.WAIT, () -> count + " records, not " + read.size(), () -> {
                read.addAll(consumer.poll(POLL));
                return read.size() == count;
            });
            read.stream()
                    .map(order -> copies.send(ProducerRecord.of("copies", order.valueText()), order.offset() + 1))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        return read;
    }

    private void assertKafkaReads(long fromOffset, int count) {
        Map<String, Object> settings =
                Map.of("bootstrap.servers", second.kafkaBootstrap(), "auto.offset.reset", "none");
        var orders = new org.apache.kafka.common.TopicPartition("orders", 0);
        AtomicInteger read = new AtomicInteger();
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(orders));
            consumer.seek(orders, fromOffset);
            Eventually.holds(
                    Operator.WAIT,
                    () -> count + " records, not " + read,
                    () -> read.addAndGet(consumer.poll(POLL).count()) == count);
        }
    }
}
