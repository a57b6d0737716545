package io.lograft.broker.queue.runtime;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lograft.broker.queue.DeadLetterPosition;
import io.lograft.broker.queue.DeadRecordReference;
import io.lograft.broker.queue.ParsedDeadLetter;
import io.lograft.broker.queue.redrive.RedriveCursor;
import io.lograft.broker.queue.store.RedriveProgressCodec;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.QueueLetter;
import io.lograft.proto.v1.QueueRedriveCursor;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/**
 * Converts the data of a redrive, which offers a queue's dead letters to its workers again, to and from protobuf: the
 * dead letters, and the cursor that records the progress.
 */
public final class RedriveMessageCodec {
    private RedriveMessageCodec() {}

    static QueueLetter message(ParsedDeadLetter letter) {
        QueueLetter.Builder message = QueueLetter.newBuilder()
                .setLetterEpoch(letter.position().epoch())
                .setLetterOffset(letter.position().offset())
                .setTopic(letter.topic())
                .setPartition(letter.partition())
                .setOffset(letter.record().offset());
        letter.record().fingerprint().ifPresent(known -> {
            QueueLetter.Evidence.Builder evidence = message.getEvidenceBuilder()
                    .setLeaderEpoch(known.epoch())
                    .setTimeMs(known.timeMs())
                    .setWriterId(known.writerId());
            known.topicId().map(QueuePeerMessageCodec::bytes).ifPresent(evidence::setTopicId);
            known.digest().ifPresent(evidence::setDigest);
        });
        return message.build();
    }

    static ParsedDeadLetter letter(QueueLetter message) {
        return new ParsedDeadLetter(
                new DeadLetterPosition(message.getLetterEpoch(), message.getLetterOffset()),
                message.getTopic(),
                message.getPartition(),
                new DeadRecordReference(
                        message.getOffset(),
                        message.hasEvidence() ? Optional.of(evidence(message.getEvidence())) : Optional.empty()));
    }

    private static DeadRecordReference.Fingerprint evidence(QueueLetter.Evidence message) {
        return new DeadRecordReference.Fingerprint(
                message.getTopicId().isEmpty() ? Optional.empty() : Optional.of(topicId(message.getTopicId())),
                message.getLeaderEpoch(),
                message.getTimeMs(),
                message.hasDigest() ? OptionalLong.of(message.getDigest()) : OptionalLong.empty(),
                message.getWriterId());
    }

    static TopicId topicId(ByteString bytes) {
        return TopicId.fromBytes(bytes.toByteArray());
    }

    public static ByteString encode(RedriveCursor cursor) {
        QueueRedriveCursor.Builder message = QueueRedriveCursor.newBuilder()
                .setTopicId(
                        QueuePeerMessageCodec.bytes(cursor.deadLetterPartition().topic()))
                .setPartition(cursor.deadLetterPartition().partition())
                .setEndOffset(cursor.endOffset())
                .addAllWaitingTopicIds(cursor.waiting().stream()
                        .sorted()
                        .map(QueuePeerMessageCodec::bytes)
                        .toList());
        cursor.next()
                .ifPresent(next -> message.setNext(RedriveProgressCodec.message(cursor.deadLetterPartition(), next)));
        return message.build().toByteString();
    }

    /**
     * Decodes a cursor, or returns empty if there are no bytes. Throws IllegalArgumentException for bytes that
     * {@link #encode} did not produce.
     */
    public static Optional<RedriveCursor> decode(ByteString bytes) {
        if (bytes.isEmpty()) {
            return Optional.empty();
        }
        try {
            QueueRedriveCursor message = QueueRedriveCursor.parseFrom(bytes);
            return Optional.of(new RedriveCursor(
                    new PartitionId(topicId(message.getTopicId()), message.getPartition()),
                    message.hasNext()
                            ? Optional.of(RedriveProgressCodec.position(message.getNext()))
                            : Optional.empty(),
                    message.getEndOffset(),
                    message.getWaitingTopicIdsList().stream()
                            .map(RedriveMessageCodec::topicId)
                            .collect(Collectors.toSet())));
        } catch (InvalidProtocolBufferException | IllegalArgumentException malformed) {
            throw new IllegalArgumentException("resume is not from a response of RedriveQueue", malformed);
        }
    }
}
