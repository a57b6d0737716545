package io.lograft.it.storage;

import static io.lograft.it.storage.ShopApplications.GROUP;
import static io.lograft.it.storage.ShopApplications.INVOICES;
import static io.lograft.it.storage.ShopApplications.MAILS;
import static io.lograft.it.storage.ShopApplications.ORDERS;
import static io.lograft.it.storage.ShopApplications.QUEUE;
import static io.lograft.it.storage.ShopApplications.REPARTITION;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Admin;
import io.lograft.client.Lograft;
import io.lograft.client.ProducerRecord;
import io.lograft.client.TopicListing;
import io.lograft.client.TransactionalProducer;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Shell;
import io.lograft.it.kafka.ExampleClients;
import io.lograft.it.storage.ShopApplications.Start;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * A Kafka Streams application and a queue's workers go through each kind of recovery, and no order is left without its
 * results. They have a backlog at the position that the recovery returns to, and Streams has purged it since.
 */
@Tag("storage")
@Tag("long")
class RecoveredApplicationsTest {
    private static final int FINISHED = 10;
    private static final int BACKLOG = 100;

    @RegisterExtension
    final ClusterProcesses east = new ClusterProcesses(1).withKafka();

    @RegisterExtension
    final ClusterProcesses west = new ClusterProcesses(1).withKafka();

    private final Operator eastAdmin = new Operator(east);
    private final Operator westAdmin = new Operator(west);
    private final OrderLedger ledger = new OrderLedger();

    @TempDir
    Path directory;

    @BeforeAll
    static void fetchKafkaStreams() throws IOException, InterruptedException {
        ExampleClients.buildOrSkip("java");
    }

    @Test
    void deletedTopicsComeBackWhileTheApplicationsRun() throws IOException {
        openTheShop(uploadsTo(bucket()));
        List<Shell.Result> commands = new ArrayList<>();
        try (ShopApplications applications = start(east, Start.WORKING)) {
            List<String> backlog = workThenBuildABacklog(applications);

            eastAdmin.runs("topic delete invoices");
            eastAdmin.runs("topic delete mails");
            applications.release();
            applications.awaitPrinted("invoice " + backlog.getFirst());
            commands.add(undelete(INVOICES));
            commands.add(undelete(MAILS));

            workThenBuildABacklog(applications);
            eastAdmin.runs("topic delete orders");
            applications.awaitPrinted("orders=UNKNOWN_TOPIC");
            commands.add(undelete(ORDERS));
            applications.release();

            ledger.assertEachOrderHasItsResults(east, applications);
            commands.forEach(Shell.Result::orFail);
        }
    }

    /** A Kafka consumer with the default settings asks for the topic first, which would create a missing one. */
    private Shell.Result undelete(TopicPartition partition) {
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", east.kafkaBootstrap()),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.partitionsFor(partition.topic());
        }
        return eastAdmin.tries("topic restore " + partition.topic());
    }

    @Test
    void aLostClusterIsRestored() throws IOException {
        String bucket = bucket();
        openTheShop(uploadsTo(bucket));
        try (ShopApplications applications = start(east, Start.WORKING)) {
            List<String> backlog = workThenBuildABacklog(applications);
            eastAdmin.runs("cluster backup");
            applications.release();
            applications.awaitFinishedAndPurged(backlog);
        }
        east.kill(east.ids());

        start(west, "west", uploadsTo(bucket));
        releaseStreams(westAdmin.runs("cluster restore --execute --from " + bucket));
        assertTheShopIsWholeIn(west);
    }

    @Test
    void aStandbyTakesOver() throws IOException {
        openTheShopWithAStandby();
        try (ShopApplications applications = start(east, Start.WORKING);
                Lograft source = Lograft.connect(east.bootstrap());
                TransactionalProducer slow = source.transactionalProducer("slow")) {
            List<String> backlog = workThenBuildABacklog(applications);
            awaitCopyOfOffsets();
            // An open transaction keeps the next results from being copied, and with them the next offsets.
            slow.begin();
            slow.send(ProducerRecord.of(INVOICES.topic(), "never committed")).join();
            slow.send(ProducerRecord.of(MAILS.topic(), "never committed")).join();
            applications.release();
            applications.awaitFinishedAndPurged(backlog);
            // The standby learns of the purge with the next records.
            applications.awaitFinishedAndPurged(ledger.write(east, 1));
            awaitCopy("the input", cluster -> cluster.admin().endOffsets(List.of(ORDERS, REPARTITION)));
            westAdmin.runs("mirror pause east");
        }
        east.kill(east.ids());

        failOver();
        assertTheShopIsWholeIn(west);
    }

    @Test
    void theWayBackIsTakenBeforeTheApplicationsHaveCaughtUp() throws IOException {
        openTheShopWithAStandby();
        try (ShopApplications applications = start(east, Start.WORKING)) {
            List<String> backlog = workThenBuildABacklog(applications);
            awaitCopyOfOffsets();
            westAdmin.runs("mirror pause east");
            applications.release();
            applications.awaitFinishedAndPurged(backlog);
        }
        failOver();
        try (ShopApplications applications = start(west, Start.HELD)) {
            ledger.write(west, 10);
            applications.awaitRepartitioned();
        }
        awaitNoMembers(east);
        awaitNoMembers(west);

        Path saved = directory.resolve("unmirrored.jsonl");
        takeTheWayBackThroughKills(saved);
        eastAdmin.runs("mirror promote back");
        west.kill(west.ids());
        assertTheShopIsWholeIn(east);
        assertThat(Files.readAllLines(saved))
                .filteredOn(line -> line.contains("\"invoices\""))
                .hasSize(BACKLOG);
    }

    /** The mirror's broker is killed after each step that shows. The command goes on, or fails and is repeated. */
    private void takeTheWayBackThroughKills(Path saved) throws IOException {
        UnaryOperator<Shell.Result> unlessDone = earlier -> earlier.status() == 0
                ? earlier
                : eastAdmin.tries(
                        "mirror create back --reverse --from " + west.kafkaBootstrap(), "--save", saved.toString());
        try (Lograft cluster = Lograft.connect(east.bootstrap())) {
            Admin admin = cluster.admin();
            TopicId invoices = admin.describeTopic(INVOICES.topic()).id();
            Callable<Boolean> hasMirror = () -> !admin.mirrors().list().isEmpty();
            List<Callable<Boolean>> steps = List.of(
                    () -> admin.describeTopic(ORDERS.topic()).configs().containsKey("read.only") || hasMirror.call(),
                    () -> admin.listTopics().stream().map(TopicListing::id).noneMatch(invoices::equals),
                    hasMirror);
            CompletableFuture<Shell.Result> command = CompletableFuture.completedFuture(new Shell.Result(1, "", ""));
            for (Callable<Boolean> step : steps) {
                command = command.thenApplyAsync(unlessDone, Thread.ofPlatform()::start);
                Eventually.holds(Operator.WAIT, "the way back has taken step " + steps.indexOf(step), step);
                east.kill(east.ids());
                east.restart(east.ids());
            }
            unlessDone.apply(command.join()).orFail();
        }
    }

    private String bucket() throws IOException {
        return "file://" + Files.createDirectory(directory.resolve("bucket"));
    }

    /** All topics upload, also those that Streams creates. */
    private static String[] uploadsTo(String bucket) {
        return new String[] {"remote.storage.url=" + bucket, "log.remote.storage.enable=true"};
    }

    private void start(ClusterProcesses brokers, String name, String... settings) throws IOException {
        Stream<String> common = Stream.of(
                "offsets.topic.num.partitions=1",
                "transaction.state.log.num.partitions=1",
                "share.coordinator.state.topic.num.partitions=1",
                "group.initial.rebalance.delay.ms=0",
                "group.min.session.timeout.ms=1000",
                "mirror.offsets.interval.ms=1000");
        brokers.start(
                directory.resolve(name),
                Stream.concat(common, Stream.of(settings)).toArray(String[]::new));
        new Operator(brokers).sees("cluster describe", "metadata version " + MetadataVersion.LATEST);
    }

    private ShopApplications start(ClusterProcesses brokers, Start start) throws IOException {
        return new ShopApplications(brokers, directory, start);
    }

    private void openTheShop(String... settings) throws IOException {
        start(east, "east", settings);
        Stream.of(ORDERS, INVOICES, MAILS).forEach(one -> eastAdmin.runs("topic create " + one.topic() + " -p 1"));
        eastAdmin.runs("queue create " + QUEUE + " --topic orders --attempts 100 --backoff 100ms..1s");
    }

    private void openTheShopWithAStandby() throws IOException {
        openTheShop();
        start(west, "west");
        westAdmin.runs("mirror create east --from " + east.kafkaBootstrap());
    }

    /** Returns the orders that wait in the repartition topic and in the queue, behind some that are finished. */
    private List<String> workThenBuildABacklog(ShopApplications applications) throws IOException {
        applications.awaitFinishedAndPurged(ledger.write(east, FINISHED));
        applications.hold();
        List<String> backlog = ledger.write(east, BACKLOG);
        applications.awaitRepartitioned();
        return backlog;
    }

    private void awaitCopyOfOffsets() {
        awaitCopy("the offsets of Streams", cluster -> cluster.admin().groups().committed(GROUP));
        westAdmin.sees("queue describe " + QUEUE, "orders +0 +" + FINISHED + " ");
    }

    private void awaitCopy(String what, Function<Lograft, Map<TopicPartition, Long>> offsets) {
        try (Lograft source = Lograft.connect(east.bootstrap());
                Lograft standby = Lograft.connect(west.bootstrap())) {
            Eventually.holds(
                    Operator.WAIT,
                    () -> "the standby has " + what + ": " + westAdmin.tries("mirror describe east"),
                    () -> offsets.apply(standby).equals(offsets.apply(source)));
        }
    }

    private void failOver() {
        String printed = westAdmin.runs("mirror failover east");
        assertThat(printed).doesNotContain("could skip records");
        releaseStreams(printed);
    }

    /** Takes the step that the recovery has printed. The next run of the applications has no local stores. */
    private void releaseStreams(String printed) {
        String release = "group release " + GROUP;
        assertThat(printed).contains("lograft " + release);
        assertThat(westAdmin.runs(release)).contains("continues with billing-counts-changelog");
    }

    private static void awaitNoMembers(ClusterProcesses brokers) {
        try (Lograft cluster = Lograft.connect(brokers.bootstrap())) {
            Eventually.holds(
                    Operator.WAIT,
                    "the session of the killed application has ended",
                    () -> cluster.admin().groups().describe(GROUP).members().isEmpty());
        }
    }

    private void assertTheShopIsWholeIn(ClusterProcesses brokers) throws IOException {
        try (ShopApplications applications = start(brokers, Start.WORKING)) {
            ledger.assertEachOrderHasItsResults(brokers, applications);
        }
    }
}
