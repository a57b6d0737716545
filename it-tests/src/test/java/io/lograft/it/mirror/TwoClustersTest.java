package io.lograft.it.mirror;

import static io.lograft.it.mirror.MirrorChecks.PATIENCE;
import static io.lograft.it.mirror.MirrorChecks.awaitAll;
import static io.lograft.it.mirror.MirrorChecks.awaitEnd;
import static io.lograft.it.mirror.MirrorChecks.awaitMirror;
import static io.lograft.it.mirror.MirrorChecks.lograft;
import static io.lograft.it.mirror.MirrorChecks.records;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.Producer;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Shell;
import io.lograft.model.OffsetGaps;
import io.lograft.model.SchemaDefinition;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** One Lograft mirrors another, takes over from it, and hands back. Each is a single broker. */
@Tag("kafka")
class TwoClustersTest {
    private static final long FLOOR = 2 * OffsetGaps.STEP;
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final org.apache.kafka.common.TopicPartition KAFKA_ORDERS =
            new org.apache.kafka.common.TopicPartition("orders", 0);

    @RegisterExtension
    final ClusterProcesses east = new ClusterProcesses(1).withKafka().withRegistry();

    @RegisterExtension
    final ClusterProcesses west = new ClusterProcesses(1).withKafka();

    @TempDir
    Path directory;

    @BeforeEach
    void startBoth() throws IOException {
        east.start(directory.resolve("east"), MirrorChecks.SETTINGS);
        west.start(directory.resolve("west"), MirrorChecks.SETTINGS);
        lograft(east, "topic create orders --config retention.ms=2592000000").orFail();
    }

    @Test
    void aPromotionLosesNothingAndTheWayBackKeepsTheTopic() throws Exception {
        write(east, "orders", 10);
        transact(east, false);
        transact(east, true);
        commit(east, "billing", new OffsetAndMetadata(5, Optional.of(7), "five"));
        try (Lograft old = Lograft.connect(east.bootstrap());
                Lograft cluster = Lograft.connect(west.bootstrap())) {
            old.admin().deleteRecords(Map.of(ORDERS, 3L));
            refusesWhatCannotWork();
            assertThat(lograft(west, "mirror create old --from " + east.kafkaBootstrap())
                            .orFail())
                    .contains("1 topic and 1 group");
            awaitEnd(cluster, "old", "orders-0", 14);
            assertThat(lograft(east, "mirror create loop --from " + west.kafkaBootstrap())
                            .err())
                    .contains("circle");
            isReadOnly(cluster);
            followsTheSource(old, cluster);

            awaitPage(west, "/api/mirrors", "\"name\":\"old\"");
            awaitPage(west, "/api/mirror?mirror=old", "\"endOffset\":14");
            awaitPage(west, "/metrics", "lograft_mirror_lag_seconds{mirror=\"old\"}");
            assertThat(lograft(west, "mirror verify old").orFail()).containsPattern("orders +0 +8 +0 +same");
            write(east, "orders", 2);
            assertThat(lograft(west, "mirror promote old").orFail()).containsPattern("orders +0 +promoted +16");

            assertThat(records(west.kafkaBootstrap(), "orders"))
                    .hasSize(10)
                    .isEqualTo(records(east.kafkaBootstrap(), "orders"));
            assertThat(resumed(west, "billing"))
                    .first()
                    .extracting(MirrorChecks.Seen::offset)
                    .isEqualTo(5L);
            assertThatThrownBy(() -> write(east, "orders", 1)).hasCauseInstanceOf(PolicyViolationException.class);
            write(west, "orders", 4);
            lograft(west, "mirror delete old").orFail();

            assertThat(lograft(east, "mirror create back --reverse --from " + west.kafkaBootstrap())
                            .orFail())
                    .containsPattern("orders +2 +reverse")
                    .doesNotContain("saved");
            awaitEnd(old, "back", "orders-0", 20);
            awaitAll(old, "back", "mirroring");
            lograft(east, "mirror verify back").orFail();
        }
    }

    private void refusesWhatCannotWork() {
        String create = "mirror create old --from ";
        assertThat(lograft(west, create + west.kafkaBootstrap()).err()).contains("cannot mirror itself");
        assertThat(lograft(west, create + east.httpAddress(1) + "x").err()).contains("HOST:PORT");
        assertThat(lograft(west, create + east.kafkaBootstrap() + " --topic (").err())
                .contains("regular expression");
        assertThat(lograft(west, create + east.kafkaBootstrap() + " --from-config ../a")
                        .err())
                .contains("mirror.config.dir");
        assertThat(lograft(west, create + east.kafkaBootstrap() + " --dry-run").orFail())
                .contains("would create");
        assertThat(lograft(west, "mirror describe old").err()).contains("UNKNOWN_MIRROR");
    }

    private void isReadOnly(Lograft cluster) {
        assertThatThrownBy(() -> write(west, "orders", 1))
                .hasCauseInstanceOf(PolicyViolationException.class)
                .hasMessageContaining("mirror promote old");
        try (Producer producer = cluster.producer()) {
            assertThatThrownBy(() -> producer.send(io.lograft.client.ProducerRecord.of("orders", "a", "b"))
                            .join())
                    .hasMessageContaining("TOPIC_READ_ONLY");
        }
        assertThatThrownBy(() -> cluster.admin().deleteRecords(Map.of(ORDERS, 5L)))
                .hasMessageContaining("TOPIC_READ_ONLY");
        assertThatThrownBy(() -> cluster.admin().addPartitions("orders", 5)).hasMessageContaining("TOPIC_READ_ONLY");
        assertThatThrownBy(() -> cluster.admin().alterTopic("orders", Map.of("cleanup.policy", "compact"), List.of()))
                .hasMessageContaining("change it at the source");
        assertThat(lograft(west, "mirror delete old").err()).contains("read-only topics: orders");
    }

    private void followsTheSource(Lograft old, Lograft cluster) {
        assertThat(cluster.admin().describeTopic("orders").configs()).containsEntry("retention.ms", "2592000000");
        old.admin().addPartitions("orders", 2);
        old.admin().alterTopic("orders", Map.of("retention.ms", "-1"), List.of());
        old.admin().createTopic(NewTopic.of("later"));
        awaitMirror(
                cluster,
                "old",
                "three partitions",
                mirror -> mirror.partitions().size() == 3);
        awaitAll(cluster, "old", "mirroring");
        Eventually.holds(
                PATIENCE,
                "the setting and the log start follow",
                () -> cluster.admin()
                                .describeTopic("orders")
                                .configs()
                                .get("retention.ms")
                                .equals("-1")
                        && cluster.admin().beginningOffsets(List.of(ORDERS)).get(ORDERS) == 3);
    }

    @Test
    void aFailoverClampsTheGroupsAndTheWayBackSavesWhatWasNotCopied() throws Exception {
        lograft(east, "topic create recreated").orFail();
        write(east, "orders", 10);
        write(east, "recreated", 2);
        try (Lograft old = Lograft.connect(east.bootstrap());
                Lograft cluster = Lograft.connect(west.bootstrap())) {
            lograft(west, "mirror create old --from " + east.kafkaBootstrap()).orFail();
            awaitEnd(cluster, "old", "orders-0", 10);
            awaitEnd(cluster, "old", "recreated-0", 2);
            commit(east, "ahead", new OffsetAndMetadata(13));
            Eventually.holds(
                    PATIENCE,
                    "the offset is clamped",
                    () -> cluster.admin().groups().committed("ahead").equals(Map.of(ORDERS, 10L)));
            aRecreatedTopicFailsAndIsCopiedAgainOnRequest(cluster);

            lograft(west, "mirror pause old").orFail();
            awaitAll(cluster, "old", "stopped");
            write(east, "orders", 3);
            east.kill(east.ids());
            assertThat(lograft(west, "mirror failover old").orFail())
                    .containsPattern("orders +0 +failed-over +10")
                    .contains("missing here");
            write(west, "orders", 5);
            assertThat(resumed(west, "ahead"))
                    .extracting(MirrorChecks.Seen::offset)
                    .isEqualTo(LongStream.range(FLOOR, FLOOR + 5).boxed().toList());

            east.restart(east.ids());
            // A broker that is ready may not lead its partitions yet.
            assertThat(records(east.kafkaBootstrap(), "orders")).hasSize(13);
            assertThat(records(east.kafkaBootstrap(), "recreated")).hasSize(4);
            assertThat(lograft(west, "mirror verify old").orFail()).containsPattern("orders +0 +10 +0 +same");
            Path saved = directory.resolve("saved.jsonl");
            old.admin().alterTopic("orders", Map.of("flush.mode", "os"), List.of());
            Files.writeString(saved, "of another day");
            String back = "mirror create back --reverse --save " + saved + " --from " + west.kafkaBootstrap();
            assertThat(lograft(east, back).err()).contains("name a new file");
            assertThat(old.admin().describeTopic("orders").configs()).doesNotContainKey("read.only");
            Files.delete(saved);
            assertThat(lograft(east, back).orFail()).contains("saved 3 records");
            assertThat(Files.readAllLines(saved)).hasSize(3).first().asString().contains("\"offset\":10");
            assertThat(old.admin().describeTopic("orders").configs()).containsEntry("flush.mode", "os");
            assertThat(directory.resolve("saved.jsonl.pending")).doesNotExist();
            awaitEnd(old, "back", "orders-0", FLOOR + 5);
            lograft(east, "mirror promote back").orFail();
            assertThat(records(east.kafkaBootstrap(), "orders"))
                    .hasSize(15)
                    .isEqualTo(records(west.kafkaBootstrap(), "orders"));
            write(east, "recreated", 1);
        }
    }

    @Test
    @Tag("long")
    void aKilledPromotionIsUndoneAndAFailoverSkipsNoInput() throws Exception {
        lograft(east, "topic create results").orFail();
        write(east, "orders", 10);
        commit(east, "stage", new OffsetAndMetadata(2));
        try (Lograft old = Lograft.connect(east.bootstrap());
                Lograft cluster = Lograft.connect(west.bootstrap());
                KafkaProducer<String, String> holder = MirrorChecks.producer(
                        east.kafkaBootstrap(), Map.of("transactional.id", "t", "transaction.timeout.ms", "600000"))) {
            holder.initTransactions();
            lograft(west, "mirror create old --from " + east.kafkaBootstrap()).orFail();
            awaitAll(cluster, "old", "mirroring");
            Eventually.holds(
                    PATIENCE,
                    "the first offset is copied",
                    () -> cluster.admin().groups().committed("stage").equals(Map.of(ORDERS, 2L)));
            holder.beginTransaction();
            holder.send(new ProducerRecord<>("results", 0, "t", "open")).get();
            aKilledPromotionIsUndone(old);

            write(east, "results", 8);
            commit(east, "stage", new OffsetAndMetadata(10));
            commit(east, "new stage", new OffsetAndMetadata(10));
            awaitMirror(
                    cluster,
                    "old",
                    "the new group is at risk",
                    mirror -> mirror.notes().toString().contains("after a failover: new stage"));
            east.kill(east.ids());

            assertThat(lograft(west, "mirror failover old").orFail())
                    .containsPattern("results +0 +failed-over +0 +9 +9")
                    .containsPattern("these groups start again at the first record.*: new stage")
                    .contains("broker config --remove auto.offset.reset.earliest.until");
            assertThat(cluster.admin().groups().committed("new stage")).isEqualTo(Map.of(ORDERS, 0L));
            assertThat(cluster.admin().groups().committed("stage")).isEqualTo(Map.of(ORDERS, 2L));
            assertThat(cluster.admin()
                            .mirrors()
                            .failOver("old", List.of(), PATIENCE)
                            .groupsAtRisk())
                    .isEmpty();
            holder.close(Duration.ZERO);
        }
    }

    @Test
    @Tag("long")
    void theCommandsSayWhatWouldNotWork() throws Exception {
        try (Lograft old = Lograft.connect(east.bootstrap());
                Lograft cluster = Lograft.connect(west.bootstrap())) {
            old.admin().schemas().register("orders-value", recordOfTwoLongs("Payment", "account", "cents"));
            write(east, "orders", 1);
            lograft(west, "mirror create old --exclude pii.* --from " + east.kafkaBootstrap())
                    .orFail();
            awaitEnd(cluster, "old", "orders-0", 1);
        }
        Operator operator = new Operator(west);
        operator.sees("broker config", "schema.ids.paused");

        SoftAssertions softly = new SoftAssertions();
        softly.assertThat(operator.runs("schema config")).contains("READWRITE", "note: the registry gives no ids");
        softly.assertThat(operator.tries("mirror alter old --topic pii.cards").err())
                .contains("the exclusion 'pii.*'");
        Shell.Result plan = operator.tries("mirror promote old --dry-run");
        softly.assertThat(plan.status()).isEqualTo(1);
        softly.assertThat(plan.err()).contains("would be refused", "schemas-not-copied");
        softly.assertThat(operator.tries("mirror promote old --dry-run --accept schemas-not-copied")
                        .status())
                .isZero();
        for (String command : List.of("mirror promote old --dry-run", "mirror promote old")) {
            softly.assertThat(operator.tries(command + " --accept misspelled").err())
                    .contains("retention-shorter")
                    .doesNotContain("paused", "topic-deleted", "partitions-behind", "producers-writing");
        }
        softly.assertThat(operator.tries("mirror alter old --topic pii.* --topic pii.cards")
                        .status())
                .isZero();
        softly.assertAll();
    }

    @Test
    @Tag("long")
    void aMirrorWithoutARegistryGivesNoSchemaIdThatItsRecordsUse() throws Exception {
        SchemaDefinition refund = recordOfTwoLongs("Refund", "cents", "account");
        try (Lograft old = Lograft.connect(east.bootstrap());
                Lograft cluster = Lograft.connect(west.bootstrap())) {
            old.admin().schemas().register("orders-value", recordOfTwoLongs("Payment", "account", "cents"));
            new Operator(east).pipes("{\"account\":4711,\"cents\":250}\n", "produce orders --schema orders-value");
            lograft(west, "mirror create old --from " + east.kafkaBootstrap()).orFail();
            awaitEnd(cluster, "old", "orders-0", 1);
            new Operator(west).sees("broker config", "schema.ids.paused");
            assertThatThrownBy(() -> cluster.admin().schemas().register("refunds-value", refund))
                    .hasMessageContaining("lograft schema import");
            lograft(west, "schema config --mode READWRITE").orFail();
            int refundId =
                    cluster.admin().schemas().register("refunds-value", refund).id();
            assertThat(refundId).isGreaterThan(20_000);

            assertThat(lograft(west, "mirror promote old").err()).contains("--accept schemas-not-copied");
            assertThat(old.admin().describeTopic("orders").configs()).doesNotContainKey("read.only");
            assertThat(lograft(west, "mirror promote old --accept schemas-not-copied")
                            .out())
                    .containsPattern("orders +0 +promoted +1");

            SchemaDefinition fee = recordOfTwoLongs("Fee", "cents", "account");
            assertThatThrownBy(() -> cluster.admin().schemas().register("fees-value", fee))
                    .hasMessageContaining("lograft schema import");
            lograft(west, "schema import --from http://" + east.registryAddress(1))
                    .orFail();
            lograft(west, "schema config --mode READWRITE").orFail();
            assertThat(cluster.admin().schemas().register("fees-value", fee).id())
                    .as("after a second jump")
                    .isGreaterThan(refundId + 10_000);
            assertThat(lograft(west, "consume orders --decode --from-beginning --until-end")
                            .orFail())
                    .contains("{\"account\":4711,\"cents\":250}");
        }
    }

    private static SchemaDefinition recordOfTwoLongs(String name, String first, String second) {
        return SchemaDefinition.of("AVRO", """
                {"type": "record", "name": "%s", "fields": [{"name": "%s", "type": "long"}, {"name": "%s", "type": "long"}]}
                """.formatted(name, first, second));
    }

    /** The open transaction keeps the promotion from completing. Its client goes away too, or it would repeat the call. */
    private void aKilledPromotionIsUndone(Lograft old) throws Exception {
        CompletableFuture<?> promotion;
        try (Lograft operator = Lograft.connect(west.bootstrap())) {
            promotion =
                    CompletableFuture.runAsync(() -> operator.admin().mirrors().promote("old", List.of(), PATIENCE));
            Eventually.holds(PATIENCE, "the source is read-only", () -> readOnlyCount(old) == 2);
            west.kill(west.ids());
        }
        assertThatThrownBy(promotion::join).isInstanceOf(CompletionException.class);
        west.restart(west.ids());
        Eventually.holds(PATIENCE, "the source is writable again", () -> readOnlyCount(old) == 0);
        Eventually.holds(
                PATIENCE,
                "the undoing is an event",
                () -> lograft(west, "cluster events").out().contains("has undone an unfinished promotion"));
    }

    private static long readOnlyCount(Lograft cluster) {
        return Stream.of("orders", "results")
                .filter(topic -> cluster.admin().describeTopic(topic).configs().containsKey("read.only"))
                .count();
    }

    private void aRecreatedTopicFailsAndIsCopiedAgainOnRequest(Lograft cluster) throws Exception {
        lograft(east, "topic delete recreated").orFail();
        lograft(east, "topic create recreated").orFail();
        write(east, "recreated", 4);
        Eventually.holds(
                PATIENCE,
                "the failure is an event",
                () -> lograft(west, "cluster events").out().contains("recreated-0 has failed"));
        assertThat(lograft(west, "mirror describe old").orFail())
                .containsPattern("recreated +0 +failed +2 .*deleted and recreated");
        assertThat(lograft(west, "mirror promote old").err()).contains("recreated-0 has failed");
        Eventually.holds(
                PATIENCE,
                "the offsets that it holds back age",
                () -> page(west, "/metrics")
                        .lines()
                        .filter(line -> line.startsWith("lograft_mirror_sync_age_seconds") && line.contains("offsets"))
                        .anyMatch(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))) > 3));
        assertThat(lograft(west, "mirror verify old").status()).isOne();
        lograft(west, "topic delete recreated").orFail();
        awaitEnd(cluster, "old", "recreated-0", 4);
    }

    /** A page leaves out the figures of a broker that is slow to report them. */
    private static void awaitPage(ClusterProcesses brokers, String path, String text) {
        Eventually.holds(
                PATIENCE, path + " has " + text, () -> page(brokers, path).contains(text));
    }

    private static String page(ClusterProcesses brokers, String path) throws IOException {
        try (InputStream in =
                URI.create("http://" + brokers.httpAddress(1) + path).toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** Writes one batch to partition 0. */
    private static void write(ClusterProcesses brokers, String topic, int count) throws Exception {
        try (KafkaProducer<String, String> producer =
                MirrorChecks.producer(brokers.kafkaBootstrap(), Map.of("linger.ms", "60000"))) {
            List<Future<?>> sent = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                sent.add(producer.send(new ProducerRecord<>(topic, 0, "k" + i, brokers.bootstrap() + " " + i)));
            }
            producer.flush();
            sent.getLast().get();
        }
    }

    private static void transact(ClusterProcesses brokers, boolean commits) throws Exception {
        try (KafkaProducer<String, String> producer =
                MirrorChecks.producer(brokers.kafkaBootstrap(), Map.of("transactional.id", "t"))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("orders", 0, "t", commits ? "committed" : "aborted"))
                    .get();
            if (commits) {
                producer.commitTransaction();
            } else {
                producer.abortTransaction();
            }
        }
    }

    private static void commit(ClusterProcesses brokers, String group, OffsetAndMetadata offset) {
        try (KafkaConsumer<String, String> consumer =
                MirrorChecks.consumer(brokers.kafkaBootstrap(), Map.of("group.id", group))) {
            consumer.commitSync(Map.of(KAFKA_ORDERS, offset));
        }
    }

    /** What a consumer of the group reads. It fails if it would have to reset, and hangs on an epoch that is too high. */
    private static List<MirrorChecks.Seen> resumed(ClusterProcesses brokers, String group) {
        try (KafkaConsumer<String, String> consumer =
                MirrorChecks.consumer(brokers.kafkaBootstrap(), Map.of("group.id", group))) {
            consumer.assign(List.of(KAFKA_ORDERS));
            return MirrorChecks.rest(consumer);
        }
    }
}
