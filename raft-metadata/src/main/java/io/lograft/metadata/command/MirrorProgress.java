package io.lograft.metadata.command;

import io.lograft.access.AccessRule;
import io.lograft.model.TopicId;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * What a mirror needs to end its copying safely, either as planned (a promotion) or without its source (a failover). It
 * is kept in the metadata to survive a broker's crash.
 *
 * @param attempt the promotion or failover that has neither completed nor been undone
 * @param groupsAtRisk the groups that could skip records after a failover, each with the topics that it reads
 * @param deletedTopics the promoted topics that were deleted since. Their names still belong to this cluster
 * @param lostWrites the last rights to write that the mirror has taken away, with the newest last
 */
public record MirrorProgress(
        String mirror,
        Optional<Attempt> attempt,
        SortedMap<String, List<String>> groupsAtRisk,
        FollowedAccess access,
        SortedSet<String> deletedTopics,
        List<LostWrite> lostWrites) {
    /** The controller keeps no more {@link #lostWrites}. */
    public static final int LOST_WRITES_MAX = 100;

    /** The attempt id that means "none". */
    public static final long NO_ATTEMPT = 0;

    public MirrorProgress {
        groupsAtRisk = Collections.unmodifiableSortedMap(new TreeMap<>(groupsAtRisk));
        deletedTopics = Collections.unmodifiableSortedSet(new TreeSet<>(deletedTopics));
        lostWrites = List.copyOf(lostWrites);
    }

    /**
     * An ACL that allowed writing and was removed, or that denies it and was added. Nobody writes to a copy, so the loss
     * would show only after the promotion.
     */
    public record LostWrite(AccessRule rule, long wallMs) {}

    /** The steps of an attempt, which only moves forward. A failover begins at {@code STOPPING}. */
    public enum Step {
        CATCHING_UP,
        FREEZING,
        STOPPING,
        UNDOING
    }

    /**
     * One run of a promotion or failover.
     *
     * @param id random, and never {@link #NO_ATTEMPT}. It fences the commands of an attempt that another has replaced
     * @param broker the broker that runs it
     * @param topics those that are to become writable
     * @param frozen the source's topics on which this or an earlier attempt may have set {@code read.only}
     */
    public record Attempt(long id, int broker, Step step, List<TopicId> topics, SortedSet<String> frozen) {
        public Attempt {
            topics = List.copyOf(topics);
            frozen = Collections.unmodifiableSortedSet(new TreeSet<>(frozen));
        }
    }

    /** The progress of a mirror that has stored none. */
    public static MirrorProgress none(String mirror) {
        return new MirrorProgress(
                mirror, Optional.empty(), new TreeMap<>(), FollowedAccess.NONE, new TreeSet<>(), List.of());
    }

    public long attemptId() {
        return attempt.map(Attempt::id).orElse(NO_ATTEMPT);
    }

    /** The source's topics that an unfinished promotion may have left read-only. */
    public SortedSet<String> frozen() {
        return attempt.map(Attempt::frozen).orElse(Collections.emptySortedSet());
    }

    public MirrorProgress with(Optional<Attempt> other) {
        return new MirrorProgress(mirror, other, groupsAtRisk, access, deletedTopics, lostWrites);
    }

    public MirrorProgress with(FollowedAccess other) {
        return new MirrorProgress(mirror, attempt, groupsAtRisk, other, deletedTopics, lostWrites);
    }

    public MirrorProgress withGroupsAtRisk(SortedMap<String, List<String>> others) {
        return new MirrorProgress(mirror, attempt, others, access, deletedTopics, lostWrites);
    }

    public MirrorProgress withDeletedTopics(SortedSet<String> names) {
        return new MirrorProgress(mirror, attempt, groupsAtRisk, access, names, lostWrites);
    }

    public MirrorProgress withDeletedTopic(String name) {
        SortedSet<String> names = new TreeSet<>(deletedTopics);
        names.add(name);
        return withDeletedTopics(names);
    }

    public MirrorProgress withLostWrites(List<LostWrite> newer) {
        List<LostWrite> all = Stream.concat(lostWrites.stream(), newer.stream()).toList();
        List<LostWrite> kept = all.subList(Math.max(0, all.size() - LOST_WRITES_MAX), all.size());
        return new MirrorProgress(mirror, attempt, groupsAtRisk, access, deletedTopics, kept);
    }

    /** Returns what is left after a promotion has ended the mirror, which is what a later check needs. */
    public MirrorProgress afterPromotion() {
        return new MirrorProgress(
                mirror, Optional.empty(), new TreeMap<>(), FollowedAccess.NONE, deletedTopics, lostWrites);
    }
}
