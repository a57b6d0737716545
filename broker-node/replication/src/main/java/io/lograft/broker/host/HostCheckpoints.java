package io.lograft.broker.host;

import io.lograft.broker.log.LogDirectory;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.log.io.DiskFullException;
import io.lograft.broker.replica.runtime.PartitionRuntime;
import io.lograft.broker.replica.runtime.Ports;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the checkpoints of a directory's running replicas. Owned by: storage thread. */
final class HostCheckpoints {
    private static final Logger LOG = LoggerFactory.getLogger(HostCheckpoints.class);

    private final LogDirectory directory;
    private final Executor storage;
    private final Ports ports;
    private final Map<PartitionId, PartitionRuntime> own;
    private final Set<PartitionId> moved = ConcurrentHashMap.newKeySet();
    private final Deque<Runnable> waiting = new ArrayDeque<>();
    private boolean isWriting;
    private boolean isCheckpointWaiting;

    /**
     * Creates an idle writer.
     *
     * @param own the replicas of the directory; read by any thread
     */
    HostCheckpoints(LogDirectory directory, Executor storage, Ports ports, Map<PartitionId, PartitionRuntime> own) {
        this.directory = directory;
        this.storage = storage;
        this.ports = ports;
        this.own = own;
    }

    /** Collects and writes the checkpoints of all replicas. Any thread. */
    CompletableFuture<Void> write() {
        return write(own.values());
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
                    write(now.stream().map(own::get).filter(Objects::nonNull).toList());
                }
            });
        }
    }

    private CompletableFuture<Void> write(Collection<PartitionRuntime> runtimes) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        storage.execute(() -> {
            waiting.add(() -> ask(runtimes, done));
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

    private void ask(Collection<PartitionRuntime> runtimes, CompletableFuture<Void> done) {
        Map<PartitionRuntime, CompletableFuture<LogDirectory.Checkpoint>> asked = new LinkedHashMap<>();
        for (PartitionRuntime runtime : runtimes) {
            asked.put(runtime, runtime.storage().checkpoint());
        }
        CompletableFuture.allOf(asked.values().toArray(CompletableFuture[]::new))
                .thenRunAsync(
                        () -> {
                            written(asked, done);
                            isWriting = false;
                            writeNext();
                        },
                        storage);
    }

    private void written(
            Map<PartitionRuntime, CompletableFuture<LogDirectory.Checkpoint>> asked, CompletableFuture<Void> done) {
        // If a replica was removed meanwhile, another topic's replica may now have its name.
        asked.keySet()
                .removeIf(runtime ->
                        own.get(runtime.id()) != runtime || asked.get(runtime).join() == null);
        Map<TopicPartition, LogDirectory.Checkpoint> points = new LinkedHashMap<>();
        asked.forEach((runtime, point) -> points.put(runtime.topicPartition(), point.join()));
        try {
            directory.checkpoint(points);
            asked.forEach((runtime, point) -> runtime.storage().checkpointed(point.join()));
            isCheckpointWaiting = false;
            done.complete(null);
        } catch (IOException failed) {
            if (!(failed instanceof DiskFullException || DiskFault.isLackOfDescriptors(failed))) {
                ports.failures().failed("checkpoints", failed);
            } else if (!isCheckpointWaiting) {
                // Stale checkpoints only make the next recovery longer.
                isCheckpointWaiting = true;
                LOG.warn("checkpoints cannot be written for now: {}", DiskFault.inWords(failed));
            }
            done.completeExceptionally(failed);
        }
    }
}
