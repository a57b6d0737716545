package io.lograft.broker.group.runtime;

import io.lograft.broker.group.GroupCoordinatorTopicView;
import io.lograft.metadata.command.RemoteExtent;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.Deletion;
import io.lograft.model.DeletionGate;
import io.lograft.model.EpochStart;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiPredicate;
import java.util.function.Supplier;

/**
 * Gives the group coordinator the topics and partitions of one snapshot of the cluster metadata. Only leader epochs,
 * mirrors and the confirmation of the metadata and of changelogs come from the newest metadata, because their changes create no new instance. The list of topic names is
 * built on first use; all other fields are immutable.
 */
final class GroupCoordinatorTopicSnapshot implements GroupCoordinatorTopicView {
    private final ClusterImage image;
    private final Supplier<ClusterImage> newest;
    private final BiPredicate<String, String> maySee;
    private final KnownLogStarts logStarts;
    private volatile List<String> names;

    GroupCoordinatorTopicSnapshot(
            ClusterImage image,
            Supplier<ClusterImage> newest,
            BiPredicate<String, String> maySee,
            KnownLogStarts logStarts) {
        this.logStarts = logStarts;
        this.newest = newest;
        this.maySee = maySee;
        this.image = image;
    }

    @Override
    public List<String> names() {
        List<String> known = names;
        if (known == null) {
            known = image.topics().stream()
                    .filter(topic -> !topic.internal() && topic.isListedForPatterns())
                    .map(TopicImage::name)
                    .sorted()
                    .toList();
            names = known;
        }
        return known;
    }

    @Override
    public Optional<Topic> find(String name) {
        return image.topic(name)
                .filter(topic -> !topic.internal())
                .map(topic ->
                        new Topic(topic.id(), topic.name(), topic.partitions().size(), topic.incarnation()));
    }

    @Override
    public boolean exists(TopicId id) {
        return image.topic(id).isPresent();
    }

    @Override
    public boolean exists(PartitionId partition) {
        return image.topic(partition.topic())
                .filter(topic -> partition.partition() < topic.partitions().size())
                .isPresent();
    }

    @Override
    public OptionalLong restorableEnd(PartitionId partition) {
        if (image.isRestorableWithoutLoss(partition.topic())) {
            return OptionalLong.of(Long.MAX_VALUE);
        }
        if (image.remote().isRestorable(partition.topic())) {
            return OptionalLong.of(image.remote().log(partition).extent().endOffset());
        }
        // A newer backup of the metadata may still bring the topic back.
        return !deletionGate().allows(Deletion.GROUP_STATE) && !exists(partition.topic())
                ? OptionalLong.of(Long.MAX_VALUE)
                : OptionalLong.empty();
    }

    @Override
    public DeletionGate deletionGate() {
        return image.deletionGate();
    }

    @Override
    public boolean isDeleted(PartitionId partition, long offset) {
        return !exists(partition) || logStarts.isDeleted(partition, offset);
    }

    @Override
    public boolean isUnconfirmed() {
        return newest.get().isUnconfirmed();
    }

    @Override
    public List<String> unconfirmedChangelogs(String application) {
        return newest.get().unconfirmedChangelogs(application);
    }

    @Override
    public Optional<String> mirrorOf(TopicId id) {
        return newest.get().mirrors().readOnlyLink(id).map(TopicLink::mirror);
    }

    @Override
    public int leaderEpoch(PartitionId partition) {
        // An offset that is committed before the groups hear of a restore must count as one from before it.
        ClusterImage now = newest.get();
        ClusterImage known = restoredEpoch(now, partition) == restoredEpoch(image, partition)
                        && now.partition(partition).isPresent()
                ? now
                : image;
        return known.partition(partition).map(PartitionImage::leaderEpoch).orElse(-1);
    }

    private static int restoredEpoch(ClusterImage in, PartitionId partition) {
        return in.topic(partition.topic()).map(TopicImage::restoredEpoch).orElse(0);
    }

    @Override
    public OptionalLong restoredEnd(PartitionId partition, int leaderEpoch) {
        int restoredEpoch = restoredEpoch(image, partition);
        if (restoredEpoch == 0 || leaderEpoch >= restoredEpoch) {
            return OptionalLong.empty();
        }
        RemoteExtent uploaded = image.remote().log(partition).extent();
        int lastKept = leaderEpoch < 0 ? restoredEpoch - 1 : leaderEpoch;
        // The coordinator may not have heard of an election. Each restore leaves an epoch out, so the next one is none.
        for (EpochStart later : uploaded.epochs()) {
            if (later.epoch() == lastKept + 1 && later.epoch() < restoredEpoch) {
                lastKept++;
            }
        }
        return OptionalLong.of(uploaded.endOfEpoch(lastKept));
    }

    @Override
    public long uploadedEnd(PartitionId partition, int leaderEpoch) {
        return image.remote().log(partition).extent().endOfEpoch(leaderEpoch);
    }

    @Override
    public boolean isVisible(String reader, String topic) {
        return reader.isEmpty() || maySee.test(reader, topic);
    }
}
