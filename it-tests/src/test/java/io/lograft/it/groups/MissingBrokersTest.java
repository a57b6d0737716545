package io.lograft.it.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** What still works while a broker or the controller is away. */
@Tag("groups")
@Tag("long")
class MissingBrokersTest {
    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(3).withKafka();

    @Test
    void theFirstGroupAndTransactionNeedNoThirdBrokerAndEndOffsetsNoController(@TempDir Path root) throws Exception {
        brokers.start(root, "offsets.topic.num.partitions=1", "transaction.state.log.num.partitions=1");
        Operator operator = new Operator(brokers);
        operator.runs("broker drain 3");
        operator.runs("topic create orders -p 1 -r 2");
        operator.runs("group reset-offsets first --topic orders --to-earliest");
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", brokers.kafkaBootstrap(), "transactional.id", "first"),
                new StringSerializer(),
                new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("orders", "a")).get();
            assertThat(operator.runs("group describe first"))
                    .contains("lag of all: 0", "behind an open transaction: 1");
            producer.commitTransaction();
        }

        operator.runs("broker undrain 3");
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", brokers.kafkaAddress(1)))) {
            Eventually.holds(
                    Operator.WAIT,
                    "the offsets have three replicas in sync",
                    () -> admin.describeTopics(List.of("__consumer_offsets"))
                                    .allTopicNames()
                                    .get()
                                    .get("__consumer_offsets")
                                    .partitions()
                                    .getFirst()
                                    .isr()
                                    .size()
                            == 3);
            operator.runs("metadata remove-voter 1");
            operator.runs("metadata remove-voter 2");
            brokers.kill(List.of(3));

            TopicPartition orders = new TopicPartition("orders", 0);
            assertThat(admin.listOffsets(Map.of(orders, OffsetSpec.latest()))
                            .partitionResult(orders)
                            .get()
                            .offset())
                    .isEqualTo(2);
        }
    }
}
