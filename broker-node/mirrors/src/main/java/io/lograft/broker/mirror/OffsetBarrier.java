package io.lograft.broker.mirror;

import io.lograft.broker.mirror.SourceCluster.GroupState;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Collectors;

/**
 * Holds the offsets of a source's groups back until the records that were written before them are copied.
 *
 * <p>A stage commits an offset only after its output is acknowledged. So that output lies below the high watermarks that
 * the source has after the offset was read. Once every copy has reached those, a failover cannot make the stage skip
 * input whose output is missing. The source does not tell which group writes to which topic, so all groups wait for all
 * partitions. A partition that lags or is stuck makes the offsets older, and never wrong.
 *
 * <p>Pure; for one thread.
 */
public final class OffsetBarrier {

    /**
     * The groups of a source at one time.
     *
     * @param ends the source's high watermarks, read after the groups
     * @param topicIds the source's ids of those topics
     */
    public record Reading(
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
        /** The known ends of the copies of the very topics that the reading has seen. */
        Map<TopicPartition, Long> endsFor(Reading reading);
    }

    /** A copy that has failed may differ from the source at any offset, so it reaches no reading. */
    public static Copies copies(ClusterImage image, List<CopyReport> reports) {
        return reading -> reports.stream()
                .filter(copy -> copy.endOffset() >= 0 && !copy.state().equals(CopyReport.FAILED))
                .filter(copy -> reading.ends().containsKey(copy.partition()))
                .filter(copy -> image.topic(copy.partition().topic())
                        .flatMap(topic -> image.mirrors().readOnlyLink(topic.id()))
                        .filter(link -> SourceView.mayBeSame(
                                link.origin().topicId(),
                                reading.topicIds().get(copy.partition().topic())))
                        .isPresent())
                .collect(Collectors.toMap(CopyReport::partition, CopyReport::endOffset));
    }

    /** A copy that always lags never reaches the newest reading, so the oldest is kept too. Null if none waits. */
    private Reading oldest;

    private Reading newest;

    /** Null before the first. */
    private Reading inEffect;

    public void add(Reading reading) {
        oldest = oldest == null ? reading : oldest;
        newest = reading;
    }

    /**
     * The newest reading that the copies have reached. That may be the one that is in effect already, whose offsets must
     * not expire here while newer ones wait.
     */
    public Optional<Reading> reached(Copies copies) {
        if (newest != null && newest.behind(copies).isEmpty()) {
            inEffect = newest;
            oldest = null;
            newest = null;
        } else if (oldest != null && oldest.behind(copies).isEmpty()) {
            inEffect = oldest;
            oldest = newest;
        }
        return Optional.ofNullable(inEffect)
                .filter(reading -> reading.behind(copies).isEmpty());
    }

    /** The newest reading, unless it has been reached. */
    public Optional<Reading> waiting() {
        return Optional.ofNullable(newest);
    }

    /** The reading that was reached last, if a topic has been deleted here since and is not copied that far again. */
    public Optional<Reading> overtaken(Copies copies) {
        return Optional.ofNullable(inEffect)
                .filter(reading -> copies.endsFor(reading).entrySet().stream()
                        .anyMatch(copy -> copy.getValue() < reading.ends().getOrDefault(copy.getKey(), 0L)));
    }
}
