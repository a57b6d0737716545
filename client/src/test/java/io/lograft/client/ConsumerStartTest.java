package io.lograft.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.fake.FakeCluster;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Where consumers that want to begin at the end do begin: nothing that is written after that is left out. */
@Timeout(60)
class ConsumerStartTest {
    private static final Duration SHORT = Duration.ofMillis(20);
    private static final TopicPartition FIRST = new TopicPartition("orders", 0);
    private static final ConsumerOptions LATEST =
            ConsumerOptions.builder().offsetReset(OffsetReset.LATEST).build();
    private static final ConsumerOptions LATEST_MANUAL = ConsumerOptions.builder()
            .offsetReset(OffsetReset.LATEST)
            .autoCommit(Duration.ZERO)
            .build();

    private FakeCluster fake;
    private Lograft cluster;

    @BeforeEach
    void connect() {
        fake = new FakeCluster(3);
        cluster = Lograft.connect(fake.bootstrap());
    }

    @AfterEach
    void close() {
        cluster.close();
        fake.close();
    }

    @Test
    void aGroupBeginsWhereItsFirstMemberDidAlsoIfThatReadNothing() {
        fake.createTopic("orders", 2);
        produce(0, 3);
        Consumer first = cluster.consumer("billing", LATEST_MANUAL).subscribe("orders");
        pollUntil(first, () -> first.assignment().size() == 2);
        first.close();
        produce(0, 4);
        produce(1, 1);

        Consumer second = cluster.consumer("billing", LATEST_MANUAL).subscribe("orders");

        assertThat(read(second, 5)).hasSize(5);
        assertThat(fake.groups.committed(FIRST)).isEqualTo(3);
    }

    @Test
    void aStartAtTheFirstRecordAfterAFailoverIsCommittedToo() {
        fake.createTopic("orders", 1);
        produce(0, 3);
        fake.deleteRecordsBelow(FIRST, 2);
        fake.groups.answerWithFirstRecord(FIRST, 2);

        try (Consumer consumer = cluster.consumer("billing", LATEST_MANUAL).subscribe("orders")) {
            assertThat(read(consumer, 1)).extracting(ConsumerRecord::offset).containsExactly(2L);
        }

        assertThat(fake.groups.committed(FIRST)).isEqualTo(2);
    }

    @Test
    void aPartitionThatMovesUnreadIsReadFromWhereItsFirstReaderBegan() {
        fake.createTopic("orders", 2);
        Consumer first = cluster.consumer("billing", LATEST).subscribe("orders");
        pollUntil(first, () -> first.assignment().size() == 2);
        await(() -> fake.groups.committed(new TopicPartition("orders", 1)) == 0);
        produce(1, 3);

        Consumer second = cluster.consumer("billing", LATEST).subscribe("orders");
        List<ConsumerRecord> read = new ArrayList<>();
        await(() -> {
            read.addAll(first.poll(SHORT));
            read.addAll(second.poll(SHORT));
            return first.assignment().size() == 1 && read.size() >= 3;
        });

        assertThat(read).extracting(ConsumerRecord::offset).containsExactly(0L, 1L, 2L);
    }

    @Test
    void partitionsThatComeWhileTheGroupReadsAreReadFromTheirStart() {
        fake.createTopic("orders", 1);
        produce(0, 3);
        Consumer consumer = cluster.consumer("billing", LATEST).subscribe("orders");
        pollUntil(consumer, () -> consumer.assignment().size() == 1);

        fake.addPartitions("orders", 4);
        for (int partition = 1; partition < 4; partition++) {
            produce(partition, 3);
        }

        assertThat(read(consumer, 9)).hasSize(9);
    }

    @Test
    void partitionsAddedWhileTheGroupWasEmptyAreReadFromItsLastActivity() {
        fake.createTopic("orders", 1);
        produce(0, 3);
        Consumer first = cluster.consumer("billing", LATEST).subscribe("orders");
        pollUntil(first, () -> fake.groups.committed(FIRST) == 3);
        first.close();
        fake.addPartitions("orders", 2);
        produce(1, 3);

        Consumer second = cluster.consumer("billing", LATEST).subscribe("orders");

        assertThat(read(second, 3)).hasSize(3);
    }

    @Test
    void aPositionThatWasDeletedIsNoReasonToLeaveOutWhatIsLeft() {
        fake.createTopic("orders", 1);
        produce(0, 5);
        ConsumerOptions options =
                ConsumerOptions.builder().offsetReset(OffsetReset.FROM_NOW_ON).build();
        try (Consumer consumer = cluster.consumer(options)) {
            consumer.assign(FIRST);
            assertThat(consumer.position(FIRST)).isEqualTo(5);
            fake.deleteRecordsBelow(FIRST, 3);
            consumer.seek(FIRST, 1);

            assertThat(read(consumer, 2)).extracting(ConsumerRecord::offset).containsExactly(3L, 4L);
        }
    }

    @Test
    void aTopicThatIsReadAsAWholeBringsItsNewPartitions() {
        fake.createTopic("orders", 1);
        produce(0, 3);
        Consumer consumer = cluster.consumer(LATEST);
        consumer.assignTopics(List.of("orders"));
        consumer.position(FIRST);
        fake.addPartitions("orders", 3);
        produce(1, 2);
        produce(2, 2);

        assertThat(read(consumer, 4)).hasSize(4);
        assertThat(consumer.positions()).hasSize(3);
    }

    @Test
    void aRecreatedTopicIsReadOnlyAfterItIsAssignedAgain() {
        fake.createTopic("orders", 1);
        produce(0, 3);
        Consumer consumer = cluster.consumer();
        consumer.assign(FIRST);
        assertThat(read(consumer, 3)).hasSize(3);
        fake.deleteTopic("orders");
        fake.createTopic("orders", 1);
        produce(0, 2);

        for (int i = 0; i < 3; i++) {
            await(() -> isThrowing(consumer));
        }
        consumer.assign(consumer.partitionsOf("orders"));

        assertThat(read(consumer, 2)).extracting(ConsumerRecord::offset).containsExactly(0L, 1L);
    }

    @Test
    void aPartitionWithoutALeaderIsWaitedFor() {
        fake.createTopic("orders", 1);
        produce(0, 2);
        fake.moveLeader(FIRST, -1);
        Consumer consumer = cluster.consumer();
        consumer.assign(FIRST);

        assertThat(consumer.poll(Duration.ofMillis(300))).isEmpty();
        fake.moveLeader(FIRST, 1);

        assertThat(read(consumer, 2)).hasSize(2);
    }

    private static boolean isThrowing(Consumer consumer) {
        try {
            consumer.poll(SHORT);
            return false;
        } catch (LograftException e) {
            assertThat(e.code()).isEqualTo(ErrorCode.UNKNOWN_TOPIC);
            return true;
        }
    }

    @Test
    void deletedRecordsAreNoLag() {
        fake.createTopic("orders", 1);
        produce(0, 5);
        Consumer consumer =
                cluster.consumer(ConsumerOptions.builder().pollRecordsMax(1).build());
        consumer.assign(FIRST);
        assertThat(read(consumer, 1)).hasSize(1);
        assertThat(consumer.lag(FIRST)).hasValue(4);
        fake.deleteRecordsBelow(FIRST, 3);
        produce(0, 1);

        await(() -> consumer.lag(FIRST).orElse(0) == 3);
    }

    private void produce(int partition, int count) {
        try (Lograft writer = Lograft.connect(fake.bootstrap()); // It knows of new partitions from the beginning.
                Producer producer = writer.producer()) {
            for (int i = 0; i < count; i++) {
                producer.send(ProducerRecord.of("orders", "value-" + i).withPartition(partition))
                        .join();
            }
        }
    }

    private static List<ConsumerRecord> read(Consumer consumer, int count) {
        List<ConsumerRecord> all = new ArrayList<>();
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (all.size() < count && System.nanoTime() < deadlineNs) {
            all.addAll(consumer.poll(SHORT));
        }
        return all;
    }

    private static void pollUntil(Consumer consumer, BooleanSupplier isDone) {
        await(() -> {
            consumer.poll(SHORT);
            return isDone.getAsBoolean();
        });
    }

    private static void await(BooleanSupplier isDone) {
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(10);
        while (!isDone.getAsBoolean()) {
            assertThat(System.nanoTime()).isLessThan(deadlineNs);
            Thread.onSpinWait();
        }
    }
}
