package io.lograft.it.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.stub.BlockingClientCall;
import io.lograft.access.AccessRule;
import io.lograft.access.Operation;
import io.lograft.client.Consumer;
import io.lograft.client.ConsumerOptions;
import io.lograft.client.Credentials;
import io.lograft.client.Lograft;
import io.lograft.client.OffsetReset;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.client.queue.NewQueue;
import io.lograft.client.queue.QueueConsumer;
import io.lograft.it.fixtures.Operator;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.AdminServiceGrpc;
import io.lograft.proto.v1.CreateTopicsRequest;
import io.lograft.proto.v1.LogServiceGrpc;
import io.lograft.proto.v1.NewRecord;
import io.lograft.proto.v1.PublishOneRequest;
import io.lograft.proto.v1.WorkAction;
import io.lograft.proto.v1.WorkRequest;
import io.lograft.proto.v1.WorkResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A quota so small that its debt outlasts the test holds the next work back, on any protocol, until it is lifted. */
abstract class QuotaCases {
    private final SecureCluster cluster = SecureClusterTest.cluster();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    @AfterEach
    void endThreads() {
        threads.shutdownNow();
    }

    @Test
    void bytesWrittenByOneProtocolHoldBackAll() throws Exception {
        Path user = cluster.userWithTopic("loud");
        Map<String, Object> settings = cluster.kafkaSettings(user);
        int leader = cluster.admin()
                .admin()
                .describeTopic("loud")
                .partitions()
                .getFirst()
                .leader();
        ManagedChannel simple = SecureCluster.channel(cluster.brokers.address(leader), cluster.certified("loud"));
        limit("--user loud producer_byte_rate=100");
        try (Lograft client = cluster.connect(Credentials.of(user))) {
            OneRecordMain.write(settings, "loud", "x".repeat(100_000));

            waitFor(
                    "--user loud producer_byte_rate",
                    List.of(
                            () -> client.producer()
                                    .send(ProducerRecord.of("loud", "sdk"))
                                    .join(),
                            () -> LogServiceGrpc.newBlockingStub(simple)
                                    .publishOne(PublishOneRequest.newBuilder()
                                            .setTopic("loud")
                                            .setRecord(NewRecord.getDefaultInstance())
                                            .build()),
                            () -> {
                                OneRecordMain.write(settings, "loud", "kafka");
                                return "";
                            }));
        } finally {
            simple.shutdownNow();
        }
    }

    @Test
    void moreRequestsThanTheBrokerCanHoldAreSlowedAndNotRefused() throws Exception {
        cluster.userWithTopic("crowd");
        ManagedChannel channel = SecureCluster.channel(cluster.brokers.address(1), cluster.certified("crowd"));
        PublishOneRequest large = PublishOneRequest.newBuilder()
                .setTopic("crowd")
                .setRecord(NewRecord.newBuilder().setValue(ByteString.copyFrom(new byte[900_000])))
                .build();
        Callable<Object> publish = () -> LogServiceGrpc.newBlockingStub(channel).publishOne(large);
        limit("--user crowd producer_byte_rate=100");
        try {
            publish.call();
            List<Future<Object>> waiting = Collections.nCopies(30, publish).stream()
                    .map(threads::submit)
                    .toList();
            try (Consumer reader = cluster.admin()
                    .consumer(ConsumerOptions.builder()
                            .offsetReset(OffsetReset.EARLIEST)
                            .build())) {
                reader.assign(new TopicPartition("crowd", 0));
                reader.seek(new TopicPartition("crowd", 0), 1);
                assertThat(reader.poll(Operator.WAIT)).as("served on credit").isNotEmpty();
            }
            assertHeldUntilLifted("--user crowd producer_byte_rate", waiting);
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void bytesReadCountForTheirClientIdAlone() throws Exception {
        Path user = cluster.userWithTopic("greedy");
        cluster.admin()
                .producer()
                .send(ProducerRecord.of("greedy", new byte[100_000]))
                .join();
        limit("--user greedy --client-id * consumer_byte_rate=100");
        readBySdk(user, "one");
        readByKafka(user, "two");

        waitFor(
                "--user greedy --client-id * consumer_byte_rate",
                List.of(() -> readByKafka(user, "one"), () -> readBySdk(user, "two")));
    }

    /** Each kind of worker has a queue and a client id of its own, so only its own records use up its quota. */
    @Test
    void workersOfQueuesGetNoMoreRecordsButTheirAcknowledgementsAreConfirmed() throws Exception {
        Path user = cluster.userWithTopic("tasks");
        List.of("sdk", "simple", "kafka")
                .forEach(kind -> cluster.admin().queues().create(NewQueue.of("tasks-" + kind, "tasks")));
        Producer producer = cluster.admin().producer();
        producer.send(ProducerRecord.of("tasks", new byte[100_000])).join();
        limit("--user tasks --client-id * consumer_byte_rate=100");
        ManagedChannel channel = SecureCluster.channel(cluster.brokers.address(1), cluster.certified("tasks"));
        try (Lograft client = cluster.connect(Credentials.of(user).withClientId("sdk"));
                QueueConsumer worker = client.queue("tasks-sdk").subscribe()) {
            assertThat(worker.receive(Operator.WAIT).getFirst().ack()).succeedsWithin(Operator.WAIT);
            BlockingClientCall<WorkRequest, WorkResponse> stream = acknowledgeBySimpleApi(channel);
            workByKafka(user);

            producer.send(ProducerRecord.of("tasks", "next")).join();
            waitFor(
                    "--user tasks --client-id * consumer_byte_rate",
                    List.of(
                            () -> worker.receive(Operator.WAIT).getFirst(),
                            () -> next(stream).getDeliveries(0),
                            () -> workByKafka(user)));
        } finally {
            channel.shutdownNow();
        }
    }

    /** Acknowledges the first record, and returns the stream, which has credit for another. */
    private static BlockingClientCall<WorkRequest, WorkResponse> acknowledgeBySimpleApi(ManagedChannel channel)
            throws Exception {
        BlockingClientCall<WorkRequest, WorkResponse> stream =
                LogServiceGrpc.newBlockingV2Stub(channel).work();
        stream.write(WorkRequest.newBuilder()
                .setStart(WorkRequest.Start.newBuilder().setQueue("tasks-simple"))
                .setCredit(2)
                .build());
        assertThat(next(stream)).isEqualTo(WorkResponse.getDefaultInstance());
        long id = next(stream).getDeliveries(0).getId();
        stream.write(WorkRequest.newBuilder()
                .addSettle(WorkRequest.Settle.newBuilder().setId(id).setAction(WorkAction.WORK_ACTION_ACK))
                .build());
        assertThat(next(stream).getSettledList())
                .containsExactly(WorkResponse.Result.newBuilder().setId(id).build());
        return stream;
    }

    private static WorkResponse next(BlockingClientCall<WorkRequest, WorkResponse> stream) throws Exception {
        return stream.read(Operator.WAIT.toSeconds(), TimeUnit.SECONDS);
    }

    /** A new consumer each time, because one that was told of its debt waits by itself and tests nothing of the broker. */
    private Object workByKafka(Path user) throws IOException {
        Map<String, Object> settings = cluster.kafkaSettings(user);
        settings.putAll(Map.of("client.id", "kafka", "group.id", "tasks-kafka"));
        KafkaShareConsumer<String, String> consumer =
                new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        try {
            consumer.subscribe(List.of("tasks"));
            return consumer.poll(Operator.WAIT).iterator().next();
        } finally {
            consumer.close(Duration.ZERO);
        }
    }

    @Test
    void changesOfMetadataAndRequestTimeAreHeldBackToo() throws Exception {
        cluster.put(AccessRule.allow("busy", Operation.CREATE, "busy-*"));
        ManagedChannel channel = SecureCluster.channel(cluster.brokers.address(1), cluster.certified("busy"));
        CreateTopicsRequest.Builder request = CreateTopicsRequest.newBuilder();
        request.addTopicsBuilder().setName("busy-1").setPartitionCount(2);
        Callable<Object> create =
                () -> AdminServiceGrpc.newBlockingStub(channel).createTopics(request.build());
        try {
            for (String quota : List.of("controller_mutation_rate", "request_percentage")) {
                limit("--user busy " + quota + "=0.000001");
                Future<Object> first = threads.submit(create);
                if (quota.startsWith("controller")) {
                    first.get();
                }
                waitFor("--user busy " + quota, List.of(create));
            }
        } finally {
            channel.shutdownNow();
        }
    }

    private void limit(String quota) {
        cluster.operator.runs("security quota set " + quota);
        cluster.settle();
    }

    private void waitFor(String quota, List<Callable<Object>> work) throws Exception {
        assertHeldUntilLifted(quota, work.stream().map(threads::submit).toList());
    }

    private void assertHeldUntilLifted(String quota, List<Future<Object>> waiting) throws Exception {
        Thread.sleep(Duration.ofSeconds(2));
        assertThat(waiting).noneMatch(Future::isDone);
        cluster.operator.runs("security quota remove " + quota);
        assertThat(waiting).allSatisfy(each -> assertThat(each).succeedsWithin(Operator.WAIT));
    }

    private Object readBySdk(Path user, String clientId) {
        try (Lograft client = cluster.connect(Credentials.of(user).withClientId(clientId))) {
            Consumer consumer = client.consumer(
                    ConsumerOptions.builder().offsetReset(OffsetReset.EARLIEST).build());
            consumer.assign(new TopicPartition("greedy", 0));
            return consumer.poll(Operator.WAIT).iterator().next();
        }
    }

    private Object readByKafka(Path user, String clientId) throws IOException {
        Map<String, Object> settings = cluster.kafkaSettings(user);
        settings.putAll(Map.of("client.id", clientId, "auto.offset.reset", "earliest"));
        KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        try {
            consumer.assign(List.of(new org.apache.kafka.common.TopicPartition("greedy", 0)));
            return consumer.poll(Operator.WAIT).iterator().next();
        } finally {
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        }
    }
}
