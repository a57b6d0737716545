package io.lograft.broker.mirror;

import io.lograft.broker.mirror.SourceClusterClient.GroupState;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.CopyStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Delays copying a consumer group's offsets from a mirror's source cluster until all records written before those
 * offsets were committed are mirrored too. Otherwise, after a failover, a group that writes its results to other topics
 * could skip input whose results were never mirrored.
 *
 * <p>Such a group commits an offset only after its results are acknowledged. The mirror reads the source's high
 * watermarks after the offsets, so the results lie below those watermarks. The offsets are released once every
 * partition is copied that far. The source does not reveal which group writes where, so all groups wait for all
 * partitions. A lagging partition makes the copied offsets older, but never wrong.
 *
 * <p>The offsets also need their input. So they are never released if the copy has skipped records that one of them needs,
 * and that the source still had when they were read. Later offsets take their place.
 *
 * <p>Does no I/O, and is not thread-safe.
 */
public final class MirrorOffsetBarrier {

    /**
     * The groups of a source at one time.
     *
     * @param starts the source's log starts, read before the groups. A partition that is missing had none yet
     * @param ends the source's high watermarks, read after the groups
     * @param topicIds the source's ids of those topics
     */
    public record Snapshot(
            long atMs,
            SortedMap<String, GroupState> groups,
            Map<TopicPartition, Long> starts,
            SortedMap<TopicPartition, Long> ends,
            Map<String, TopicId> topicIds) {

        public long start(TopicPartition partition) {
            return starts.getOrDefault(partition, 0L);
        }

        /** An offset below the source's log start needs nothing, because its group has lost those records there too. */
        private boolean needsRecordsBelow(TopicPartition partition, long offset) {
            return start(partition) < offset
                    && groups.values().stream().anyMatch(group -> {
                        SourceClusterClient.Position position = group.offsets().get(partition);
                        if (position == null) {
                            return false;
                        }
                        return position.offset() < 0
                                ? group.kind() == GroupState.Kind.QUEUE
                                : position.offset() >= start(partition) && position.offset() < offset;
                    });
        }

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

        /** Returns the partitions whose copy may have skipped records that the snapshot's groups need. */
        default List<TopicPartition> gapsIn(Snapshot snapshot) {
            return List.of();
        }

        /** Returns the same end offsets, as if no copy had skipped records. */
        default Copies withoutGaps() {
            return snapshot -> endsFor(snapshot);
        }
    }

    /**
     * Builds the view from the leaders' reports. A failed copy may differ from the source at any offset, so it reaches
     * no snapshot.
     */
    public static Copies copies(ClusterImage image, List<CopyStatus> reports) {
        return new ReportedCopies(image, reports);
    }

    private record ReportedCopies(ClusterImage image, List<CopyStatus> reports) implements Copies {
        @Override
        public Map<TopicPartition, Long> endsFor(Snapshot snapshot) {
            return reportsFor(snapshot).collect(Collectors.toMap(MirrorCopies::partition, CopyStatus::getEndOffset));
        }

        @Override
        public List<TopicPartition> gapsIn(Snapshot snapshot) {
            return reportsFor(snapshot)
                    .filter(copy -> snapshot.needsRecordsBelow(
                            MirrorCopies.partition(copy),
                            Math.min(
                                    copy.getCompleteFromOffset(),
                                    snapshot.ends().get(MirrorCopies.partition(copy)))))
                    .map(MirrorCopies::partition)
                    .toList();
        }

        private Stream<CopyStatus> reportsFor(Snapshot snapshot) {
            return reports.stream()
                    .filter(copy -> copy.getEndOffset() >= 0 && !copy.getState().equals(MirrorCopies.FAILED))
                    .filter(copy -> snapshot.ends().containsKey(MirrorCopies.partition(copy)))
                    .filter(copy -> image.topic(copy.getTopic())
                            .flatMap(topic -> image.mirrors().readOnlyLink(topic.id()))
                            .filter(link -> SourceClusterMetadata.mayBeSame(
                                    link.origin().topicId(), snapshot.topicIds().get(copy.getTopic())))
                            .isPresent());
        }
    }

    /** A copy that always lags never reaches the newest snapshot, so the oldest is kept too. Null if none waits. */
    private Snapshot oldest;

    private Snapshot newest;

    /** The snapshot that was reached last; null before the first. */
    private Snapshot inEffect;

    private List<TopicPartition> gaps = List.of();

    public void add(Snapshot snapshot) {
        oldest = oldest == null ? snapshot : oldest;
        newest = snapshot;
    }

    /**
     * Returns the newest snapshot that the copies have reached. It may be the one already in effect, whose offsets must
     * not expire here while newer ones wait.
     */
    public Optional<Snapshot> reached(Copies copies) {
        if (newest != null
                && newest.behind(copies).isEmpty()
                && copies.gapsIn(newest).isEmpty()) {
            inEffect = newest;
            gaps = List.of();
            oldest = null;
            newest = null;
        } else if (oldest != null && oldest.behind(copies).isEmpty()) {
            gaps = copies.gapsIn(oldest);
            inEffect = gaps.isEmpty() ? oldest : inEffect;
            oldest = newest;
        }
        return Optional.ofNullable(inEffect)
                .filter(snapshot -> snapshot.behind(copies).isEmpty());
    }

    /** Returns the partitions for whose skipped records a snapshot was dropped, unless a later one has been reached. */
    public List<TopicPartition> gaps() {
        return gaps;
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
