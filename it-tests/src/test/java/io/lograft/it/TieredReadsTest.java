package io.lograft.it;

import static io.lograft.it.Operator.WAIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.lograft.client.Consumer;
import io.lograft.client.ConsumerOptions;
import io.lograft.client.Lograft;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.client.TopicDescription;
import io.lograft.client.TransactionalProducer;
import io.lograft.client.queue.QueueConsumer;
import io.lograft.it.hosts.Commands;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.FetchOneRequest;
import io.lograft.proto.v1.LogServiceGrpc;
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
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Every kind of reader gets records that only the bucket has, from a leader that never had them on its disk. */
@Tag("storage")
@Tag("quick")
class TieredReadsTest {
    private static final TopicPartition EVENTS = new TopicPartition("events", 0);
    private static final TopicPartition LIVE = new TopicPartition("live", 0);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Map<String, String> TIERED =
            Map.of("remote.storage.enable", "true", "local.retention.bytes", "1", "remote.upload.interval.ms", "1000");
    private static final int LEADER = 3;
    private static final int FOLLOWER = 2;

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(3).withKafka();

    @RegisterExtension
    final ClusterProcesses mirrorBroker = new ClusterProcesses(1);

    private final Operator operator = new Operator(brokers);

    /** The timestamp of a record is this plus its number. It is in the future, so that a search passes the markers. */
    private final long beginMs = System.currentTimeMillis() + 1_800_000;

    /** The values of the committed records, by offset. */
    private final NavigableMap<Long, String> committed = new TreeMap<>();

    @TempDir
    Path directory;

    private Lograft cluster;
    private Admin kafka;
    private int recordCount;

    /** The offset of the committed record number 70, which is in the second object or a later one. */
    private long middle;

    @Test
    void everyReaderGetsOldRecordsAndAStalledStoreDelaysOnlyThem() throws Exception {
        brokers.ids().forEach(id -> brokers.configure(id, "broker.rack=rack-" + id));
        brokers.start(directory, settings("bucket"));
        mirrorBroker.startSome(List.of(), directory.resolve("mirror"), settings("mirror-bucket"));
        mirrorBroker.launch(mirrorBroker.ids());
        try (Lograft sdk = Lograft.connect(brokers.bootstrap());
                Admin admin = Admin.create(Map.of("bootstrap.servers", brokers.kafkaBootstrap()))) {
            cluster = sdk;
            kafka = admin;
            writeHistory();
            aMovedReplicaCopiesOnlyTheLocalPart();
            aStalledAndThenMissingObjectStopsOnlyItsReaders();
            assertAll(
                    this::aMirrorCopiesAndVerifies,
                    this::theSdkReadsByOffsetAndTime,
                    this::kafkasClientReadsByOffsetAndTime,
                    this::theConsoleAndTheSimpleApiRead,
                    this::aGroupIsResetAndShowsItsLag,
                    this::aQueueRetriesBuriesAndRedrives,
                    this::aShareConsumerReadsAfterAReset);
        }
    }

    private String[] settings(String bucket) throws IOException {
        return new String[] {
            "remote.storage.url=file://" + Files.createDirectories(directory.resolve(bucket)),
            "log.segment.bytes=1024",
            "log.retention.check.interval.ms=200",
            "min.insync.replicas=1",
            "offsets.topic.num.partitions=1",
            "transaction.state.log.num.partitions=1",
            "share.coordinator.state.topic.num.partitions=1"
        };
    }

    /** Two rounds of a committed, an aborted and a committed transaction, and then enough to push them off the disks. */
    private void writeHistory() throws Exception {
        kafka.createTopics(List.of(
                        new NewTopic("events", Map.of(0, List.of(1, FOLLOWER))).configs(TIERED),
                        new NewTopic("live", Map.of(0, List.of(LEADER)))))
                .all()
                .get();
        Eventually.holds(WAIT, "the coordinator of transactions is ready", () -> {
            cluster.transactionalProducer("writer").close();
            return true;
        });
        try (TransactionalProducer producer = cluster.transactionalProducer("writer")) {
            for (int transaction = 0; transaction < 6; transaction++) {
                producer.begin();
                var sent = Stream.generate(this::nextRecord)
                        .limit(20)
                        .map(producer::send)
                        .toList();
                long first = sent.getFirst().join().offset();
                sent.getLast().join();
                if (transaction % 3 == 1) {
                    producer.abort();
                } else {
                    producer.commit();
                    IntStream.range(0, 20).forEach(i -> committed.put(first + i, value(recordCount - 20 + i)));
                }
                if (transaction == 2) {
                    Eventually.holds(WAIT, "the first round is uploaded", () -> remote().end() > first);
                }
            }
        }
        middle = offsetOf(70);
        long oldEnd = committed.lastKey() + 2;
        try (Producer producer = cluster.producer()) {
            for (int i = 0; i < 20; i++) {
                committed.put(producer.send(nextRecord()).join().offset(), value(recordCount - 1));
            }
        }
        Eventually.holds(WAIT, () -> "the transactions have left the disks: " + partition(), () -> {
            TopicDescription.Remote remote = remote();
            return remote.localStart() >= oldEnd && remote.end() > committed.lastKey();
        });
    }

    private void aMovedReplicaCopiesOnlyTheLocalPart() throws IOException {
        long localStart = remote().localStart();
        Path plan = Files.writeString(
                directory.resolve("plan.json"),
                "{\"version\":1,\"partitions\":[{\"topic\":\"events\",\"partition\":0,\"replicas\":[3,2]}]}");
        operator.runs("partition reassign execute --wait --file", plan.toString());
        operator.runs("topic elect-leader events");
        Eventually.holds(WAIT, "the new replica leads", () -> partition().leader() == LEADER && remote() != null);

        assertThat(remote().localStart()).isGreaterThanOrEqualTo(localStart);
        assertThat(partition().log().orElseThrow().logStart()).isZero();
        assertThat(operator.runs("topic describe events"))
                .containsPattern("LOCAL-START +REMOTE-END.*\n *0 +[1-9][0-9]+ +" + (committed.lastKey() + 1));
    }

    /** Opening a named pipe waits for its writer, as a call to a stalled store does. */
    private void aStalledAndThenMissingObjectStopsOnlyItsReaders() throws Exception {
        Path object;
        try (Stream<Path> files = Files.walk(directory.resolve("bucket"))) {
            object = files.filter(file -> file.getFileName().toString().matches("0{20}-.*\\.log"))
                    .findFirst()
                    .orElseThrow();
        }
        Path saved = Files.move(object, directory.resolve("saved"));
        Commands.run("mkfifo", object.toString());
        try (Consumer old = cluster.consumer();
                KafkaConsumer<String, String> oldOfKafka = kafkaConsumer("");
                Producer producer = cluster.producer()) {
            old.assign(EVENTS, LIVE);
            old.seekToBeginning(EVENTS, LIVE);
            oldOfKafka.assign(List.of(ofKafka(EVENTS), ofKafka(LIVE)));
            oldOfKafka.seekToBeginning(List.of());
            for (String value : List.of("first", "second")) {
                producer.send(ProducerRecord.of("live", value)).join();
                assertThat(take(1, () -> poll(old))).containsExactly(value);
                assertThat(take(1, () -> poll(oldOfKafka))).containsExactly(value);
            }
            long newest = producer.send(nextRecord()).join().offset();
            committed.put(newest, value(recordCount - 1));
            assertThat(operator.runs("consume events --until-end --offset " + newest))
                    .isEqualTo(committed.get(newest) + "\n");
            assertThat(old.readFailure(EVENTS)).isEmpty();

            Path pipe = Files.move(object, directory.resolve("pipe"));
            new RandomAccessFile(pipe.toFile(), "rw").close();
            everyReaderIsTold(old, object.getFileName() + " is missing");

            Files.move(saved, object, StandardCopyOption.ATOMIC_MOVE);
            assertGets(0, () -> poll(old));
            assertGets(0, () -> poll(oldOfKafka));
            assertThat(old.readFailure(EVENTS)).isEmpty();
        }
    }

    private void everyReaderIsTold(Consumer old, String failure) throws Exception {
        Eventually.holds(
                WAIT,
                () -> "the SDK names the object: " + old.readFailure(EVENTS),
                () -> old.readFailure(EVENTS).orElseThrow().getMessage().contains(failure));
        assertThatThrownBy(() -> fetchOne(0)).hasMessageContaining(failure);
        Eventually.holds(
                WAIT, "the console names the object", () -> console("from=0").contains(failure));
        Path said = directory.resolve("consume.out");
        ProcessBuilder command = new ProcessBuilder(
                        Shell.ROOT.resolve("bin/lograft").toString(),
                        "--bootstrap",
                        brokers.bootstrap(),
                        "consume",
                        "events",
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

    /** The copy is tiered too, so that the comparison reads both buckets. */
    private void aMirrorCopiesAndVerifies() {
        mirrorBroker.awaitReady(mirrorBroker.ids());
        Operator target = new Operator(mirrorBroker);
        target.runs("mirror create copy --topic events --from " + brokers.kafkaBootstrap());
        target.sees("topic list", "events");
        TIERED.forEach((key, value) -> target.runs("topic alter events --config " + key + "=" + value));
        try (Lograft copy = Lograft.connect(mirrorBroker.bootstrap());
                Consumer consumer = copy.consumer()) {
            Eventually.holds(
                    WAIT, "the copy is uploaded", () -> remote(partition(copy)).localStart() > 0);
            consumer.assign(EVENTS);
            consumer.seek(EVENTS, 0);
            assertGets(0, () -> poll(consumer));
        }
        assertThat(target.runs("mirror verify copy")).containsPattern("events +0 +" + committed.size() + " +0 ");
    }

    /** The reader's rack is the follower's, which sends it to the leader for old records. */
    private void theSdkReadsByOffsetAndTime() {
        try (Consumer consumer = cluster.consumer(
                ConsumerOptions.builder().rack("rack-" + FOLLOWER).build())) {
            assertThat(consumer.offsetsForTimes(Map.of(EVENTS, beginMs + 70))
                            .get(EVENTS)
                            .offset())
                    .isEqualTo(middle);
            consumer.assign(EVENTS);
            consumer.seek(EVENTS, middle);
            assertGets(middle, () -> poll(consumer));
        }
        assertThat(operator.runs("consume events --until-end --timestamp " + (beginMs + 70))
                        .lines())
                .containsExactlyElementsOf(committed.tailMap(middle).values());
        assertThat(operator.runs("consume events --until-end --isolation uncommitted")
                        .lines())
                .hasSize(recordCount);
    }

    private void kafkasClientReadsByOffsetAndTime() throws Exception {
        long end = committed.lastKey() + 1;
        Eventually.holds(WAIT, "all is uploaded", () -> remote().end() == end);
        assertThat(offset(OffsetSpec.earliest())).isZero();
        assertThat(offset(OffsetSpec.forTimestamp(beginMs + 70))).isEqualTo(middle);
        assertThat(offset(OffsetSpec.earliestLocal())).isBetween(offsetOf(119), end);
        assertThat(offset(OffsetSpec.latestTiered())).isEqualTo(end - 1);
        assertThat(offset(OffsetSpec.earliestPendingUpload())).isEqualTo(end);
        try (KafkaConsumer<String, String> consumer = kafkaConsumer("rack-" + FOLLOWER)) {
            consumer.assign(List.of(ofKafka(EVENTS)));
            // With the epoch of the first leader, the client checks its position before it reads.
            consumer.seek(ofKafka(EVENTS), new OffsetAndMetadata(middle, Optional.of(0), ""));
            assertGets(middle, () -> poll(consumer));
        }
    }

    private void theConsoleAndTheSimpleApiRead() {
        Eventually.holds(WAIT, "the console finds a record by time", () -> {
            String answer = console("since=" + (beginMs + 70));
            return answer.contains(value(70)) && !answer.contains(value(69)) && !answer.contains(value(80));
        });
        assertThat(fetchOne(offsetOf(19) + 1)).startsWith(value(40));
    }

    private void aGroupIsResetAndShowsItsLag() {
        operator.runs("group reset-offsets audit --topic events --execute --to-timestamp " + (beginMs + 70));
        long end = committed.lastKey() + 1;
        operator.sees("group describe audit", "events +0 +" + middle + " +" + end + " +" + (end - middle) + " ");
        assertThat(operator.runs("consume events --group audit --until-end").lines())
                .containsExactlyElementsOf(committed.tailMap(middle).values());
    }

    private void aQueueRetriesBuriesAndRedrives() {
        operator.runs("queue create jobs --topic events --attempts 2 --backoff 100ms --dead-letter dead");
        List<String> expected = new ArrayList<>(committed.values());
        expected.add(value(5));
        try (QueueConsumer worker = cluster.queue("jobs").subscribe()) {
            assertThat(take(expected.size(), () -> work(worker, value(5))))
                    .containsExactlyInAnyOrderElementsOf(expected);
            operator.sees("consume dead --until-end --format %h", "jobs");
            assertThat(operator.runs("queue redrive jobs")).isEqualTo("1 record was offered again\n");
            assertThat(take(1, () -> work(worker, ""))).containsExactly(value(5));
        }
    }

    private void aShareConsumerReadsAfterAReset() {
        operator.runs("queue create shared --topic events");
        operator.runs("queue reset shared --execute --to-timestamp " + (beginMs + 70));
        try (var consumer = new KafkaShareConsumer<>(
                Map.<String, Object>of("bootstrap.servers", brokers.kafkaBootstrap(), "group.id", "shared"),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.subscribe(List.of("events"));
            assertGets(middle, () -> values(consumer.poll(POLL)));
        }
    }

    private ProducerRecord nextRecord() {
        int number = recordCount++;
        return ProducerRecord.of("events", value(number)).withTimestamp(beginMs + number);
    }

    private static String value(int number) {
        return "record-" + number + "-" + "x".repeat(80);
    }

    private long offsetOf(int number) {
        return committed.entrySet().stream()
                .filter(record -> record.getValue().equals(value(number)))
                .findFirst()
                .orElseThrow()
                .getKey();
    }

    private TopicDescription.Partition partition() {
        return partition(cluster);
    }

    private static TopicDescription.Partition partition(Lograft of) {
        return of.admin().describeTopic("events").partitions().getFirst();
    }

    private TopicDescription.Remote remote() {
        return remote(partition());
    }

    private static TopicDescription.Remote remote(TopicDescription.Partition partition) {
        return partition.log().flatMap(TopicDescription.Log::remote).orElseThrow();
    }

    /** Requires that a reader gets exactly the committed records from this offset on. */
    private void assertGets(long from, Callable<List<String>> poll) {
        var expected = committed.tailMap(from).values();
        assertThat(take(expected.size(), poll)).containsExactlyElementsOf(expected);
    }

    private static List<String> take(int count, Callable<List<String>> poll) {
        List<String> values = new ArrayList<>();
        Eventually.holds(WAIT, () -> count + " records arrive, not only " + values.size(), () -> {
            values.addAll(poll.call());
            return values.size() >= count;
        });
        return values;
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
        URI search = URI.create("http://" + brokers.httpAddress(1) + "/api/records?topic=events&" + query);
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.send(HttpRequest.newBuilder(search).build(), HttpResponse.BodyHandlers.ofString())
                    .body();
        }
    }

    private List<String> fetchOne(long offset) {
        ManagedChannel channel = ManagedChannelBuilder.forTarget(brokers.address(1))
                .usePlaintext()
                .build();
        try {
            return LogServiceGrpc.newBlockingStub(channel)
                    .fetchOne(FetchOneRequest.newBuilder()
                            .setTopic("events")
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
