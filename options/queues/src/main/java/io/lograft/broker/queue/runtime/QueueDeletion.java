package io.lograft.broker.queue.runtime;

import io.lograft.broker.queue.QueuePartitionAdminOperation;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.InternalTopic;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.AskAboutQueueRequest;
import io.lograft.proto.v1.AskAboutQueueResponse;
import io.lograft.proto.v1.QueuePositionsChange;
import io.lograft.proto.v1.QueueReset;
import io.lograft.proto.v1.QueueTopicNames;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Deletes the persisted state of a queue. This includes its state for deleted topics, which would otherwise return when
 * such a topic is restored. The stored list of the queue's topics is removed last, because the retry of a failed
 * deletion needs that list. Thread-safe.
 */
record QueueDeletion(QueueContext context, String queue) {
    private static final AskAboutQueueResponse DONE = AskAboutQueueResponse.getDefaultInstance();

    /** Deletes the queue's state for these topics. */
    CompletableFuture<AskAboutQueueResponse> ofTopics(List<String> names) {
        return then(delete(partitionsOf(names)), () -> unregisterTopics(names));
    }

    /**
     * Deletes the queue's redrive positions and its state for all topics, including those restored under another name.
     */
    CompletableFuture<AskAboutQueueResponse> ofQueue(List<String> names) {
        int shardCount = context.image()
                .get()
                .topic(InternalTopic.QUEUES.topicName())
                .filter(topic -> topic.internalTopic().isPresent())
                .map(topic -> topic.partitions().size())
                .orElse(0);
        List<CompletableFuture<AskAboutQueueResponse>> shards =
                IntStream.range(0, shardCount).mapToObj(this::deleteIn).toList();
        return then(then(all(shards), this::removePositions), () -> unregisterTopics(names));
    }

    private CompletableFuture<AskAboutQueueResponse> deleteIn(int shard) {
        return context.peers()
                .sendToStoreWithRetries(QueuePeerMessageCodec.requestFor(queue)
                        .setPartition(shard)
                        .setListState(true)
                        .build())
                .thenCompose(listed -> listed.hasFailure()
                        ? CompletableFuture.completedFuture(listed)
                        : delete(listed.getStateKeysList().stream()
                                .map(key -> new PartitionId(
                                        RedriveMessageCodec.topicId(key.getTopicId()), key.getPartition()))));
    }

    private Stream<PartitionId> partitionsOf(List<String> names) {
        ClusterImage image = context.image().get();
        return Stream.concat(
                names.stream()
                        .flatMap(name -> image.topic(name).stream())
                        .flatMap(topic ->
                                partitions(topic.id(), topic.partitions().size())),
                image.remote().deletedTopics().values().stream()
                        .filter(deleted -> names.contains(deleted.topic().name()))
                        .flatMap(deleted -> partitions(deleted.topic().id(), deleted.partitionCount())));
    }

    private static Stream<PartitionId> partitions(TopicId topic, int count) {
        return IntStream.range(0, count).mapToObj(number -> new PartitionId(topic, number));
    }

    private CompletableFuture<AskAboutQueueResponse> delete(Stream<PartitionId> partitions) {
        return all(partitions.map(this::delete).toList());
    }

    /** A leader must drop what it has loaded. A deleted topic has none, so its state is removed at the store. */
    private CompletableFuture<AskAboutQueueResponse> delete(PartitionId partition) {
        AskAboutQueueRequest.Builder request = QueuePeerMessageCodec.requestFor(queue, partition);
        return context.image().get().partition(partition).isPresent()
                ? context.peers()
                        .sendToLeader(request.setCommand(
                                        QueuePeerMessageCodec.message(new QueuePartitionAdminOperation.Delete()))
                                .build())
                : context.peers()
                        .sendToStoreWithRetries(
                                request.setReset(QueueReset.newBuilder().setLeaderEpoch(Integer.MAX_VALUE))
                                        .build());
    }

    CompletableFuture<AskAboutQueueResponse> removePositions() {
        return context.peers()
                .sendToStoreWithRetries(QueuePeerMessageCodec.requestFor(queue)
                        .setChangePositions(QueuePositionsChange.newBuilder().setRemoveAll(true))
                        .build());
    }

    /** Removes these names from the queue's topics. The response lists the remaining ones. */
    CompletableFuture<AskAboutQueueResponse> unregisterTopics(List<String> names) {
        return context.peers()
                .sendToStoreWithRetries(QueuePeerMessageCodec.requestFor(queue)
                        .setForget(QueueTopicNames.newBuilder().addAllNames(names))
                        .build());
    }

    private static CompletableFuture<AskAboutQueueResponse> then(
            CompletableFuture<AskAboutQueueResponse> first, Supplier<CompletableFuture<AskAboutQueueResponse>> next) {
        return first.thenCompose(response -> response.hasFailure() ? first : next.get());
    }

    /** Waits for all responses, and returns the first failure, if any. */
    private static CompletableFuture<AskAboutQueueResponse> all(
            List<CompletableFuture<AskAboutQueueResponse>> responses) {
        return CompletableFuture.allOf(responses.toArray(CompletableFuture[]::new))
                .thenApply(done -> responses.stream()
                        .map(CompletableFuture::join)
                        .filter(AskAboutQueueResponse::hasFailure)
                        .findFirst()
                        .orElse(DONE));
    }
}
