package io.lograft.it.load;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.lograft.broker.text.JsonTrees;
import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.Producer;
import io.lograft.client.ProducerOptions;
import io.lograft.client.ProducerRecord;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.ReplicatedTopics;
import io.lograft.it.schema.RegistryCalls;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Writers that send one record and go, as functions and scripts do: producers of the SDK, Kafka's producers with a new
 * connection each, and requests over HTTP. The order of its life: {@link #start}, the faults, {@link #finish},
 * {@link #close}. The methods are for one thread.
 */
public final class ProducerChurn implements AutoCloseable {
    private static final String TOPIC = "churn";
    private static final int PARTITIONS = 10;
    /** Each lane has keys of its own. One is Kafka's, one is that of HTTP, and the others are the SDK's. */
    private static final int LANES = 6;

    private static final Duration SDK_PAUSE = Duration.ofMillis(200);
    private static final Duration KAFKA_PAUSE = Duration.ofSeconds(3);
    private static final Duration HTTP_PAUSE = Duration.ofMillis(500);
    private static final Duration REQUEST_MAX = Duration.ofMinutes(1);
    /** Faults are shorter, so no record may fail. */
    private static final Duration DELIVERY_MAX = Duration.ofMinutes(5);

    private final Lograft cluster;
    private final Ledger ledger = new Ledger(PARTITIONS);
    private final List<CompletableFuture<Integer>> lanes = new ArrayList<>();
    private final AtomicInteger requests = new AtomicInteger();
    private volatile boolean isEnding;

    private ProducerChurn(Lograft cluster) {
        this.cluster = cluster;
    }

    /** Creates the topic, which is backed up, and starts to write. */
    public static ProducerChurn start(Lograft cluster, Map<String, Object> kafkaSettings, List<RegistryCalls> rest) {
        ReplicatedTopics.create(
                cluster.admin(),
                NewTopic.of(TOPIC)
                        .withPartitions(PARTITIONS)
                        .withReplication(3)
                        .withConfig("remote.storage.enable", "true"));
        ProducerChurn churn = new ProducerChurn(cluster);
        churn.addLane(KAFKA_PAUSE, number -> churn.writeByKafka(kafkaSettings, number));
        churn.addLane(HTTP_PAUSE, number -> churn.writeByHttp(rest, number));
        while (churn.lanes.size() < LANES) {
            churn.addLane(SDK_PAUSE, churn::writeBySdk);
        }
        return churn;
    }

    private void addLane(Duration pause, IntConsumer write) {
        int lane = lanes.size();
        lanes.add(CompletableFuture.supplyAsync(
                () -> {
                    int count = 0;
                    for (; !isEnding; count++) {
                        ledger.sending(lane + count * LANES);
                        write.accept(lane + count * LANES);
                        LockSupport.parkNanos(pause.toNanos());
                    }
                    return count;
                },
                Thread.ofPlatform().name("churn-" + lane).daemon()::start));
    }

    private void writeBySdk(int number) {
        ProducerOptions options = ProducerOptions.builder()
                .deliveryTimeout(DELIVERY_MAX)
                .blockTimeout(DELIVERY_MAX)
                .build();
        try (Producer producer = cluster.producer(options)) {
            var written = producer.send(ProducerRecord.of(TOPIC, Payload.key(number), Payload.value(number)))
                    .join();
            ledger.acknowledged(number, written.partition(), written.offset());
        }
    }

    private void writeByKafka(Map<String, Object> kafkaSettings, int number) {
        Map<String, Object> settings = new HashMap<>(kafkaSettings);
        settings.put("delivery.timeout.ms", (int) DELIVERY_MAX.toMillis());
        settings.put("max.block.ms", DELIVERY_MAX.toMillis());
        var record = new org.apache.kafka.clients.producer.ProducerRecord<>(
                TOPIC, Payload.key(number), Payload.value(number));
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            producer.send(record, (written, failure) -> {
                if (failure == null) {
                    ledger.acknowledged(number, written.partition(), written.offset());
                } else {
                    ledger.failed(number, failure.toString());
                }
            });
        }
    }

    /** The request names its producer, so it is repeated at the next broker until one confirms it. */
    private void writeByHttp(List<RegistryCalls> rest, int number) {
        Base64.Encoder base64 = Base64.getEncoder();
        String batch = "{\"records\": [{\"key\": \"%s\", \"value\": \"%s\"}]}"
                .formatted(base64.encodeToString(Payload.key(number)), base64.encodeToString(Payload.value(number)));
        Eventually.holds(DELIVERY_MAX, "record " + number + " is written over HTTP", () -> {
            RegistryCalls broker = rest.get(requests.incrementAndGet() % rest.size());
            HttpRequest request = HttpRequest.newBuilder(
                            URI.create(broker.url() + "/topics/" + TOPIC + "?producer=script&sequence=" + number))
                    .timeout(REQUEST_MAX)
                    .header("Content-Type", "application/vnd.kafka.binary.v2+json")
                    .header("Authorization", broker.authorization().orElseThrow())
                    .POST(HttpRequest.BodyPublishers.ofString(batch))
                    .build();
            HttpResponse<String> response = broker.http().send(request, HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response.body()).isIn(200, 503);
            if (response.statusCode() == 200) {
                noteAnswer(number, JsonTrees.parse(response.body()));
            }
            return response.statusCode() == 200;
        });
    }

    /** A duplicate may come without its offset. */
    private void noteAnswer(int number, JsonNode answer) {
        JsonNode place = answer.get("offsets").get(0);
        boolean hasOffset = place.has("offset") && !place.get("offset").isNull();
        ledger.acknowledged(
                number,
                JsonTrees.intOf(place.get("partition")),
                hasOffset ? JsonTrees.longOf(place.get("offset")) : -1);
    }

    /** Fails if a writer has stopped. */
    public void check() {
        lanes.stream().filter(CompletableFuture::isDone).forEach(CompletableFuture::join);
    }

    /** Ends the writing, and looks for what is lost, doubled or out of order. Returns a summary. */
    public String finish(Duration timeout) {
        isEnding = true;
        Eventually.holds(timeout, "the last writers end", () -> lanes.stream().allMatch(CompletableFuture::isDone));
        List<Integer> counts = lanes.stream().map(CompletableFuture::join).toList();
        Audit.Report report = Audit.run(cluster, TOPIC, ledger);
        report.assertClean();
        assertThat(report.failed())
                .as("records that failed, the first with: %s", ledger.firstFailure())
                .isZero();
        return "%d producers of the SDK, %d of Kafka, and %d records over HTTP%n%s"
                .formatted(
                        counts.stream().skip(2).mapToInt(count -> count).sum(), counts.get(0), counts.get(1), report);
    }

    @Override
    public void close() {
        isEnding = true;
    }
}
