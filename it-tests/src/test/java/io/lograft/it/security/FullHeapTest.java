package io.lograft.it.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Prometheus;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import io.lograft.record.NamedProducerId;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * One broker with 256 MiB of heap and the default limits. Clients add groups, producers, transactional ids and
 * unfinished requests until it takes no more of each. The single limits for these add up to more than the heap.
 */
@Tag("operations")
@Timeout(300)
final class FullHeapTest {
    private static final int PARTITIONS = 32;
    private static final int GROUPS = 600;
    private static final int ROUND = 50;

    @RegisterExtension
    final ClusterProcesses broker = new ClusterProcesses(1).withKafka();

    private final List<Socket> unfinished = new ArrayList<>();

    @AfterEach
    void disconnect() throws IOException {
        for (Socket socket : unfinished) {
            socket.close();
        }
    }

    @Test
    void aBrokerWhoseLimitsAreAllFullStillServesItsClients(@TempDir Path root) throws Exception {
        broker.start(root, "offsets.topic.num.partitions=2", "transaction.state.log.num.partitions=2");
        try (Lograft cluster = Lograft.connect(broker.bootstrap())) {
            cluster.admin().createTopic(NewTopic.of("t").withPartitions(PARTITIONS));
        }
        try (KafkaPipeline client = new KafkaPipeline(kafkaPort())) {
            Eventually.holds(Operator.WAIT, "the coordinators serve", () -> {
                for (byte type = 0; type < 2; type++) {
                    var find = new FindCoordinatorRequestData().setKeyType(type).setKey("any");
                    client.ask(List.of(find), 1, ApiMessage.class);
                }
                return commit(client, 0, "") == ROUND * PARTITIONS && initTransactions(client, 0) == ROUND;
            });
            for (int first = 0; first < GROUPS; first += ROUND) {
                assertThat(commit(client, first, "")).isEqualTo(ROUND * PARTITIONS);
            }

            assertThat(fill(first -> commit(client, first, "m".repeat(4_000))))
                    .as("offsets with 4 KB of metadata")
                    .isGreaterThan(10_000);
            assertThat(fill(first -> produce(client, first, 1))).as("producers").isGreaterThan(100_000);
            assertThat(fill(first -> initTransactions(client, first)))
                    .as("transactional ids of 30 KB")
                    .isGreaterThan(1_000);
        }
        leaveRequestsUnfinished();

        long liveBytes = broker.liveHeapBytes(1);
        long countedBytes = (long) metricSum("lograft_heap_budget_bytes{");
        System.out.printf("live heap %d MiB, of which %d are counted%n", liveBytes >> 20, countedBytes >> 20);
        assertThat(countedBytes).isLessThan((long) metric("lograft_heap_budget_limit_bytes"));
        assertThat(liveBytes - countedBytes).as("the broker's own part").isLessThan(32L << 20);
        try (KafkaPipeline client = new KafkaPipeline(kafkaPort())) {
            assertThat(commit(client, 0, "")).as("commits of known groups").isEqualTo(ROUND * PARTITIONS);
            assertThat(produce(client, 0, 2)).as("batches of known producers").isEqualTo(ROUND * PARTITIONS);
            assertThat(initTransactions(client, 0)).as("known ids").isEqualTo(ROUND);
        }
        assertThat(metric("lograft_limit_refusals_total{limit=\"heap\"}")).isPositive();
        assertThat(broker.areReady()).isTrue();
    }

    /** Sends one round of requests, and returns how many items the broker accepted. */
    private interface Round {
        long send(int first) throws IOException;
    }

    /** Sends rounds until the broker refuses a whole one, and returns how many items it accepted. */
    private static long fill(Round round) throws IOException {
        long total = 0;
        for (int first = 0; ; first += ROUND) {
            long accepted = round.send(first);
            if (accepted == 0) {
                return total;
            }
            total += accepted;
        }
    }

    private static long commit(KafkaPipeline client, int first, String metadata) throws IOException {
        var topic = new OffsetCommitRequestData.OffsetCommitRequestTopic().setName("t");
        for (int partition = 0; partition < PARTITIONS; partition++) {
            topic.partitions()
                    .add(new OffsetCommitRequestData.OffsetCommitRequestPartition()
                            .setPartitionIndex(partition)
                            .setCommittedMetadata(metadata));
        }
        var requests = IntStream.range(first, first + ROUND)
                .mapToObj(number -> new OffsetCommitRequestData()
                        .setGroupId("group-" + number)
                        .setTopics(List.of(topic)))
                .toList();
        return client.ask(requests, 7, OffsetCommitResponseData.class).stream()
                .flatMap(response -> response.topics().getFirst().partitions().stream())
                .filter(partition -> partition.errorCode() == 0)
                .count();
    }

    private static long produce(KafkaPipeline client, int first, int sequence) throws IOException {
        var requests = IntStream.range(first, first + ROUND)
                .mapToObj(number -> toEachPartition(NamedProducerId.of("name-" + number), sequence))
                .toList();
        return client.ask(requests, 8, ProduceResponseData.class).stream()
                .flatMap(response -> response.responses().iterator().next().partitionResponses().stream())
                .filter(partition -> partition.errorCode() == 0)
                .count();
    }

    private static ProduceRequestData toEachPartition(long producerId, int sequence) {
        BatchBuilder batch = new BatchBuilder(100);
        batch.append(System.currentTimeMillis(), null, new byte[1]);
        byte[] bytes = batch.build(BatchOptions.idempotent(Compression.NONE, producerId, (short) 0, sequence));
        var topic = new ProduceRequestData.TopicProduceData().setName("t");
        for (int partition = 0; partition < PARTITIONS; partition++) {
            topic.partitionData()
                    .add(new ProduceRequestData.PartitionProduceData()
                            .setIndex(partition)
                            .setRecords(MemoryRecords.readableRecords(ByteBuffer.wrap(bytes))));
        }
        ProduceRequestData request = new ProduceRequestData().setAcks((short) 1).setTimeoutMs(30_000);
        request.topicData().add(topic);
        return request;
    }

    private static long initTransactions(KafkaPipeline client, int first) throws IOException {
        var requests = IntStream.range(first, first + ROUND)
                .mapToObj(number -> new InitProducerIdRequestData()
                        .setTransactionTimeoutMs(60_000)
                        .setTransactionalId(number + "x".repeat(30_000)))
                .toList();
        return client.ask(requests, 1, InitProducerIdResponseData.class).stream()
                .filter(response -> response.errorCode() == 0)
                .count();
    }

    /** Sends all but the last byte of more large requests than the broker has memory for. */
    private void leaveRequestsUnfinished() throws Exception {
        List<FutureTask<Void>> sends = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            Socket socket = new Socket(InetAddress.getLoopbackAddress(), kafkaPort());
            unfinished.add(socket);
            FutureTask<Void> send = new FutureTask<>(() -> {
                DataOutputStream out = new DataOutputStream(socket.getOutputStream());
                out.writeInt(16 << 20);
                out.write(new byte[(16 << 20) - 1]);
                return null;
            });
            sends.add(send);
            Thread.startVirtualThread(send);
        }
        Eventually.holds(
                Operator.WAIT, "the broker has read one", () -> sends.stream().anyMatch(FutureTask::isDone));
    }

    private int kafkaPort() {
        return broker.grpcPort(1) + 3;
    }

    private double metricSum(String prefix) throws IOException {
        return Prometheus.get("http://" + broker.httpAddress(1) + "/metrics")
                .lines()
                .filter(line -> line.startsWith(prefix))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }

    private double metric(String name) throws IOException {
        return Prometheus.value(Prometheus.get("http://" + broker.httpAddress(1) + "/metrics"), name + " ");
    }
}
