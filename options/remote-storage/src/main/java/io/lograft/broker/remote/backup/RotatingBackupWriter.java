package io.lograft.broker.remote.backup;

import static io.lograft.broker.concurrent.Task.await;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.lograft.broker.concurrent.Task;
import io.lograft.broker.concurrent.TaskQueue;
import io.lograft.broker.remote.format.BackupObjectKeys;
import io.lograft.broker.remote.store.ObjectStore;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.broker.remote.task.ClusterTask.RunResult;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.Deletion;
import io.lograft.model.FutureErrors;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes successive backups to one directory of the object store. It writes only if the content has changed, and
 * deletes all but the newest few backups. Owned by: the event loop of its {@code BackupContext}.
 */
public final class RotatingBackupWriter {
    private static final Logger LOG = LoggerFactory.getLogger(RotatingBackupWriter.class);
    private static final long WARN_AGAIN_MS = 600_000;

    private final BackupContext context;
    private final String directory;
    private final int keptCount;
    private final TaskQueue operations;

    /** The keys in the directory, ascending; null if they have to be listed. */
    private List<String> keys;

    /** The content of the newest backup; null if it is not known. */
    private List<?> saved;

    private long savedMs;
    private long changedSinceMs = Long.MAX_VALUE;
    private long warnAtMs = Long.MIN_VALUE;

    public RotatingBackupWriter(BackupContext context, String directory, int keptCount) {
        this.context = context;
        this.directory = directory;
        this.keptCount = keptCount;
        this.operations = new TaskQueue(context.loop(), 1);
    }

    /** Returns true if backups may be written. A half-restored cluster would only be a second, useless one to restore from. */
    public static boolean isAllowedIn(ClusterImage image) {
        return !image.remote().isBeingRestored();
    }

    /** Returns how long a known change has been waiting to be backed up, or 0 if there is none. */
    public long overdueMs() {
        return changedSinceMs == Long.MAX_VALUE ? 0 : context.loop().clock().nowMs() - changedSinceMs;
    }

    /** When the newest backup was written; 0 before the first that this series knows of. */
    public long savedMs() {
        return savedMs;
    }

    /**
     * Saves the content if it has changed, unless a backup is in flight. The caller retries by calling this again.
     *
     * @param content only for comparisons. No first backup is written for an empty one
     * @param bytesAt encodes the backup of a time, on another thread
     */
    public CompletableFuture<RunResult> offer(List<?> content, long order, LongFunction<byte[]> bytesAt) {
        if (!operations.isIdle()) {
            return completedFuture(RunResult.UNFINISHED);
        }
        if (content.equals(saved)) {
            return completedFuture(RunResult.DONE);
        }
        return save(content, order, context.loop().clock().wallMs(), bytesAt)
                .handle((done, logged) -> logged == null ? RunResult.DONE : RunResult.UNFINISHED);
    }

    /**
     * Saves like {@link #offer}, but queues behind a running operation, and completes once the store has the content.
     */
    CompletableFuture<Void> save(List<?> content, long order, long wallMs, LongFunction<byte[]> bytesAt) {
        return saveParts(content, order, wallMs, timeMs -> List.of(ByteBuffer.wrap(bytesAt.apply(timeMs))));
    }

    /** Saves like {@link #save} a backup that is not in one array. */
    CompletableFuture<Void> saveParts(
            List<?> content, long order, long wallMs, LongFunction<List<ByteBuffer>> partsAt) {
        return operations.run(() -> {
            if (!content.equals(saved)) {
                prune(write(content, order, wallMs, partsAt));
            }
        });
    }

    /** Forces the next backup to be written even if its content is unchanged. */
    void invalidate() {
        saved = null;
        keys = null;
    }

    /** Learns the time of the newest backup, which another broker may have written. */
    void loadLastBackupTime() {
        operations.execute(() -> {
            try {
                updateSavedTime(listed());
            } catch (ObjectStoreException failure) {
                warn("cannot list the backups", failure);
            }
        });
    }

    private List<String> listed() {
        return keys != null
                ? keys
                : await(context.store().listAll(directory)).stream()
                        .map(ObjectStore.Listed::key)
                        .toList();
    }

    /** Sorts after the other backups of its order, even if the clock has gone back. */
    private BackupObjectKeys.Version next(List<String> before, long order, long wallMs) {
        long timeMs = before.stream()
                .flatMap(key -> BackupObjectKeys.parse(key).stream())
                .filter(version -> version.order() == order)
                .mapToLong(version -> version.timeMs() + 1)
                .reduce(wallMs, Math::max);
        return new BackupObjectKeys.Version(directory, order, timeMs);
    }

    /** Writes a backup, and returns the keys of the directory. */
    private List<String> write(List<?> content, long order, long wallMs, LongFunction<List<ByteBuffer>> partsAt) {
        changedSinceMs = Math.min(changedSinceMs, context.loop().clock().nowMs());
        try {
            List<String> present = new ArrayList<>(listed());
            if (!content.isEmpty() || !present.isEmpty()) {
                BackupObjectKeys.Version version = next(present, order, wallMs);
                List<ByteBuffer> parts = Task.offload(context.encoders(), () -> partsAt.apply(version.timeMs()));
                await(context.store().put(version.key(), parts));
                present.add(version.key());
                present.sort(null);
            }
            saved = content;
            updateSavedTime(present);
            changedSinceMs = Long.MAX_VALUE;
            return present;
        } catch (RuntimeException failure) {
            // The write may have taken place nevertheless.
            invalidate();
            warn("cannot write a backup", failure);
            throw failure;
        }
    }

    private void prune(List<String> present) {
        // The backups of restored metadata must not push out those from before the loss, which may know more.
        List<String> old =
                context.image().get().deletionGate().allows(Deletion.BACKUPS) ? outdated(present) : List.of();
        try {
            if (!old.isEmpty()) {
                await(context.store().delete(old));
            }
            keys = List.copyOf(present.subList(old.size(), present.size()));
        } catch (ObjectStoreException refusal) {
            keys = null;
            warn("cannot delete old backups", refusal);
        }
    }

    private void updateSavedTime(List<String> present) {
        present.forEach(key -> BackupObjectKeys.parse(key).ifPresent(version -> savedMs = version.timeMs()));
    }

    /** The first keys, up to the oldest backup that is kept. */
    private List<String> outdated(List<String> all) {
        List<String> whole = all.stream()
                .filter(key -> BackupObjectKeys.parse(key).isPresent())
                .toList();
        int count = whole.size() <= keptCount ? 0 : all.indexOf(whole.get(whole.size() - keptCount));
        return List.copyOf(all.subList(0, Math.min(count, ObjectStore.KEYS_MAX)));
    }

    public void warn(String message, Throwable failure) {
        long nowMs = context.loop().clock().nowMs();
        if (nowMs >= warnAtMs) {
            warnAtMs = nowMs + WARN_AGAIN_MS;
            Throwable cause = FutureErrors.unwrap(failure);
            LOG.warn(
                    "{} in {}: {}",
                    message,
                    directory,
                    cause instanceof ObjectStoreException ? cause.getMessage() : cause.toString());
        }
    }
}
