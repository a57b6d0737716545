package io.lograft.broker.host;

import io.lograft.broker.log.directory.LogDirectory;
import io.lograft.broker.log.directory.ReplicaCheckpoint;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.log.io.DiskFullException;
import io.lograft.broker.replica.runtime.ReplicaDependencies;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the offset checkpoints of the replicas that run in one log directory, and writes them to disk. Owned by:
 * storage thread.
 */
final class ReplicaCheckpointWriter {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaCheckpointWriter.class);

    private final LogDirectory directory;
    private final Executor storage;
    private final ReplicaDependencies dependencies;
    private final Map<PartitionId, ReplicaRuntime> replicas;
    private final Set<PartitionId> moved = ConcurrentHashMap.newKeySet();
    private final Deque<Runnable> waiting = new ArrayDeque<>();
    private boolean isWriting;
    private boolean isCheckpointWaiting;

    /**
     * Creates an idle writer.
     *
     * @param replicas the replicas of the directory; read by any thread
     */
    ReplicaCheckpointWriter(
            LogDirectory directory,
            Executor storage,
            ReplicaDependencies dependencies,
            Map<PartitionId, ReplicaRuntime> replicas) {
        this.directory = directory;
        this.storage = storage;
        this.dependencies = dependencies;
        this.replicas = replicas;
    }

    /** Writes the checkpoints that have changed. A replica does not rest until its own is written. Any thread. */
    CompletableFuture<Void> writeChanged(long nowMs) {
        return write(() -> replicas.values().stream().filter(runtime -> !runtime.isRestingAt(nowMs)));
    }

    /**
     * Schedules a checkpoint for a replica whose log start has moved, batched with others that move meanwhile. Any
     * thread.
     */
    void recordSoon(PartitionId partition) {
        if (moved.add(partition)) {
            storage.execute(() -> {
                List<PartitionId> now = List.copyOf(moved);
                now.forEach(moved::remove);
                if (!now.isEmpty()) {
                    write(() -> now.stream().map(replicas::get).filter(Objects::nonNull));
                }
            });
        }
    }

    private CompletableFuture<Void> write(Supplier<Stream<ReplicaRuntime>> runtimes) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        storage.execute(() -> {
            waiting.add(() -> collect(runtimes.get().toList(), done));
            writeNext();
        });
        return done;
    }

    /** Starts the next write unless one is running, so that an older checkpoint never overwrites a newer one. */
    private void writeNext() {
        Runnable next = isWriting ? null : waiting.poll();
        if (next != null) {
            isWriting = true;
            next.run();
        }
    }

    private void collect(Collection<ReplicaRuntime> runtimes, CompletableFuture<Void> done) {
        Map<ReplicaRuntime, CompletableFuture<ReplicaCheckpoint>> collected = new LinkedHashMap<>();
        for (ReplicaRuntime runtime : runtimes) {
            collected.put(runtime, runtime.storage().checkpoint());
        }
        CompletableFuture.allOf(collected.values().toArray(CompletableFuture[]::new))
                .thenRunAsync(
                        () -> {
                            written(collected, done);
                            isWriting = false;
                            writeNext();
                        },
                        storage);
    }

    private void written(
            Map<ReplicaRuntime, CompletableFuture<ReplicaCheckpoint>> collected, CompletableFuture<Void> done) {
        // If a replica was removed meanwhile, another topic's replica may now have its name.
        collected
                .keySet()
                .removeIf(runtime -> replicas.get(runtime.id()) != runtime
                        || collected.get(runtime).join() == null);
        Map<TopicPartition, ReplicaCheckpoint> points = new LinkedHashMap<>();
        collected.forEach((runtime, point) -> points.put(runtime.topicPartition(), point.join()));
        try {
            directory.checkpoints().write(points);
            collected.forEach((runtime, point) -> runtime.storage().checkpointed(point.join()));
            isCheckpointWaiting = false;
            done.complete(null);
        } catch (IOException failed) {
            if (!(failed instanceof DiskFullException || DiskFault.of(failed) == DiskFault.SHORTAGE)) {
                dependencies.failures().failed("checkpoints", failed);
            } else if (!isCheckpointWaiting) {
                // Stale checkpoints only make the next recovery longer.
                isCheckpointWaiting = true;
                LOG.warn("checkpoints cannot be written for now: {}", DiskFault.describe(failed));
            }
            done.completeExceptionally(failed);
        }
    }
}
