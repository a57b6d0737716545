package io.lograft.broker.remote.backup;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.lograft.broker.remote.format.BackupKeys;
import io.lograft.broker.remote.point.PointDraft.PartAnswer;
import io.lograft.broker.remote.point.PointDraft.PartQuestion;
import io.lograft.broker.remote.runtime.RemoteLogs;
import io.lograft.broker.replica.runtime.PartitionRegistry;
import io.lograft.broker.replica.runtime.ReadView;
import io.lograft.broker.service.offset.LeaderOffsets;
import io.lograft.broker.service.offset.OffsetFinding;
import io.lograft.broker.service.offset.OffsetQuestion;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.InternalTopic;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * Handles the restore point writer's queries for the partitions that this broker leads: returns committed offsets and
 * end offsets, and triggers uploads. Thread-safe.
 */
public record LedParts(
        Supplier<ClusterImage> image,
        Supplier<CompletableFuture<List<ShardOffsets>>> coordinators,
        LeaderOffsets offsets,
        PartitionRegistry replicas,
        RemoteLogs uploads) {
    /** Queries share the partition loops with records, and must not fill their mailboxes. */
    private static final int PORTION = 500;

    /** Handles the queries. Omits partitions that are not ready here in the requested leader epoch. */
    public CompletableFuture<List<PartAnswer>> answer(List<PartQuestion> questions) {
        Map<Boolean, List<PartQuestion>> isOfCoordinator = questions.stream()
                .collect(Collectors.partitioningBy(asked -> kindOf(asked).isPresent()));
        CompletableFuture<List<PartAnswer>> all = positions(isOfCoordinator.get(true));
        for (List<PartQuestion> portion : isOfCoordinator.get(false).stream()
                .gather(Gatherers.windowFixed(PORTION))
                .toList()) {
            all = all.thenCompose(before -> {
                var ends = portion.stream().map(this::end).toList();
                return CompletableFuture.allOf(ends.toArray(CompletableFuture[]::new))
                        .thenApply(done -> Stream.concat(
                                        before.stream(), ends.stream().flatMap(end -> end.join().stream()))
                                .toList());
            });
        }
        return all;
    }

    private Optional<InternalTopic> kindOf(PartQuestion asked) {
        return image.get().topic(asked.partition().topic()).flatMap(TopicImage::internalTopic);
    }

    private CompletableFuture<List<PartAnswer>> positions(List<PartQuestion> questions) {
        return questions.isEmpty()
                ? completedFuture(List.of())
                : coordinators
                        .get()
                        .thenApply(shards -> questions.stream()
                                .flatMap(asked -> shards.stream()
                                        .filter(shard -> isAskedFor(shard, asked))
                                        .map(shard -> new PartAnswer(
                                                asked.partition(), shard.offsets(), shard.pending(), 0, 0, 0)))
                                .toList());
    }

    private boolean isAskedFor(ShardOffsets shard, PartQuestion asked) {
        InternalTopic topic = shard.kind() == BackupKeys.GROUPS ? InternalTopic.OFFSETS : InternalTopic.QUEUES;
        return shard.partition() == asked.partition().partition()
                && shard.leaderEpoch() == asked.leaderEpoch()
                && kindOf(asked).equals(Optional.of(topic));
    }

    /** A new leader's view may lag behind what was acknowledged, so the end is asked for as a client does. */
    private CompletableFuture<Optional<PartAnswer>> end(PartQuestion asked) {
        return offsets.find(new OffsetQuestion(
                        asked.partition(), asked.leaderEpoch(), new OffsetQuestion.Position.Latest()))
                // The topic may be a coordinators' one, of which this broker has only just heard.
                .thenApply(finding -> finding instanceof OffsetFinding.Found end
                                && kindOf(asked).isEmpty()
                        ? replicas.find(asked.partition()).map(replica -> upload(asked, replica.view(), end.offset()))
                        : Optional.empty());
    }

    /** It waits for open transactions first, so that a point costs one upload and not many small ones. */
    private PartAnswer upload(PartQuestion asked, ReadView view, long highWatermark) {
        if (asked.uploadBelow() > 0 && asked.uploadBelow() <= view.lastStableOffset()) {
            uploads.uploadNow(asked.partition(), asked.uploadBelow());
        }
        return new PartAnswer(
                asked.partition(), List.of(), Set.of(), view.logStartOffset(), view.lastStableOffset(), highWatermark);
    }
}
