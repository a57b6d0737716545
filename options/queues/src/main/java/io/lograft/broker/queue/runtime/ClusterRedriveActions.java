package io.lograft.broker.queue.runtime;

import static io.lograft.broker.concurrent.Task.await;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.concurrent.Futures;
import io.lograft.broker.queue.DeadLetterPosition;
import io.lograft.broker.queue.redrive.DeadLetterSourceResolver;
import io.lograft.broker.queue.redrive.RedriveActions;
import io.lograft.broker.queue.redrive.RedrivePositions;
import io.lograft.broker.queue.store.RedriveProgressCodec;
import io.lograft.broker.service.FreshMetadataBarrier;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.AskAboutQueueRequest;
import io.lograft.proto.v1.AskAboutQueueResponse;
import io.lograft.proto.v1.QueueLetterPosition;
import io.lograft.proto.v1.QueueLettersFound;
import io.lograft.proto.v1.QueueLettersOffer;
import io.lograft.proto.v1.QueueLettersRead;
import io.lograft.proto.v1.QueuePositionsChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Carries out the actions of a redrive, which offers a queue's dead-lettered records to its consumers again. It sends
 * each as a request to the responsible broker. For tasks.
 */
record ClusterRedriveActions(
        QueueContext context, String queue, FreshMetadataBarrier barrier, RedriveGroupOffsetStore group)
        implements RedriveActions {
    @Override
    public RedrivePositions positions() {
        AskAboutQueueResponse stored = awaitSuccess(context.peers()
                .sendToStoreWithRetries(QueuePeerMessageCodec.requestFor(queue)
                        .setChangePositions(QueuePositionsChange.getDefaultInstance())
                        .build()));
        return new RedrivePositions(
                RedriveProgressCodec.positions(stored.getRedrivePositionsList()), group.offsets(queue));
    }

    @Override
    public Letters read(Read read) {
        QueueLettersRead.Builder message =
                QueueLettersRead.newBuilder().setOffsetMin(read.offsetMin()).setEndOffset(read.endOffset());
        read.from().ifPresent(from -> message.setFrom(RedriveProgressCodec.message(read.deadLetterPartition(), from)));
        AskAboutQueueRequest request = QueuePeerMessageCodec.requestFor(queue, read.deadLetterPartition())
                .setReadLetters(message)
                .build();
        QueueLettersFound found =
                awaitSuccess(context.peers().sendToLeader(request)).getLettersRead();
        return new Letters(
                found.getLettersList().stream().map(RedriveMessageCodec::letter).toList(),
                RedriveProgressCodec.position(found.getNext()),
                found.getEndOffset());
    }

    @Override
    public DeadLetterSourceResolver topics() {
        try {
            await(barrier.pass());
        } catch (RuntimeException failure) {
            throw new RequestFailedException(
                    ErrorCode.UNAVAILABLE, "the controller cannot be reached: " + failure.getMessage());
        }
        return new ImageTopics(context.image().get());
    }

    @Override
    public Offered offer(Offer offer) {
        long offered = 0;
        long skipped = 0;
        List<Failure> failures = new ArrayList<>();
        for (var answer : await(Futures.byKey(offer.bySource().keySet(), source -> send(offer, source)))
                .entrySet()) {
            AskAboutQueueResponse response = answer.getValue();
            if (response.hasFailure()) {
                failures.add(failure(response));
            } else {
                offered += response.getChangedCount();
                skipped += offer.bySource().get(answer.getKey()).size()
                        - response.getChangedCount()
                        - response.getRepeatedCount();
            }
        }
        return new Offered(offered, skipped, failures.stream().findFirst());
    }

    private CompletableFuture<AskAboutQueueResponse> send(Offer offer, PartitionId source) {
        QueueLettersOffer.Builder message = QueueLettersOffer.newBuilder()
                .setTopicId(
                        QueuePeerMessageCodec.bytes(offer.deadLetterPartition().topic()))
                .setPartition(offer.deadLetterPartition().partition())
                .addAllLetters(offer.bySource().get(source).stream()
                        .map(RedriveMessageCodec::message)
                        .toList());
        offer.oldestOffset().ifPresent(message::setOldestLetterOffset);
        return context.peers()
                .sendToLeader(QueuePeerMessageCodec.requestFor(queue, source)
                        .setOfferLetters(message)
                        .build());
    }

    /** The group gets the position that is stored, which a redrive at the same time may have moved further. */
    @Override
    public void store(PartitionId letters, DeadLetterPosition next) {
        AskAboutQueueResponse response = awaitSuccess(advance(context, queue, letters, next));
        group.commit(
                queue,
                letters,
                RedriveProgressCodec.positions(response.getRedrivePositionsList())
                        .getOrDefault(letters, next));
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

    private static AskAboutQueueResponse awaitSuccess(CompletableFuture<AskAboutQueueResponse> call) {
        AskAboutQueueResponse response = await(call);
        if (response.hasFailure()) {
            throw new RequestFailedException(failure(response));
        }
        return response;
    }

    private static Failure failure(AskAboutQueueResponse response) {
        return new Failure(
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
