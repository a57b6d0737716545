package io.lograft.it.storage;

import static io.lograft.it.fixtures.Operator.WAIT;
import static io.lograft.it.storage.TieredHistory.FOLLOWER;
import static io.lograft.it.storage.TieredHistory.LEADER;
import static io.lograft.it.storage.TieredHistory.TIERED;
import static io.lograft.it.storage.TieredHistory.take;
import static io.lograft.it.storage.TieredHistory.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.lograft.client.Consumer;
import io.lograft.client.ConsumerOptions;
import io.lograft.client.Lograft;
import io.lograft.client.Producer;
import io.lograft.client.ProducerOptions;
import io.lograft.client.ProducerRecord;
import io.lograft.client.queue.QueueConsumer;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Prometheus;
import io.lograft.it.fixtures.Shell;
import io.lograft.it.hosts.Commands;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.FetchOneRequest;
import io.lograft.proto.v1.LogServiceGrpc;
import io.lograft.record.Compression;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every kind of reader gets records that only the bucket has, from a leader that never had them on its disk. The stories share
 * three brokers and the topic {@code events}, which none of them changes. So each can run alone.
 */
@Tag("storage")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TieredReadsTest {
    private static final TopicPartition EVENTS = new TopicPartition("events", 0);
    private static final TopicPartition STALLED = new TopicPartition("stalled", 0);
    private static final TopicPartition LIVE = new TopicPartition("live", 0);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final int DOWNLOAD_BYTES_PER_SECOND = 100_000;

    private final ClusterProcesses brokers = new ClusterProcesses(3).withKafka();
    private final Operator operator = new Operator(brokers);

    @RegisterExtension
    final AfterEachCallback brokersOutput = brokers::showOutputIfFailed;

    @RegisterExtension
    final ClusterProcesses mirrorBroker = new ClusterProcesses(1);

    private Path directory;
    private Lograft cluster;
    private Admin kafka;
    private TieredHistory events;

    /** The offset of the committed record number 70, which is in the second object or a later one. */
    private long middle;

    private long middleMs;

    @BeforeAll
    void writeEvents(@TempDir Path root) throws Exception {
        directory = root;
        brokers.ids().forEach(id -> brokers.configure(id, "broker.rack=rack-" + id));
        brokers.start(directory, settings("bucket"));
        cluster = Lograft.connect(brokers.bootstrap());
        kafka = Admin.create(Map.of("bootstrap.servers", brokers.kafkaBootstrap()));
        events = new TieredHistory(cluster, "events").write(kafka).moveToNewLeader(operator, directory);
        middle = events.offsetOf(70);
        middleMs = events.timestampOf(70);
    }

    @AfterAll
    void stop() {
        try {
            Optional.ofNullable(kafka).ifPresent(admin -> admin.close(Duration.ZERO));
            Optional.ofNullable(cluster).ifPresent(Lograft::close);
        } finally {
            brokers.end();
        }
    }

    private String[] settings(String bucket) throws IOException {
        return new String[] {
            "remote.storage.url=file://" + Files.createDirectories(directory.resolve(bucket)),
            "remote.log.manager.fetch.max.bytes.per.second=" + DOWNLOAD_BYTES_PER_SECOND,
            "log.segment.bytes=1024",
            "log.retention.check.interval.ms=200",
            "min.insync.replicas=1",
            "offsets.topic.num.partitions=1",
            "transaction.state.log.num.partitions=1",
            "share.coordinator.state.topic.num.partitions=1"
        };
    }

    @Test
    void aMovedReplicaCopiesOnlyTheLocalPart() {
        assertThat(events.remote().localStart()).isGreaterThanOrEqualTo(events.localStartBeforeMove());
        assertThat(events.partition().log().orElseThrow().logStart()).isZero();
        assertThat(operator.runs("topic describe events"))
                .containsPattern("LOCAL-START +REMOTE-END.*\n *0 +[1-9][0-9]+ +" + events.endOffset());
    }

    /** The reader's rack is the follower's, which sends it to the leader for old records. */
    @Test
    void theSdkReadsByOffsetAndTime() {
        try (Consumer consumer = cluster.consumer(
                ConsumerOptions.builder().rack("rack-" + FOLLOWER).build())) {
            assertThat(consumer.offsetsForTimes(Map.of(EVENTS, middleMs))
                            .get(EVENTS)
                            .offset())
                    .isEqualTo(middle);
            consumer.assign(EVENTS);
            consumer.seek(EVENTS, middle);
            events.assertGets(middle, () -> poll(consumer));
        }
        assertThat(operator.runs("consume events --until-end --timestamp " + middleMs)
                        .lines())
                .containsExactlyElementsOf(events.committedFrom(middle));
        assertThat(operator.runs("consume events --until-end --isolation uncommitted")
                        .lines())
                .hasSize(events.recordCount());
    }

    @Test
    void kafkasClientReadsByOffsetAndTime() throws Exception {
        long end = events.endOffset();
        Eventually.holds(WAIT, "all is uploaded", () -> events.remote().end() == end);
        assertThat(offset(OffsetSpec.earliest())).isZero();
        assertThat(offset(OffsetSpec.forTimestamp(middleMs))).isEqualTo(middle);
        assertThat(offset(OffsetSpec.earliestLocal())).isBetween(events.offsetOf(119), end);
        assertThat(offset(OffsetSpec.latestTiered())).isEqualTo(end - 1);
        assertThat(offset(OffsetSpec.earliestPendingUpload())).isEqualTo(end);
        try (KafkaConsumer<String, String> consumer = kafkaConsumer("rack-" + FOLLOWER)) {
            consumer.assign(List.of(ofKafka(EVENTS)));
            // With the epoch of the first leader, the client checks its position before it reads.
            consumer.seek(ofKafka(EVENTS), new OffsetAndMetadata(middle, Optional.of(0), ""));
            events.assertGets(middle, () -> poll(consumer));
        }
    }

    @Test
    void theConsoleAndTheSimpleApiRead() {
        Eventually.holds(WAIT, "the console finds a record by time", () -> {
            String answer = console("topic=events&since=" + middleMs);
            return answer.contains(value(70)) && !answer.contains(value(69)) && !answer.contains(value(80));
        });
        assertThat(fetchOne("events", events.offsetOf(19) + 1)).startsWith(value(40));
    }

    @Test
    void aGroupIsResetAndShowsItsLag() {
        operator.runs("group reset-offsets audit --topic events --execute --to-timestamp " + middleMs);
        long end = events.endOffset();
        operator.sees("group describe audit", "events +0 +" + middle + " +" + end + " +" + (end - middle) + " ");
        assertThat(operator.runs("consume events --group audit --until-end").lines())
                .containsExactlyElementsOf(events.committedFrom(middle));
    }

    @Test
    void aQueueRetriesBuriesAndRedrives() {
        operator.runs("queue create jobs --topic events --attempts 2 --backoff 100ms --dead-letter dead");
        List<String> expected = new ArrayList<>(events.committedFrom(0));
        expected.add(value(5));
        try (QueueConsumer worker = cluster.queue("jobs").subscribe()) {
            assertThat(take(expected.size(), () -> work(worker, value(5))))
                    .containsExactlyInAnyOrderElementsOf(expected);
            operator.sees("consume dead --until-end --format %h", "jobs");
            assertThat(operator.runs("queue redrive jobs")).isEqualTo("1 record was offered again\n");
            assertThat(take(1, () -> work(worker, ""))).containsExactly(value(5));
        }
    }

    @Test
    @Tag("long")
    void aShareConsumerReadsAfterAReset() {
        operator.runs("queue create shared --topic events");
        operator.runs("queue reset shared --execute --to-timestamp " + middleMs);
        try (var consumer = new KafkaShareConsumer<>(
                Map.<String, Object>of("bootstrap.servers", brokers.kafkaBootstrap(), "group.id", "shared"),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.subscribe(List.of("events"));
            events.assertGets(middle, () -> values(consumer.poll(POLL)));
        }
    }

    /** The copy is tiered too, so that the comparison reads both buckets. */
    @Test
    void aMirrorCopiesAndVerifies() throws IOException {
        mirrorBroker.start(directory.resolve("mirror"), settings("mirror-bucket"));
        Operator target = new Operator(mirrorBroker);
        target.runs("mirror create copy --topic events --from " + brokers.kafkaBootstrap());
        target.sees("topic list", "events");
        TIERED.forEach((key, value) -> target.runs("topic alter events --config " + key + "=" + value));
        try (Lograft copy = Lograft.connect(mirrorBroker.bootstrap());
                Consumer consumer = copy.consumer()) {
            Eventually.holds(
                    WAIT,
                    "the copy is uploaded",
                    () -> TieredHistory.remote(copy, "events").localStart() > 0);
            consumer.assign(EVENTS);
            consumer.seek(EVENTS, 0);
            events.assertGets(0, () -> poll(consumer));
        }
        assertThat(target.runs("mirror verify copy"))
                .containsPattern("events +0 +" + events.committedFrom(0).size() + " +0 ");
    }

    /** Opening a named pipe waits for its writer, as a call to a stalled store does. The topic is new, so no cache has it. */
    @Test
    void aStalledAndThenMissingObjectStopsOnlyItsReaders() throws Exception {
        TieredHistory stalled =
                new TieredHistory(cluster, "stalled").write(kafka).moveToNewLeader(operator, directory);
        kafka.createTopics(List.of(new NewTopic("live", Map.of(0, List.of(LEADER)))))
                .all()
                .get();
        String firstObject = ".*/" + cluster.admin().describeTopic("stalled").id() + "/0/0{20}-.*\\.log";
        Path object;
        try (Stream<Path> files = Files.walk(directory.resolve("bucket"))) {
            object = files.filter(file -> file.toString().matches(firstObject))
                    .findFirst()
                    .orElseThrow();
        }
        Path saved = Files.move(object, directory.resolve("saved"));
        Commands.run("mkfifo", object.toString());
        try (Consumer old = cluster.consumer();
                KafkaConsumer<String, String> oldOfKafka = kafkaConsumer("");
                Producer producer = cluster.producer()) {
            old.assign(STALLED, LIVE);
            old.seekToBeginning(STALLED, LIVE);
            oldOfKafka.assign(List.of(ofKafka(STALLED), ofKafka(LIVE)));
            oldOfKafka.seekToBeginning(List.of());
            for (String value : List.of("first", "second")) {
                producer.send(ProducerRecord.of("live", value)).join();
                assertThat(take(1, () -> poll(old))).containsExactly(value);
                assertThat(take(1, () -> poll(oldOfKafka))).containsExactly(value);
            }
            long newest = stalled.append(producer);
            assertThat(operator.runs("consume stalled --until-end --offset " + newest))
                    .isEqualTo(stalled.committedFrom(newest).getFirst() + "\n");
            assertThat(old.readFailure(STALLED)).isEmpty();

            Path pipe = Files.move(object, directory.resolve("pipe"));
            new RandomAccessFile(pipe.toFile(), "rw").close();
            everyReaderIsTold(old, object.getFileName() + " is missing");

            Files.move(saved, object, StandardCopyOption.ATOMIC_MOVE);
            stalled.assertGets(0, () -> poll(old));
            stalled.assertGets(0, () -> poll(oldOfKafka));
            assertThat(old.readFailure(STALLED)).isEmpty();
        }
    }

    private void everyReaderIsTold(Consumer old, String failure) throws Exception {
        Eventually.holds(
                WAIT,
                () -> "the SDK names the object: " + old.readFailure(STALLED),
                () -> old.readFailure(STALLED).orElseThrow().getMessage().contains(failure));
        assertThatThrownBy(() -> fetchOne("stalled", 0)).hasMessageContaining(failure);
        Eventually.holds(
                WAIT,
                "the console names the object",
                () -> console("topic=stalled&from=0").contains(failure));
        Path said = directory.resolve("consume.out");
        ProcessBuilder command = new ProcessBuilder(
                        Shell.ROOT.resolve("bin/lograft").toString(),
                        "--bootstrap",
                        brokers.bootstrap(),
                        "consume",
                        "stalled",
                        "--from-beginning")
                .redirectErrorStream(true)
                .redirectOutput(said.toFile());
        command.environment().putAll(Shell.asBuilt().environment());
        Process consume = command.start();
        try {
            Eventually.holds(
                    WAIT,
                    "consume names the object",
                    () -> Files.readString(said).contains(failure));
        } finally {
            consume.destroyForcibly();
        }
    }

    /** Each of two objects takes two seconds of the quota, so the second download cannot begin earlier. */
    @Test
    @Tag("long")
    void downloadsKeepToTheQuotaAndAreTimed() throws Exception {
        TopicPartition bulk = new TopicPartition("bulk", 0);
        kafka.createTopics(List.of(new NewTopic("bulk", Map.of(0, List.of(1))).configs(TIERED)))
                .all()
                .get();
        try (Producer producer = cluster.producer(
                ProducerOptions.builder().compression(Compression.NONE).build())) {
            for (String value : List.of(
                    "a".repeat(2 * DOWNLOAD_BYTES_PER_SECOND), "b".repeat(2 * DOWNLOAD_BYTES_PER_SECOND), "local")) {
                long offset =
                        producer.send(ProducerRecord.of("bulk", value)).join().offset();
                Eventually.holds(
                        WAIT,
                        "it is uploaded",
                        () -> TieredHistory.remote(cluster, "bulk").end() > offset);
            }
        }
        Eventually.holds(
                WAIT,
                "two records have left the disk",
                () -> TieredHistory.remote(cluster, "bulk").localStart() >= 2);

        long beginNs = System.nanoTime();
        try (Consumer consumer = cluster.consumer()) {
            consumer.assign(bulk);
            consumer.seek(bulk, 0);
            assertThat(take(3, () -> poll(consumer)))
                    .extracting(value -> value.charAt(0))
                    .containsExactly('a', 'b', 'l');
        }

        assertThat(Duration.ofNanos(System.nanoTime() - beginNs)).isGreaterThan(Duration.ofSeconds(2));
        assertThat(Prometheus.get("http://" + brokers.httpAddress(1) + "/metrics"))
                .containsPattern("lograft_remote_request_seconds_count\\{operation=\"get\"} [1-9]")
                .containsPattern("lograft_remote_request_seconds_count\\{operation=\"put\"} [1-9]")
                .contains("lograft_remote_download_throttle_seconds_total ");
    }

    private static List<String> poll(Consumer consumer) {
        return consumer.poll(POLL).stream().map(record -> record.valueText()).toList();
    }

    private static List<String> poll(KafkaConsumer<String, String> consumer) {
        return values(consumer.poll(POLL));
    }

    private static List<String> values(ConsumerRecords<String, String> records) {
        List<String> values = new ArrayList<>();
        records.forEach(record -> values.add(record.value()));
        return values;
    }

    private static List<String> work(QueueConsumer worker, String failing) {
        List<String> values = new ArrayList<>();
        worker.receive(POLL).forEach(delivery -> {
            values.add(delivery.record().valueText());
            (values.getLast().equals(failing) ? delivery.retry("it fails") : delivery.ack()).join();
        });
        return values;
    }

    private KafkaConsumer<String, String> kafkaConsumer(String rack) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                brokers.kafkaBootstrap(),
                "isolation.level",
                "read_committed",
                "auto.offset.reset",
                "none",
                "client.rack",
                rack);
        return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }

    private static org.apache.kafka.common.TopicPartition ofKafka(TopicPartition partition) {
        return new org.apache.kafka.common.TopicPartition(partition.topic(), partition.partition());
    }

    private long offset(OffsetSpec spec) throws Exception {
        return kafka.listOffsets(Map.of(ofKafka(EVENTS), spec))
                .partitionResult(ofKafka(EVENTS))
                .get()
                .offset();
    }

    private String console(String query) throws IOException, InterruptedException {
        URI search = URI.create("http://" + brokers.httpAddress(1) + "/api/records?" + query);
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.send(HttpRequest.newBuilder(search).build(), HttpResponse.BodyHandlers.ofString())
                    .body();
        }
    }

    private List<String> fetchOne(String topic, long offset) {
        ManagedChannel channel = ManagedChannelBuilder.forTarget(brokers.address(1))
                .usePlaintext()
                .build();
        try {
            return LogServiceGrpc.newBlockingStub(channel)
                    .fetchOne(FetchOneRequest.newBuilder()
                            .setTopic(topic)
                            .setOffset(offset)
                            .build())
                    .getRecordsList()
                    .stream()
                    .map(record -> record.getValue().toStringUtf8())
                    .toList();
        } finally {
            channel.shutdownNow();
        }
    }
}
