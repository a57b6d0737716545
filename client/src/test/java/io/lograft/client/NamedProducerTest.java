package io.lograft.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.client.fake.FakeCluster;
import io.lograft.client.fake.Fault;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import io.lograft.testing.TestSeeds;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** That producers with a name write each record once, whatever fails before it, over real connections. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class NamedProducerTest {
    private static final int SEEDS = 40;
    private static final int RECORDS = 400;
    private static final ProducerOptions IMPATIENT =
            ProducerOptions.builder().blockTimeout(Duration.ofMillis(1)).build();

    private static final List<Set<Integer>> TAKING_NO_GAPS = List.of(Set.of(), Set.of(1, 2, 3), Set.of(2));
    private static final ProducerOptions PATIENT =
            ProducerOptions.builder().deliveryTimeout(Duration.ofSeconds(20)).build();

    private final FakeCluster fake = new FakeCluster(3);
    private final Lograft cluster = Lograft.connect(fake.bootstrap());

    @AfterEach
    void close() {
        cluster.close();
        fake.close();
    }

    static LongStream seeds() {
        return TestSeeds.of(SEEDS).stream();
    }

    @Test
    void aDuplicateWhoseOffsetThePartitionDoesNotKnowIsUnverified() {
        fake.createTopic("t", 1);
        try (NamedProducer producer = cluster.namedProducer("n")) {
            assertThat(producer.send(record("t", 6), 6).join().isUnverified()).isFalse();
        }
        try (NamedProducer producer = cluster.namedProducer("n")) {
            assertThat(producer.send(record("t", 5), 5).join().isUnverified()).isTrue();
        }
    }

    @Test
    void behindARecordWhoseTopicWasMissingNothingOfTheTopicIsWritten() {
        fake.createTopic("other", 1);
        awaitTopic("other");
        try (NamedProducer producer = cluster.namedProducer("n", IMPATIENT)) {
            assertFailed(producer.send(record("late", 1), 1), ErrorCode.UNKNOWN_TOPIC, "from sequence 1 on");
            fake.createTopic("late", 2);
            awaitTopic("late");
            assertFailed(producer.send(record("late", 2), 2), ErrorCode.UNKNOWN_TOPIC, "from sequence 1 on");
            assertThat(producer.send(record("other", 3), 3).join().isDuplicate())
                    .isFalse();
        }
        assertThat(sendAll("late", 1, 3, ProducerOptions.defaults()))
                .allMatch(sent -> !sent.join().isDuplicate());
    }

    @Test
    void behindARecordThatFoundNoMemoryNothingOfThePartitionIsWritten() {
        fake.createTopic("t", 1);
        awaitTopic("t");
        fake.faults(partition -> Fault.NOT_ENOUGH_REPLICAS);
        ProducerOptions small = ProducerOptions.builder()
                .batchBytes(1_024)
                .bufferBytes(8 << 10)
                .blockTimeout(Duration.ofMillis(1))
                .build();
        List<CompletableFuture<RecordMetadata>> sent = new ArrayList<>();
        try (NamedProducer producer = cluster.namedProducer("n", small)) {
            int next = 1;
            while (sent.stream().noneMatch(CompletableFuture::isCompletedExceptionally)) {
                sent.add(producer.send(record("t", next), next++));
            }
            fake.faults(partition -> Fault.NONE);
            sent.get(0).join();
            producer.flush();
            int failed = sent.size();
            assertFailed(sent.get(failed - 1), ErrorCode.BUSY, "from sequence " + failed + " on");
            assertFailed(producer.send(record("t", next), next), ErrorCode.BUSY, "from sequence " + failed + " on");
        }
        int written = sent.size() - 1;
        assertThat(values("t", 1)).hasSize(written);
        List<CompletableFuture<RecordMetadata>> again = sendAll("t", 1, written + 5, ProducerOptions.defaults());
        assertThat(again.stream().filter(one -> one.join().isDuplicate()).count())
                .isEqualTo(written);
    }

    @Test
    void aRecreatedTopicGetsNoRecordAfterOneThatTheOldTopicMissed() {
        fake.createTopic("t", 1);
        awaitTopic("t");
        try (NamedProducer producer = cluster.namedProducer("n", ProducerOptions.defaults())) {
            producer.send(record("t", 1), 1).join();
            fake.faults(partition -> Fault.NOT_ENOUGH_REPLICAS);
            CompletableFuture<RecordMetadata> second = producer.send(record("t", 2), 2);
            fake.createTopic("t", 1);
            fake.faults(partition -> Fault.NONE);
            assertFailed(second, ErrorCode.UNKNOWN_TOPIC, "from sequence 2 on");
            assertFailed(producer.send(record("t", 3), 3), ErrorCode.UNKNOWN_TOPIC, "from sequence 2 on");
        }
        assertThat(values("t", 1)).isEmpty();
    }

    @Test
    void aRecreatedTopicGetsTheNextRecordsIfTheOldTopicMissedNone() {
        fake.createTopic("t", 1);
        awaitTopic("t");
        try (NamedProducer producer = cluster.namedProducer("n", ProducerOptions.defaults())) {
            producer.send(record("t", 1), 1).join();
            fake.createTopic("t", 1);
            fake.createTopic("later", 1);
            awaitTopic("later");
            producer.send(record("t", 2), 2).join();
            assertThat(values("t", 1)).containsExactly(2);
        }
    }

    @Test
    void behindARecordThatTheApplicationsCodeThrewOutNothingOfTheTopicIsWritten() {
        fake.createTopic("t", 1);
        awaitTopic("t");
        ProducerOptions options = ProducerOptions.builder()
                .partitioner((record, count) -> {
                    if (new String(record.value(), StandardCharsets.UTF_8).equals("2")) {
                        throw new IllegalStateException("not yet");
                    }
                    return 0;
                })
                .build();
        try (NamedProducer producer = cluster.namedProducer("n", options)) {
            producer.send(record("t", 1), 1).join();
            assertThatThrownBy(() -> producer.send(record("t", 2), 2)).hasMessage("not yet");
            assertFailed(producer.send(record("t", 3), 3), ErrorCode.UNAVAILABLE, "from sequence 2 on");
        }
        assertThat(values("t", 1)).containsExactly(1);
    }

    @Test
    void recordsOfManyPartitionsShareBatches() {
        fake.createTopic("t", 4);
        awaitTopic("t");
        try (NamedProducer producer = cluster.namedProducer("n", PATIENT)) {
            for (int i = 1; i <= 2_000; i++) {
                producer.send(keyed(i), i);
            }
        }
        assertThat(values("t", 4)).hasSize(2_000);
        int batches = IntStream.range(0, 4)
                .map(partition -> fake.batchCount(new TopicPartition("t", partition)))
                .sum();
        assertThat(batches).isLessThan(500);
    }

    @Test
    void aPartitionThatHasForgottenTheNameIsWrittenOn() {
        fake.createTopic("t", 1);
        awaitTopic("t");
        try (NamedProducer producer = cluster.namedProducer("n", ProducerOptions.defaults())) {
            producer.send(record("t", 1), 1).join();
            fake.forgetProducers(new TopicPartition("t", 0));
            assertThat(producer.send(record("t", 2), 2).join().isDuplicate()).isFalse();
        }
        assertThat(values("t", 1)).containsExactly(1, 2);
    }

    @Test
    void theLastSequenceOfEachPartitionIsReturned() {
        fake.createTopic("t", 2);
        awaitTopic("t");
        try (NamedProducer producer = cluster.namedProducer("n", PATIENT)) {
            producer.send(record("t", 3).withPartition(1), 3);
            producer.send(record("t", 9).withPartition(1), 9);
        }
        assertThat(cluster.lastSequences("n", "t"))
                .isEqualTo(Map.of(new TopicPartition("t", 0), 0L, new TopicPartition("t", 1), 9L));
    }

    @Test
    void aRecordThatIsTooLargeDoesNotBlockLaterOnes() {
        fake.createTopic("t", 1);
        awaitTopic("t");
        ProducerOptions options = ProducerOptions.builder().recordBytesMax(500).build();
        try (NamedProducer producer = cluster.namedProducer("n", options)) {
            producer.send(record("t", 1), 1).join();
            assertFailed(producer.send(ProducerRecord.of("t", new byte[600]), 2), ErrorCode.RECORD_TOO_LARGE, "limit");
            producer.send(record("t", 3), 3).join();
        }
        assertThat(values("t", 1)).containsExactly(1, 3);
    }

    /** As its leader takes each sequence between the first and the last of a batch for written. */
    @Test
    void aBatchLeavesNoSequenceOut() {
        fake.createTopic("t", 1);
        awaitTopic("t");
        ProducerOptions options = ProducerOptions.builder()
                .recordBytesMax(500)
                .linger(Duration.ofMinutes(1))
                .build();
        try (NamedProducer producer = cluster.namedProducer("n", options)) {
            fake.faults(partition -> Fault.NOT_ENOUGH_REPLICAS);
            for (int sequence : new int[] {1, 5, 6, 90, 91}) {
                producer.send(record("t", sequence), sequence);
            }
            assertFailed(producer.send(ProducerRecord.of("t", new byte[600]), 92), ErrorCode.RECORD_TOO_LARGE, "limit");
            producer.send(record("t", 93), 93);
            fake.faults(partition -> Fault.NONE);
        }
        assertThat(values("t", 1)).containsExactly(1, 5, 6, 90, 91, 93);
        assertThat(fake.batchCount(new TopicPartition("t", 0))).isEqualTo(4);
    }

    /**
     * Runs of an application under one name, each of which sends everything from the first record on that has no
     * acknowledgement: with little memory, to topics that are created meanwhile, through faults of all kinds.
     */
    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("seeded")
    void eachRecordIsWrittenOnceAndInOrder(long seed) {
        Random random = new Random(seed);
        boolean[] isWritten = new boolean[RECORDS + 1];
        int partitions = 1 + random.nextInt(3);
        int lateAt = random.nextInt(RECORDS / 2);
        Fault[] passing = {
            Fault.NOT_ENOUGH_REPLICAS, Fault.OUTCOME_UNKNOWN, Fault.BREAK_BEFORE, Fault.BREAK_AFTER, Fault.MOVE_LEADER
        };
        Random faults = new Random(seed);
        fake.faults(partition -> faults.nextInt(12) == 0 ? passing[faults.nextInt(passing.length)] : Fault.NONE);
        fake.takeNoGaps(TAKING_NO_GAPS.get(random.nextInt(TAKING_NO_GAPS.size())));
        boolean isMade = false;
        for (int run = 0; first(isWritten) <= RECORDS; run++) {
            boolean isLast = run > 20;
            List<CompletableFuture<RecordMetadata>> sent = new ArrayList<>();
            int from = first(isWritten);
            try (NamedProducer producer = cluster.namedProducer("n", isLast ? PATIENT : smallOptions(random))) {
                for (int i = from; i <= RECORDS; i++) {
                    if (!isMade && (i >= lateAt || isLast)) {
                        fake.createTopic("t", partitions);
                        isMade = true;
                    }
                    sent.add(producer.send(keyed(i), i));
                }
                if (!isLast && random.nextInt(3) == 0) {
                    producer.close(Duration.ofMillis(random.nextInt(20)));
                }
            }
            for (int i = 0; i < sent.size(); i++) {
                isWritten[from + i] |= !sent.get(i).isCompletedExceptionally();
            }
            if (isLast) {
                sent.forEach(CompletableFuture::join);
            }
        }
        for (int partition = 0; partition < partitions; partition++) {
            assertThat(values(new TopicPartition("t", partition)))
                    .as("partition " + partition + ", -Dtests.seed=" + seed)
                    .isSorted()
                    .doesNotHaveDuplicates();
        }
        assertThat(values("t", partitions)).as("-Dtests.seed=" + seed).hasSize(RECORDS);
    }

    private static ProducerOptions smallOptions(Random random) {
        return ProducerOptions.builder()
                .batchBytes(1_024 + random.nextInt(1_024))
                .bufferBytes(4_096L * (2 + random.nextInt(4)))
                .blockTimeout(Duration.ofMillis(random.nextInt(3)))
                .deliveryTimeout(Duration.ofSeconds(5))
                .build();
    }

    private static int first(boolean[] isWritten) {
        int first = 1;
        while (first < isWritten.length && isWritten[first]) {
            first++;
        }
        return first;
    }

    private static ProducerRecord record(String topic, int number) {
        return ProducerRecord.of(topic, Integer.toString(number).getBytes(StandardCharsets.UTF_8));
    }

    private static ProducerRecord keyed(int number) {
        byte[] text = Integer.toString(number).getBytes(StandardCharsets.UTF_8);
        return ProducerRecord.of("t", text, text);
    }

    private List<CompletableFuture<RecordMetadata>> sendAll(String topic, int from, int to, ProducerOptions options) {
        List<CompletableFuture<RecordMetadata>> sent = new ArrayList<>();
        try (NamedProducer producer = cluster.namedProducer("n", options)) {
            for (int i = from; i <= to; i++) {
                sent.add(producer.send(record(topic, i), i));
            }
        }
        return sent;
    }

    /** By a producer without a name, which waits for the topic. */
    private void awaitTopic(String topic) {
        try (Consumer consumer = cluster.consumer(ConsumerOptions.defaults())) {
            assertThat(consumer.endOffsets(List.of(new TopicPartition(topic, 0))))
                    .isNotEmpty();
        }
    }

    private static void assertFailed(CompletableFuture<RecordMetadata> sent, ErrorCode code, String part) {
        Throwable failure =
                sent.handle((written, e) -> e).orTimeout(30, TimeUnit.SECONDS).join();
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        assertThat(cause).isInstanceOf(LograftException.class).hasMessageContaining(part);
        assertThat(((LograftException) cause).code()).isEqualTo(code);
    }

    private List<Integer> values(String topic, int partitions) {
        return IntStream.range(0, partitions)
                .boxed()
                .flatMap(partition -> values(new TopicPartition(topic, partition)).stream())
                .toList();
    }

    private List<Integer> values(TopicPartition partition) {
        return fake.records(partition).stream()
                .map(record -> Integer.valueOf(new String(record.value(), StandardCharsets.UTF_8)))
                .toList();
    }
}
