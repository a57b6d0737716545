package io.lograft.broker.log.io;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;

/**
 * A {@link LogFile} on a real file system. {@link OpenFileCache} closes its descriptor when it is idle, and the next
 * use reopens it by path.
 *
 * <p>Once a descriptor is closed, the OS may never report that writing the file's cached data to disk has failed. So if
 * small appends were unsynced at the close, the next fsync reads them back and verifies them
 * ({@link UnsyncedWriteChecksum}). Any other changes are fsynced before the descriptor is closed. If that fsync fails,
 * the next write or fsync throws.
 *
 * <p>Lock order: {@code forcing}, the file store's lock against renames, this object's monitor, the cache of open
 * files.
 */
final class NioLogFile implements LogFile {

    private interface Use<T> {
        T of(FileChannel channel) throws IOException;
    }

    private final NioFileStore store;
    private final Set<OpenOption> options;
    private final Object forcing = new Object();
    private final AtomicReference<RefCountedFileChannel> handle = new AtomicReference<>();
    /** Guarded by the lock of the store's names. */
    private String path;
    // The rest is guarded by this object's monitor.
    private boolean isClosed;
    private long writes;
    private long forcedWrites = -1;
    private IOException failure;

    /** Null if nothing has changed since the last fsync began. Also read without the monitor. */
    private final AtomicReference<UnsyncedWriteChecksum> run = new AtomicReference<>();

    /** The number of ranges that must still be read back, including those whose fsync is in flight. */
    private int rangesToVerify;

    NioLogFile(NioFileStore store, String path, Set<OpenOption> options) {
        this.store = store;
        this.path = path;
        this.options = options;
    }

    /** Gives the file the channel that made it; before another thread knows the file. */
    synchronized void opened(FileChannel channel) {
        RefCountedFileChannel first = new RefCountedFileChannel(this, channel);
        handle.set(first);
        store.openFiles().add(first);
        first.release();
    }

    @Override
    public String path() {
        Lock names = store.lockAgainstRenames();
        try {
            return path;
        } finally {
            names.unlock();
        }
    }

    /** The path, for a caller that holds the lock of the names. */
    String pathNow() {
        return path;
    }

    /** The file has another path now; the caller holds the lock of the names. */
    void renamed(String newPath) {
        path = newPath;
    }

    /**
     * Keeps the file open until {@link #close}, because its path is about to be deleted or replaced. The caller holds
     * the lock of the names.
     */
    synchronized void keepOpen() throws IOException {
        if (!isClosed) {
            RefCountedFileChannel open = retained();
            store.openFiles().keep(open);
            open.release();
        }
    }

    private <T> T use(Use<T> use) throws IOException {
        RefCountedFileChannel open = handle.get();
        boolean isOpen = open != null && open.retain();
        if (!isOpen) {
            open = store.openFiles().openWithEviction(this::reopen);
        }
        try {
            return use.of(open.channel());
        } finally {
            open.release();
            if (!isOpen) {
                store.openFiles().closeSurplus(store);
            }
        }
    }

    private RefCountedFileChannel reopen() throws IOException {
        Lock names = store.lockAgainstRenames();
        try {
            return retained();
        } finally {
            names.unlock();
        }
    }

    /** A handle with one more user; opens the file where it is not. The caller holds the lock of the names. */
    private synchronized RefCountedFileChannel retained() throws IOException {
        if (isClosed) {
            throw new ClosedChannelException();
        }
        RefCountedFileChannel open = handle.get();
        if (open == null || !open.retain()) {
            open = new RefCountedFileChannel(this, FileChannel.open(store.resolve(path), options));
            handle.set(open);
            store.openFiles().add(open);
        }
        return open;
    }

    boolean isOf(NioFileStore other) {
        return store == other;
    }

    /** Returns true if closing the descriptor may need an fsync. Takes no lock, so the result may be stale. */
    boolean mayNeedForceToClose() {
        UnsyncedWriteChecksum unforced = run.get();
        return unforced != null && !unforced.isComplete();
    }

    /** Closes a handle that has been taken from this file as it was not used for long. */
    synchronized void closeRetired(RefCountedFileChannel retired) {
        handle.compareAndSet(retired, null);
        try (FileChannel channel = retired.channel()) {
            UnsyncedWriteChecksum unforced = run.get();
            if (unforced != null && !unforced.isComplete()) {
                force(channel);
                forcedWrites = writes;
            } else if (unforced != null && !unforced.isInDoubt()) {
                unforced.markInDoubt();
                rangesToVerify++;
            }
        } catch (IOException failed) {
            failure = failed;
        }
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        return use(channel -> {
            int total = 0;
            while (target.hasRemaining()) {
                int count = readOnce(channel, target, position + total);
                if (count < 0) {
                    break;
                }
                total += count;
            }
            return total;
        });
    }

    private int readOnce(FileChannel channel, ByteBuffer target, long position) throws IOException {
        try {
            return channel.read(target, position);
        } catch (ClosedChannelException closed) {
            throw closed;
        } catch (IOException failed) {
            throw new DiskFault.UnreadableException(path(), String.valueOf(failed.getMessage()), failed);
        }
    }

    @Override
    public void write(long position, ByteBuffer... sources) throws IOException {
        checkFailure();
        boolean continuesRange = sources.length == 1 && continuesRange(position, sources[0]);
        if (!continuesRange) {
            endRange();
        }
        try {
            use(channel -> {
                ByteBuffer bytes = continuesRange ? sources[0].duplicate() : null;
                boolean isWhole = false;
                try {
                    if (sources.length == 1) {
                        writeOne(channel, position, sources[0]);
                    } else {
                        gather(channel, position, sources);
                    }
                    isWhole = true;
                } finally {
                    if (continuesRange && isWhole) {
                        appended(position, bytes);
                    } else {
                        changed();
                    }
                }
                return null;
            });
        } catch (IOException e) {
            throw store.classify(e);
        }
    }

    private static void writeOne(FileChannel channel, long position, ByteBuffer source) throws IOException {
        long at = position;
        while (source.hasRemaining()) {
            at += channel.write(source, at);
        }
    }

    private static void gather(FileChannel channel, long position, ByteBuffer[] sources) throws IOException {
        long remaining = 0;
        for (ByteBuffer source : sources) {
            remaining += source.remaining();
        }
        channel.position(position);
        while (remaining > 0) {
            remaining -= channel.write(sources);
        }
    }

    private synchronized boolean continuesRange(long position, ByteBuffer bytes) {
        return run.get() == null || run.get().isContinuedBy(position, bytes.remaining());
    }

    /** Precedes a change that may overwrite or cut off appends, which could not be read back afterwards. */
    private void endRange() throws IOException {
        while (!endRangeUnlessInDoubt()) {
            force();
        }
    }

    private synchronized boolean endRangeUnlessInDoubt() {
        if (rangesToVerify == 0 && run.get() != null) {
            run.get().markIncomplete();
        }
        return rangesToVerify == 0;
    }

    private synchronized void appended(long position, ByteBuffer bytes) {
        countWrite().add(position, bytes);
    }

    private synchronized void changed() {
        countWrite().markIncomplete();
    }

    private synchronized UnsyncedWriteChecksum countWrite() {
        writes++;
        if (run.get() == null) {
            run.set(new UnsyncedWriteChecksum());
        }
        return run.get();
    }

    private synchronized void checkFailure() throws IOException {
        if (failure != null) {
            throw new IOException(path + ": earlier writes could not be fsynced", failure);
        }
    }

    @Override
    public Optional<FileReservation> openReservation() throws IOException {
        RefCountedFileChannel open = store.openFiles().openWithEviction(this::reopen);
        Optional<FileReservation> opened = Optional.empty();
        try {
            opened = store.openReservation(this);
        } finally {
            if (opened.isEmpty()) {
                open.release();
            }
        }
        store.openFiles().closeSurplus(store);
        return opened.map(reservation -> new Reservation(reservation, open));
    }

    /** Keeps the file's descriptor open, and makes the next fsync cover the direct writes. */
    private final class Reservation extends ForwardingReservation {
        private final RefCountedFileChannel open;

        Reservation(FileReservation reservation, RefCountedFileChannel open) {
            super(reservation);
            this.open = open;
        }

        @Override
        public boolean writeDirectly(long position, List<ByteBuffer> pages) throws IOException {
            checkFailure();
            endRange();
            try {
                return super.writeDirectly(position, pages);
            } finally {
                changed();
            }
        }

        @Override
        public void close() throws IOException {
            store.openFiles().removeReservation();
            open.release();
            super.close();
        }
    }

    @Override
    public void truncate(long sizeBytes) throws IOException {
        if (sizeBytes() > sizeBytes) {
            endRange();
            use(channel -> {
                channel.truncate(sizeBytes);
                changed();
                return null;
            });
        }
    }

    /** Fsyncs the file, unless nothing was written since the last fsync. */
    @Override
    public void force() throws IOException {
        // The OS reports a failed write-back only once, so a concurrent fsync could wrongly succeed.
        synchronized (forcing) {
            forceAlone();
        }
    }

    private void forceAlone() throws IOException {
        checkFailure();
        long upTo = writesToForce();
        if (upTo >= 0) {
            use(this::force);
            // A descriptor that was closed meanwhile may have failed to force its writes.
            checkFailure();
            forced(upTo);
        }
    }

    private Void force(FileChannel channel) throws IOException {
        UnsyncedWriteChecksum covered = takeRange();
        try {
            channel.force(false);
            if (covered != null && covered.isInDoubt()) {
                readBack(covered, channel);
            }
            return null;
        } catch (ClosedChannelException closed) {
            throw closed;
        } catch (IOException failed) {
            synchronized (this) {
                failure = failed;
            }
            throw failed;
        }
    }

    private synchronized UnsyncedWriteChecksum takeRange() {
        return run.getAndSet(null);
    }

    private void readBack(UnsyncedWriteChecksum doubted, FileChannel channel) throws IOException {
        if (!doubted.isIntactIn(channel)) {
            throw new IOException("the disk has lost writes to a file while that was closed");
        }
        synchronized (this) {
            rangesToVerify--;
        }
    }

    /** How many writes a force now is going to cover; -1 if all are covered already. */
    private synchronized long writesToForce() throws IOException {
        if (isClosed) {
            throw new ClosedChannelException();
        }
        return writes == forcedWrites ? -1 : writes;
    }

    private synchronized void forced(long upTo) {
        forcedWrites = Math.max(forcedWrites, upTo);
    }

    @Override
    public void evict(long bytes) {
        PageCacheEvictor.evict(store.resolve(path()), bytes);
    }

    /** Returns the size without opening the file. */
    @Override
    public long sizeBytes() throws IOException {
        Lock names = store.lockAgainstRenames();
        try {
            synchronized (this) {
                if (isClosed) {
                    throw new ClosedChannelException();
                }
                RefCountedFileChannel open = handle.get();
                return open == null ? store.sizeBytes(path) : sizeBytes(open);
            }
        } finally {
            names.unlock();
        }
    }

    private long sizeBytes(RefCountedFileChannel open) throws IOException {
        if (!open.retain()) {
            return store.sizeBytes(path);
        }
        try {
            return open.channel().size();
        } finally {
            open.release();
        }
    }

    @Override
    public void close() throws IOException {
        store.forget(this);
        RefCountedFileChannel open;
        synchronized (this) {
            isClosed = true;
            open = handle.getAndSet(null);
        }
        if (open != null && open.retire()) {
            store.openFiles().remove(open);
            open.close();
        }
    }

    @Override
    public String toString() {
        return path();
    }
}
