package io.lograft.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.RestoreAdmin.CopiedRecords;
import io.lograft.client.fake.FakeCluster;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class ReplacedRecordCopierTest {
    private static final String REPLACED = "orders-replaced-9f3a17c2-1";

    private final FakeCluster fake = new FakeCluster(1);
    private final Lograft cluster = Lograft.connect(fake.bootstrap());

    @AfterEach
    void stop() {
        cluster.close();
        fake.close();
    }

    @Test
    void aRepeatedCopyWritesNothingTwiceAlsoIfItsOffsetsWereNotCommitted() {
        fake.createTopic("orders", 3);
        fake.createTopic(REPLACED, 3);
        TopicPartition source = new TopicPartition(REPLACED, 2);
        send(ProducerRecord.of(REPLACED, "key", "first").withPartition(2).withTimestamp(7_000));
        fake.appendAbortedTransaction(source);
        send(ProducerRecord.of(REPLACED, "second").withPartition(2).withHeader("trace", new byte[] {1}));
        fake.appendAbortedTransaction(source);

        assertThat(copy()).isEqualTo(new CopiedRecords(2, 0, List.of()));
        assertThat(copy()).isEqualTo(new CopiedRecords(2, 0, List.of()));
        cluster.admin().groups().alter(REPLACED, Map.of(source, 0L));
        assertThat(copy()).isEqualTo(new CopiedRecords(2, 0, List.of()));

        assertThat(fake.records(new TopicPartition("orders", 2))).hasSize(2);
        try (Consumer consumer = cluster.consumer()) {
            consumer.assignTopics(List.of("orders"));
            List<ConsumerRecord> copies = new ArrayList<>();
            for (ConsumerRecord record : consumer.records()) {
                copies.add(record);
                if (copies.size() == 2) {
                    break;
                }
            }
            assertThat(copies).extracting(ConsumerRecord::valueText).containsExactly("first", "second");
            assertThat(copies.get(0).timestampMs()).isEqualTo(7_000);
            assertThat(copies.get(1).headers()).hasSize(1);
        }
    }

    @Test
    void aKeyChoosesItsPartitionAgainIfThePartitionCountsDiffer() {
        fake.createTopic("orders", 50);
        fake.createTopic(REPLACED, 1);
        int partition = send(ProducerRecord.of("orders", "key", "before")).partition();
        send(ProducerRecord.of(REPLACED, "key", "between"));

        copy();

        assertThat(partition).isPositive();
        assertThat(fake.records(new TopicPartition("orders", partition))).hasSize(2);
    }

    @Test
    void recordsThatWereAboveTheHighWatermarkAreCopiedToo() {
        fake.createTopic("orders", 1);
        fake.createTopic(REPLACED, 1);
        send(ProducerRecord.of(REPLACED, "acknowledged by the leader alone"));
        fake.holdHighWatermarkAt(new TopicPartition(REPLACED, 0), 0);

        assertThat(copy().copiedCount()).isEqualTo(1);
    }

    private RecordMetadata send(ProducerRecord record) {
        try (Producer producer = cluster.producer()) {
            return producer.send(record).join();
        }
    }

    private CopiedRecords copy() {
        fake.describesLogs = true;
        RestoreAdmin.RestoredTopic topic = new RestoreAdmin.RestoredTopic(
                "orders", new TopicId(1, 1), 0, 0, 0, 0, Optional.empty(), Optional.empty());
        return cluster.admin()
                .restores()
                .copyReplacedRecords(
                        new RestoreAdmin.RestoredTopicReport(topic, List.of(), List.of(), true, Optional.of(REPLACED)));
    }
}
