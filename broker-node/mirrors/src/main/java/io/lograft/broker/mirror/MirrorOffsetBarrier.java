package io.lograft.broker.mirror;

import io.lograft.broker.mirror.SourceClusterClient.GroupState;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Collectors;

/**
 * Delays copying a consumer group's offsets from a mirror's source cluster until all records written before those
 * commits are mirrored too.
 *
 * <p>A group that writes to other topics commits an offset only after its output is acknowledged. That output therefore
 * lies below the source's high watermarks if these are read after the commit. Once every partition is copied that far,
 * a failover cannot make the group skip input whose output is missing. The source does not reveal which group writes
 * where, so all groups wait for all partitions. A lagging partition makes the offsets older, but never wrong.
 *
 * <p>Pure; not thread-safe.
 */
public final class MirrorOffsetBarrier {

    /**
     * The groups of a source at one time.
     *
     * @param ends the source's high watermarks, read after the groups
     * @param topicIds the source's ids of those topics
     */
    public record Snapshot(
            long atMs,
            SortedMap<String, GroupState> groups,
            SortedMap<TopicPartition, Long> ends,
            Map<String, TopicId> topicIds) {

        /** The partitions whose copy ends before the source's did. One that has no copy yet ends at 0. */
        public List<TopicPartition> behind(Copies copies) {
            Map<TopicPartition, Long> copied = copies.endsFor(this);
            return ends.keySet().stream()
                    .filter(partition -> copied.getOrDefault(partition, 0L) < ends.get(partition))
                    .toList();
        }
    }

    /** The mirrored partitions here. */
    public interface Copies {
        /** Returns the known local end offsets, for only the topic incarnations that the snapshot saw. */
        Map<TopicPartition, Long> endsFor(Snapshot snapshot);
    }

    /**
     * Builds the view from the leaders' reports. A failed copy may differ from the source at any offset, so it reaches
     * no snapshot.
     */
    public static Copies copies(ClusterImage image, List<MirrorPartitionReport> reports) {
        return snapshot -> reports.stream()
                .filter(copy -> copy.endOffset() >= 0 && !copy.state().equals(MirrorPartitionReport.FAILED))
                .filter(copy -> snapshot.ends().containsKey(copy.partition()))
                .filter(copy -> image.topic(copy.partition().topic())
                        .flatMap(topic -> image.mirrors().readOnlyLink(topic.id()))
                        .filter(link -> SourceClusterMetadata.mayBeSame(
                                link.origin().topicId(),
                                snapshot.topicIds().get(copy.partition().topic())))
                        .isPresent())
                .collect(Collectors.toMap(MirrorPartitionReport::partition, MirrorPartitionReport::endOffset));
    }

    /** A copy that always lags never reaches the newest snapshot, so the oldest is kept too. Null if none waits. */
    private Snapshot oldest;

    private Snapshot newest;

    /** The snapshot that was reached last; null before the first. */
    private Snapshot inEffect;

    public void add(Snapshot snapshot) {
        oldest = oldest == null ? snapshot : oldest;
        newest = snapshot;
    }

    /**
     * Returns the newest snapshot that the copies have reached. It may be the one already in effect, whose offsets must
     * not expire here while newer ones wait.
     */
    public Optional<Snapshot> reached(Copies copies) {
        if (newest != null && newest.behind(copies).isEmpty()) {
            inEffect = newest;
            oldest = null;
            newest = null;
        } else if (oldest != null && oldest.behind(copies).isEmpty()) {
            inEffect = oldest;
            oldest = newest;
        }
        return Optional.ofNullable(inEffect)
                .filter(snapshot -> snapshot.behind(copies).isEmpty());
    }

    /** Returns the newest snapshot, unless it has been reached. */
    public Optional<Snapshot> waiting() {
        return Optional.ofNullable(newest);
    }

    /**
     * Returns the snapshot that was reached last, if a topic has since been deleted here and is not copied that far
     * again.
     */
    public Optional<Snapshot> overtaken(Copies copies) {
        return Optional.ofNullable(inEffect)
                .filter(snapshot -> copies.endsFor(snapshot).entrySet().stream()
                        .anyMatch(copy -> copy.getValue() < snapshot.ends().getOrDefault(copy.getKey(), 0L)));
    }
}
