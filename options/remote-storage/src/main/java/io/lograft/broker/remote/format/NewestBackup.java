package io.lograft.broker.remote.format;

import io.lograft.broker.remote.store.AsyncObjectStore;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.model.FutureErrors;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The newest readable backup in one directory of the object store, with the methods that find it. The search skips
 * damaged backups.
 *
 * @param timeMs when the backup was written; 0 if no backup is readable
 * @param notes messages about the backups that could not be read
 */
public record NewestBackup<T>(Optional<T> content, long timeMs, List<String> notes) {
    private static final int LISTINGS_MAX = 5;

    /** Decodes one kind of backup. */
    public interface Format<T> {
        T decode(String key, byte[] bytes) throws ObjectStoreException;
    }

    /** Lists the directory, and reads its newest readable backup. */
    public static <T> CompletableFuture<NewestBackup<T>> in(
            AsyncObjectStore store, String directory, Format<T> format) {
        return store.listAll(directory).thenCompose(keys -> among(store, BackupObjectKeys.versions(keys), format));
    }

    /** {@code versions} are ascending. It fails only if the store is unavailable. */
    public static <T> CompletableFuture<NewestBackup<T>> among(
            AsyncObjectStore store, List<BackupObjectKeys.Version> versions, Format<T> format) {
        return amongCurrent(store, versions, format, LISTINGS_MAX);
    }

    /** A cluster that runs may have pruned the listed backups by now, because it has written newer ones. */
    private static <T> CompletableFuture<NewestBackup<T>> amongCurrent(
            AsyncObjectStore store, List<BackupObjectKeys.Version> versions, Format<T> format, int listingsLeft) {
        return newestReadable(store, versions, format).thenCompose(found -> {
            if (found.notes.isEmpty() || listingsLeft == 0) {
                return CompletableFuture.completedFuture(found);
            }
            return store.listAll(versions.getLast().directory())
                    .thenApply(BackupObjectKeys::versions)
                    .thenCompose(now -> versions.containsAll(now)
                            ? CompletableFuture.completedFuture(found)
                            : amongCurrent(store, now, format, listingsLeft - 1));
        });
    }

    private static <T> CompletableFuture<NewestBackup<T>> newestReadable(
            AsyncObjectStore store, List<BackupObjectKeys.Version> versions, Format<T> format) {
        if (versions.isEmpty()) {
            return CompletableFuture.completedFuture(new NewestBackup<>(Optional.empty(), 0, List.of()));
        }
        BackupObjectKeys.Version newest = versions.getLast();
        return store.get(newest.key())
                .thenApply(bytes -> format.decode(newest.key(), bytes))
                .thenApply(content -> new NewestBackup<>(Optional.of(content), newest.timeMs(), List.<String>of()))
                .exceptionallyCompose(failure -> ObjectStoreException.isLoss(failure)
                        ? newestReadable(store, versions.subList(0, versions.size() - 1), format)
                                .thenApply(older -> older.inPlaceOf(FutureErrors.unwrap(failure)))
                        : CompletableFuture.failedFuture(failure));
    }

    private NewestBackup<T> inPlaceOf(Throwable loss) {
        List<String> all = new ArrayList<>(List.of("a backup is ignored: " + loss.getMessage()));
        all.addAll(notes);
        return new NewestBackup<>(content, timeMs, all);
    }
}
