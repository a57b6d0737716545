package io.lograft.it.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.directory.InventoryEntry;
import io.lograft.broker.log.directory.InventoryFile;
import io.lograft.client.Consumer;
import io.lograft.client.ConsumerOptions;
import io.lograft.client.Credentials;
import io.lograft.client.Lograft;
import io.lograft.client.LograftOptions;
import io.lograft.client.NewTopic;
import io.lograft.client.OffsetReset;
import io.lograft.client.ProducerRecord;
import io.lograft.client.TransactionalProducer;
import io.lograft.client.queue.NewQueue;
import io.lograft.client.queue.QueueConsumer;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two brokers after one round of short-lived topics, connections, producers, transactions, groups and queues, and after ten
 * rounds. Each round leaves the live state as it was, so the brokers must keep the same objects and files.
 *
 * <p>It compares their objects by class, and the files at the top of their log directories.
 */
@Tag("operations")
@Timeout(600)
@Tag("long")
final class BrokerGrowthTest {
    private static final int GUESTS_PER_ROUND = 4;
    private static final int ROUNDS = 10;

    /** Half of what one entry for each guest adds between the two counts. */
    private static final int GROWTH_MAX = (ROUNDS - 1) * GUESTS_PER_ROUND / 2;

    /**
     * The events, the metrics' history, the usage by client and Netty's pool have limits that this history does not reach. The
     * last ten seconds of health samples may not be complete at the first count.
     */
    private static final Set<String> BOUNDED = Set.of(
            "BrokerHealthHistory$Round",
            "BrokerHealthSample",
            "BrokerHealthSample$OfCommits",
            "BrokerHealthSample$OfDisk",
            "BrokerHealthSample$OfLinks",
            "BrokerHealthSample$OfThreads",
            "DirectoryId",
            "RecentSum$Entry",
            "ChannelOutboundBuffer$Entry",
            "EventLog$Entry",
            "Resource",
            "MetricsTimeSeries$Key",
            "MetricsTimeSeries$Ring",
            "ClientSoftware",
            "ClientTrafficStats",
            "ClientUsageKey",
            "ClientUsageTracker$Client",
            "PerClientMetricSeries$Name",
            "PerClientMetricSeries$Totals");

    private static final Pattern HISTOGRAM_LINE = Pattern.compile("\\d+: +(\\d+) +\\d+ +(\\S+)");

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(2).withKafka().withRest();

    @Test
    void clientsAndTopicsThatCameAndWentLeaveNothing(@TempDir Path root) throws Exception {
        brokers.start(
                root,
                // The journal refers to the files of the logs that it has batches of, until it is full.
                "log.journal.bytes=131072",
                "metadata.log.max.entries.between.snapshots=100",
                "log.cleaner.backoff.ms=500",
                "transactional.id.expiration.ms=15000",
                "offsets.topic.num.partitions=2",
                "transaction.state.log.num.partitions=2",
                "share.coordinator.state.topic.num.partitions=2");
        try (Lograft cluster = Lograft.connect(brokers.bootstrap())) {
            cluster.admin().createTopic(NewTopic.of("lasting"));
            round(cluster, 0);
            Map<String, Long> young = counts();
            for (int round = 1; round < ROUNDS; round++) {
                round(cluster, round);
            }

            // Some entries go only with the next run of a periodic task.
            AtomicReference<Map<String, Long>> grown = new AtomicReference<>();
            Eventually.holds(Duration.ofSeconds(40), () -> "nothing has grown, but these have: " + grown.get(), () -> {
                grown.set(growth(young, counts()));
                return grown.get().isEmpty();
            });
        }
    }

    private void round(Lograft cluster, int round) {
        IntStream.range(0, GUESTS_PER_ROUND)
                .mapToObj(guest -> new FutureTask<>(() -> {
                    visit(cluster, "guest-" + round + "-" + guest, guest);
                    return guest;
                }))
                .peek(Thread::startVirtualThread)
                .toList()
                .forEach(visit -> assertThat(visit).succeedsWithin(Operator.WAIT));
    }

    /** Uses one name for a topic, a client, a transactional id, a group and a queue, and deletes them with the dead letters' topic. */
    private void visit(Lograft cluster, String name, int guest) throws Exception {
        cluster.admin().createTopic(NewTopic.of(name).withPartitions(2));
        try (Lograft client = Lograft.connect(
                LograftOptions.of(brokers.bootstrap()), Credentials.none().withClientId(name))) {
            try (TransactionalProducer producer = client.transactionalProducer(name)) {
                producer.begin();
                producer.send(ProducerRecord.of(name, "from the SDK")).join();
                producer.commit();
            }
            writeWithOtherProtocols(name, 1 + guest % 2);
            try (Consumer consumer = client.consumer(
                    name,
                    ConsumerOptions.builder().offsetReset(OffsetReset.EARLIEST).build())) {
                consumer.subscribe(name);
                Eventually.holds(
                        Operator.WAIT,
                        "the group reads",
                        () -> !consumer.poll(Duration.ofSeconds(1)).isEmpty());
                consumer.commit();
            }
            String queue = name + "-queue";
            client.queues().create(NewQueue.of(queue, name).withSetting("share.auto.offset.reset", "earliest"));
            try (QueueConsumer worker = client.queue(queue)) {
                worker.receive(Operator.WAIT, 1).getFirst().ack().join();
            }
            client.queues().delete(queue);
            client.admin().deleteTopic("dlq." + queue);
        }
        cluster.admin().groups().delete(name);
        cluster.admin().deleteTopic(name);
    }

    private void writeWithOtherProtocols(String topic, int broker) throws Exception {
        Map<String, Object> settings = Map.of("bootstrap.servers", brokers.kafkaAddress(broker), "client.id", topic);
        try (var kafka = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            kafka.send(new org.apache.kafka.clients.producer.ProducerRecord<>(topic, "from Kafka's client"))
                    .get();
        }
        // The broker's own producer remembers thousands of deleted partitions before it forgets them.
        try (HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            HttpRequest request = HttpRequest.newBuilder(
                            URI.create("http://" + brokers.restAddress(broker) + "/topics/lasting/records"))
                    .POST(HttpRequest.BodyPublishers.ofString("over HTTP"))
                    .build();
            assertThat(http.send(request, HttpResponse.BodyHandlers.discarding())
                            .statusCode())
                    .isEqualTo(200);
        }
    }

    /** Counts the instances of each class, the files, and the lines of the checkpoints of each broker. */
    private Map<String, Long> counts() throws IOException {
        Map<String, Long> counts = new TreeMap<>();
        for (int id : brokers.ids()) {
            HISTOGRAM_LINE
                    .matcher(brokers.liveObjects(id))
                    .results()
                    .filter(line -> isCompared(line.group(2)))
                    .forEach(line -> counts.merge(id + ": " + line.group(2), Long.parseLong(line.group(1)), Long::sum));
            try (Stream<Path> entries = Files.list(brokers.logDirectory(id))) {
                List<Path> files = entries.toList();
                counts.put(id + ": entries of the log directory", (long) files.size());
                for (Path file : files.stream().filter(Files::isRegularFile).toList()) {
                    if (file.getFileName().toString().startsWith(InventoryFile.NAME)) {
                        counts.put(id + ": logs in " + file.getFileName(), listedLogCount(file));
                    } else {
                        counts.put(id + ": tens of bytes in " + file.getFileName(), Files.size(file) / 10);
                    }
                }
            }
        }
        return counts;
    }

    /** Counts logs, not bytes, because changes are appended up to 64 KiB. {@code InventoryCostTest} checks that limit. */
    private static long listedLogCount(Path inventory) throws IOException {
        List<InventoryEntry> logs =
                InventoryFile.parse(Files.readAllBytes(inventory)).orElseThrow().entries();
        assertThat(logs).as("the logs in " + inventory).isNotEmpty();
        return logs.size();
    }

    /** The JDK's classes are left out, because the Raft log's cache and the JVM's own tables have them too. */
    private static boolean isCompared(String className) {
        return Stream.of("io.lograft.", "io.grpc.", "io.netty.channel.", "io.micrometer.")
                        .anyMatch(className::startsWith)
                && !BOUNDED.contains(className.substring(className.lastIndexOf('.') + 1));
    }

    private static Map<String, Long> growth(Map<String, Long> young, Map<String, Long> old) {
        Map<String, Long> growth = new TreeMap<>(old);
        growth.replaceAll((name, count) -> count - young.getOrDefault(name, 0L));
        growth.values().removeIf(count -> count < GROWTH_MAX);
        return growth;
    }
}
