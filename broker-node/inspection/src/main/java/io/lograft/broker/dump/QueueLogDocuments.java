package io.lograft.broker.dump;

import static io.lograft.broker.dump.format.Document.fields;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lograft.broker.queue.QueueHead;
import io.lograft.broker.queue.StoredPage;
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
import java.util.Map;

/** Records of {@code __share_group_state} as values of a document. Pure. */
final class QueueLogDocuments {
    private QueueLogDocuments() {}

    /** The fields of a record that has a key, or a sentence if it is none of ours: a user's topic may have the name. */
    static Object of(DecodedRecord record) {
        try {
            return decoded(QueueLogKey.parseFrom(record.key()), record.value());
        } catch (InvalidProtocolBufferException | IllegalArgumentException notOurs) {
            return "not a record of the queue log: " + notOurs.getMessage();
        } catch (BufferUnderflowException cutShort) {
            return "not a record of the queue log: its value ends too early";
        }
    }

    private static Map<String, Object> decoded(QueueLogKey key, byte[] value) throws InvalidProtocolBufferException {
        Map<String, Object> fields;
        if (!key.getLettersTopicId().isEmpty()) {
            fields = fields(
                    "type",
                    "redrive",
                    "queue",
                    key.getQueue(),
                    "topicId",
                    topicId(key.getLettersTopicId()),
                    "partition",
                    key.getPartition());
            fields.putAll(value == null ? Map.of() : position(QueueLetterPosition.parseFrom(value)));
        } else if (key.getTopicId().isEmpty()) {
            fields = fields("type", "topic", "queue", key.getQueue(), "topic", key.getTopicName());
            fields.putAll(value == null ? Map.of() : topic(QueueTopicValue.parseFrom(value)));
        } else if (key.getIncarnation() == 0) {
            fields = ofPartition("head", key);
            fields.putAll(value == null ? Map.of() : head(QueueHeadValue.parseFrom(value)));
        } else {
            fields = ofPartition("page", key);
            fields.putAll(fields("incarnation", key.getIncarnation(), "page", key.getPage()));
            fields.putAll(value == null ? Map.of() : page(StoredPage.decode(key.getPage(), ByteBuffer.wrap(value))));
        }
        fields.put("isRemoved", value == null);
        return fields;
    }

    private static Map<String, Object> ofPartition(String type, QueueLogKey key) {
        return fields(
                "type", type,
                "queue", key.getQueue(),
                "topicId", topicId(key.getTopicId()),
                "partition", key.getPartition());
    }

    private static Map<String, Object> topic(QueueTopicValue topic) {
        return fields("topicId", topicId(topic.getTopicId()), "partitionCount", topic.getPartitionCount());
    }

    private static Map<String, Object> head(QueueHeadValue stored) {
        Map<String, Object> fields = fields(
                "leaderEpoch", stored.getLeaderEpoch(),
                "fence", stored.getFence(),
                "writeCount", stored.getWriteCount(),
                "incarnation", stored.getIncarnation());
        if (!stored.getState().isEmpty()) {
            QueueHead head = QueueHead.decode(stored.getState().asReadOnlyByteBuffer());
            fields.putAll(fields(
                    "next", head.next(),
                    "lastEpoch", head.lastEpoch(),
                    "isOrdered", head.rules().isOrdered(),
                    "hasDelays", head.rules().hasDelays(),
                    "isReadCommitted", head.rules().isolation() == Isolation.COMMITTED,
                    "lastSequence", head.lastSequence(),
                    "letterPartition", head.letterPartition(),
                    "dead", head.deadCount(),
                    "expired", head.expiredCount()));
        }
        if (stored.getRedrivenCount() > 0) {
            fields.put(
                    "redriven",
                    stored.getRedrivenList().stream()
                            .map(QueueLogDocuments::position)
                            .toList());
        }
        return fields;
    }

    private static Map<String, Object> position(QueueLetterPosition position) {
        Map<String, Object> fields = fields(
                "topicId", topicId(position.getTopicId()),
                "partition", position.getPartition(),
                "leaderEpoch", position.getLeaderEpoch(),
                "offset", position.getOffset());
        if (position.getChosenOffsetsCount() > 0) {
            fields.put("chosenEpochs", position.getChosenEpochsList());
            fields.put("chosenOffsets", position.getChosenOffsetsList());
        }
        return fields;
    }

    private static Map<String, Object> page(StoredPage page) {
        return fields(
                "records", page.records().stream().map(QueueLogDocuments::open).toList(),
                "keysBehind",
                        page.keysBehind().stream()
                                .map(QueueLogDocuments::behind)
                                .toList());
    }

    private static Map<String, Object> open(StoredPage.StoredRecord record) {
        return fields(
                "offset", record.offset(),
                "keyHash", record.keyHash() == 0 ? null : HexFormat.of().toHexDigits(record.keyHash()),
                "attempts", record.attempts(),
                "dueMs", record.dueMs() == 0 ? null : record.dueMs(),
                "sequence", record.sequence() == 0 ? null : record.sequence(),
                "reason", record.sequence() == 0 ? null : record.reason());
    }

    private static Map<String, Object> behind(StoredPage.StoredKey key) {
        return fields(
                "fromOffset", key.fromOffset(),
                "keyHash", HexFormat.of().toHexDigits(key.keyHash()),
                "count", key.count(),
                "isCut", key.isCut());
    }

    private static String topicId(ByteString bytes) {
        if (bytes.size() != TopicId.SIZE_BYTES) {
            throw new IllegalArgumentException("its topic id has " + bytes.size() + " bytes");
        }
        return TopicId.fromBytes(bytes.toByteArray()).toString();
    }
}
