package io.lograft.broker.transaction.runtime;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lograft.broker.participant.TransactionDecision;
import io.lograft.broker.participant.TransactionParticipant;
import io.lograft.broker.participant.TransactionalProducerIdAndEpoch;
import io.lograft.broker.transaction.TransactionStateRecord;
import io.lograft.broker.transaction.TransactionalIdImage;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.DecisionValue;
import io.lograft.proto.v1.EndedTransactionValue;
import io.lograft.proto.v1.OpenTransactionValue;
import io.lograft.proto.v1.ParticipantValue;
import io.lograft.proto.v1.ProducerEpochValue;
import io.lograft.proto.v1.RestoredTopicValue;
import io.lograft.proto.v1.TransactionLogKey;
import io.lograft.proto.v1.TransactionalIdValue;
import io.lograft.record.TransactionMarker.Outcome;
import io.lograft.wire.WireBytes;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Encodes and decodes the keys and values of {@code __transaction_state}; see {@code transaction_log.proto}. */
public final class TransactionRecordCodec {
    private TransactionRecordCodec() {}

    static ByteString key(TransactionStateRecord record) {
        return TransactionLogKey.newBuilder()
                .setTransactionalId(record.transactionalId())
                .build()
                .toByteString();
    }

    static Optional<ByteString> value(TransactionStateRecord record) {
        return record.image().map(image -> value(image).toByteString());
    }

    private static TransactionalIdValue value(TransactionalIdImage image) {
        TransactionalIdValue.Builder value = TransactionalIdValue.newBuilder()
                .setProducer(value(image.producer()))
                .setTimeoutMs(image.timeoutMs())
                .setNumber(image.number())
                .setUpdatedAtMs(image.updatedAtMs());
        image.predecessor().ifPresent(predecessor -> value.setPredecessor(value(predecessor)));
        image.open()
                .ifPresent(open -> value.setOpen(OpenTransactionValue.newBuilder()
                        .setStartedAtMs(open.startedAtMs())
                        .addAllParticipants(values(open.participants()))
                        .addAllRestoredTopics(values(open.restoredEpochs()))));
        for (TransactionalIdImage.Ended ended : image.ended()) {
            value.addEnded(EndedTransactionValue.newBuilder()
                    .setDecision(value(ended.decision()))
                    .setStartedAtMs(ended.startedAtMs())
                    .setIsFirstOfEpoch(ended.isFirstOfEpoch())
                    .setIsForced(ended.isForced())
                    .addAllOwed(values(ended.pendingMarkers())));
        }
        return value.build();
    }

    static ProducerEpochValue value(TransactionalProducerIdAndEpoch producer) {
        return ProducerEpochValue.newBuilder()
                .setProducerId(producer.producerId())
                .setEpoch(producer.epoch())
                .build();
    }

    static DecisionValue value(TransactionDecision decision) {
        return DecisionValue.newBuilder()
                .setProducer(value(decision.producer()))
                .setMarkerEpoch(decision.markerEpoch())
                .setNumber(decision.number())
                .setIsCommit(decision.outcome() == Outcome.COMMIT)
                .build();
    }

    private static List<ParticipantValue> values(List<TransactionParticipant> participants) {
        return participants.stream().map(TransactionRecordCodec::value).toList();
    }

    private static List<RestoredTopicValue> values(SortedMap<TopicId, Integer> restoredEpochs) {
        return restoredEpochs.entrySet().stream()
                .map(topic -> RestoredTopicValue.newBuilder()
                        .setTopicId(WireBytes.topicId(topic.getKey()))
                        .setRestoredEpoch(topic.getValue())
                        .build())
                .toList();
    }

    static ParticipantValue value(TransactionParticipant participant) {
        ParticipantValue.Builder value = ParticipantValue.newBuilder();
        switch (participant) {
            case TransactionParticipant.Partition(PartitionId id) ->
                value.setTopicId(WireBytes.topicId(id.topic())).setPartition(id.partition());
            case TransactionParticipant.Group(String groupId) -> value.setGroupId(groupId);
        }
        return value.build();
    }

    /**
     * Reads a record of the log; empty for a kind that a newer version wrote.
     *
     * @throws InvalidProtocolBufferException if no version wrote such bytes
     */
    public static Optional<TransactionStateRecord> decode(ByteString keyBytes, Optional<ByteString> value)
            throws InvalidProtocolBufferException {
        TransactionLogKey key = TransactionLogKey.parseFrom(keyBytes);
        if (!key.hasTransactionalId()) {
            return Optional.empty();
        }
        return Optional.of(new TransactionStateRecord(
                key.getTransactionalId(),
                value.isEmpty() ? Optional.empty() : Optional.of(image(TransactionalIdValue.parseFrom(value.get())))));
    }

    private static TransactionalIdImage image(TransactionalIdValue value) {
        OpenTransactionValue open = value.getOpen();
        return new TransactionalIdImage(
                producer(value.getProducer()),
                value.hasPredecessor() ? Optional.of(producer(value.getPredecessor())) : Optional.empty(),
                value.getTimeoutMs(),
                value.getNumber(),
                value.hasOpen()
                        ? Optional.of(new TransactionalIdImage.Open(
                                open.getStartedAtMs(), participants(open.getParticipantsList()), restoredEpochs(open)))
                        : Optional.empty(),
                value.getEndedList().stream()
                        .map(ended -> new TransactionalIdImage.Ended(
                                decision(ended.getDecision()),
                                ended.getStartedAtMs(),
                                ended.getIsFirstOfEpoch(),
                                ended.getIsForced(),
                                participants(ended.getOwedList())))
                        .toList(),
                value.getUpdatedAtMs());
    }

    private static SortedMap<TopicId, Integer> restoredEpochs(OpenTransactionValue open) {
        SortedMap<TopicId, Integer> epochs = new TreeMap<>();
        open.getRestoredTopicsList()
                .forEach(topic -> epochs.put(WireBytes.topicId(topic.getTopicId()), topic.getRestoredEpoch()));
        return epochs;
    }

    static TransactionalProducerIdAndEpoch producer(ProducerEpochValue value) {
        return new TransactionalProducerIdAndEpoch(value.getProducerId(), (short) value.getEpoch());
    }

    static TransactionDecision decision(DecisionValue value) {
        return new TransactionDecision(
                producer(value.getProducer()),
                (short) value.getMarkerEpoch(),
                value.getNumber(),
                value.getIsCommit() ? Outcome.COMMIT : Outcome.ABORT);
    }

    private static List<TransactionParticipant> participants(List<ParticipantValue> values) {
        return values.stream().map(TransactionRecordCodec::participant).toList();
    }

    static TransactionParticipant participant(ParticipantValue value) {
        return value.getTopicId().isEmpty()
                ? new TransactionParticipant.Group(value.getGroupId())
                : new TransactionParticipant.Partition(
                        new PartitionId(WireBytes.topicId(value.getTopicId()), value.getPartition()));
    }
}
