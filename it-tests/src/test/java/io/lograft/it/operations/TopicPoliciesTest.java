package io.lograft.it.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Curl;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Shell;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A policy that is set while the cluster runs holds on every way to create or change a topic. */
@Tag("commands")
@Tag("long")
class TopicPoliciesTest {
    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(2).withKafka();

    private final Operator operator = new Operator(brokers);

    @Test
    void everyPathIsJudged(@TempDir Path directory) throws Exception {
        brokers.start(
                directory,
                "flush.mode=commit",
                "topic.policy.partitions.max=4",
                "offsets.topic.num.partitions=5",
                "offsets.topic.replication.factor=2",
                "share.coordinator.state.topic.num.partitions=1");
        operator.runs("topic create legacy -p 1 -r 1");
        operator.runs("broker config --set topic.policy.name.pattern=shop\\..+ --set topic.policy.replicas.min=2"
                + " --set topic.policy.settings=retention.ms=1h..30d,flush.mode=commit");
        operator.runs("topic create shop.orders -p 1 -r 2");

        refusesCommands();
        refusesKafkasClients();
        judgesDeadLetterTopics();
        listsTheOldTopicWhichKeepsWorking();
    }

    private void refusesCommands() {
        assertRefused("topic create other", "topic.policy.name.pattern");
        assertRefused("topic create shop.wide -p 5", "topic.policy.partitions.max=4");
        assertRefused("topic add-partitions shop.orders --to 5", "topic.policy.partitions.max=4");
        assertRefused("topic alter shop.orders -c retention.ms=-1", "retention.ms=1h..30d");
    }

    private void refusesKafkasClients() {
        Map<String, Object> settings = Map.of("bootstrap.servers", brokers.kafkaBootstrap());
        ConfigResource orders = new ConfigResource(ConfigResource.Type.TOPIC, "shop.orders");
        AlterConfigOp unsafe = new AlterConfigOp(new ConfigEntry("flush.mode", "os"), AlterConfigOp.OpType.SET);
        try (Admin admin = Admin.create(settings);
                KafkaConsumer<String, String> consumer =
                        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            var created = admin.createTopics(
                            List.of(new NewTopic("shop.thin", 1, (short) 1), new NewTopic("shop.fine", 1, (short) 2)))
                    .values();
            assertRefused(created.get("shop.thin"), "topic.policy.replicas.min=2");
            assertThat(created.get("shop.fine")).succeedsWithin(Operator.WAIT);
            assertRefused(
                    admin.createPartitions(Map.of("shop.orders", NewPartitions.increaseTo(5)))
                            .all(),
                    "partitions.max");
            assertRefused(
                    admin.incrementalAlterConfigs(Map.of(orders, List.of(unsafe)))
                            .all(),
                    "flush.mode=commit");
            assertRefused(
                    admin.alterPartitionReassignments(Map.of(
                                    new TopicPartition("shop.orders", 0),
                                    Optional.of(new NewPartitionReassignment(List.of(1)))))
                            .all(),
                    "replicas.min");
            assertThatThrownBy(() -> consumer.partitionsFor("unasked"))
                    .hasRootCauseInstanceOf(PolicyViolationException.class);
        }
        assertThat(brokers.said(1) + brokers.said(2)).contains("topic unasked: topic.policy.name.pattern");
    }

    /** The queue also needs internal topics, which break the policy. */
    private void judgesDeadLetterTopics() {
        assertRefused("queue create workers --topic shop.orders", "topic dlq.workers: topic.policy.name.pattern");
        operator.runs("broker config --set topic.policy.exempt.pattern=dlq\\..+");
        operator.runs("queue create workers --topic shop.orders");
    }

    private void listsTheOldTopicWhichKeepsWorking() throws Exception {
        operator.pipes("one\n", "produce legacy");
        operator.runs("topic alter legacy -c retention.ms=1d");

        assertThat(operator.runs("topic violations").lines().skip(1).map(line -> line.replaceAll(" +", " ")))
                .containsExactly(
                        "legacy topic.policy.name.pattern shop\\..+ the name legacy",
                        "legacy topic.policy.replicas.min 2 1 replica");
        new Curl("http://" + brokers.httpAddress(2), List.of())
                .get("/metrics")
                .assertIs(200, "lograft_topics_violating_policy 1");
    }

    private void assertRefused(String line, String rule) {
        Shell.Result result = operator.tries(line);
        assertThat(result.status()).isOne();
        assertThat(result.err()).contains("POLICY_VIOLATION", rule);
    }

    private static void assertRefused(Future<?> change, String rule) {
        assertThatThrownBy(change::get)
                .hasCauseInstanceOf(PolicyViolationException.class)
                .hasMessageContaining(rule);
    }
}
