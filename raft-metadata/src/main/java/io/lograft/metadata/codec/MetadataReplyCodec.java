package io.lograft.metadata.codec;

import com.google.protobuf.InvalidProtocolBufferException;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.proto.v1.StoredReply;
import io.lograft.wire.ErrorCodes;

/**
 * Converts a {@link MetadataCommandReply} to and from the protobuf form that is returned to the sender of a metadata
 * command. Thread-safe.
 */
public final class MetadataReplyCodec {
    private MetadataReplyCodec() {}

    public static byte[] toBytes(MetadataCommandReply reply) {
        return toProto(reply).toByteArray();
    }

    /** Throws {@link UnknownMetadataFormatException} unless the input is a reply. */
    public static MetadataCommandReply fromBytes(byte[] bytes) {
        try {
            return fromProto(StoredReply.parseFrom(bytes));
        } catch (InvalidProtocolBufferException e) {
            throw new UnknownMetadataFormatException(bytes.length + " bytes that are not a reply", e);
        }
    }

    /** Converts the reply to its protobuf message. */
    public static StoredReply toProto(MetadataCommandReply reply) {
        StoredReply.Builder stored = StoredReply.newBuilder()
                .setError(ErrorCodes.toProto(reply.error()))
                .setMessage(reply.message());
        switch (reply.result()) {
            case MetadataCommandReply.Nothing nothing -> stored.clearResult();
            case MetadataCommandReply.Registered registered ->
                stored.getRegisteredBuilder().setBrokerEpoch(registered.brokerEpoch());
            case MetadataCommandReply.TopicOutcome topic ->
                stored.getTopicBuilder()
                        .setTopicId(MetadataFieldCodec.bytes(topic.id()))
                        .setPartitionCount(topic.partitionCount())
                        .setReplicationFactor(topic.replicationFactor());
            case MetadataCommandReply.ProducerIdBlock block ->
                stored.getProducerIdsBuilder().setFirst(block.first()).setCount(block.count());
            case MetadataCommandReply.PartitionsChanged changed ->
                stored.getPartitionsChangedBuilder().setCount(changed.count());
            case MetadataCommandReply.Parts parts ->
                stored.getPartsBuilder()
                        .addAllReplies(parts.replies().stream()
                                .map(MetadataReplyCodec::toProto)
                                .toList());
        }
        return stored.build();
    }

    /**
     * Decodes a reply. An unknown result is read as an empty one, because only commands and records must be fully
     * understood.
     */
    public static MetadataCommandReply fromProto(StoredReply stored) {
        MetadataCommandReply.Result result = switch (stored.getResultCase()) {
            case REGISTERED ->
                new MetadataCommandReply.Registered(stored.getRegistered().getBrokerEpoch());
            case TOPIC ->
                new MetadataCommandReply.TopicOutcome(
                        MetadataFieldCodec.topicId(stored.getTopic().getTopicId()),
                        stored.getTopic().getPartitionCount(),
                        stored.getTopic().getReplicationFactor());
            case PRODUCER_IDS ->
                new MetadataCommandReply.ProducerIdBlock(
                        stored.getProducerIds().getFirst(),
                        stored.getProducerIds().getCount());
            case PARTITIONS_CHANGED ->
                new MetadataCommandReply.PartitionsChanged(
                        stored.getPartitionsChanged().getCount());
            case PARTS ->
                new MetadataCommandReply.Parts(stored.getParts().getRepliesList().stream()
                        .map(MetadataReplyCodec::fromProto)
                        .toList());
            case RESULT_NOT_SET -> new MetadataCommandReply.Nothing();
        };
        return new MetadataCommandReply(ErrorCodes.fromProto(stored.getError()), stored.getMessage(), result);
    }
}
