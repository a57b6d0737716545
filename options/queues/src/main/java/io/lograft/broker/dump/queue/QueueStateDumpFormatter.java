package io.lograft.broker.dump.queue;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lograft.broker.dump.DumpedTopic;
import io.lograft.broker.dump.format.LogDumpEntry.Typed;
import io.lograft.broker.queue.partition.DecodedQueueStatePage;
import io.lograft.broker.queue.partition.QueueStateHeader;
import io.lograft.broker.report.Json;
import io.lograft.broker.report.SentinelOptionals;
import io.lograft.model.InternalTopic;
import io.lograft.model.Isolation;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.QueueHeadValue;
import io.lograft.proto.v1.QueueLetterPosition;
import io.lograft.proto.v1.QueueLogKey;
import io.lograft.proto.v1.QueueTopicValue;
import io.lograft.record.DecodedRecord;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/** Decodes the records of {@code __share_group_state} into fields for {@code log dump}. Pure. */
public final class QueueStateDumpFormatter {
    private record OfQueueLog(Typed queue) {}

    private record NotOfQueueLog(String queue) {}

    /** The fields of a key, and those of its value unless the record is a tombstone. */
    private record Entry(
            String queue, @Json.Flat Record key, @Json.Flat Optional<Record> value, boolean isRemoved) {}

    private record TopicName(String topic) {}

    private record PartitionRef(String topicId, int partition) {}

    private record PageKey(@Json.Flat PartitionRef place, long incarnation, long page) {}

    private record Topic(String topicId, int partitionCount) {}

    private record Head(
            int leaderEpoch,
            long fence,
            long writeCount,
            long incarnation,
            @Json.Flat Optional<State> state,
            @Json.IfPresent Optional<List<Position>> redriven) {}

    private record State(
            long next,
            int lastEpoch,
            boolean isOrdered,
            boolean hasDelays,
            boolean isReadCommitted,
            long lastSequence,
            int letterPartition,
            long dead,
            long expired) {}

    private record Position(
            @Json.Flat PartitionRef place,
            int leaderEpoch,
            long offset,
            @Json.Flat Optional<Chosen> chosen) {}

    private record Chosen(List<Integer> chosenEpochs, List<Long> chosenOffsets) {}

    private record Page(List<Open> records, List<Behind> keysBehind) {}

    private record Open(
            long offset,
            Optional<String> keyHash,
            int attempts,
            Optional<Long> dueMs,
            Optional<Long> sequence,
            Optional<String> reason) {}

    private record Behind(long fromOffset, String keyHash, long count, boolean isCut) {}

    /** The topic, which every command names without loading the formatter. */
    public static final class Log implements DumpedTopic {
        @Override
        public String name() {
            return InternalTopic.QUEUES.topicName();
        }

        @Override
        public Record fieldsOf(DecodedRecord record) {
            return of(record);
        }
    }

    private QueueStateDumpFormatter() {}

    /**
     * Returns the fields of a keyed record, or an error text if it cannot be decoded, since a user's topic may have
     * that name.
     */
    static Record of(DecodedRecord record) {
        try {
            return new OfQueueLog(decoded(QueueLogKey.parseFrom(record.key()), record.value()));
        } catch (InvalidProtocolBufferException | IllegalArgumentException notOurs) {
            return new NotOfQueueLog("not a record of the queue log: " + notOurs.getMessage());
        } catch (BufferUnderflowException cutShort) {
            return new NotOfQueueLog("not a record of the queue log: its value ends too early");
        }
    }

    private static Typed decoded(QueueLogKey key, byte[] value) throws InvalidProtocolBufferException {
        boolean isRemoved = value == null;
        if (!key.getLettersTopicId().isEmpty()) {
            // A position already includes its key's topic and partition.
            PartitionRef letters = new PartitionRef(topicId(key.getLettersTopicId()), key.getPartition());
            Record fields = isRemoved ? letters : position(QueueLetterPosition.parseFrom(value));
            return new Typed("redrive", new Entry(key.getQueue(), fields, Optional.empty(), isRemoved));
        }
        if (key.getTopicId().isEmpty()) {
            Record topic = isRemoved ? null : topic(QueueTopicValue.parseFrom(value));
            return entry("topic", key, new TopicName(key.getTopicName()), topic);
        }
        PartitionRef place = new PartitionRef(topicId(key.getTopicId()), key.getPartition());
        if (key.getIncarnation() == 0) {
            return entry("head", key, place, isRemoved ? null : head(QueueHeadValue.parseFrom(value)));
        }
        Record page = isRemoved ? null : page(DecodedQueueStatePage.decode(key.getPage(), ByteBuffer.wrap(value)));
        return entry("page", key, new PageKey(place, key.getIncarnation(), key.getPage()), page);
    }

    private static Typed entry(String type, QueueLogKey key, Record keyFields, Record value) {
        return new Typed(type, new Entry(key.getQueue(), keyFields, Optional.ofNullable(value), value == null));
    }

    private static Topic topic(QueueTopicValue topic) {
        return new Topic(topicId(topic.getTopicId()), topic.getPartitionCount());
    }

    private static Head head(QueueHeadValue stored) {
        Optional<State> state = stored.getState().isEmpty()
                ? Optional.empty()
                : Optional.of(state(QueueStateHeader.decode(stored.getState().asReadOnlyByteBuffer())));
        List<Position> redriven = stored.getRedrivenList().stream()
                .map(QueueStateDumpFormatter::position)
                .toList();
        return new Head(
                stored.getLeaderEpoch(),
                stored.getFence(),
                stored.getWriteCount(),
                stored.getIncarnation(),
                state,
                redriven.isEmpty() ? Optional.empty() : Optional.of(redriven));
    }

    private static State state(QueueStateHeader head) {
        return new State(
                head.next(),
                head.lastEpoch(),
                head.rules().isOrdered(),
                head.rules().hasDelays(),
                head.rules().isolation() == Isolation.COMMITTED,
                head.lastSequence(),
                head.deadLetterPartition(),
                head.deadCount(),
                head.expiredCount());
    }

    private static Position position(QueueLetterPosition position) {
        Chosen chosen = new Chosen(position.getChosenEpochsList(), position.getChosenOffsetsList());
        return new Position(
                new PartitionRef(topicId(position.getTopicId()), position.getPartition()),
                position.getLeaderEpoch(),
                position.getOffset(),
                chosen.chosenOffsets().isEmpty() ? Optional.empty() : Optional.of(chosen));
    }

    private static Page page(DecodedQueueStatePage page) {
        return new Page(
                page.records().stream().map(QueueStateDumpFormatter::open).toList(),
                page.keysBehind().stream().map(QueueStateDumpFormatter::behind).toList());
    }

    private static Open open(DecodedQueueStatePage.StoredRecord record) {
        Optional<Long> sequence = SentinelOptionals.ifZero(record.sequence());
        return new Open(
                record.offset(),
                SentinelOptionals.ifZero(record.keyHash())
                        .map(hash -> HexFormat.of().toHexDigits(hash)),
                record.attempts(),
                SentinelOptionals.ifZero(record.dueMs()),
                sequence,
                sequence.map(dead -> record.reason()));
    }

    private static Behind behind(DecodedQueueStatePage.StoredKey key) {
        return new Behind(key.fromOffset(), HexFormat.of().toHexDigits(key.keyHash()), key.count(), key.isCut());
    }

    private static String topicId(ByteString bytes) {
        if (bytes.size() != TopicId.SIZE_BYTES) {
            throw new IllegalArgumentException("its topic id has " + bytes.size() + " bytes");
        }
        return TopicId.fromBytes(bytes.toByteArray()).toString();
    }
}
