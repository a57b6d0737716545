package io.lograft.it.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.lograft.client.Admin;
import io.lograft.client.Consumer;
import io.lograft.client.ConsumerOptions;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.NamedProducer;
import io.lograft.client.NewTopic;
import io.lograft.client.OffsetAndMetadata;
import io.lograft.client.OffsetAndTimestamp;
import io.lograft.client.OffsetReset;
import io.lograft.client.Producer;
import io.lograft.client.ProducerOptions;
import io.lograft.client.ProducerRecord;
import io.lograft.client.TopicListing;
import io.lograft.it.fixtures.Eventually;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the SDK sees of one broker: topics, records, offsets and a group. Each case begins with an empty topic of two partitions. */
abstract class BrokerContract {
    private static final String TOPIC = "orders";
    private static final TopicPartition FIRST = new TopicPartition(TOPIC, 0);
    private static final TopicPartition SECOND = new TopicPartition(TOPIC, 1);
    private static final Duration WAIT = Duration.ofSeconds(60);
    private static final Duration POLL = Duration.ofMillis(100);

    /** Recent, so that retention leaves the records alone. */
    private final long startMs = System.currentTimeMillis() - 60_000;

    private Lograft cluster;
    private Admin admin;

    abstract String bootstrap();

    @BeforeEach
    void connect() {
        cluster = Lograft.connect(bootstrap());
        admin = cluster.admin();
        admin.createTopic(NewTopic.of(TOPIC).withPartitions(2));
    }

    @AfterEach
    void disconnect() {
        cluster.close();
    }

    @Test
    void aTopicIsListedUntilItIsDeleted() {
        assertThat(admin.listTopics())
                .extracting(TopicListing::name, TopicListing::partitionCount)
                .contains(tuple(TOPIC, 2));
        assertRefused(ErrorCode.TOPIC_ALREADY_EXISTS, () -> admin.createTopic(NewTopic.of(TOPIC)));

        admin.deleteTopic(TOPIC);

        assertThat(admin.listTopics()).extracting(TopicListing::name).doesNotContain(TOPIC);
    }

    @Test
    void callsAboutAnUnknownTopicAreRefused() {
        assertRefused(ErrorCode.UNKNOWN_TOPIC, () -> admin.describeTopic("absent"));
        assertRefused(ErrorCode.UNKNOWN_TOPIC, () -> admin.deleteTopic("absent"));
        assertRefused(
                ErrorCode.UNKNOWN_TOPIC, () -> admin.alterTopic("absent", Map.of("retention.ms", "1"), List.of()));
        assertRefused(ErrorCode.UNKNOWN_TOPIC, () -> admin.addPartitions("absent", 3));
        assertRefused(ErrorCode.UNKNOWN_TOPIC, () -> admin.deleteRecords(Map.of(new TopicPartition("absent", 0), 0L)));
    }

    @Test
    void aRecreatedTopicHasANewIdAndNoRecords() {
        write(3);
        var formerId = admin.describeTopic(TOPIC).id();

        admin.deleteTopic(TOPIC);

        assertThat(admin.createTopic(NewTopic.of(TOPIC).withPartitions(1)).id()).isNotEqualTo(formerId);
        try (Lograft later = Lograft.connect(bootstrap())) {
            assertThat(later.admin().endOffsets(List.of(FIRST))).isEqualTo(Map.of(FIRST, 0L));
        }
    }

    @Test
    void partitionsAreAddedButNeverRemoved() {
        assertThat(admin.addPartitions(TOPIC, 3).partitionCount()).isEqualTo(3);

        assertRefused(ErrorCode.INVALID_PARTITION_COUNT, () -> admin.addPartitions(TOPIC, 2));
        assertThat(admin.addPartitions(TOPIC, 3).partitionCount())
                .as("a repeated call")
                .isEqualTo(3);
        assertThat(admin.describeTopic(TOPIC).partitions()).hasSize(3);
    }

    @Test
    void settingsAreSetAndRemovedBesideThoseOfDurability() {
        admin.alterTopic(TOPIC, Map.of("retention.ms", "3600000", "max.message.bytes", "4096"), List.of());
        admin.alterTopic(TOPIC, Map.of(), List.of("max.message.bytes"));

        assertThat(admin.describeTopic(TOPIC).configs())
                .isEqualTo(Map.of("retention.ms", "3600000", "flush.mode", "quorum", "min.insync.replicas", "2"));
    }

    @Test
    void recordsAreReadAsTheyWereWritten() {
        assertThat(write(3)).containsExactly(0L, 1L, 2L);

        Consumer consumer = cluster.consumer(from(OffsetReset.EARLIEST));
        consumer.assign(FIRST);
        List<ConsumerRecord> read = read(consumer, 3);

        assertThat(read)
                .extracting(
                        ConsumerRecord::offset,
                        ConsumerRecord::keyText,
                        ConsumerRecord::valueText,
                        ConsumerRecord::timestampMs)
                .containsExactly(
                        tuple(0L, "key 0", "value 0", startMs),
                        tuple(1L, "key 1", "value 1", startMs + 10),
                        tuple(2L, "key 2", "value 2", startMs + 20));
        assertThat(read.getLast().headers().getFirst().value()).isEqualTo("2".getBytes(UTF_8));
        assertThat(admin.endOffsets(List.of(FIRST, SECOND))).isEqualTo(Map.of(FIRST, 3L, SECOND, 0L));
    }

    @Test
    void aSearchByTimeFindsTheNextRecordWithItsOwnTimestamp() {
        write(3);
        Consumer consumer = cluster.consumer();

        assertThat(consumer.offsetsForTimes(Map.of(FIRST, startMs + 5)))
                .isEqualTo(Map.of(FIRST, new OffsetAndTimestamp(1, startMs + 10)));
        assertThat(consumer.offsetsForTimes(Map.of(FIRST, startMs + 21))).isEmpty();
        assertThat(admin.maxTimestampOffsets(List.of(FIRST, SECOND)))
                .isEqualTo(Map.of(FIRST, new OffsetAndTimestamp(2, startMs + 20)));
    }

    @Test
    void aSearchByTimeFindsNoDeletedRecord() {
        write(3);
        admin.deleteRecords(Map.of(FIRST, 2L));

        assertThat(cluster.consumer().offsetsForTimes(Map.of(FIRST, startMs)))
                .isEqualTo(Map.of(FIRST, new OffsetAndTimestamp(2, startMs + 20)));
    }

    @Test
    void theStartOfALogOnlyRisesAndNeverPassesItsEnd() {
        write(3);

        assertThat(admin.deleteRecords(Map.of(FIRST, 2L))).isEqualTo(Map.of(FIRST, 2L));
        assertThat(admin.deleteRecords(Map.of(FIRST, 1L))).isEqualTo(Map.of(FIRST, 2L));
        assertRefused(ErrorCode.OFFSET_OUT_OF_RANGE, () -> admin.deleteRecords(Map.of(FIRST, 4L)));
        assertThat(admin.deleteRecords(Map.of(FIRST, Admin.UP_TO_HIGH_WATERMARK)))
                .isEqualTo(Map.of(FIRST, 3L));
        assertThat(admin.beginningOffsets(List.of(FIRST))).isEqualTo(Map.of(FIRST, 3L));
    }

    @Test
    void aDeletedOffsetCannotBeRead() {
        write(3);
        admin.deleteRecords(Map.of(FIRST, 2L));
        Consumer consumer = cluster.consumer(from(OffsetReset.ERROR));
        consumer.assign(FIRST);

        consumer.seek(FIRST, 1);
        assertRefused(ErrorCode.OFFSET_OUT_OF_RANGE, () -> consumer.poll(WAIT));

        consumer.seek(FIRST, 2);
        assertThat(read(consumer, 1)).extracting(ConsumerRecord::offset).containsExactly(2L);
    }

    @Test
    void aNamedProducerWritesEachSequenceOnce() {
        ProducerRecord record = ProducerRecord.of(TOPIC, "sale").withPartition(0);
        try (NamedProducer producer = cluster.namedProducer("till", ProducerOptions.defaults())) {
            assertThat(producer.send(record, 1).join().isDuplicate()).isFalse();
        }

        try (NamedProducer restarted = cluster.namedProducer("till", ProducerOptions.defaults())) {
            assertThat(restarted.send(record, 1).join().isDuplicate()).isTrue();
            assertThat(restarted.send(record, 2).join().offset()).isOne();
        }
        assertThat(cluster.lastSequences("till", TOPIC)).containsEntry(FIRST, 2L);
    }

    @Test
    void theNextMemberOfAGroupContinuesAtItsCommit() {
        write(3);
        try (Consumer member = member()) {
            read(member, 3);
            assertThat(member.assignment()).containsExactlyInAnyOrder(FIRST, SECOND);
            member.commit(Map.of(FIRST, new OffsetAndMetadata(2, -1, "note")));
        }

        try (Consumer next = member()) {
            assertThat(read(next, 1)).extracting(ConsumerRecord::offset).containsExactly(2L);
            assertThat(next.committed(Set.of(FIRST)).get(FIRST))
                    .extracting(OffsetAndMetadata::offset, OffsetAndMetadata::metadata)
                    .containsExactly(2L, "note");
        }
    }

    private Consumer member() {
        ConsumerOptions options = ConsumerOptions.builder()
                .offsetReset(OffsetReset.EARLIEST)
                .autoCommit(Duration.ZERO)
                .build();
        return cluster.consumer("contract", options).subscribe(TOPIC);
    }

    /** Writes records to the first partition, ten milliseconds apart, and returns their offsets. */
    private List<Long> write(int count) {
        List<Long> offsets = new ArrayList<>();
        try (Producer producer = cluster.producer()) {
            for (int i = 0; i < count; i++) {
                ProducerRecord record = ProducerRecord.of(TOPIC, "key " + i, "value " + i)
                        .withPartition(0)
                        .withTimestamp(startMs + 10L * i)
                        .withHeader("number", Integer.toString(i).getBytes(UTF_8));
                offsets.add(producer.send(record).join().offset());
            }
        }
        return offsets;
    }

    private static List<ConsumerRecord> read(Consumer consumer, int count) {
        List<ConsumerRecord> read = new ArrayList<>();
        Eventually.holds(WAIT, () -> count + " records are read: " + read, () -> {
            read.addAll(consumer.poll(POLL));
            return read.size() >= count;
        });
        return read;
    }

    private static ConsumerOptions from(OffsetReset reset) {
        return ConsumerOptions.builder().offsetReset(reset).build();
    }

    private static void assertRefused(ErrorCode code, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        LograftException.class,
                        refusal -> assertThat(refusal.code()).isEqualTo(code));
    }
}
