package io.lograft.broker.host;

import io.lograft.broker.log.directory.LogDirectory;
import io.lograft.broker.log.directory.SetAsideLogs;
import io.lograft.broker.replica.runtime.DiskSpaceBudget;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;

/** Watches the free space of one log directory, for the replicas that wait for room. */
final class FreeSpaceWatch {
    private final LogDirectory directory;
    private final Executor storage;
    private final DiskSpaceBudget diskBudget;
    private final Map<PartitionId, ReplicaRuntime> running;

    /** Owned by: storage thread. */
    private final List<Runnable> awaitingRoom = new ArrayList<>();

    /** The refills that lacked room when the free space was last measured. Changed by the storage thread. */
    private volatile Set<PartitionId> stalledRefills = Set.of();

    FreeSpaceWatch(
            LogDirectory directory,
            Executor storage,
            DiskSpaceBudget diskBudget,
            Map<PartitionId, ReplicaRuntime> running) {
        this.directory = directory;
        this.storage = storage;
        this.diskBudget = diskBudget;
        this.running = running;
    }

    /** Runs the task on the storage thread once the disk has room. Any thread. */
    void whenRoom(Runnable task) {
        storage.execute(() -> awaitingRoom.add(task));
    }

    /** Measures the free space. On the storage thread. */
    void check() {
        diskBudget.measure(directory);
        if (!diskBudget.isFull()) {
            awaitingRoom.forEach(Runnable::run);
            awaitingRoom.clear();
            stalledRefills = Set.of();
        } else {
            stalledRefills = directory.setAsideLogs().known().stream()
                    .map(SetAsideLogs.Log::id)
                    .filter(id -> Optional.ofNullable(running.get(id))
                            .filter(ReplicaRuntime::isCopyingStalled)
                            .isPresent())
                    .collect(Collectors.toSet());
        }
    }

    /** Returns true if a replica needs the space of its set-aside log to catch up with the leader. Any thread. */
    boolean isRefillStalled(PartitionId id) {
        return stalledRefills.contains(id);
    }
}
