package io.lograft.broker.api.queue;

import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.access.Caller;
import io.lograft.broker.api.GrpcItemFailureBuilder;
import io.lograft.broker.queue.redrive.RedriveActions;
import io.lograft.broker.queue.redrive.RedriveOutcome;
import io.lograft.broker.queue.redrive.SelectiveRedrive;
import io.lograft.broker.queue.runtime.BrokerQueueService;
import io.lograft.broker.queue.runtime.RedriveGroupOffsetStore;
import io.lograft.broker.queue.runtime.RedriveMessageCodec;
import io.lograft.broker.queue.runtime.RedriveRunner;
import io.lograft.broker.queue.service.DeadLetterTopicAuthorizer;
import io.lograft.broker.service.FreshMetadataBarrier;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.setting.QueueSettingTable;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.DescribeQueueResponse;
import io.lograft.proto.v1.RedriveQueueRequest;
import io.lograft.proto.v1.RedriveQueueResponse;
import io.lograft.wire.GrpcErrors;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Handles the gRPC call that redrives a queue, that is, offers its dead-lettered records to the workers again. A failed
 * future carries the gRPC status to send to the client. Thread-safe.
 */
public record QueueRedriveHandler(
        BrokerQueueService queues, RedriveRunner runner, FreshMetadataBarrier barrier, RedriveGroupOffsetStore group) {
    /** {@code described} is the queue with all its topics, also those that the caller may not see. */
    CompletableFuture<RedriveQueueResponse> redrive(
            Optional<Caller> caller, RedriveQueueRequest request, DescribeQueueResponse described, ClusterImage image) {
        String queue = request.getQueue();
        String name = described.getSettingsOrDefault(QueueSettingTable.SHARE_DEAD_LETTER_TOPIC.key(), "");
        if (name.isEmpty()) {
            throw GrpcErrors.exception(ErrorCode.INVALID_REQUEST, "queue '" + queue + "' has no dead-letter topic");
        }
        caller.flatMap(user -> user.authorize(Operation.READ, Resource.topic(name))
                        .or(() -> DeadLetterTopicAuthorizer.refusalToRead(user, queue, described.getTopicsList())))
                .ifPresent(why -> {
                    throw GrpcErrors.exception(why);
                });
        // The queue's state and its position may not be back yet.
        if (image.remote().isBeingRestored()) {
            throw GrpcErrors.exception(ErrorCode.BUSY, "the cluster is being restored");
        }
        TopicImage deadLetterTopic = image.topic(name)
                .orElseThrow(() -> GrpcErrors.exception(ErrorCode.UNKNOWN_TOPIC, "no topic '" + name + "'"));
        RedriveActions actions = queues.redriveActions(queue, barrier, group);
        return (request.getLettersCount() == 0
                        ? runner.redrive(actions, deadLetterTopic, RedriveMessageCodec.decode(request.getResume()))
                        : runner.redriveChosen(actions, chosen(request, deadLetterTopic)))
                .thenApply(QueueRedriveHandler::response);
    }

    private static Map<PartitionId, Set<Long>> chosen(RedriveQueueRequest request, TopicImage deadLetterTopic) {
        if (request.getLettersCount() > SelectiveRedrive.LETTERS_MAX) {
            throw GrpcErrors.exception(
                    ErrorCode.INVALID_REQUEST,
                    request.getLettersCount() + " dead letters are chosen, and a redrive takes at most "
                            + SelectiveRedrive.LETTERS_MAX);
        }
        Map<PartitionId, Set<Long>> chosen = new HashMap<>();
        for (RedriveQueueRequest.ChosenLetter letter : request.getLettersList()) {
            if (letter.getPartition() < 0
                    || letter.getPartition() >= deadLetterTopic.partitions().size()
                    || letter.getOffset() < 0
                    || letter.getOffset() > Long.MAX_VALUE - SelectiveRedrive.LETTERS_MAX) {
                throw GrpcErrors.exception(
                        ErrorCode.INVALID_REQUEST,
                        "topic '" + deadLetterTopic.name() + "' has no offset " + letter.getOffset() + " in partition "
                                + letter.getPartition());
            }
            chosen.computeIfAbsent(
                            new PartitionId(deadLetterTopic.id(), letter.getPartition()), first -> new HashSet<>())
                    .add(letter.getOffset());
        }
        return chosen;
    }

    private static RedriveQueueResponse response(RedriveOutcome outcome) {
        RedriveQueueResponse.Builder response = RedriveQueueResponse.newBuilder()
                .setDone(outcome.resume().isEmpty() && outcome.failure().isEmpty())
                .setOffered(outcome.offered())
                .setSkipped(outcome.skipped())
                .setPostponed(outcome.postponed());
        outcome.resume().map(RedriveMessageCodec::encode).ifPresent(response::setResume);
        outcome.failure().ifPresent(failed -> response.setFailure(GrpcItemFailureBuilder.of(failed)));
        return response.build();
    }
}
