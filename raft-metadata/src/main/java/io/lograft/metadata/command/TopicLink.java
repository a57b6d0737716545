package io.lograft.metadata.command;

import io.lograft.model.Amount;
import io.lograft.model.ShellCommand;
import io.lograft.model.TopicId;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The metadata that links a mirrored topic to its topic in the source cluster, and holds its mirroring state. The link
 * is kept after the mirror is deleted, because a later switch back to the source cluster (failback) needs to know where
 * the copied records end. The states are:
 *
 * <pre>
 * MIRRORING ⇄ STOPPING → PROMOTED | FAILED_OVER
 * </pre>
 *
 * @param mirror the mirror's name; empty once the mirror is deleted
 * @param endOffsets where the copied records of each partition end; empty until a promotion or failover makes the topic
 *     writable
 * @param holds by partition; see {@link #hold}
 */
public record TopicLink(
        TopicId topic,
        String mirror,
        Origin origin,
        State state,
        List<Long> endOffsets,
        Findings findings,
        SortedMap<Integer, MirrorHold> holds) {

    public TopicLink {
        endOffsets = List.copyOf(endOffsets);
        holds = Collections.unmodifiableSortedMap(new TreeMap<>(holds));
    }

    /**
     * Where the records come from.
     *
     * @param topicId of the source's topic; {@link #NO_ID} if the source has no topic ids
     * @param clusterIds of the clusters that the records pass through, the source last
     */
    public record Origin(TopicId topicId, List<String> clusterIds) {
        public static final TopicId NO_ID = new TopicId(0, 0);

        public Origin {
            clusterIds = List.copyOf(clusterIds);
        }
    }

    /** While a topic is stopping, neither the mirror nor clients write to it, so that its end offsets are exact. */
    public enum State {
        MIRRORING,
        STOPPING,
        PROMOTED,
        FAILED_OVER;

        /** Returns the state's name as commands and settings display it. */
        public String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /**
     * The state of copying that a mirrored topic's partition leaders have reported, by partition.
     *
     * @param failures why a partition is not copied any further
     * @param gaps the last offset gap of a partition
     * @param caughtUpAtMs a wall time at which the copy of a compacted partition had all records of its source
     */
    public record Findings(
            SortedMap<Integer, String> failures, SortedMap<Integer, Gap> gaps, SortedMap<Integer, Long> caughtUpAtMs) {
        public static final Findings NONE = new Findings(new TreeMap<>(), new TreeMap<>(), new TreeMap<>());

        public Findings {
            failures = Collections.unmodifiableSortedMap(new TreeMap<>(failures));
            gaps = Collections.unmodifiableSortedMap(new TreeMap<>(gaps));
            caughtUpAtMs = Collections.unmodifiableSortedMap(new TreeMap<>(caughtUpAtMs));
        }

        public Findings withFailures(SortedMap<Integer, String> others) {
            return new Findings(others, gaps, caughtUpAtMs);
        }

        /** A time never goes back, because the report of a former leader may arrive late. */
        public Findings caughtUp(Map<Integer, Long> wallMs) {
            SortedMap<Integer, Long> latest = new TreeMap<>(caughtUpAtMs);
            wallMs.forEach((partition, time) -> latest.merge(partition, time, Math::max));
            return new Findings(failures, gaps, latest);
        }
    }

    /** A range of offsets, with an exclusive end, that the source deleted before they were copied. */
    public record Gap(long fromOffset, long toOffset) {
        @Override
        public String toString() {
            return "the source deleted " + Amount.of(toOffset - fromOffset, "offset") + " (" + fromOffset + " to "
                    + (toOffset - 1) + ") before the mirror could copy them";
        }
    }

    /** The link of a topic that begins to be mirrored. */
    public static TopicLink of(TopicId topic, String mirror, Origin origin) {
        return new TopicLink(topic, mirror, origin, State.MIRRORING, List.of(), Findings.NONE, new TreeMap<>());
    }

    public boolean isReadOnly() {
        return state == State.MIRRORING || state == State.STOPPING;
    }

    /** Why a client cannot change the topic of this name while it is read-only. */
    public String refusalToWrite(String topicName) {
        return "topic " + topicName + " is read-only, because mirror " + mirror + " copies it from another cluster;"
                + " to end that, run \""
                + ShellCommand.lograft("mirror promote").argument(mirror) + "\"";
    }

    public TopicLink withState(State other, List<Long> ends) {
        return new TopicLink(topic, mirror, origin, other, ends, findings, holds);
    }

    public TopicLink with(Findings other) {
        return new TopicLink(topic, mirror, origin, state, endOffsets, other, holds);
    }

    /** Returns a partition's hold. Until one is stored, a read-only topic keeps everything, and a writable one nothing. */
    public MirrorHold hold(int partition) {
        return holds.getOrDefault(partition, isReadOnly() ? MirrorHold.ALL : MirrorHold.RELEASED);
    }

    /** Returns true after a failover, until the groups have caught up. */
    public boolean awaitsGroups() {
        return !isReadOnly() && !holds.values().stream().allMatch(MirrorHold::isReleased);
    }

    public TopicLink withHolds(SortedMap<Integer, MirrorHold> others) {
        return new TopicLink(topic, mirror, origin, state, endOffsets, findings, others);
    }

    /** The holds end with the mirror, because only its task would release them. */
    public TopicLink withoutMirror() {
        return new TopicLink(topic, "", origin, state, endOffsets, findings, new TreeMap<>());
    }
}
