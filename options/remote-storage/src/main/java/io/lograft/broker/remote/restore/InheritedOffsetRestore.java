package io.lograft.broker.remote.restore;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.metadata.command.RemoteExtent;
import io.lograft.metadata.control.RestoreMetadataCommandHandler;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Gives a restored topic the offsets that its groups and queues had in the cluster that this one was restored from. The
 * topic was deleted in that cluster's backup, so the cluster's restore could not commit them. For tasks.
 */
record InheritedOffsetRestore(RestoreContext context, GroupOffsetRestorer restorer, TopicId id) {

    /** Returns sentences about what is back. It never overwrites an offset, so it may be repeated. */
    List<String> run(String sourceClusterId) {
        LoadedClusterBackup backup = LoadedClusterBackup.read(context.bucket(), sourceClusterId);
        ClusterImage image = context.image().get();
        // After a later deletion, this cluster's coordinators have kept the offsets.
        Optional<TopicImage> inherited = image.topic(id)
                .filter(topic -> Optional.ofNullable(
                                backup.image().remote().deletedTopics().get(id))
                        .filter(saved ->
                                topic.incarnation() <= saved.topic().growth().incarnation() + 1)
                        .isPresent());
        return inherited.map(topic -> restore(planOf(backup, topic, image))).orElse(List.of());
    }

    private OffsetRestorePlan planOf(LoadedClusterBackup backup, TopicImage topic, ClusterImage image) {
        SortedMap<PartitionId, RemoteExtent> extents = new TreeMap<>();
        topic.partitions().stream()
                .map(partition -> new PartitionId(id, partition.partition()))
                .forEach(partition ->
                        extents.put(partition, image.remote().log(partition).extent()));
        var planned =
                new ClusterRestorePlan.PlannedTopic(RestoreMetadataCommandHandler.asDeletedTopic(topic), List.of());
        return new OffsetRestorePlan(backup, List.of(planned), extents);
    }

    private List<String> restore(OffsetRestorePlan plan) {
        List<String> notes = new ArrayList<>();
        List<String> restored = new ArrayList<>();
        plan.groups()
                .forEach((group, offsets) -> attempt(group, () -> restorer.commit(group, offsets), restored, notes));
        plan.queues().forEach((queue, offsets) -> {
            if (!offsets.isEmpty()) {
                attempt(queue, () -> restorer.start(queue, offsets), restored, notes);
            }
        });
        if (!restored.isEmpty()) {
            notes.add("these groups and queues continue at their offsets from before the cluster's restore: "
                    + String.join(", ", restored));
        }
        return notes;
    }

    private void attempt(String group, Runnable commit, List<String> restored, List<String> notes) {
        String name = TopicNameAndConfigValidator.abbreviate(group);
        try {
            commit.run();
            restored.add(name);
        } catch (RequestFailedException refused) {
            notes.add("the offsets of " + name + " are not restored: " + refused.getMessage()
                    + "; to try again, repeat the command with --id " + id);
        }
    }
}
