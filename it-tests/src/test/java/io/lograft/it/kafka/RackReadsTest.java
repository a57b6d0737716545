package io.lograft.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Prometheus;
import io.lograft.it.fixtures.RawCalls;
import io.lograft.it.fixtures.ReplicatedTopics;
import io.lograft.proto.v1.FetchOneRequest;
import io.lograft.proto.v1.LogServiceGrpc;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Three brokers in three racks. Each client has a topic of its own, so the brokers' metrics show where it reads. */
@Tag("kafka")
@Tag("long")
class RackReadsTest {
    private static final int HOME = 1;
    private static final String RACK = rack(HOME);
    private static final int VALUE_BYTES = 1_000;
    private static final int ROUND_RECORDS = 300;

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(3).withKafka();

    private final Operator operator = new Operator(brokers);
    private final List<RackReader> readers = new ArrayList<>();

    @TempDir
    Path directory;

    @Test
    void clientsReadInTheirRackAndSkipNothingWhileBrokersDie() throws Exception {
        start();
        try (Lograft cluster = Lograft.connect(brokers.bootstrap());
                Producer producer = cluster.producer()) {
            readers.add(RackReader.sdk(cluster, create(cluster, "sdk"), RACK));
            readers.add(RackReader.java(brokers.kafkaBootstrap(), create(cluster, "java"), RACK));
            if (ExampleClients.isBuilt("kcat")) {
                readers.add(RackReader.kcat(brokers.kafkaBootstrap(), create(cluster, "kcat"), RACK));
            }
            assertReadAtHome(cluster, producer);
            assertThat(metric(HOME, "lograft_follower_fetched_bytes")).isPositive();
            commandAndSimpleApiReadAtHome(cluster, producer);

            // First the broker that the clients read from, then one that leads some of their partitions.
            for (int victim : List.of(HOME, 2)) {
                CompletableFuture<?> written = write(producer, topics());
                brokers.kill(List.of(victim));
                written.join();
                write(producer, topics()).join();
                // librdkafka 2.0 waits up to five minutes for a follower that is down. It continues after the restart.
                readers.stream()
                        .filter(reader -> victim != HOME || !reader.topic().equals("kcat"))
                        .forEach(reader -> reader.awaitEnd(cluster));
                brokers.restart(List.of(victim));
                writeAndRead(cluster, producer);
                operator.awaitsHealth();
            }
            assertReadAtHome(cluster, producer);
        } finally {
            readers.forEach(RackReader::close);
        }
    }

    private void start() throws IOException {
        brokers.ids().forEach(id -> brokers.configure(id, "broker.rack=" + rack(id)));
        brokers.start(directory, "auto.leader.rebalance.enable=false");
        brokers.ids().forEach(id -> operator.sees("broker list", "rack " + rack(id)));
    }

    private static String rack(int id) {
        return "zone-" + id;
    }

    private static String create(Lograft cluster, String topic) {
        ReplicatedTopics.create(
                cluster.admin(),
                NewTopic.of(topic).withPartitions(RackReader.PARTITIONS).withReplication(3));
        return topic;
    }

    private List<String> topics() {
        return readers.stream().map(RackReader::topic).toList();
    }

    private static CompletableFuture<?> write(Producer producer, List<String> topics) {
        List<CompletableFuture<?>> sent = new ArrayList<>();
        for (int i = 0; i < ROUND_RECORDS; i++) {
            for (String topic : topics) {
                sent.add(producer.send(ProducerRecord.of(topic, i + "x".repeat(VALUE_BYTES))
                        .withPartition(i % RackReader.PARTITIONS)));
            }
        }
        return CompletableFuture.allOf(sent.toArray(CompletableFuture<?>[]::new));
    }

    private void writeAndRead(Lograft cluster, Producer producer) {
        write(producer, topics()).join();
        readers.forEach(reader -> reader.awaitEnd(cluster));
    }

    /** Repeats the measurement if it fails, as a busy machine may take a healthy follower out of the ISR for a moment. */
    private void assertReadAtHome(Lograft cluster, Producer producer) {
        assertShares(topics(), 5, () -> writeAndRead(cluster, producer));
    }

    private void commandAndSimpleApiReadAtHome(Lograft cluster, Producer producer) {
        List<String> topics = List.of(create(cluster, "command"), create(cluster, "simple"));
        write(producer, topics).join();
        try (RawCalls calls = new RawCalls(brokers.address(HOME))) {
            assertShares(topics, 1, () -> {
                assertThat(operator.runs("consume command --until-end --rack " + RACK))
                        .hasLineCount(ROUND_RECORDS);
                for (int partition = 0; partition < RackReader.PARTITIONS; partition++) {
                    FetchOneRequest request = FetchOneRequest.newBuilder()
                            .setTopic("simple")
                            .setPartition(partition)
                            .build();
                    assertThat(LogServiceGrpc.newBlockingStub(calls.channel())
                                    .fetchOne(request)
                                    .getRecordsList())
                            .isNotEmpty();
                }
            });
        }
    }

    private void assertShares(List<String> topics, int rounds, Runnable reading) {
        Map<String, Double> shares = new HashMap<>();
        Eventually.holds(Operator.WAIT, () -> "95 % of the bytes come from the own rack: " + shares, () -> {
            Map<String, Fetched> before = new HashMap<>();
            for (String topic : topics) {
                before.put(topic, fetched(topic));
            }
            for (int round = 0; round < rounds; round++) {
                reading.run();
            }
            for (String topic : topics) {
                shares.put(topic, homeShare(topic, before.get(topic), (long) rounds * ROUND_RECORDS * VALUE_BYTES));
            }
            return shares.values().stream().allMatch(share -> share >= 0.95);
        });
        System.out.println("Share of the bytes from the own rack: " + shares);
    }

    /** A topic's counters are updated once a second, so this waits until they show what was read. */
    private double homeShare(String topic, Fetched before, long bytesRead) throws IOException {
        Eventually.holds(
                Operator.WAIT,
                "the reads of " + topic + " are counted",
                () -> fetched(topic).all() - before.all() >= bytesRead);
        Fetched now = fetched(topic);
        return (now.atHome() - before.atHome()) / (now.all() - before.all());
    }

    private record Fetched(double atHome, double all) {}

    private Fetched fetched(String topic) throws IOException {
        String name = "lograft_topic_fetched_bytes\\w*\\{topic=\"" + topic + "\"";
        double atHome = metric(HOME, name);
        return new Fetched(atHome, atHome + metric(2, name) + metric(3, name));
    }

    private double metric(int id, String nameExpression) throws IOException {
        String text = Prometheus.get("http://" + brokers.httpAddress(id) + "/metrics?detail=topic");
        Matcher line =
                Pattern.compile("(?m)^" + nameExpression + "\\S* (\\S+)$").matcher(text);
        if (!line.find()) {
            throw new IOException("broker " + id + " has no metric " + nameExpression);
        }
        return Double.parseDouble(line.group(1));
    }
}
