package io.lograft.broker.remote.restore;

import static io.lograft.broker.concurrent.Task.await;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.concurrent.Task;
import io.lograft.broker.concurrent.TaskQueue;
import io.lograft.broker.remote.legacy.RestoreOutputLossAnalyzer;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.broker.service.MetadataCommandSubmitter;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommand.AdvanceDeletedTopic;
import io.lograft.metadata.command.MetadataRecord.DeletedTopicRecord;
import io.lograft.metadata.command.RestoreStep;
import io.lograft.metadata.control.RestoreMetadataCommandHandler;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.ErrorCode;
import io.lograft.model.ReplacedNames;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.RestoreTopicResponse;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Restores or permanently purges deleted topics, by submitting metadata commands. While a deleted topic is restorable,
 * the metadata keep its settings and the location of its data in remote storage, and the coordinators keep its
 * committed offsets. Thread-safe.
 */
public final class TopicRestore {
    private static final int REQUESTS_MAX = 8;

    /** The topic is back by then, and its client must hear of that before it gives the attempt up. */
    private static final long WRITERS_WAIT_MS = 3_000;

    /** As above. The offsets need the topic's leaders, which first catch up from remote storage. */
    private static final long OFFSETS_WAIT_MS = 7_000;

    private final RestoreContext context;
    private final TaskQueue requests;
    private final GroupOffsetRestorer offsets;
    private final TaskQueue offsetRestores;

    public TopicRestore(RestoreContext context, GroupOffsetRestorer offsets) {
        this.offsets = offsets;
        this.offsetRestores = new TaskQueue(context.loop(), REQUESTS_MAX);
        this.context = context;
        this.requests = new TaskQueue(context.loop(), REQUESTS_MAX);
    }

    /**
     * Completes when the topic exists. With an id, the call may be repeated. See {@link RestoreFailures#of} for its
     * failures.
     *
     * @param newName empty for the name that it had
     */
    public CompletableFuture<RestoreTopicResponse> restore(String name, Optional<TopicId> id, String newName) {
        return requests.supply(() -> undelete(name, id, newName));
    }

    private RestoreTopicResponse undelete(String name, Optional<TopicId> id, String newName) {
        if (!newName.equals(name) && ReplacedNames.isReplaced(newName)) {
            throw new RequestFailedException(ErrorCode.INVALID_TOPIC_NAME, ReplacedNames.whyReserved(newName));
        }
        // This broker may not have heard of the deletion yet.
        ClusterImage before = context.currentImage();
        TopicId chosen = before.topic(newName.isEmpty() ? name : newName)
                .map(TopicImage::id)
                .filter(present -> id.equals(Optional.of(present)))
                .orElseGet(() -> choose(before, name, id));
        boolean keepsName = newName.isEmpty() || newName.equals(name);
        RestoreStep step = new RestoreStep.Undelete(
                chosen,
                context.random().getAsLong(),
                keepsName ? "" : newName,
                context.clock().wallMs(),
                false);
        context.submit(new MetadataCommand.RestoreFromStorage(step));
        return report(chosen, name, before);
    }

    /** Returns the one deleted topic of this name. */
    public CompletableFuture<TopicId> find(String name) {
        return requests.supply(() -> choose(context.currentImage(), name, Optional.empty()));
    }

    /** Ends a deleted topic's delay. {@code guarded} leads to the quorum, unless deletions are turned off. */
    public CompletableFuture<Void> purge(String name, Optional<TopicId> id, MetadataCommandSubmitter guarded) {
        return requests.run(() -> {
            TopicId chosen = choose(context.currentImage(), name, id);
            // The quorum purges only a topic that has a date.
            var date = new AdvanceDeletedTopic(
                    chosen, AdvanceDeletedTopic.Step.DATED, context.clock().wallMs());
            var purge = new AdvanceDeletedTopic(chosen, AdvanceDeletedTopic.Step.PURGING, 0);
            RestoreContext.awaitAccepted(guarded.submit(date));
            RestoreContext.awaitAccepted(guarded.submit(purge));
        });
    }

    /** Builds the report. The store is not read for a topic that has all its records. */
    private RestoreTopicResponse report(TopicId id, String name, ClusterImage before) {
        ClusterImage image = context.image().get();
        TopicImage topic = image.topic(id)
                .orElseThrow(
                        () -> RestoreFailures.failed("topic " + name + " was restored, and has been deleted again"));
        RestoreTopicResponse.Builder report = RestoreTopicResponse.newBuilder()
                .setTopic(RestoreReport.ofTopic(
                                RestoreMetadataCommandHandler.asDeletedTopic(topic),
                                image.remote().logs(id))
                        .setReplicationFactor(topic.replicationFactor()));
        image.earliestReset(context.clock().wallMs())
                .filter(period -> period.covers(topic.name()))
                .ifPresent(period -> report.addNotes(period.note()));
        if (topic.restoredMs() == 0) {
            return report.setIsComplete(true).build();
        }
        image.remote().origin().ifPresent(origin -> report.addAllNotes(restoreInheritedOffsets(id, origin.source())));
        return report.mergeFrom(writersAtRisk(new RestoreOutputLossAnalyzer(before, id, topic.name())))
                .build();
    }

    private List<String> restoreInheritedOffsets(TopicId id, String source) {
        CompletableFuture<List<String>> notes =
                offsetRestores.supply(() -> new InheritedOffsetRestore(context, offsets, id).run(source));
        try {
            return Task.awaitUpTo(OFFSETS_WAIT_MS, notes)
                    ? await(notes)
                    : List.of(
                            "the offsets from before the cluster's restore are still being restored; before its groups and queues start,"
                                    + " repeat the command with --id " + id);
        } catch (ObjectStoreException | RequestFailedException unreadable) {
            return List.of(
                    "if the topic was deleted before the cluster's restore, its groups and queues have no offsets: "
                            + unreadable.getMessage());
        }
    }

    private RestoreTopicResponse writersAtRisk(RestoreOutputLossAnalyzer analyzer) {
        CompletableFuture<RestoreTopicResponse> writers =
                analyzer.read(context.bucket().store());
        try {
            return Task.awaitUpTo(WRITERS_WAIT_MS, writers)
                    ? await(writers)
                    : RestoreOutputLossAnalyzer.unknown("remote storage does not answer");
        } catch (ObjectStoreException failed) {
            return RestoreOutputLossAnalyzer.unknown(failed.getMessage());
        }
    }

    private TopicId choose(ClusterImage image, String name, Optional<TopicId> id) {
        List<DeletedTopicRecord> named = image.remote().deletedTopics().values().stream()
                .filter(deleted -> deleted.topic().name().equals(name))
                .filter(deleted ->
                        id.isEmpty() || id.get().equals(deleted.topic().id()))
                .toList();
        if (named.isEmpty()) {
            throw image.topic(name).isPresent() && id.isEmpty()
                    ? new RequestFailedException(
                            ErrorCode.TOPIC_ALREADY_EXISTS,
                            "topic " + name + " exists, and no deleted topic has its name")
                    : new RequestFailedException(
                            ErrorCode.UNKNOWN_TOPIC,
                            "no deleted topic has the name '" + TopicNameAndConfigValidator.abbreviate(name) + "'"
                                    + id.map(wanted -> " and the id " + wanted).orElse("")
                                    + "; only a topic with remote.storage.enable=true is kept, for remote.storage.delete.delay.ms");
        }
        List<DeletedTopicRecord> kept =
                named.stream().filter(deleted -> !deleted.isPurging()).toList();
        if (kept.size() > 1) {
            throw RestoreFailures.failed(kept.size() + " deleted topics have the name " + name
                    + "; choose one by its id: "
                    + kept.stream()
                            .map(deleted -> deleted.topic().id() + ", deleted "
                                    + Instant.ofEpochMilli(deletedMs(deleted)).truncatedTo(ChronoUnit.SECONDS))
                            .collect(Collectors.joining("; ")));
        }
        // The quorum refuses one that is being purged.
        return (kept.isEmpty() ? named : kept).getFirst().topic().id();
    }

    private long deletedMs(DeletedTopicRecord deleted) {
        return deleted.deletedMs() == 0 ? context.clock().wallMs() : deleted.deletedMs();
    }
}
