package io.lograft.broker.log.io;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Wraps a {@link FileStore}, and reports how long its disk operations take to a {@link DiskOperationTimer}. Deleting,
 * truncating and closing are not timed, because a healthy disk can take seconds to free the blocks of a large file.
 * Safe for use by several threads.
 */
public final class TimedFileStore implements FileStore {
    private final FileStore store;
    private final DiskOperationTimer timer;

    public TimedFileStore(FileStore store, DiskOperationTimer timer) {
        this.store = store;
        this.timer = timer;
    }

    private interface Query<T> {
        T call() throws IOException;
    }

    private interface Action {
        void run() throws IOException;
    }

    private <T> T call(DiskOperationTimer.Kind kind, Query<T> query) throws IOException {
        DiskOperationTimer.Running running = timer.begin(kind, 0);
        try {
            return query.call();
        } finally {
            running.end();
        }
    }

    private void run(DiskOperationTimer.Kind kind, Action action) throws IOException {
        DiskOperationTimer.Running running = timer.begin(kind, 0);
        try {
            action.run();
        } finally {
            running.end();
        }
    }

    @Override
    public LogFile open(String path, OpenMode mode) throws IOException {
        return new TimedFile(call(DiskOperationTimer.Kind.OTHER, () -> store.open(path, mode)), mode);
    }

    @Override
    public boolean exists(String path) throws IOException {
        return call(DiskOperationTimer.Kind.OTHER, () -> store.exists(path));
    }

    @Override
    public boolean isDirectory(String path) throws IOException {
        return call(DiskOperationTimer.Kind.OTHER, () -> store.isDirectory(path));
    }

    @Override
    public long sizeBytes(String path) throws IOException {
        return call(DiskOperationTimer.Kind.OTHER, () -> store.sizeBytes(path));
    }

    @Override
    public long lastModifiedMs(String path) throws IOException {
        return call(DiskOperationTimer.Kind.OTHER, () -> store.lastModifiedMs(path));
    }

    @Override
    public Object identity(String path) throws IOException {
        return call(DiskOperationTimer.Kind.OTHER, () -> store.identity(path));
    }

    @Override
    public long randomLong() {
        return store.randomLong();
    }

    @Override
    public List<String> list(String directory) throws IOException {
        return call(DiskOperationTimer.Kind.OTHER, () -> store.list(directory));
    }

    @Override
    public void createDirectory(String path) throws IOException {
        run(DiskOperationTimer.Kind.OTHER, () -> store.createDirectory(path));
    }

    @Override
    public void rename(String from, String to) throws IOException {
        run(DiskOperationTimer.Kind.OTHER, () -> store.rename(from, to));
    }

    @Override
    public boolean link(String path, String secondPath) throws IOException {
        return call(DiskOperationTimer.Kind.OTHER, () -> store.link(path, secondPath));
    }

    @Override
    public void createPrivate(String path) throws IOException {
        store.createPrivate(path);
    }

    @Override
    public boolean delete(String path) throws IOException {
        return store.delete(path);
    }

    @Override
    public void syncDirectory(String directory) throws IOException {
        run(DiskOperationTimer.Kind.FSYNC, () -> store.syncDirectory(directory));
    }

    @Override
    public long usableBytes() throws IOException {
        return call(DiskOperationTimer.Kind.OTHER, () -> store.usableBytes());
    }

    @Override
    public long totalBytes() throws IOException {
        return call(DiskOperationTimer.Kind.OTHER, () -> store.totalBytes());
    }

    @Override
    public long reservedBytes() throws IOException {
        return call(DiskOperationTimer.Kind.OTHER, () -> store.reservedBytes());
    }

    @Override
    public Optional<Closeable> lock(String path) throws IOException {
        return call(DiskOperationTimer.Kind.OTHER, () -> store.lock(path));
    }

    @Override
    public String toString() {
        return store.toString();
    }

    private final class TimedFile implements LogFile {
        private final LogFile file;
        private final AtomicLong unforcedBytes = new AtomicLong();

        private final OpenMode mode;

        /** Without the page cache a slow disk shows in the writes, so their time counts as that of the next fsync. */
        private final AtomicLong directWritesMs = new AtomicLong();

        TimedFile(LogFile file, OpenMode mode) {
            this.mode = mode;
            this.file = file;
        }

        @Override
        public void write(long position, ByteBuffer... sources) throws IOException {
            long bytes = 0;
            for (ByteBuffer source : sources) {
                bytes += source.remaining();
            }
            unforcedBytes.addAndGet(bytes);
            DiskOperationTimer.Running write = timer.begin(DiskOperationTimer.Kind.WRITE, 0);
            try {
                file.write(position, sources);
            } finally {
                long tookMs = write.end();
                if (mode == OpenMode.REPLACE_DIRECT) {
                    directWritesMs.addAndGet(tookMs);
                }
            }
        }

        @Override
        public Optional<FileReservation> openReservation() throws IOException {
            return call(DiskOperationTimer.Kind.OTHER, file::openReservation).map(TimedReservation::new);
        }

        private final class TimedReservation extends ForwardingReservation {
            TimedReservation(FileReservation reservation) {
                super(reservation);
            }

            @Override
            public boolean extendTo(long sizeBytes) throws IOException {
                return call(DiskOperationTimer.Kind.OTHER, () -> super.extendTo(sizeBytes));
            }

            @Override
            public boolean writeDirectly(long position, List<ByteBuffer> pages) throws IOException {
                long bytes = 0;
                for (ByteBuffer each : pages) {
                    bytes += each.remaining();
                }
                unforcedBytes.addAndGet(bytes);
                DiskOperationTimer.Running write = timer.begin(DiskOperationTimer.Kind.WRITE, bytes);
                try {
                    return super.writeDirectly(position, pages);
                } finally {
                    directWritesMs.addAndGet(write.end());
                }
            }
        }

        @Override
        public void force() throws IOException {
            DiskOperationTimer.Running fsync = timer.begin(DiskOperationTimer.Kind.FSYNC, unforcedBytes.getAndSet(0));
            try {
                file.force();
            } finally {
                fsync.endAfter(directWritesMs.getAndSet(0));
            }
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            return call(DiskOperationTimer.Kind.READ, () -> file.read(target, position));
        }

        @Override
        public String path() {
            return file.path();
        }

        @Override
        public void truncate(long sizeBytes) throws IOException {
            file.truncate(sizeBytes);
        }

        @Override
        public void evict(long bytes) {
            file.evict(bytes);
        }

        @Override
        public long sizeBytes() throws IOException {
            return file.sizeBytes();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }

        @Override
        public String toString() {
            return file.toString();
        }
    }
}
