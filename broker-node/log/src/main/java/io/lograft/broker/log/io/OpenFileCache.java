package io.lograft.broker.log.io;

import java.io.IOException;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.function.Predicate;

/**
 * Limits the number of file descriptors that logs use. An idle file's descriptor is closed, and reopened on its next
 * use. Shared by all file stores of a process. Thread-safe.
 *
 * <p>The limit is exceeded only by files that are in use at the same moment, at most one for each thread, and by files
 * that were deleted or replaced while open, which cannot be reopened.
 */
public final class OpenFileCache {
    private final int filesMax;
    /** The handles that may be closed, in the order in which they are considered for eviction. */
    private final LinkedHashSet<RefCountedFileChannel> handles = new LinkedHashSet<>();

    private final LinkedHashSet<RefCountedFileChannel> kept = new LinkedHashSet<>();
    private int reservations;
    private long opened;

    /** Creates an empty cache with this limit. */
    public OpenFileCache(int filesMax) {
        if (filesMax < 1) {
            throw new IllegalArgumentException("a limit of " + filesMax + " open files");
        }
        this.filesMax = filesMax;
    }

    /** How many are open now. */
    public synchronized int count() {
        return handles.size() + kept.size() + reservations;
    }

    /** How often a file was opened; if it grows all the time, the limit is too low for the files in use. */
    public synchronized long opened() {
        return opened;
    }

    /** Registers a handle that was opened just now. */
    synchronized void add(RefCountedFileChannel handle) {
        opened++;
        handles.add(handle);
    }

    /**
     * Counts the descriptor of a {@link FileReservation}, and returns false if there are too many. Each also keeps its file
     * open, so together they take at most half of the limit.
     */
    synchronized boolean addReservation() {
        boolean hasRoom = reservations < filesMax / 4;
        reservations += hasRoom ? 1 : 0;
        return hasRoom;
    }

    synchronized void removeReservation() {
        reservations--;
    }

    /** Opens a file or a directory. */
    interface Opening<T> {
        T open() throws IOException;
    }

    /**
     * Opens a file, closing idle files as long as that fails for lack of descriptors. Must not be called with a file's
     * monitor held.
     */
    <T> T openWithEviction(Opening<T> opening) throws IOException {
        while (true) {
            try {
                return opening.open();
            } catch (IOException failed) {
                RefCountedFileChannel retired =
                        DiskFault.isLackOfDescriptors(failed) ? retireAbove(0, file -> true) : null;
                if (retired == null) {
                    throw failed;
                }
                retired.file().closeRetired(retired);
            }
        }
    }

    /**
     * Closes the least recently used handles above the limit. It spares those that another store's disk would have to
     * force, as that disk may hang. Not to be called with a file's monitor held.
     */
    void closeSurplus(NioFileStore caller) {
        Predicate<NioLogFile> mayClose = file -> file.isOf(caller) || !file.mayNeedForceToClose();
        for (RefCountedFileChannel retired = retireAbove(filesMax, mayClose);
                retired != null;
                retired = retireAbove(filesMax, mayClose)) {
            retired.file().closeRetired(retired);
        }
    }

    private synchronized RefCountedFileChannel retireAbove(int count, Predicate<NioLogFile> mayClose) {
        boolean isSurplus = count() > count;
        for (int attempts = isSurplus ? 2 * handles.size() : 0; attempts > 0; attempts--) {
            Iterator<RefCountedFileChannel> first = handles.iterator();
            RefCountedFileChannel handle = first.next();
            first.remove();
            if (!handle.takeRecent() && mayClose.test(handle.file()) && handle.retireIfIdle()) {
                return handle;
            }
            handles.add(handle);
        }
        return null;
    }

    /** Exempts a handle from eviction until its file is closed. */
    synchronized void keep(RefCountedFileChannel handle) {
        if (handles.remove(handle)) {
            kept.add(handle);
        }
    }

    /** Unregisters a handle that is about to be closed. */
    synchronized void remove(RefCountedFileChannel handle) {
        if (!handles.remove(handle)) {
            kept.remove(handle);
        }
    }
}
