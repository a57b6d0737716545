package io.lograft.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.fake.FakeCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class TopicCreationTest {
    @Test
    void aTopicThatExistsStaysAsItIs() {
        try (FakeCluster fake = new FakeCluster(1);
                Lograft cluster = Lograft.connect(fake.bootstrap())) {
            Admin admin = cluster.admin();

            assertThat(admin.createTopicIfAbsent(NewTopic.of("orders").withPartitions(3)))
                    .isTrue();
            assertThat(admin.createTopicIfAbsent(NewTopic.of("orders").withPartitions(6)))
                    .isFalse();
            assertThat(admin.describeTopic("orders").partitions()).hasSize(3);
        }
    }
}
