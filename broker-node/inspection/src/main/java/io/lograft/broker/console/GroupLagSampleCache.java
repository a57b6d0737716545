package io.lograft.broker.console;

import io.lograft.client.group.GroupDescription;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/**
 * Caches earlier lag samples of the consumer groups shown in the web console. Detecting a stuck group takes two
 * samples. The CLI's {@code group explain} waits for the second, but a web page cannot wait, so it compares with a
 * cached one. Thread-safe.
 */
final class GroupLagSampleCache {
    /** Twice the usual interval of commits, so that a healthy consumer has committed in between. */
    static final long APART_MS = 10_000;

    private static final int GROUPS_MAX = 32;

    /** An earlier sample with only the partitions that had lag then: one that was idle since is not stuck. */
    record Earlier(GroupDescription group, Duration passed) {}

    private record Sample(GroupDescription group, long takenMs) {}

    /** {@code older} is null until the two are far enough apart. */
    private record Pair(Sample older, Sample newer) {}

    private final SequencedMap<List<String>, Pair> lastUsedLast = new LinkedHashMap<>();

    /**
     * Records the current sample, and returns an earlier one. Samples are kept for each user, because users see
     * different partitions of a group.
     */
    synchronized Earlier before(String user, GroupDescription now, long nowMs) {
        List<String> key = List.of(user, now.groupId());
        List<GroupDescription.Partition> behind = now.partitions().stream()
                .filter(partition -> partition.lag().orElse(0) > 0)
                .toList();
        Sample fresh = new Sample(with(now, now.state(), behind), nowMs);
        Pair pair = lastUsedLast.getOrDefault(key, new Pair(null, fresh));
        if (nowMs - pair.newer().takenMs() >= APART_MS) {
            pair = new Pair(pair.newer(), fresh);
        }
        lastUsedLast.putLast(key, pair);
        if (lastUsedLast.size() > GROUPS_MAX) {
            lastUsedLast.pollFirstEntry();
        }
        return pair.older() == null
                ? new Earlier(with(now, "Stable", List.of()), Duration.ofMillis(APART_MS))
                : new Earlier(
                        pair.older().group(),
                        Duration.ofMillis(nowMs - pair.older().takenMs()));
    }

    private static GroupDescription with(
            GroupDescription group, String state, List<GroupDescription.Partition> partitions) {
        return new GroupDescription(
                group.groupId(),
                state,
                group.kind(),
                group.assignor(),
                group.epoch(),
                group.coordinator(),
                List.of(),
                partitions,
                group.waitsForRelease());
    }
}
