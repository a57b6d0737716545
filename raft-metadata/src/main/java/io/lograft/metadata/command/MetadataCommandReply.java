package io.lograft.metadata.command;

import io.lograft.model.ErrorCode;
import io.lograft.model.TopicId;
import java.util.List;

/**
 * The controller's reply to a {@link MetadataCommand}.
 *
 * @param error {@link ErrorCode#NONE} on success
 * @param message one sentence that explains the error; empty on success
 */
public record MetadataCommandReply(ErrorCode error, String message, Result result) {

    /** A successful reply without a result. */
    public static final MetadataCommandReply OK = ok(new Nothing());

    public static MetadataCommandReply ok(Result result) {
        return new MetadataCommandReply(ErrorCode.NONE, "", result);
    }

    public static MetadataCommandReply refused(ErrorCode error, String message) {
        return new MetadataCommandReply(error, message, new Nothing());
    }

    public boolean isOk() {
        return error == ErrorCode.NONE;
    }

    /** The command-specific part of a reply. */
    public sealed interface Result {}

    /** The empty result. */
    public record Nothing() implements Result {}

    /** The result of RegisterBroker. */
    public record Registered(long brokerEpoch) implements Result {}

    /** The result of a command about one topic: CreateTopic, DeleteTopic, AddPartitions or AlterTopic. */
    public record TopicOutcome(TopicId id, int partitionCount, int replicationFactor) implements Result {}

    /** The result of AllocateProducerIds: the ids {@code first} to {@code first + count - 1}. */
    public record ProducerIdBlock(long first, int count) implements Result {}

    /** The result of ElectPreferredLeaders, FenceBrokers, UnfenceBroker and DrainBroker. */
    public record PartitionsChanged(int count) implements Result {}

    /**
     * The result of AlterIsr, ChangeTopics, HandOverLeadership and ElectLeaders: one reply for each item, in the
     * command's order.
     */
    public record Parts(List<MetadataCommandReply> replies) implements Result {
        public Parts {
            replies = List.copyOf(replies);
        }
    }
}
