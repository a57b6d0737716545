package io.lograft.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.EndTxnRequest;
import org.apache.kafka.common.requests.EndTxnResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Transactions by Kafka's Java clients, on one broker that all tests share. */
@Tag("kafka")
class KafkaTransactionsTest {
    private static final Duration POLL = Duration.ofMillis(50);
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final ClusterProcesses BROKER = new ClusterProcesses(1).withKafka();

    private static Admin admin;

    @RegisterExtension
    final AfterEachCallback outputOfAFailure = test -> test.getExecutionException()
            .ifPresent(failure -> System.out.println("The broker said:\n" + BROKER.tail(1)));

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        BROKER.start(
                directory,
                "transaction.state.log.num.partitions=2",
                "offsets.topic.num.partitions=2",
                "group.initial.rebalance.delay.ms=0");
        admin = Admin.create(settings(Map.of()));
    }

    @AfterAll
    static void stop() {
        try {
            if (admin != null) {
                admin.close(Duration.ZERO);
            }
        } finally {
            BROKER.end();
        }
    }

    @Test
    void readersOfCommittedRecordsSeeEachTransactionWholeOrNotAtAll() throws Exception {
        TopicPartition debits = create("debits");
        TopicPartition credits = create("credits");
        try (KafkaProducer<String, String> producer = producer("transfers");
                KafkaConsumer<String, String> reader = consumer(Map.of("isolation.level", "read_committed"))) {
            begin(producer, "first", debits, credits);
            assertThat(reader.endOffsets(List.of(debits, credits)).values()).containsOnly(0L);
            producer.commitTransaction();
            begin(producer, "aborted", debits, credits);
            producer.abortTransaction();
            begin(producer, "last", debits, credits);
            producer.commitTransaction();
        }

        assertThat(read(debits, "read_committed", 6)).containsExactly("first", "last");
        assertThat(read(credits, "read_committed", 6)).containsExactly("first", "last");
        assertThat(read(credits, "read_uncommitted", 6)).containsExactly("first", "aborted", "last");
    }

    @Test
    void theOffsetsOfAMemberCountWhenTheirTransactionCommits() throws Exception {
        TopicPartition input = create("input");
        try (KafkaProducer<String, String> producer = producer("stage");
                KafkaConsumer<String, String> member =
                        consumer(Map.of("group.id", "stage", "enable.auto.commit", "false"));
                KafkaConsumer<String, String> successor =
                        consumer(Map.of("group.id", "stage", "enable.auto.commit", "false"))) {
            member.subscribe(List.of(input.topic()));
            Eventually.holds(
                    LONG,
                    () -> "the member has joined",
                    () -> member.poll(POLL).isEmpty() && !member.assignment().isEmpty());
            producer.beginTransaction();
            producer.sendOffsetsToTransaction(Map.of(input, new OffsetAndMetadata(1)), member.groupMetadata());
            assertThatThrownBy(() -> successor.committed(Set.of(input), Duration.ofSeconds(1)))
                    .isInstanceOf(TimeoutException.class);
            producer.commitTransaction();
            assertThat(stableOffset("stage", input)).isEqualTo(1);

            producer.beginTransaction();
            producer.sendOffsetsToTransaction(Map.of(input, new OffsetAndMetadata(2)), member.groupMetadata());
            producer.abortTransaction();
            assertThat(stableOffset("stage", input)).isEqualTo(1);
        }
    }

    @Test
    void aNewProducerFencesTheOldOneAndAbortsItsTransaction() throws Exception {
        TopicPartition partition = create("fenced");
        try (KafkaProducer<String, String> zombie = producer("worker")) {
            begin(zombie, "zombie", partition);
            try (KafkaProducer<String, String> successor = producer("worker")) {
                assertThatThrownBy(zombie::commitTransaction).isInstanceOf(ProducerFencedException.class);
                begin(successor, "successor", partition);
                successor.commitTransaction();

                begin(successor, "fenced by an admin client", partition);
                admin.fenceProducers(List.of("worker")).all().get();
                assertThatThrownBy(successor::commitTransaction).isInstanceOf(ProducerFencedException.class);
            }
        }

        assertThat(read(partition, "read_committed", 6)).containsExactly("successor");
    }

    /** Flink restores only the producer id and the epoch, so it ends a transaction of flow V2 in an older version. */
    @Test
    void aTransactionCanBeCommittedFromANewConnectionAndAgain() throws Exception {
        TopicPartition partition = create("checkpoints");
        KafkaProducer<String, String> producer = producer("flink-0-1");
        try {
            begin(producer, "checkpointed", partition);
            TransactionDescription open = describe("flink-0-1");
            assertThat(open.producerEpoch()).isZero();

            assertThat(commit("flink-0-1", open, 4)).isEqualTo(Errors.NONE);
            assertThat(commit("flink-0-1", open, 4)).isEqualTo(Errors.NONE);
            assertThat(commit("flink-0-1", open, 5)).isEqualTo(Errors.NONE);
        } finally {
            producer.close(Duration.ZERO);
        }

        assertThat(read(partition, "read_committed", 2)).containsExactly("checkpointed");
    }

    @Test
    void anOperatorFindsAnOpenTransactionAndAbortsIt() throws Exception {
        TopicPartition partition = create("stuck");
        try (KafkaProducer<String, String> producer = producer("sleeper")) {
            begin(producer, "open", partition);
            ProducerState open = admin.describeProducers(List.of(partition))
                    .partitionResult(partition)
                    .get()
                    .activeProducers()
                    .getFirst();
            ListTransactionsOptions filter = new ListTransactionsOptions()
                    .filterProducerIds(List.of(open.producerId()))
                    .filterStates(List.of(TransactionState.ONGOING));

            assertThat(open.currentTransactionStartOffset()).hasValue(0);
            assertThat(admin.listTransactions(filter).all().get())
                    .extracting(TransactionListing::transactionalId)
                    .containsExactly("sleeper");
            assertThat(describe("sleeper").topicPartitions()).containsExactly(partition);

            admin.abortTransaction(
                            new AbortTransactionSpec(partition, open.producerId(), (short) open.producerEpoch(), 0))
                    .all()
                    .get();
            assertThat(admin.listTransactions(filter).all().get()).isEmpty();
            producer.abortTransaction();
            begin(producer, "next", partition);
            producer.commitTransaction();
        }

        assertThat(read(partition, "read_committed", 4)).containsExactly("next");
    }

    private static Errors commit(String id, TransactionDescription open, int version) throws Exception {
        EndTxnRequestData commit = new EndTxnRequestData()
                .setTransactionalId(id)
                .setProducerId(open.producerId())
                .setProducerEpoch((short) open.producerEpoch())
                .setCommitted(true);
        RequestHeader header = new RequestHeader(ApiKeys.END_TXN, (short) version, "flink", 1);
        ByteBuffer request =
                new EndTxnRequest.Builder(commit, true).build((short) version).serializeWithHeader(header);
        Node broker = admin.describeCluster().nodes().get().iterator().next();
        return ((EndTxnResponse) AbstractResponse.parseResponse(exchange(broker, request), header)).error();
    }

    private static ByteBuffer exchange(Node broker, ByteBuffer request) throws IOException {
        try (Socket socket = new Socket(broker.host(), broker.port())) {
            socket.setSoTimeout((int) LONG.toMillis());
            socket.getOutputStream()
                    .write(ByteBuffer.allocate(Integer.BYTES + request.remaining())
                            .putInt(request.remaining())
                            .put(request)
                            .array());
            DataInputStream in = new DataInputStream(socket.getInputStream());
            return ByteBuffer.wrap(in.readNBytes(in.readInt()));
        }
    }

    private static TransactionDescription describe(String id) throws Exception {
        return admin.describeTransactions(List.of(id)).description(id).get();
    }

    private static long stableOffset(String group, TopicPartition partition) throws Exception {
        // The admin client leaves out an offset that is still pending, instead of asking again.
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        Eventually.holds(LONG, () -> "the offset is stable", () -> {
            offsets.putAll(
                    admin.listConsumerGroupOffsets(group, new ListConsumerGroupOffsetsOptions().requireStable(true))
                            .partitionsToOffsetAndMetadata()
                            .get());
            return offsets.get(partition) != null;
        });
        return offsets.get(partition).offset();
    }

    private static TopicPartition create(String topic) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
        return new TopicPartition(topic, 0);
    }

    /** Begins a transaction, and writes the value to each partition. */
    private static void begin(KafkaProducer<String, String> producer, String value, TopicPartition... partitions)
            throws Exception {
        producer.beginTransaction();
        for (TopicPartition partition : partitions) {
            producer.send(new ProducerRecord<>(partition.topic(), value)).get();
        }
    }

    /** Reads until the consumer's position is this offset, which is behind a marker. */
    private static List<String> read(TopicPartition partition, String isolation, long endOffset) {
        List<String> values = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer = consumer(Map.of("isolation.level", isolation))) {
            consumer.assign(List.of(partition));
            Eventually.holds(LONG, () -> "offset " + endOffset + " is reached after " + values, () -> {
                consumer.poll(POLL).forEach(record -> values.add(record.value()));
                return consumer.position(partition) == endOffset;
            });
        }
        return values;
    }

    private static KafkaProducer<String, String> producer(String id) {
        KafkaProducer<String, String> producer = new KafkaProducer<>(
                settings(Map.of("transactional.id", id)), new StringSerializer(), new StringSerializer());
        producer.initTransactions();
        return producer;
    }

    private static KafkaConsumer<String, String> consumer(Map<String, Object> more) {
        Map<String, Object> settings = settings(more);
        settings.put("auto.offset.reset", "earliest");
        settings.put("fetch.max.wait.ms", 50);
        return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }

    private static Map<String, Object> settings(Map<String, Object> more) {
        Map<String, Object> settings = new HashMap<>(more);
        settings.put("bootstrap.servers", BROKER.kafkaBootstrap());
        return settings;
    }
}
