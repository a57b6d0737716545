package io.lograft.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.client.RestoreAdmin.CopiedRecords;
import io.lograft.client.fake.FakeCluster;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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

    /** The partitions of the keys among seven were computed apart from this code. */
    @ParameterizedTest
    @CsvSource({"CRC32, 0 0 4 3 6 2 1 3 5 4 0 3", "FNV1A, 3 5 6 1 4 6 0 2 1 3 3 1"})
    void theCopiesFollowTheHashThatHasPlacedTheRestoredRecords(KeyHash hash, String partitions) {
        fake.createTopic("orders", 7);
        fake.createTopic(REPLACED, 1);
        String[] placed = partitions.split(" ", -1);
        for (int key = 0; key < placed.length; key++) {
            send(ProducerRecord.of("orders", "k" + key, "before").withPartition(Integer.parseInt(placed[key])));
            send(ProducerRecord.of(REPLACED, "k" + key, "between"));
        }

        assertThat(copy().copiedCount()).isEqualTo(placed.length);

        for (int partition = 0; partition < 7; partition++) {
            assertThat(fake.records(new TopicPartition("orders", partition)))
                    .as("partition %d by %s", partition, hash)
                    .hasSize(2 * Collections.frequency(List.of(placed), Integer.toString(partition)));
        }
    }

    @Test
    void ifNoHashFitsNoKeyIsCopiedUntilOneIsNamed() {
        fake.createTopic("orders", 7);
        fake.createTopic(REPLACED, 1);
        for (int key = 0; key < 10; key++) {
            send(ProducerRecord.of("orders", "k" + key, "before").withPartition(0));
        }
        send(ProducerRecord.of(REPLACED, "k1", "between"));

        assertThatThrownBy(this::copy).hasMessageContaining("which hash");
        assertThat(cluster.admin()
                        .restores()
                        .copyReplacedRecords(report(), KeyHash.CRC32)
                        .copiedCount())
                .isOne();
        assertThat(fake.records(new TopicPartition("orders", 0))).hasSize(11);
    }

    @Test
    void recordsThatWereAboveTheHighWatermarkAreCopiedToo() {
        fake.createTopic("orders", 1);
        fake.createTopic(REPLACED, 1);
        send(ProducerRecord.of(REPLACED, "acknowledged by the leader alone"));
        fake.holdHighWatermarkAt(new TopicPartition(REPLACED, 0), 0);

        assertThat(copy().copiedCount()).isEqualTo(1);
    }

    @Test
    void noRecordIsWrittenBeforeThePartitionCountsAreStored() {
        fake.createTopic("orders", 1);
        fake.createTopic(REPLACED, 2);
        send(ProducerRecord.of(REPLACED, "key", "value").withPartition(0));
        fake.groups.refuseNextCommit(ErrorCode.GROUP_AUTHORIZATION_FAILED);

        assertThatThrownBy(this::copy).isInstanceOf(LograftException.class);
        assertThat(fake.records(new TopicPartition("orders", 0))).isEmpty();

        assertThat(copy().copiedCount()).isOne();
        assertThat(fake.groups.committed(new TopicPartition(REPLACED, 1))).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void partitionsThatAreAddedDuringAnInterruptedCopyDoNotMoveItsRecords(int partitionCount) {
        fake.createTopic("orders", partitionCount);
        fake.createTopic(REPLACED, 3);
        for (int key = 0; key < 30; key++) {
            send(ProducerRecord.of(REPLACED, "key-" + key, "value").withPartition(key % 3));
        }
        // The records are written, but their offsets are not committed.
        Map<TopicPartition, OffsetAndMetadata> atFirstWrite = new HashMap<>();
        Set<TopicPartition> sources = Set.of(
                new TopicPartition(REPLACED, 0), new TopicPartition(REPLACED, 1), new TopicPartition(REPLACED, 2));
        copy();
        try (Consumer consumer = cluster.consumer(REPLACED)) {
            consumer.committed(sources)
                    .forEach((source, committed) -> atFirstWrite.put(
                            source,
                            new OffsetAndMetadata(0, -1, committed.metadata().replace("copied 10", "copied 0"))));
            consumer.commit(atFirstWrite);
        }
        fake.addPartitions("orders", 7);

        try (Lograft repeating = Lograft.connect(fake.bootstrap())) {
            assertThat(copy(repeating)).isEqualTo(new CopiedRecords(30, 0, List.of()));
        }
        assertThat(IntStream.range(0, 7)
                        .map(number -> fake.records(new TopicPartition("orders", number))
                                .size())
                        .sum())
                .isEqualTo(30);
    }

    private RecordMetadata send(ProducerRecord record) {
        try (Producer producer = cluster.producer()) {
            return producer.send(record).join();
        }
    }

    private CopiedRecords copy() {
        return copy(cluster);
    }

    private CopiedRecords copy(Lograft client) {
        fake.describesLogs = true;
        return client.admin().restores().copyReplacedRecords(report());
    }

    private static RestoreAdmin.RestoredTopicReport report() {
        RestoreAdmin.RestoredTopic topic = new RestoreAdmin.RestoredTopic(
                "orders", new TopicId(1, 1), 0, 0, 0, 0, Optional.empty(), Optional.empty());
        return new RestoreAdmin.RestoredTopicReport(topic, List.of(), List.of(), true, Optional.of(REPLACED));
    }
}
