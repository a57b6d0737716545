package io.lograft.broker.remote.restore;

import io.lograft.access.AccessEntry;
import io.lograft.access.AccessRule;
import io.lograft.access.Quota;
import io.lograft.access.StoredPassword;
import io.lograft.broker.remote.format.SavedOffset;
import io.lograft.broker.remote.restore.RestorePlan.PlannedTopic;
import io.lograft.metadata.codec.CommandParts;
import io.lograft.metadata.command.CommandReply;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataRecord.DeletedTopicRecord;
import io.lograft.metadata.command.MetadataRecord.OriginRecord;
import io.lograft.metadata.command.MetadataRecord.RemoteLogRecord;
import io.lograft.metadata.command.RestoreStep;
import io.lograft.metadata.control.Restoration;
import io.lograft.metadata.control.RestoreRules;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.placement.TopicPlacement;
import io.lograft.model.Amount;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.RestoreClusterRequest;
import io.lograft.proto.v1.RestoreClusterResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Fills an empty cluster from another one's backup. Each step skips what is there already, so a restore continues after
 * an interruption. Blocks, and throws {@link RestoreException}.
 *
 * @param ownUrl this broker's {@code remote.storage.url}
 */
public record ClusterRestore(RestoreContext context, Optional<String> ownUrl, RestoredOffsets offsets) {

    /** {@code access} stores users, ACLs and quotas in the caller's name. */
    public RestoreClusterResponse run(
            RestoreClusterRequest request, Function<List<AccessEntry>, CompletableFuture<CommandReply>> access) {
        // An earlier run may have gone through another broker.
        RestoreContext.accepted(context.quorum().apply(new MetadataCommand.NoOp()));
        if (image().remote().origin().isEmpty()) {
            refuse(RestoreRules.whyNotEmpty(image()));
        }
        String source = new RestoreSource(ownUrl, context.bucket()).find(request.getUrl(), image());
        refuse(RestoreRules.obstacle(image(), source));
        if (image().remote().origin().filter(OriginRecord::isComplete).isPresent()) {
            return again(request, source);
        }
        ClusterBackup backup = ClusterBackup.read(context.bucket(), source);
        ClusterImage saved = backup.metadata().image();
        // A clock that is behind the source's must not lead to epochs and producer ids that were used.
        long wallMs = Math.max(context.clock().wallMs(), backup.metadata().timeMs());
        RestorePlan plan = new RestorePlan(saved, StoredLog.ofCluster(context.bucket(), source), wallMs);
        if (request.getExecute()) {
            context.take(new RestoreStep.Begin(source, Restoration.nextProducerId(saved, wallMs)));
            // The settings come first, as they may hold the topics' retention.
            RestoredSettings missing = new RestoredSettings(saved, image());
            missing.settings()
                    .forEach(command -> RestoreContext.accepted(context.quorum().apply(command)));
            missing.access().forEach(part -> RestoreContext.accepted(access.apply(part)));
            createTopics(plan, saved);
            restore(backup.groups(), offsets::commit);
            restore(backup.queues(), offsets::start);
            finish(request, saved);
        }
        return report(backup, plan, source);
    }

    private ClusterImage image() {
        return context.image().get();
    }

    private static void refuse(Optional<String> obstacle) {
        if (obstacle.isPresent()) {
            throw new RestoreException(obstacle.get());
        }
    }

    /** Nothing is restored twice, or what was deleted since would come back. */
    private RestoreClusterResponse again(RestoreClusterRequest request, String source) {
        if (request.getExecute()
                && request.getTakeOver()
                && image().remote().takenOver().isEmpty()) {
            finish(
                    request,
                    ClusterBackup.read(context.bucket(), source).metadata().image());
        }
        return state(source).setWasComplete(true).build();
    }

    private void createTopics(RestorePlan plan, ClusterImage saved) {
        List<PlannedTopic> missing = missing(plan.topics());
        List<PlannedTopic> deleted = missing(plan.deletedTopics());
        List<StoredLog> logs = new ArrayList<>();
        List.of(missing, deleted).forEach(topics -> topics.forEach(topic -> logs.addAll(topic.logs())));
        // A partition whose records have expired while the store was down has a start, but no manifest.
        List<RemoteLogRecord> pointers = new ArrayList<>(saved.remote().logs());
        pointers.removeIf(pointer -> pointer.hasManifest() || pointer.extent().endOffset() == 0);
        context.bucket()
                .each(logs, new ManifestCopy(context, saved.clusterId())::of)
                .forEach(copy -> copy.ifPresent(pointers::add));
        takeInParts(pointers, part -> new RestoreStep.Adopt(part, List.of()));
        List<DeletedTopicRecord> markers =
                deleted.stream().map(PlannedTopic::shape).toList();
        takeInParts(markers, part -> new RestoreStep.Adopt(List.of(), part));
        missing.forEach(topic -> context.take(
                new RestoreStep.Create(topic.shape(), context.random().getAsLong())));
    }

    private List<PlannedTopic> missing(List<PlannedTopic> topics) {
        return topics.stream()
                .filter(topic -> RestoreRules.isNew(image(), topic.id()))
                .toList();
    }

    private <T> void takeInParts(List<T> items, Function<List<T>, RestoreStep> step) {
        CommandParts.of(items, part -> new MetadataCommand.RestoreFromStorage(step.apply(part)))
                .forEach(part -> context.take(step.apply(part)));
    }

    /** An offset beyond the restored end would skip the records that are written next. */
    private void restore(List<SavedOffset> saved, BiConsumer<String, List<SavedOffset>> coordinator) {
        ClusterImage image = image();
        Map<String, List<SavedOffset>> byGroup = saved.stream()
                .filter(offset -> image.partition(offset.partition()).isPresent())
                .map(offset -> offset.upTo(
                        image.remote().log(offset.partition()).extent().endOffset()))
                .collect(Collectors.groupingBy(SavedOffset::group, TreeMap::new, Collectors.toList()));
        context.bucket().each(List.copyOf(byGroup.keySet()), group -> {
            coordinator.accept(group, byGroup.get(group));
            return group;
        });
    }

    /** The source may itself have taken over the objects of a cluster before it. */
    private void finish(RestoreClusterRequest request, ClusterImage saved) {
        List<String> takenOver = new ArrayList<>();
        if (request.getTakeOver()) {
            takenOver.add(saved.clusterId());
            takenOver.addAll(saved.remote().takenOver());
        }
        long sinceMs = takenOver.isEmpty() ? 0 : context.clock().wallMs();
        context.take(new RestoreStep.Finish(new OriginRecord(saved.clusterId(), true, takenOver, sinceMs)));
    }

    private RestoreClusterResponse.Builder state(String source) {
        return RestoreClusterResponse.newBuilder()
                .setSourceClusterId(source)
                .setIsTakenOver(!image().remote().takenOver().isEmpty());
    }

    private RestoreClusterResponse report(ClusterBackup backup, RestorePlan plan, String source) {
        Collection<AccessEntry> access = backup.metadata().image().access().values();
        Set<TopicId> ids = plan.topics().stream().map(PlannedTopic::id).collect(Collectors.toSet());
        RestoreClusterResponse.Builder report = state(source)
                .setMetadataSavedMs(backup.metadata().timeMs())
                .setOffsetsSavedMs(backup.offsetsMs())
                .setUserCount((int) access.stream()
                        .filter(StoredPassword.class::isInstance)
                        .map(entry -> ((StoredPassword) entry).user())
                        .distinct()
                        .count())
                .setAclCount((int)
                        access.stream().filter(AccessRule.class::isInstance).count())
                .setQuotaCount(
                        (int) access.stream().filter(Quota.class::isInstance).count())
                .setGroupCount(groupCount(backup.groups(), ids))
                .setQueueCount(groupCount(backup.queues(), ids))
                .addAllNotes(backup.notes())
                .addAllNotes(plan.notes());
        int liveCount = TopicPlacement.candidates(image()).size();
        List<String> reduced = new ArrayList<>();
        for (PlannedTopic topic : plan.topics()) {
            int replicaCount = Math.min(topic.shape().replicationFactor(), liveCount);
            report.addTopics(TopicRestore.summary(
                            topic.shape(),
                            topic.logs().stream().map(StoredLog::pointer).toList())
                    .setReplicationFactor(replicaCount));
            if (replicaCount < topic.shape().replicationFactor()) {
                reduced.add(topic.shape().topic().name());
            }
        }
        if (!reduced.isEmpty()) {
            report.addNotes("only " + Amount.present(liveCount, "broker")
                    + " live, so these topics get fewer replicas than they had: " + Amount.some(reduced));
        }
        return report.build();
    }

    private static int groupCount(List<SavedOffset> offsets, Set<TopicId> topics) {
        return (int) offsets.stream()
                .filter(offset -> topics.contains(offset.partition().topic()))
                .map(SavedOffset::group)
                .distinct()
                .count();
    }
}
