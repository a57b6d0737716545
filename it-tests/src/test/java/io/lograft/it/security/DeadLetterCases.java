package io.lograft.it.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.access.AccessRule;
import io.lograft.access.Operation;
import io.lograft.client.Credentials;
import io.lograft.client.Lograft;
import io.lograft.client.queue.NewQueue;
import io.lograft.client.queue.QueueKeys;
import io.lograft.client.queue.Queues;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;

/** Dead letters pass no ACL of a topic, in either protocol. */
abstract class DeadLetterCases {
    private final SecureCluster cluster = SecureClusterTest.cluster();

    @Test
    void aUserNeitherForgesNorDivertsNorRedrivesAnotherQueuesLetters() throws Exception {
        Path eve = cluster.userWithTopic("eve");
        cluster.operator.runs("topic create payslips -r 2");
        Queues asRoot = cluster.admin().queues();
        asRoot.create(NewQueue.of("pay", "payslips"));
        asRoot.create(NewQueue.of("eve", "eve").withDeadLetterTopic(""));
        cluster.put(
                AccessRule.allow("eve", Operation.ALL, "topic:eve*"),
                AccessRule.allow("eve", Operation.ALL, "group:eve*"),
                AccessRule.allow("eve", Operation.ALL, "group:pay"));
        cluster.settle();

        try (Admin kafka = Admin.create(cluster.kafkaSettings(eve));
                Lograft sdk = cluster.connect(Credentials.of(eve))) {
            assertThatThrownBy(() -> choose(kafka, "eve", "dlq.pay"))
                    .hasMessageContaining("may not write topic:dlq.pay");
            assertThatThrownBy(() -> choose(sdk, "eve", "dlq.pay")).hasMessageContaining("may not write topic:dlq.pay");
            assertThatThrownBy(() -> choose(kafka, "pay", "eve-loot")).hasMessageContaining("may not read all topics");
            assertThatThrownBy(() -> choose(sdk, "pay", "eve-loot")).hasMessageContaining("may not read all topics");
            assertThatThrownBy(() -> sdk.queues().redrive("pay")).hasMessageContaining("may not read topic:dlq.pay");

            choose(kafka, "eve", "eve-dead");
            choose(kafka, "eve-later", "eve-dead");
            cluster.settle();
            assertThat(sdk.queues().redrive("eve")).isEqualTo(new Queues.Redriven(0, 0, 0));
        }
        assertThatThrownBy(() -> asRoot.create(NewQueue.of("eve-later", "payslips")))
                .hasMessageContaining("has the dead-letter topic eve-dead already");
        assertThat(asRoot.describe("pay").settings()).containsEntry(QueueKeys.DEAD_LETTER_TOPIC, "dlq.pay");
    }

    private static void choose(Admin kafka, String queue, String topic) throws Exception {
        AlterConfigOp set =
                new AlterConfigOp(new ConfigEntry(QueueKeys.DEAD_LETTER_TOPIC, topic), AlterConfigOp.OpType.SET);
        kafka.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, queue), List.of(set)))
                .all()
                .get();
    }

    private static void choose(Lograft sdk, String queue, String topic) {
        sdk.queues().alter(queue, Map.of(QueueKeys.DEAD_LETTER_TOPIC, topic), List.of());
    }
}
