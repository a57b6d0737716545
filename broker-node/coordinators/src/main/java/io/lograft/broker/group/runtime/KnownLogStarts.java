package io.lograft.broker.group.runtime;

import io.lograft.model.PartitionId;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * The log start offsets of the partitions in which this broker's groups have unused offsets. Only the leaders know
 * them, so a coordinator's question is answered from the last {@link #refresh}, and is remembered for the next ones.
 * Thread-safe.
 */
public final class KnownLogStarts {
    /** How often {@link #refresh} must be called. */
    public static final long REFRESH_EVERY_MS = 30_000;

    /** Coordinators ask once a minute, so a partition that they have not named for this many refreshes is forgotten. */
    private static final int REFRESHES_MAX = 4;

    /** For each partition, the number of refreshes since the last question. */
    private final Map<PartitionId, Integer> wanted = new ConcurrentHashMap<>();

    private volatile Map<PartitionId, Long> starts = Map.of();

    /** Returns false if the partition's leader has not answered, or if its log begins at or before this offset. */
    boolean isDeleted(PartitionId partition, long offset) {
        wanted.put(partition, 0);
        return offset < starts.getOrDefault(partition, 0L);
    }

    /** Asks the leaders, on the calling thread. Their result may lack partitions. */
    public void refresh(Function<Set<PartitionId>, Map<PartitionId, Long>> leaders) {
        wanted.replaceAll((_, count) -> count + 1);
        wanted.values().removeIf(count -> count > REFRESHES_MAX);
        starts = wanted.isEmpty() ? Map.of() : Map.copyOf(leaders.apply(Set.copyOf(wanted.keySet())));
    }
}
