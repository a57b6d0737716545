package io.lograft.broker.remote.restore;

import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataRecord.DeletedTopicRecord;
import io.lograft.metadata.command.MetadataRecord.RemoteLogRecord;
import io.lograft.metadata.command.RemoteExtent;
import io.lograft.metadata.command.RestoreStep;
import io.lograft.metadata.control.TopicRules;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.RestorableTopic;
import io.lograft.wire.WireBytes;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Restores deleted topics. It needs no store, because the quorum keeps their settings and pointers, and the
 * coordinators keep their offsets. Safe for use by several threads.
 */
public record TopicRestore(RestoreContext context) {

    /** Blocks until the topic exists, or throws {@link RestoreException}. With an id, the call may be repeated. */
    public RestorableTopic restore(String name, Optional<TopicId> id) {
        // This broker may not have heard of the deletion yet.
        RestoreContext.accepted(context.quorum().apply(new MetadataCommand.NoOp()));
        ClusterImage before = context.image().get();
        TopicId chosen = before.topic(name)
                .map(TopicImage::id)
                .filter(present -> id.equals(Optional.of(present)))
                .orElseGet(() -> choose(before, name, id));
        context.take(new RestoreStep.Undelete(chosen, context.random().getAsLong()));
        ClusterImage image = context.image().get();
        TopicImage topic = image.topic(chosen)
                .orElseThrow(() -> new RestoreException("topic " + name + " was restored, and has been deleted again"));
        var restored = new DeletedTopicRecord(
                topic.toRecord(), topic.partitions().size(), topic.replicationFactor(), 0, false, 0);
        return summary(restored, image.remote().logs(chosen)).build();
    }

    private TopicId choose(ClusterImage image, String name, Optional<TopicId> id) {
        List<DeletedTopicRecord> named = image.remote().deletedTopics().values().stream()
                .filter(deleted -> deleted.topic().name().equals(name))
                .filter(deleted ->
                        id.isEmpty() || id.get().equals(deleted.topic().id()))
                .toList();
        if (named.isEmpty()) {
            throw image.topic(name).isPresent() && id.isEmpty()
                    ? new RestoreException(
                            ErrorCode.TOPIC_ALREADY_EXISTS,
                            "topic " + name + " exists, and no deleted topic has its name")
                    : new RestoreException(
                            ErrorCode.UNKNOWN_TOPIC,
                            "no deleted topic has the name '" + TopicRules.abbreviate(name) + "'"
                                    + id.map(wanted -> " and the id " + wanted).orElse("")
                                    + "; only a topic with remote.storage.enable=true is kept, for remote.storage.delete.delay.ms");
        }
        List<DeletedTopicRecord> kept =
                named.stream().filter(deleted -> !deleted.isPurging()).toList();
        if (kept.size() > 1) {
            throw new RestoreException(kept.size() + " deleted topics have the name " + name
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

    /** What comes back of a topic with these pointers. */
    static RestorableTopic.Builder summary(DeletedTopicRecord topic, Collection<RemoteLogRecord> pointers) {
        List<RemoteExtent> extents = pointers.stream()
                .filter(pointer -> pointer.id().partition() < topic.partitionCount())
                .map(RemoteLogRecord::extent)
                .filter(RemoteExtent::hasRecords)
                .toList();
        LongSummaryStatistics uploads =
                extents.stream().mapToLong(RemoteExtent::uploadedMs).summaryStatistics();
        return RestorableTopic.newBuilder()
                .setName(topic.topic().name())
                .setTopicId(WireBytes.topicId(topic.topic().id()))
                .setPartitionCount(topic.partitionCount())
                .setReplicationFactor(topic.replicationFactor())
                .setEmptyPartitionCount(topic.partitionCount() - extents.size())
                .setSizeBytes(
                        extents.stream().mapToLong(RemoteExtent::sizeBytes).sum())
                .setOldestEndMs(extents.isEmpty() ? 0 : uploads.getMin())
                .setNewestEndMs(extents.isEmpty() ? 0 : uploads.getMax());
    }
}
