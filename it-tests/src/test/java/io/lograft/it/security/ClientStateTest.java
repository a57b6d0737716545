package io.lograft.it.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.app.extension.BrokerExtension;
import io.lograft.broker.report.ClusterFindingsCollector;
import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Prometheus;
import io.lograft.model.Isolation;
import io.lograft.model.TopicPartition;
import io.lograft.options.Extensions;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import io.lograft.record.NamedProducerId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Clients that leave state behind. With {@code -Dlograft.full=true} the trials have the sizes that the manual reports. */
@Tag("security")
@Timeout(600)
@Tag("long")
final class ClientStateTest {
    private static final boolean IS_FULL = Boolean.getBoolean("lograft.full");
    private static final int ROUND = 250;
    private static final int PARTITIONS = 12;

    @RegisterExtension
    final ClusterProcesses broker = new ClusterProcesses(1).withKafka();

    @TempDir
    Path root;

    private void start(String... settings) throws IOException {
        if (IS_FULL) {
            broker.enlarge(1, 512);
        } else {
            broker.configure(1, "max.producer.states=200", "max.group.state.bytes=1048576");
        }
        broker.start(root, settings);

        try (Lograft cluster = Lograft.connect(broker.bootstrap())) {
            cluster.admin().createTopic(NewTopic.of("t").withPartitions(PARTITIONS));
        }
    }

    @Test
    void healthFailsWhileProducersAreRefused() throws Exception {
        broker.configure(1, "max.producer.states=200");
        broker.start(root);
        try (Lograft cluster = Lograft.connect(broker.bootstrap());
                KafkaPipeline scripts = connect()) {
            cluster.admin().createTopic(NewTopic.of("t").withPartitions(PARTITIONS));
            assertThat(new ClusterFindingsCollector(cluster.admin(), BrokerExtension.findingRulesOf(Extensions.all()))
                            .ofCluster()
                            .problems())
                    .isEmpty();
            scripts.ask(
                    newProducers(scripts, 400).stream()
                            .map(id -> produce(id, 0))
                            .toList(),
                    8,
                    ProduceResponseData.class);

            assertThat(new ClusterFindingsCollector(cluster.admin(), BrokerExtension.findingRulesOf(Extensions.all()))
                            .ofCluster()
                            .sentences())
                    .anyMatch(finding -> finding.startsWith("new producers are refused by broker 1"));
        }
    }

    @Test
    void shortLivedProducersAreSlowedDownAndASteadyOneGetsNoDuplicate() throws Exception {
        start("producer.id.expiration.min.ms=" + (IS_FULL ? 10_000 : 5_000));
        long before = broker.liveHeapBytes(1);
        int written = 0;
        int refused = 0;
        int sequence = 0;
        long steady;
        long offset;
        try (KafkaPipeline scripts = connect();
                KafkaPipeline service = connect()) {
            steady = newProducers(service, 1).getFirst();
            offset = write(service, steady, sequence);
            while (written < (IS_FULL ? 2_000_000 : 300)) {
                List<ProduceRequestData> requests = newProducers(scripts, ROUND).stream()
                        .map(id -> produce(id, 0))
                        .toList();
                for (ProduceResponseData response : scripts.ask(requests, 8, ProduceResponseData.class)) {
                    if (only(response).errorCode() == 0) {
                        written++;
                    } else {
                        assertThat(only(response).errorMessage()).contains("(limit max.producer.states)");
                        refused++;
                    }
                }
                assertThat(write(service, steady, sequence)).as("a retry").isEqualTo(offset);
                offset = write(service, steady, ++sequence);
            }
        }
        report(written + " producers, " + refused + " refused", metric("lograft_producer_states"), before);
        assertThat(metric("lograft_producer_states")).isLessThan(metric("lograft_producer_states_limit") * 5 / 4);
        if (!IS_FULL) {
            assertThat(broker.said(1)).contains("no new producer of address 127.0.0.1 (client id 'script')");
        }

        broker.kill(broker.ids());
        broker.restart(broker.ids());
        report("after a crash", metric("lograft_producer_states"), before);
        try (Lograft cluster = Lograft.connect(broker.bootstrap())) {
            List<TopicPartition> all = IntStream.range(0, PARTITIONS)
                    .mapToObj(p -> new TopicPartition("t", p))
                    .toList();
            assertThat(cluster.admin().endOffsets(all, Isolation.UNCOMMITTED).values().stream()
                            .mapToLong(end -> end)
                            .sum())
                    .isEqualTo(written + sequence + 1L);
        }
    }

    @Test
    void abandonedGroupsFillOnlyTheirBudget() throws Exception {
        start("offsets.topic.num.partitions=4");
        try (KafkaPipeline client = connect()) {
            awaitCoordinators(client);
            long before = broker.liveHeapBytes(1);
            int accepted = 0;
            for (int first = ROUND; first < (IS_FULL ? 200_000 : 1_000); first += ROUND) {
                accepted += commit(client, first);
            }
            report("groups with 12 offsets", accepted, before);
            assertThat(commit(client, 0)).as("commits of known groups").isEqualTo(ROUND);
            assertThat(metric("lograft_coordinated_groups_bytes"))
                    .isLessThan(metric("lograft_coordinated_groups_limit_bytes") + 20_000);
            assertThat(broker.said(1)).contains("(limit max.group.state.bytes)");
        }
    }

    @Test
    void newNamesAreRefusedAndKnownOnesStay() throws Exception {
        start();
        try (KafkaPipeline client = connect()) {
            long known = NamedProducerId.of("known");
            long offset = write(client, known, 1);
            assertThat(flood(
                            client,
                            "names",
                            IS_FULL ? 300_000 : 500,
                            8,
                            number -> produce(NamedProducerId.of("name-" + number), 1),
                            ProduceResponseData.class,
                            answer -> only(answer).errorCode()))
                    .containsOnlyKeys(Errors.NONE, Errors.NOT_ENOUGH_REPLICAS);
            assertThat(write(client, known, 1)).as("a retry").isEqualTo(offset);
        }
    }

    @Test
    void membersFillOnlyTheBudgetOfGroups() throws Exception {
        start("offsets.topic.num.partitions=4", "group.consumer.session.timeout.ms=600000");
        try (KafkaPipeline client = connect()) {
            awaitCoordinators(client);
            Map<Errors, Integer> answers = flood(
                    client,
                    "members",
                    IS_FULL ? 100_000 : 1_000,
                    1,
                    number -> new ConsumerGroupHeartbeatRequestData()
                            .setGroupId("fleet-" + number / 4)
                            .setMemberId("member-" + number)
                            .setRebalanceTimeoutMs(600_000)
                            .setSubscribedTopicNames(List.of("t"))
                            .setTopicPartitions(List.of()),
                    ConsumerGroupHeartbeatResponseData.class,
                    ConsumerGroupHeartbeatResponseData::errorCode);

            assertThat(answers).containsKey(Errors.NONE);
            assertThat(metric("lograft_coordinated_groups_bytes"))
                    .isLessThan(2 * metric("lograft_coordinated_groups_limit_bytes"));
            assertThat(broker.said(1)).contains("(limit max.group.state.bytes)");
        }
    }

    @Test
    void offsetsOfKnownGroupsFillOnlyTwiceTheBudget() throws Exception {
        start("offsets.topic.num.partitions=4");
        try (KafkaPipeline client = connect();
                Lograft cluster = Lograft.connect(broker.bootstrap())) {
            awaitCoordinators(client);
            int partitions = IS_FULL ? 240 : 8;
            cluster.admin().createTopic(NewTopic.of("wide").withPartitions(partitions));
            flood(
                    client,
                    "offsets with 4 KB of metadata",
                    partitions * ROUND,
                    7,
                    number -> new OffsetCommitRequestData()
                            .setGroupId("group-" + number % ROUND)
                            .setTopics(List.of(new OffsetCommitRequestData.OffsetCommitRequestTopic()
                                    .setName("wide")
                                    .setPartitions(List.of(new OffsetCommitRequestData.OffsetCommitRequestPartition()
                                            .setPartitionIndex(number / ROUND)
                                            .setCommittedMetadata("m".repeat(4_000)))))),
                    OffsetCommitResponseData.class,
                    answer -> answer.topics().getFirst().partitions().getFirst().errorCode());

            long limit = metric("lograft_coordinated_groups_limit_bytes");
            assertThat(metric("lograft_coordinated_groups_bytes")).isBetween(limit, 2 * limit + 40_000);
            assertThat(commit(client, 0)).as("commits of known offsets").isEqualTo(ROUND);
        }
    }

    @Test
    void transactionalIdsFillOnlyTheShareOfTheirPartition() throws Exception {
        int partitions = IS_FULL ? 16 : 64;
        start("transaction.state.log.num.partitions=" + partitions);
        // "Aa" and "BB" have the same hash code, so all ids have one coordinator.
        IntFunction<ApiMessage> init = number -> new InitProducerIdRequestData()
                .setTransactionTimeoutMs(60_000)
                .setTransactionalId(Integer.toBinaryString(number | (1 << 20))
                        .replace("0", "Aa")
                        .replace("1", "BB"));
        try (KafkaPipeline client = connect()) {
            Eventually.holds(Operator.WAIT, "the coordinator serves", () -> {
                client.ask(
                        List.of(new FindCoordinatorRequestData()
                                .setKeyType((byte) 1)
                                .setKey("any")),
                        1,
                        ApiMessage.class);
                return client.ask(List.of(init.apply(0)), 1, InitProducerIdResponseData.class)
                                .getFirst()
                                .errorCode()
                        == 0;
            });
            assertThat(flood(
                            client,
                            "transactional ids",
                            IS_FULL ? 60_000 : 5_000,
                            1,
                            init,
                            InitProducerIdResponseData.class,
                            InitProducerIdResponseData::errorCode))
                    .containsKeys(Errors.NONE, Errors.INVALID_REQUEST);
        }
    }

    @Test
    void aConnectionKeepsOneFetchSessionAndFewShareSessions() throws Exception {
        start();
        try (KafkaPipeline client = connect()) {
            int count = IS_FULL ? 100_000 : 500;
            int first = client.ask(List.of(new FetchRequestData().setSessionEpoch(0)), 12, FetchResponseData.class)
                    .getFirst()
                    .sessionId();
            flood(
                    client,
                    "fetch sessions",
                    count,
                    12,
                    number -> new FetchRequestData().setSessionEpoch(0),
                    FetchResponseData.class,
                    FetchResponseData::errorCode);
            assertThat(first).isPositive();
            assertThat(client.ask(
                                    List.of(new FetchRequestData()
                                            .setSessionId(first)
                                            .setSessionEpoch(1)),
                                    12,
                                    FetchResponseData.class)
                            .getFirst()
                            .errorCode())
                    .isEqualTo(Errors.FETCH_SESSION_ID_NOT_FOUND.code());

            assertThat(flood(
                            client,
                            "share sessions",
                            count,
                            1,
                            number -> new ShareFetchRequestData()
                                    .setGroupId("queue")
                                    .setMemberId(new Uuid(1, number).toString())
                                    .setMaxRecords(1)
                                    .setBatchSize(1),
                            ShareFetchResponseData.class,
                            ShareFetchResponseData::errorCode))
                    .containsOnlyKeys(Errors.NONE, Errors.SHARE_SESSION_LIMIT_REACHED);
        }
    }

    @Test
    void clientIdsMakeFewLabels() throws Exception {
        start();
        for (int first = 0; first < (IS_FULL ? 100_000 : 1_500); first += 10) {
            try (KafkaPipeline client = connect()) {
                for (int number = first; number < first + 10; number++) {
                    client.askAs("client-" + number, List.of(new MetadataRequestData()), 9, ApiMessage.class);
                }
            }
        }
        Eventually.holds(Operator.WAIT, "the broker has sampled its clients", () -> clientSeriesCount() > 0);
        assertThat(clientSeriesCount()).isLessThanOrEqualTo(101);
    }

    private long clientSeriesCount() throws Exception {
        return Prometheus.get("http://" + broker.httpAddress(1) + "/metrics")
                .lines()
                .filter(line -> line.startsWith("lograft_client_requests"))
                .count();
    }

    /** Sends so many requests, and counts their answers. */
    private <R> Map<Errors, Integer> flood(
            KafkaPipeline client,
            String what,
            int count,
            int version,
            IntFunction<ApiMessage> request,
            Class<R> type,
            Function<R, Short> code)
            throws IOException {
        long before = broker.liveHeapBytes(1);
        Map<Errors, Integer> answers = new EnumMap<>(Errors.class);
        for (int first = 0; first < count; first += ROUND) {
            for (R answer : client.ask(round(first, request), version, type)) {
                answers.merge(Errors.forCode(code.apply(answer)), 1, Integer::sum);
            }
        }
        report(what + " " + answers, answers.getOrDefault(Errors.NONE, 0), before);
        return answers;
    }

    private static void awaitCoordinators(KafkaPipeline client) throws Exception {
        Eventually.holds(Operator.WAIT, "the coordinators serve", () -> {
            client.ask(List.of(new FindCoordinatorRequestData().setKey("any")), 1, ApiMessage.class);
            return commit(client, 0) == ROUND;
        });
    }

    private KafkaPipeline connect() throws IOException {
        return new KafkaPipeline(broker.grpcPort(1) + 3);
    }

    private static List<ApiMessage> round(int first, IntFunction<ApiMessage> request) {
        return IntStream.range(first, first + ROUND).mapToObj(request).toList();
    }

    /** Commits for a round of groups, and counts those that were accepted. */
    private static int commit(KafkaPipeline client, int first) throws IOException {
        var topic = new OffsetCommitRequestData.OffsetCommitRequestTopic().setName("t");
        IntStream.range(0, PARTITIONS)
                .forEach(p -> topic.partitions()
                        .add(new OffsetCommitRequestData.OffsetCommitRequestPartition().setPartitionIndex(p)));
        var requests = round(
                first,
                number -> new OffsetCommitRequestData()
                        .setGroupId("group-" + number)
                        .setTopics(List.of(topic)));
        return (int) client.ask(requests, 7, OffsetCommitResponseData.class).stream()
                .filter(answer ->
                        answer.topics().getFirst().partitions().getFirst().errorCode() == 0)
                .count();
    }

    private static List<Long> newProducers(KafkaPipeline client, int count) throws IOException {
        return client
                .ask(
                        Collections.nCopies(count, new InitProducerIdRequestData().setTransactionalId(null)),
                        1,
                        InitProducerIdResponseData.class)
                .stream()
                .filter(answer -> answer.errorCode() == 0)
                .map(InitProducerIdResponseData::producerId)
                .toList();
    }

    private static long write(KafkaPipeline client, long id, int sequence) throws IOException {
        var answer = only(client.ask(List.of(produce(id, sequence)), 8, ProduceResponseData.class)
                .getFirst());
        assertThat(answer.errorCode()).as(answer::errorMessage).isZero();
        return answer.baseOffset();
    }

    private static ProduceRequestData produce(long id, int sequence) {
        BatchBuilder batch = new BatchBuilder(100);
        batch.append(System.currentTimeMillis(), null, new byte[1]);
        byte[] bytes = batch.build(BatchOptions.idempotent(Compression.NONE, id, (short) 0, sequence));
        var partition = new ProduceRequestData.PartitionProduceData()
                .setIndex(Math.floorMod(id, PARTITIONS))
                .setRecords(MemoryRecords.readableRecords(ByteBuffer.wrap(bytes)));
        ProduceRequestData request =
                new ProduceRequestData().setAcks((short) -1).setTimeoutMs(30_000);
        request.topicData()
                .add(new ProduceRequestData.TopicProduceData().setName("t").setPartitionData(List.of(partition)));
        return request;
    }

    private static ProduceResponseData.PartitionProduceResponse only(ProduceResponseData response) {
        return response.responses().iterator().next().partitionResponses().getFirst();
    }

    private long metric(String name) throws IOException {
        return (long) Prometheus.value(Prometheus.get("http://" + broker.httpAddress(1) + "/metrics"), name + " ");
    }

    private void report(String what, long count, long heapBefore) throws IOException {
        long heap = broker.liveHeapBytes(1);
        System.out.printf(
                "%s: %d kept, heap %d MiB, %d bytes each%n",
                what, count, heap >> 20, (heap - heapBefore) / Math.max(1, count));
    }
}
