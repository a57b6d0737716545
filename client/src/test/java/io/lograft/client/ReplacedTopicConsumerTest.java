package io.lograft.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.client.fake.FakeCluster;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A consumer has read five records of an assigned partition, whose topic is then restored or recreated. */
@Timeout(60)
@Tag("slow")
class ReplacedTopicConsumerTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final Duration SHORT = Duration.ofMillis(20);

    private final FakeCluster fake = new FakeCluster(1);
    private final Lograft cluster = Lograft.connect(fake.bootstrap());
    private final Producer producer = cluster.producer();
    private final Consumer consumer = cluster.consumer(
            "billing", ConsumerOptions.builder().autoCommit(Duration.ZERO).build());
    private int markerCount;

    @BeforeEach
    void readFive() {
        fake.createTopic("orders", 1);
        produce(5);
        consumer.assign(ORDERS);
        assertThat(read(5)).hasSize(5);
    }

    @AfterEach
    void close() {
        cluster.close();
        fake.close();
    }

    @Test
    void itContinuesAfterARestoreAlthoughItHasSeenTheDeletion() {
        Runnable restore = fake.deleteRestorably("orders");
        awaitDeletion();

        restore.run();
        awaitMetadata();

        assertThat(consumer.poll(SHORT)).isEmpty();
        produce(2);
        assertThat(read(2)).containsExactly(5L, 6L);
    }

    @Test
    void itContinuesAfterARestoreThatOnlyTheIncarnationShows() {
        fake.restoreUnseen("orders");
        awaitMetadata();
        produce(2);

        assertThat(read(2)).containsExactly(5L, 6L);
    }

    @Test
    void itsPositionIsNeitherReadNorCommittedInAnotherTopicOfTheName() {
        consumer.pause(List.of(ORDERS));
        Runnable restore = fake.deleteRestorably("orders");
        fake.createTopic("orders", 1);
        produce(8);

        consumer.resume(List.of(ORDERS));
        awaitDeletion();
        consumer.commitAsync().exceptionally(refused -> null).join();
        assertThat(cluster.consumer("billing").committed(Set.of(ORDERS))).isEmpty();

        restore.run();
        produce(1);
        assertThat(read(1)).containsExactly(5L);
    }

    @Test
    void aSeekAfterTheErrorIsMeantForTheNextTopicWhichHasItsOwnEnd() {
        fake.deleteTopic("orders");
        awaitDeletion();
        consumer.seek(ORDERS, 0);

        fake.createTopic("orders", 1);
        produce(2);

        assertThat(read(2)).containsExactly(0L, 1L);
        assertThat(consumer.lastKnownHighWatermark(ORDERS)).isEqualTo(2);
        assertThat(consumer.lag(ORDERS)).hasValue(0);
    }

    private void awaitDeletion() {
        assertThatThrownBy(() -> read(1)).hasMessageContaining(ErrorCode.UNKNOWN_TOPIC.name());
    }

    /** The same stream of metadata brings a further topic after all earlier changes. */
    private void awaitMetadata() {
        fake.createTopic("marker-" + ++markerCount, 1);
        consumer.partitionsOf("marker-" + markerCount);
    }

    private void produce(int count) {
        awaitMetadata();
        for (int i = 0; i < count; i++) {
            producer.send(ProducerRecord.of("orders", "v")).join();
        }
    }

    private List<Long> read(int count) {
        List<Long> offsets = new ArrayList<>();
        while (offsets.size() < count && !Thread.currentThread().isInterrupted()) {
            consumer.poll(SHORT).forEach(record -> offsets.add(record.offset()));
        }
        return offsets;
    }
}
