package io.lograft.it.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.cli.CommandOutputStream;
import io.lograft.cli.kafka.KafkaTools;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.OrderedStories;
import io.lograft.it.fixtures.Prometheus;
import io.lograft.it.fixtures.Shell;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** An operator finds the transaction of a Kafka producer that holds readers back, and ends it. */
@Tag("operations")
@OrderedStories
class TransactionOperationsTest {
    private final ClusterProcesses broker = new ClusterProcesses(1).withKafka();
    private final Operator operator = new Operator(broker);

    @RegisterExtension
    final AfterEachCallback brokerOutput = broker::showOutputIfFailed;

    private final List<KafkaProducer<String, String>> producers = new ArrayList<>();
    private KafkaProducer<String, String> billing;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        broker.start(directory, "offsets.topic.num.partitions=1", "transaction.state.log.num.partitions=1");
        operator.runs("topic create orders -p 1");
    }

    @AfterAll
    void stop() {
        try {
            producers.forEach(producer -> producer.close(Duration.ZERO));
        } finally {
            broker.end();
        }
    }

    @Test
    @Order(1)
    void theMarkerOfACommitIsNoLag() throws Exception {
        assertThat(operator.runs("transaction list")).hasLineCount(1);
        billing = producer("billing-1");
        write(billing, "first");
        commitOffset(billing, 1);
        billing.commitTransaction();
        // Only the marker lies behind the group's offset.
        operator.sees("group describe billing", "orders +0 +1 +2 +0 +0.0 ");
    }

    @Test
    @Order(2)
    void anOpenTransactionIsShownWhereverItHoldsReadersBack() throws Exception {
        write(billing, "second");
        commitOffset(billing, 3);

        assertThat(operator.runs("transaction list")).containsPattern("billing-1 +Ongoing +\\d+ +600 +1 +1 +1");
        assertThat(operator.runs("transaction describe billing-1")).contains("orders-0", "billing\n");
        assertThat(operator.runs("topic describe orders")).contains("its last stable offset is 2");
        assertThat(operator.runs("partition explain orders:0"))
                .contains("holds back 1 record", "from offset 2 on: the transaction of 'billing-1'");
        assertThat(operator.runs("group explain billing --seconds 0"))
                .contains(
                        "gets no newer committed records in orders-0: the transaction of 'billing-1'",
                        "has offsets pending in orders-0",
                        "lograft transaction abort billing-1");
        assertThat(operator.runs("consume orders --until-end")).isEqualTo("first\n");
        assertThat(operator.runs("consume orders --until-end --isolation uncommitted"))
                .isEqualTo("first\nsecond\n");
        assertThat(metrics()).contains("\nlograft_open_transactions 1\n", "\nlograft_held_back_records 1\n");
    }

    @Test
    @Order(3)
    void anAbortFreesTheReadersAndFailsTheProducersCommit() {
        assertThat(operator.runs("transaction abort billing-1")).contains("in 1 partition and 1 group");
        assertThatThrownBy(billing::commitTransaction).isInstanceOf(KafkaException.class);
        operator.sees("partition explain orders:0", "nothing is wrong");
        assertThat(operator.tries("transaction abort billing-1").err()).contains("has no open transaction");
    }

    @Test
    @Order(4)
    void kafkasToolFindsAndEndsTransactions() throws Exception {
        write(producer("audit"), "third");
        assertThat(tool("list --duration-filter 0 --transactional-id-pattern au.*"))
                .containsPattern("audit +\t1 +\t\\d+\tOngoing")
                .doesNotContain("billing-1");
        assertThat(tool("describe --transactional-id audit")).contains("\torders-0");
        assertThat(tool("describe-producers --topic orders --partition 0 --broker-id 1"))
                .containsPattern("\t4 +\t\n");
        assertThat(tool("find-hanging --broker-id 1 --max-transaction-timeout 0"))
                .hasLineCount(1);
        assertThat(tool("abort --topic orders --partition 0 --start-offset 4")).isEmpty();
        assertThat(operator.runs("transaction list --open")).doesNotContain("Ongoing");

        write(producer("audit"), "fourth");
        assertThat(tool("forceTerminateTransaction --transactionalId audit")).isEmpty();
        operator.sees("partition explain orders:0", "nothing is wrong");
    }

    @Test
    @Order(5)
    void endedTransactionsAreCountedAndTheirRecordsStayHidden() throws Exception {
        assertThat(operator.runs("consume orders --until-end")).isEqualTo("first\n");
        assertThat(metrics())
                .containsPattern("lograft_ended_transactions_total.outcome=.operator.. 2")
                .containsPattern("lograft_ended_transactions_total.outcome=.fenced.. 1");
    }

    @Test
    @Order(6)
    void perfProduceCommitsItsTransactions() {
        operator.runs("perf produce load --create -p 1 --records 20 --transactional-id load --transaction-ms 1");
        assertThat(operator.runs("transaction list")).containsPattern("load +(Prepare|Complete)Commit");
    }

    private KafkaProducer<String, String> producer(String id) {
        KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of(
                        "bootstrap.servers",
                        broker.kafkaBootstrap(),
                        "transactional.id",
                        id,
                        "transaction.timeout.ms",
                        600_000),
                new StringSerializer(),
                new StringSerializer());
        producers.add(producer);
        producer.initTransactions();
        return producer;
    }

    private static void write(KafkaProducer<String, String> producer, String value) throws Exception {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>("orders", value)).get();
    }

    private void commitOffset(KafkaProducer<String, String> producer, long offset) {
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", broker.kafkaBootstrap(), "group.id", "billing"),
                new StringDeserializer(),
                new StringDeserializer())) {
            ConsumerGroupMetadata group = consumer.groupMetadata();
            producer.sendOffsetsToTransaction(
                    Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(offset)), group);
        }
    }

    private String metrics() throws Exception {
        return Prometheus.get("http://" + broker.httpAddress(1) + "/metrics");
    }

    private String tool(String arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        String line = "kafka-transactions.sh --bootstrap-server " + broker.kafkaBootstrap() + " " + arguments;
        int status = KafkaTools.run(
                List.of(line.split(" ", -1)),
                Map.of(),
                CommandOutputStream.to(out),
                new PrintStream(err, true, StandardCharsets.UTF_8));
        return new Shell.Result(status, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8))
                .orFail();
    }
}
