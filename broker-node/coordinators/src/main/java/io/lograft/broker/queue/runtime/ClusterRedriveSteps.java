package io.lograft.broker.queue.runtime;

import io.lograft.broker.queue.Letter;
import io.lograft.broker.queue.LetterPlace;
import io.lograft.broker.queue.redrive.LetterSources;
import io.lograft.broker.queue.redrive.RedriveEvent;
import io.lograft.broker.queue.redrive.RedriveStep;
import io.lograft.broker.queue.store.LetterPositions;
import io.lograft.broker.service.LeadershipBarrier;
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

/** Executes the steps of a dead-letter redrive by sending requests to the responsible brokers. Thread-safe. */
record ClusterRedriveSteps(QueueContext context, String queue, LeadershipBarrier barrier, RedriveGroup group)
        implements RedriveSteps {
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
            case RedriveStep.Offer offer -> offerAll(offer.letters(), offer.bySource(), OptionalLong.empty());
            case RedriveStep.OfferChosen offer ->
                offerAll(offer.letters(), offer.bySource(), OptionalLong.of(offer.oldestOffset()));
            case RedriveStep.Store store -> store(store);
            case RedriveStep.Finish finish -> throw new IllegalStateException("the end of a redrive is no step to run");
        };
    }

    private CompletableFuture<RedriveEvent> loadPositions() {
        return context.peers()
                .askStoreAgain(QueueMessages.about(queue)
                        .setChangePositions(QueuePositionsChange.getDefaultInstance())
                        .build())
                .thenCombine(group.offsets(queue), (stored, ofGroup) -> {
                    if (stored.hasFailure()) {
                        return failure(stored);
                    }
                    return ofGroup instanceof RedriveEvent.Positions positions
                            ? new RedriveEvent.Positions(
                                    LetterPositions.places(stored.getRedrivePositionsList()), positions.committed())
                            : ofGroup;
                });
    }

    static CompletableFuture<AskAboutQueueResponse> advance(
            QueueContext context, String queue, PartitionId letters, LetterPlace next) {
        QueueLetterPosition.Builder position = LetterPositions.message(letters, next).toBuilder()
                .setMetadataIndex(context.image().get().index());
        return context.peers()
                .askStoreAgain(QueueMessages.about(queue)
                        .setChangePositions(QueuePositionsChange.newBuilder().addAdvance(position))
                        .build());
    }

    private CompletableFuture<RedriveEvent> read(RedriveStep.Read read) {
        QueueLettersRead.Builder message =
                QueueLettersRead.newBuilder().setOffsetMin(read.offsetMin()).setEndOffset(read.endOffset());
        read.from().ifPresent(from -> message.setFrom(LetterPositions.message(read.letters(), from)));
        return context.peers()
                .askLeader(QueueMessages.about(queue, read.letters())
                        .setReadLetters(message)
                        .build())
                .thenApply(answer -> answer.hasFailure() ? failure(answer) : letters(answer.getLettersRead()));
    }

    private static RedriveEvent letters(QueueLettersFound found) {
        return new RedriveEvent.LettersRead(
                found.getLettersList().stream().map(RedriveMessages::letter).toList(),
                LetterPositions.place(found.getNext()),
                found.getEndOffset());
    }

    private CompletableFuture<RedriveEvent> offerAll(
            PartitionId from, Map<PartitionId, List<Letter>> bySource, OptionalLong oldestOffset) {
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
            PartitionId from, PartitionId source, List<Letter> letters, OptionalLong oldestOffset) {
        QueueLettersOffer.Builder message = QueueLettersOffer.newBuilder()
                .setTopicId(QueueMessages.bytes(from.topic()))
                .setPartition(from.partition())
                .addAllLetters(letters.stream().map(RedriveMessages::message).toList());
        oldestOffset.ifPresent(message::setOldestLetterOffset);
        return context.peers()
                .askLeader(QueueMessages.about(queue, source)
                        .setOfferLetters(message)
                        .build())
                .thenApply(answer -> answer.hasFailure()
                        ? new RedriveEvent.Offered(0, 0, Optional.of(failure(answer)))
                        : new RedriveEvent.Offered(
                                answer.getChangedCount(),
                                letters.size() - answer.getChangedCount() - answer.getRepeatedCount(),
                                Optional.empty()));
    }

    /** The group gets the position that is stored, which a redrive at the same time may have moved further. */
    private CompletableFuture<RedriveEvent> store(RedriveStep.Store store) {
        return advance(context, queue, store.letters(), store.next())
                .thenCompose(answer -> answer.hasFailure()
                        ? CompletableFuture.<RedriveEvent>completedFuture(failure(answer))
                        : group.commit(
                                queue,
                                store.letters(),
                                LetterPositions.places(answer.getRedrivePositionsList())
                                        .getOrDefault(store.letters(), store.next())));
    }

    private static RedriveEvent.Failed failure(AskAboutQueueResponse answer) {
        return new RedriveEvent.Failed(
                QueueMessages.error(answer), answer.getFailure().getMessage());
    }

    private record ImageTopics(ClusterImage image) implements LetterSources {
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

        private Optional<Source> restorable(Predicate<MetadataRecord.DeletedTopicRecord> isMeant) {
            return image.remote().deletedTopics().values().stream()
                    .filter(deleted -> isMeant.test(deleted)
                            && image.remote().isRestorable(deleted.topic().id()))
                    .findFirst()
                    .map(deleted -> new Source(deleted.topic().id(), deleted.partitionCount(), true));
        }
    }
}
