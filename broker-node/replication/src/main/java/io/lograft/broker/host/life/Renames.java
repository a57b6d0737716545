package io.lograft.broker.host.life;

import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Keeps one partition from running under two names. A deleted topic may be restored under a new name while its replica
 * under the old one is still stopping, and the two have separate {@link ReplicaLife}s. Owned by: metadata loop.
 */
public final class Renames {
    /** The removed replicas that may still run. */
    private final Map<PartitionId, TopicPartition> leaving = new HashMap<>();

    private final Map<TopicPartition, Set<PartitionId>> leavingByName = new HashMap<>();
    private final Map<PartitionId, LifeEvent.Wanted> postponed = new HashMap<>();

    /** The metadata no longer have the replica under this name. */
    public void removed(PartitionId id, TopicPartition name) {
        postponed.remove(id);
        if (leaving.putIfAbsent(id, name) == null) {
            leavingByName.computeIfAbsent(name, first -> new TreeSet<>()).add(id);
        }
    }

    /** True if the replica has to wait until {@link #released} returns it. */
    public boolean postpones(LifeEvent.Wanted wanted) {
        TopicPartition former = leaving.get(wanted.spec().id());
        boolean waits = former != null && !former.equals(wanted.spec().name());
        if (waits) {
            postponed.put(wanted.spec().id(), wanted);
        }
        return waits;
    }

    /** Returns the replicas that may begin, now that only {@code running} has this name. */
    public List<LifeEvent.Wanted> released(TopicPartition name, Optional<PartitionId> running) {
        List<LifeEvent.Wanted> free = new ArrayList<>();
        leavingByName.computeIfPresent(name, (same, ids) -> {
            for (PartitionId id : List.copyOf(ids)) {
                if (!running.equals(Optional.of(id))) {
                    ids.remove(id);
                    leaving.remove(id);
                    Optional.ofNullable(postponed.remove(id)).ifPresent(free::add);
                }
            }
            return ids.isEmpty() ? null : ids;
        });
        return free;
    }
}
