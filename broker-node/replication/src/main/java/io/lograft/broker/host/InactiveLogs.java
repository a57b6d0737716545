package io.lograft.broker.host;

import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.host.life.ReplicaLifecycleEffect;
import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.directory.InventoryEntry;
import io.lograft.broker.log.directory.LogDirectory;
import io.lograft.broker.log.directory.LogFolders;
import io.lograft.broker.log.directory.ReplicaCheckpoint;
import io.lograft.broker.replica.runtime.DesiredReplicaState;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the logs of one directory while no replica runs on them. Only such a log can be handed to a replica, renamed or
 * deleted. Owned by: storage thread. The methods that return a future may be called by any thread.
 */
final class InactiveLogs {
    private static final Logger LOG = LoggerFactory.getLogger(InactiveLogs.class);

    private record Deletion(TopicPartition name, TopicId topic, CompletableFuture<Void> done) {}

    private final LogDirectory directory;
    private final DirectoryStorageThread storage;
    private final DeletedLogPurger purger;
    private final Clock clock;

    /** The logs that are open, such as those that recovery has found. */
    private final Map<TopicPartition, PartitionLog> open = new HashMap<>();
    /** The logs that this process has closed without a flush, and may open again. */
    private final Set<TopicPartition> abandoned = new HashSet<>();

    /** The deletions that wait for the next batch. */
    private final List<Deletion> deletions = new ArrayList<>();

    private boolean hasUnflushedLog;

    InactiveLogs(LogDirectory directory, DirectoryStorageThread storage, DeletedLogPurger purger, Clock clock) {
        this.directory = directory;
        this.storage = storage;
        this.purger = purger;
        this.clock = clock;
    }

    /** Keeps an open log until a replica takes it. */
    void add(TopicPartition name, PartitionLog log) {
        open.put(name, log);
    }

    /** Closes the log of a stopped replica without a flush. */
    void abandon(ReplicaRuntime stopped) {
        abandoned.add(stopped.topicPartition());
        stopped.log().abandon();
    }

    /** Abandons a log whose clean close has failed, so that the next startup must recover it. */
    void abandonUnflushed(ReplicaRuntime stopped) {
        hasUnflushedLog = true;
        abandon(stopped);
    }

    boolean hasUnflushedLog() {
        return hasUnflushedLog;
    }

    /** Hands out a replica's log, and opens it if necessary. Returns empty if the replica has no log here. */
    Optional<PartitionLog> take(DesiredReplicaState spec) throws IOException {
        storage.requireOpen();
        TopicPartition name = spec.name();
        TopicId topic = spec.id().topic();
        Optional<InventoryEntry> copy = directory.copies().find(spec.id());
        if (copy.isPresent()) {
            // The metadata points to this copy, so a log beside it is older.
            deleteNow(name, topic);
            directory.copies().promote(copy.get(), name);
        }
        if (open.containsKey(name) && open.get(name).topicId().equals(topic)) {
            return Optional.of(open.remove(name));
        }
        Optional<InventoryEntry> found = directory.folders().find(name);
        if (found.isEmpty()) {
            return Optional.empty();
        }
        if (!found.get().topic().orElse(topic).equals(topic)) {
            throw new DirectoryReplicaHost.OtherTopicException();
        }
        PartitionLog log = abandoned.contains(name)
                ? directory.opener().openAbandoned(name, spec.log(), clock.wallMs())
                : directory.opener().openPartition(name, spec.log(), clock.wallMs());
        abandoned.remove(name);
        logWarnings();
        return Optional.of(log);
    }

    /** Hands out all logs that are open. */
    List<PartitionLog> takeAll() {
        List<PartitionLog> all = List.copyOf(open.values());
        open.clear();
        return all;
    }

    /** Logs what the directory has noticed while it opened logs. */
    void logWarnings() {
        directory.inventory().takeWarnings().forEach(warning -> LOG.warn("{}: {}", directory, warning));
    }

    /**
     * Executes {@link ReplicaLifecycleEffect.Delete}: the name is free afterwards, and the files go in the background.
     */
    CompletableFuture<Void> delete(TopicPartition name, TopicId topic) {
        Deletion deletion = new Deletion(name, topic, new CompletableFuture<>());
        storage.execute(() -> {
            if (deletions.isEmpty()) {
                // This runs after the tasks already queued, so that their deletions join the batch.
                storage.execute(this::deleteBatch);
            }
            deletions.add(deletion);
        });
        return deletion.done();
    }

    private void deleteBatch() {
        List<Deletion> batch = List.copyOf(deletions);
        deletions.clear();
        Map<TopicPartition, TopicId> logs = new LinkedHashMap<>();
        batch.forEach(each -> logs.put(each.name(), each.topic()));
        LogFolders.Deletions outcome;
        try {
            storage.requireOpen();
            logs.keySet().forEach(this::abandonIfOpen);
            outcome = directory.folders().deletePartitions(logs);
        } catch (IOException failed) {
            // Folders may be marked already, and a repeated deletion would not find them.
            purger.begin();
            batch.forEach(each -> each.done().completeExceptionally(failed));
            return;
        }
        outcome.deleted().forEach(this::purge);
        for (Deletion each : batch) {
            IOException failure = outcome.failures().get(each.name());
            if (failure == null) {
                each.done().complete(null);
            } else {
                each.done().completeExceptionally(failure);
            }
        }
    }

    private void deleteNow(TopicPartition name, TopicId topic) throws IOException {
        abandonIfOpen(name);
        if (directory.folders().deletePartition(name, topic)) {
            purge(name);
        }
    }

    private void purge(TopicPartition deleted) {
        purger.begin();
        LOG.info("{} is deleted here, and its files are being removed in the background", deleted);
    }

    /** Closes the log with this name without a flush, before its folder is deleted or set aside. */
    void abandonIfOpen(TopicPartition name) {
        abandoned.remove(name);
        Optional.ofNullable(open.remove(name)).ifPresent(PartitionLog::abandon);
    }

    /**
     * Frees the name of a closed log by a step that sets it aside, on the storage thread. The log of a former topic is
     * deleted instead. The steps that wait together share a write of the inventory.
     */
    CompletableFuture<Void> takeOutOfUse(TopicPartition name, PartitionId id, FileIoTask.Step setAside) {
        return storage.write(() -> {
                    if (directory
                            .folders()
                            .find(name)
                            .flatMap(InventoryEntry::id)
                            .orElse(id)
                            .equals(id)) {
                        abandonIfOpen(name);
                        setAside.run();
                    } else {
                        deleteNow(name, id.topic());
                    }
                })
                .thenCompose(removed -> storage.write(directory.folders()::writeRemovals));
    }

    /** Gives a log another name. Its replica must have stopped. */
    CompletableFuture<Void> rename(TopicId topic, TopicPartition from, TopicPartition to) {
        return storage.write(() -> renameNow(topic, from, to));
    }

    private void renameNow(TopicId topic, TopicPartition from, TopicPartition to) throws IOException {
        PartitionLog idle = open.remove(from);
        if (idle != null) {
            try {
                directory.checkpoints().put(from, closeCleanly(idle));
            } catch (IOException failed) {
                hasUnflushedLog = true;
                idle.abandon();
                throw failed;
            }
        }
        // No replica claims what a former topic has left under the new name.
        deleteNow(to, topic);
        if (directory.folders().find(from).isPresent()) {
            directory.folders().renamePartition(from, to);
            if (abandoned.remove(from)) {
                abandoned.add(to);
            }
            LOG.info("{} is called {} now", from, to);
        }
    }

    /**
     * Closes a log without a running replica, and returns its checkpoint, which recovery may have changed. Any thread.
     */
    ReplicaCheckpoint closeCleanly(PartitionLog log) throws IOException {
        long highWatermark = directory.checkpoints().highWatermark(log.name());
        log.closeCleanly();
        return new ReplicaCheckpoint(log.recoveryPoint(), highWatermark, log.logStartOffset());
    }
}
