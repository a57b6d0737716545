package io.lograft.broker.replica.runtime;

import io.lograft.broker.replica.ReplicaEvent;
import io.lograft.broker.replica.transport.ReplicaInbox;
import io.lograft.model.PartitionId;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** The replicas that run in this broker. Safe for use by several threads. */
public final class LocalReplicaRegistry implements ReplicaInbox {
    private static final long FOLLOW_NUMBERS_PER_RUN = 1L << 32;

    private final Map<PartitionId, ReplicaRuntime> runtimes = new ConcurrentHashMap<>();
    /** The partitions that have got the current range of Follow numbers. Guarded by this, like that range. */
    private final Set<PartitionId> numbered = new HashSet<>();

    private long firstFollowNumber = FOLLOW_NUMBERS_PER_RUN;

    private final List<Watcher> watchers = new CopyOnWriteArrayList<>();

    /** The runtime of a replica that may serve clients; empty where this broker has none. */
    public Optional<ReplicaRuntime> find(PartitionId partition) {
        return findHosted(partition).filter(runtime -> !runtime.isSealed());
    }

    /** Also finds the replica of a deleted topic, which only takes markers and uploads its records. */
    public Optional<ReplicaRuntime> findHosted(PartitionId partition) {
        return Optional.ofNullable(runtimes.get(partition));
    }

    /**
     * Reserves a range of Follow numbers that this process has not used for the partition, and returns the first. A leader
     * accepts no number twice, also after a directory move.
     */
    public synchronized long firstFollowNumber(PartitionId partition) {
        if (numbered.contains(partition)) {
            beginFollowRange();
        }
        numbered.add(partition);
        return firstFollowNumber;
    }

    /** No partition has used the new range, so nothing has to be remembered about the removed ones. */
    private synchronized void beginFollowRange() {
        firstFollowNumber += FOLLOW_NUMBERS_PER_RUN;
        numbered.clear();
    }

    /** All replicas now. */
    public Collection<ReplicaRuntime> all() {
        return runtimes.values();
    }

    @Override
    public boolean deliver(PartitionId partition, ReplicaEvent event, Runnable afterwards) {
        ReplicaRuntime runtime = runtimes.get(partition);
        if (runtime == null) {
            afterwards.run();
            return false;
        }
        runtime.deliver(event, afterwards);
        return true;
    }

    /** Adds a listener for added and removed replicas. Must be called before the first replica is added. */
    public void watch(Watcher watcher) {
        watchers.add(watcher);
    }

    public void add(ReplicaRuntime runtime) {
        if (runtimes.putIfAbsent(runtime.id(), runtime) != null) {
            throw new IllegalStateException(runtime.name() + " runs already");
        }
        watchers.forEach(watcher -> watcher.added(runtime));
    }

    public void remove(ReplicaRuntime runtime) {
        if (runtimes.remove(runtime.id(), runtime)) {
            beginFollowRange();
            watchers.forEach(watcher -> watcher.removed(runtime));
        }
    }

    /** A listener for added and removed replicas. Called on any thread; must not block. */
    public interface Watcher {
        void added(ReplicaRuntime runtime);

        void removed(ReplicaRuntime runtime);
    }
}
