package io.lograft.broker.queue.runtime;

import io.lograft.broker.queue.DeadLetterPosition;
import io.lograft.broker.queue.ParsedDeadLetter;
import io.lograft.broker.queue.redrive.DeadLetterSourceResolver;
import io.lograft.broker.queue.redrive.RedriveEvent;
import io.lograft.broker.queue.redrive.RedriveStep;
import io.lograft.broker.queue.store.RedriveProgressCodec;
import io.lograft.broker.service.FreshMetadataBarrier;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.AskAboutQueueResponse;
import io.lograft.proto.v1.QueueLetterPosition;
import io.lograft.proto.v1.QueueLettersFound;
import io.lograft.proto.v1.QueueLettersOffer;
import io.lograft.proto.v1.QueueLettersRead;
import io.lograft.proto.v1.QueuePositionsChange;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Executes the steps of a redrive, which offers a queue's dead-lettered records to its consumers again. It sends each
 * step as a request to the responsible broker. Thread-safe.
 */
record ClusterRedriveStepExecutor(
        QueueContext context, String queue, FreshMetadataBarrier barrier, RedriveGroupOffsetStore group)
        implements RedriveStepExecutor {
    @Override
    public CompletableFuture<RedriveEvent> run(RedriveStep step) {
        return switch (step) {
            case RedriveStep.LoadPositions load -> loadPositions();
            case RedriveStep.Read read -> read(read);
            case RedriveStep.FindTopics find ->
                barrier.pass()
                        .handle((passed, failure) -> failure == null
                                ? new RedriveEvent.Topics(
                                        new ImageTopics(context.image().get()))
                                : new RedriveEvent.Failed(
                                        ErrorCode.UNAVAILABLE,
                                        "the controller cannot be reached: " + failure.getMessage()));
            case RedriveStep.Offer offer ->
                offerAll(offer.deadLetterPartition(), offer.bySource(), OptionalLong.empty());
            case RedriveStep.OfferChosen offer ->
                offerAll(offer.deadLetterPartition(), offer.bySource(), OptionalLong.of(offer.oldestOffset()));
            case RedriveStep.Store store -> store(store);
            case RedriveStep.Finish finish -> throw new IllegalStateException("the end of a redrive is no step to run");
        };
    }

    private CompletableFuture<RedriveEvent> loadPositions() {
        return context.peers()
                .sendToStoreWithRetries(QueuePeerMessageCodec.requestFor(queue)
                        .setChangePositions(QueuePositionsChange.getDefaultInstance())
                        .build())
                .thenCombine(group.offsets(queue), (stored, ofGroup) -> {
                    if (stored.hasFailure()) {
                        return failure(stored);
                    }
                    return ofGroup instanceof RedriveEvent.Positions positions
                            ? new RedriveEvent.Positions(
                                    RedriveProgressCodec.positions(stored.getRedrivePositionsList()),
                                    positions.committed())
                            : ofGroup;
                });
    }

    static CompletableFuture<AskAboutQueueResponse> advance(
            QueueContext context, String queue, PartitionId letters, DeadLetterPosition next) {
        QueueLetterPosition.Builder position = RedriveProgressCodec.message(letters, next).toBuilder()
                .setMetadataIndex(context.image().get().index());
        return context.peers()
                .sendToStoreWithRetries(QueuePeerMessageCodec.requestFor(queue)
                        .setChangePositions(QueuePositionsChange.newBuilder().addAdvance(position))
                        .build());
    }

    private CompletableFuture<RedriveEvent> read(RedriveStep.Read read) {
        QueueLettersRead.Builder message =
                QueueLettersRead.newBuilder().setOffsetMin(read.offsetMin()).setEndOffset(read.endOffset());
        read.from().ifPresent(from -> message.setFrom(RedriveProgressCodec.message(read.deadLetterPartition(), from)));
        return context.peers()
                .sendToLeader(QueuePeerMessageCodec.requestFor(queue, read.deadLetterPartition())
                        .setReadLetters(message)
                        .build())
                .thenApply(response -> response.hasFailure() ? failure(response) : letters(response.getLettersRead()));
    }

    private static RedriveEvent letters(QueueLettersFound found) {
        return new RedriveEvent.DeadLettersRead(
                found.getLettersList().stream().map(RedriveMessageCodec::letter).toList(),
                RedriveProgressCodec.position(found.getNext()),
                found.getEndOffset());
    }

    private CompletableFuture<RedriveEvent> offerAll(
            PartitionId from, Map<PartitionId, List<ParsedDeadLetter>> bySource, OptionalLong oldestOffset) {
        CompletableFuture<RedriveEvent.Offered> all =
                CompletableFuture.completedFuture(new RedriveEvent.Offered(0, 0, Optional.empty()));
        for (var source : bySource.entrySet()) {
            all = all.thenCombine(
                    offer(from, source.getKey(), source.getValue(), oldestOffset),
                    (sum, one) -> new RedriveEvent.Offered(
                            sum.offered() + one.offered(),
                            sum.skipped() + one.skipped(),
                            sum.failure().or(one::failure)));
        }
        return all.thenApply(offered -> offered);
    }

    private CompletableFuture<RedriveEvent.Offered> offer(
            PartitionId from, PartitionId source, List<ParsedDeadLetter> letters, OptionalLong oldestOffset) {
        QueueLettersOffer.Builder message = QueueLettersOffer.newBuilder()
                .setTopicId(QueuePeerMessageCodec.bytes(from.topic()))
                .setPartition(from.partition())
                .addAllLetters(
                        letters.stream().map(RedriveMessageCodec::message).toList());
        oldestOffset.ifPresent(message::setOldestLetterOffset);
        return context.peers()
                .sendToLeader(QueuePeerMessageCodec.requestFor(queue, source)
                        .setOfferLetters(message)
                        .build())
                .thenApply(response -> response.hasFailure()
                        ? new RedriveEvent.Offered(0, 0, Optional.of(failure(response)))
                        : new RedriveEvent.Offered(
                                response.getChangedCount(),
                                letters.size() - response.getChangedCount() - response.getRepeatedCount(),
                                Optional.empty()));
    }

    /** The group gets the position that is stored, which a redrive at the same time may have moved further. */
    private CompletableFuture<RedriveEvent> store(RedriveStep.Store store) {
        return advance(context, queue, store.deadLetterPartition(), store.next())
                .thenCompose(response -> response.hasFailure()
                        ? CompletableFuture.<RedriveEvent>completedFuture(failure(response))
                        : group.commit(
                                queue,
                                store.deadLetterPartition(),
                                RedriveProgressCodec.positions(response.getRedrivePositionsList())
                                        .getOrDefault(store.deadLetterPartition(), store.next())));
    }

    private static RedriveEvent.Failed failure(AskAboutQueueResponse response) {
        return new RedriveEvent.Failed(
                QueuePeerMessageCodec.error(response), response.getFailure().getMessage());
    }

    private record ImageTopics(ClusterImage image) implements DeadLetterSourceResolver {
        @Override
        public Optional<Source> withId(TopicId id) {
            return image.topic(id)
                    .map(ImageTopics::existing)
                    .or(() -> restorable(deleted -> deleted.topic().id().equals(id)));
        }

        @Override
        public Optional<Source> named(String name) {
            return image.topic(name)
                    .map(ImageTopics::existing)
                    .or(() -> restorable(deleted -> deleted.topic().name().equals(name)));
        }

        private static Source existing(TopicImage topic) {
            return new Source(topic.id(), topic.partitions().size(), false);
        }

        private Optional<Source> restorable(Predicate<MetadataRecord.DeletedTopicRecord> matches) {
            return image.remote().deletedTopics().values().stream()
                    .filter(deleted -> matches.test(deleted)
                            && image.remote().isRestorable(deleted.topic().id()))
                    .findFirst()
                    .map(deleted -> new Source(deleted.topic().id(), deleted.partitionCount(), true));
        }
    }
}
