package io.lograft.broker.host;

import io.lograft.broker.cluster.LostReplicaFinder;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.NonOverlappingTask;
import io.lograft.broker.log.LogFolder;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.replica.runtime.DiskSpaceBudget;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.LostReplica;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import java.io.IOException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the broker's open log directories with their replicas, and handles their failures. A failed directory takes its
 * replicas offline; if it was the last, the broker exits. Thread-safe once all directories are added.
 */
public final class LogDirectoryRegistry {
    private static final Logger LOG = LoggerFactory.getLogger(LogDirectoryRegistry.class);
    /** How long an exiting broker waits for the failure marker to be written, since the disk may hang. */
    private static final long MARK_MS_MAX = 2_000;

    private static final long SHORTAGE_RETRY_MS = 1_000;

    private record PendingWrite(DirectoryWrite write, CompletableFuture<Void> done) {}

    /** A directory with its replicas. */
    public record Host(LockedLogDirectory storage, DirectoryReplicaHost replicas, DiskSpaceBudget diskBudget) {
        DirectoryId id() {
            return storage.directoryId();
        }
    }

    /** A write to a directory. */
    @FunctionalInterface
    public interface DirectoryWrite {
        void run(LockedLogDirectory storage) throws IOException;
    }

    private final EventLoop loop;
    private final LockedLogDirectories storages;
    private final Consumer<Throwable> fatal;
    private final Map<DirectoryId, Host> hosts = new LinkedHashMap<>();
    private final Map<DirectoryId, Runnable> checkpoints = new LinkedHashMap<>();

    /** The writes of {@link #onEach}, in their order. Each queue is used by its directory's storage thread. */
    private final Map<DirectoryId, Queue<PendingWrite>> pending = new LinkedHashMap<>();

    /** Creates an empty registry. */
    public LogDirectoryRegistry(EventLoop loop, LockedLogDirectories storages, Consumer<Throwable> fatal) {
        this.loop = loop;
        this.storages = storages;
        this.fatal = fatal;
    }

    /** Adds a directory. Must be called before any other method. */
    public void add(Host host) {
        hosts.put(host.id(), host);
        pending.put(host.id(), new ConcurrentLinkedQueue<>());
        checkpoints.put(host.id(), new NonOverlappingTask(() -> host.replicas().checkpoint()));
    }

    /** Returns all opened directories, including those that have failed. */
    Collection<Host> all() {
        return hosts.values();
    }

    /** Returns the directory with this id, or empty if it could not be opened. */
    Optional<Host> find(DirectoryId id) {
        return Optional.ofNullable(hosts.get(id));
    }

    /** Returns the path of a directory that was opened. */
    public String pathOf(DirectoryId id) {
        return hosts.get(id).storage().toString();
    }

    List<Host> usable() {
        return hosts.values().stream()
                .filter(host -> storages.isUsable(host.id()))
                .toList();
    }

    /** Returns false if a configured directory has failed, or could not be opened. */
    boolean areAllUsable() {
        return storages.isComplete();
    }

    Set<DirectoryId> failed() {
        return storages.failed();
    }

    /** The running replicas of each directory, as views that stay current. */
    public List<Collection<ReplicaRuntime>> replicasByDirectory() {
        return hosts.values().stream().map(host -> host.replicas().replicas()).toList();
    }

    /** The directories that refuse records as their disks are full. */
    public List<Host> full() {
        return usable().stream().filter(host -> host.diskBudget().isFull()).toList();
    }

    /** Returns how many logs wait for their deletion because the metadata merely lacks them. */
    public int unclaimedLogCount() {
        return (int) usable().stream()
                .flatMap(host -> host.storage().directory().setAsideLogs().known().stream())
                .filter(log -> log.folder().state() == LogFolder.State.UNCLAIMED)
                .count();
    }

    /** Reserves this many bytes on each disk, which records may not use. */
    public void withhold(long bytes) {
        hosts.values().forEach(host -> host.diskBudget().withhold(bytes));
    }

    /** Returns the replicas that may lack records after this broker's startup. */
    public List<LostReplica> losses(ClusterImage image, BrokerId self, Map<DirectoryId, RecoveredLogs> found) {
        List<LostReplicaFinder.Directory> directories = usable().stream()
                .map(host -> found.get(host.id()).inventory(host.storage(), image, self))
                .toList();
        return LostReplicaFinder.find(image, self, directories, storages.isComplete());
    }

    /**
     * Records a registration in each usable directory; one that cannot be written to fails. A shortage only delays the write, so a
     * broker that has registered again stays fenced until it can open files.
     */
    public CompletableFuture<Void> onEach(DirectoryWrite recording) {
        return forEachUsable(host -> onOne(host, recording));
    }

    /** Writes to one directory, in turn with the writes of {@link #onEach}. */
    CompletableFuture<Void> onOne(Host host, DirectoryWrite recording) {
        PendingWrite write = new PendingWrite(recording, new CompletableFuture<>());
        pending.get(host.id()).add(write);
        writeInTurn(host, write);
        return write.done();
    }

    private void writeInTurn(Host host, PendingWrite write) {
        host.replicas()
                .write(() -> {
                    if (write.equals(pending.get(host.id()).peek()) && tryWrite(host, write.write())) {
                        end(host, write);
                    } else {
                        loop.execute(() -> loop.schedule(SHORTAGE_RETRY_MS, () -> writeInTurn(host, write)));
                    }
                })
                .exceptionally(closedMeanwhile -> {
                    end(host, write);
                    return null;
                });
    }

    private void end(Host host, PendingWrite write) {
        pending.get(host.id()).remove(write);
        write.done().complete(null);
    }

    /** Returns false if the write has to be repeated. */
    private boolean tryWrite(Host host, DirectoryWrite write) {
        try {
            write.run(host.storage());
        } catch (IOException failed) {
            if (DiskFault.of(failed) == DiskFault.SHORTAGE) {
                LOG.warn("the registration waits: {}", DiskFault.describe(failed));
                return false;
            }
            fail(host.id(), "the registration", failed);
        }
        return true;
    }

    CompletableFuture<Void> forEachUsable(Function<Host, CompletableFuture<?>> work) {
        return CompletableFuture.allOf(usable().stream().map(work).toArray(CompletableFuture[]::new));
    }

    /** Writes the checkpoints of all directories that have finished their last ones. Loop only. */
    public void checkpoint() {
        usable().forEach(host -> checkpoints.get(host.id()).run());
    }

    /**
     * Takes a directory offline until the broker restarts. A shortage comes here only from work that cannot wait, such as the
     * start. It ends the process instead, and leaves no mark on the directory.
     */
    void fail(DirectoryId id, String what, IOException cause) {
        if (DiskFault.of(cause) == DiskFault.SHORTAGE) {
            fatal.accept(
                    new LastDirectoryFailedException(hosts.get(id).storage().toString(), cause));
            return;
        }
        if (cause instanceof DirectoryStorageThread.ClosedException || !storages.fail(id)) {
            return;
        }
        Host host = hosts.get(id);
        LOG.error(
                "{}: log directory {} has failed, its replicas are offline: {}",
                what,
                host.storage(),
                DiskFault.describe(cause));
        LOG.debug("{}: where it failed", host.storage(), cause);
        CompletableFuture<Void> marked = host.replicas().abandon(cause);
        if (storages.usable().isEmpty()) {
            loop.schedule(MARK_MS_MAX, () -> marked.complete(null));
            FileIoTask.then(
                    marked,
                    loop,
                    () -> fatal.accept(
                            new LastDirectoryFailedException(host.storage().toString(), cause)));
        }
    }
}
