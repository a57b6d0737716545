package io.lograft.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.client.fake.FakeCluster;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a producer keeps of topics that were deleted. */
@Timeout(60)
class DeletedTopicProducerTest {
    private final FakeCluster fake = new FakeCluster(1);
    private final Lograft cluster = Lograft.connect(fake.bootstrap());

    @AfterEach
    void close() {
        cluster.close();
        fake.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 20})
    void onlyTheWritersOfExistingTopicsStay(int deletedCount) {
        Producer producer = cluster.producer();
        NamedProducer named = cluster.namedProducer("n", ProducerOptions.defaults());
        for (int i = 0; i <= deletedCount; i++) {
            if (i > 0) {
                fake.deleteTopic("job-" + (i - 1));
            }
            fake.createTopic("job-" + i, 2);
            producer.send(ProducerRecord.of("job-" + i, "v")).join();
            named.send(ProducerRecord.of("job-" + i, "v"), i + 1).join();
        }

        assertThat(producer.partitionCount()).isEqualTo(2);
        assertThat(named.partitionCount()).isEqualTo(2);
    }

    @Test
    void aNamedProducerStaysStoppedIfTheDeletionFailedItsRecord() {
        fake.createTopic("orders", 1);
        NamedProducer named = cluster.namedProducer("n", ProducerOptions.defaults());
        named.send(ProducerRecord.of("orders", "1"), 1).join();
        fake.moveLeader(new TopicPartition("orders", 0), -1);
        CompletableFuture<RecordMetadata> waiting = named.send(ProducerRecord.of("orders", "2"), 2);
        fake.deleteTopic("orders");
        assertThatThrownBy(waiting::join).hasMessageContaining(ErrorCode.UNKNOWN_TOPIC.name());
        fake.createTopic("orders", 1);

        assertThatThrownBy(named.send(ProducerRecord.of("orders", "3"), 3)::join)
                .hasMessageContaining("from sequence 2 on");
    }
}
