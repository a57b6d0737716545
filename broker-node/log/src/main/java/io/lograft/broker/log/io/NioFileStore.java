package io.lograft.broker.log.io;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Function;

/**
 * The {@link FileStore} on a real file system. Thread-safe, but threads must not be interrupted during a call. Only a
 * limited number of open {@link LogFile}s have a descriptor at a time ({@link OpenFileCache}), so the store tracks
 * their paths across renames. A directory with open files must not be renamed.
 */
public final class NioFileStore implements FileStore {
    /** For a store that is used by a command or a test, with a few files. */
    private static final int OPEN_FILES = 256;

    /** A disk with less free space than this counts as full. */
    private static final long BLOCK_BYTES = 4_096;

    static final Set<OpenOption> READ_ONLY = Set.of(StandardOpenOption.READ);
    static final Set<OpenOption> READ_WRITE = Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE);

    private final Path root;
    private final OpenFileCache openFiles;
    private final Function<Path, Optional<FileReservation>> reservations;
    /** Held exclusively while a path is given to another file. */
    private final ReadWriteLock names = new ReentrantReadWriteLock();

    private final Map<String, List<NioLogFile>> filesByPath = new ConcurrentHashMap<>();
    /** Empty until it is asked for. Kept, as finding it means reading the table of mounts; its sizes are always current. */
    private final AtomicReference<java.nio.file.FileStore> disk = new AtomicReference<>();

    /** The root must exist. */
    public NioFileStore(Path root) {
        this(root, new OpenFileCache(OPEN_FILES));
    }

    /** The root must exist. Several stores may share the limit of open files. */
    public NioFileStore(Path root, OpenFileCache openFiles) {
        this(root, openFiles, LinuxFileReservation::open);
    }

    NioFileStore(Path root, OpenFileCache openFiles, Function<Path, Optional<FileReservation>> reservations) {
        this.reservations = reservations;
        this.root = root.toAbsolutePath().normalize();
        this.openFiles = openFiles;
    }

    /** Returns the store for a root that exists. */
    public static NioFileStore at(String root) {
        return new NioFileStore(Path.of(root));
    }

    /** Makes the root, with its parents, where it is missing. */
    public static NioFileStore createAt(String root) throws IOException {
        Path path = Path.of(root);
        Files.createDirectories(path);
        return new NioFileStore(path);
    }

    OpenFileCache openFiles() {
        return openFiles;
    }

    /** Takes a lock that prevents renames until the caller releases it. */
    Lock lockAgainstRenames() {
        Lock lock = names.readLock();
        lock.lock();
        return lock;
    }

    /** A file that exists gets a descriptor with its first use only. */
    @Override
    public LogFile open(String path, OpenMode mode) throws IOException {
        NioLogFile file = new NioLogFile(
                this,
                path,
                switch (mode) {
                    case READ -> READ_ONLY;
                    case WRITE, REPLACE -> READ_WRITE;
                    case REPLACE_DIRECT -> replaceForDirectIo(path);
                });
        Lock lock = lockAgainstRenames();
        try {
            if (mode == OpenMode.REPLACE) {
                file.opened(openFiles.openWithEviction(() -> emptied(path)));
            } else if (!exists(path)) {
                throw new NoSuchFileException(path);
            }
            filesByPath.merge(path, List.of(file), NioFileStore::joined);
        } finally {
            lock.unlock();
        }
        openFiles.closeSurplus(this);
        return file;
    }

    /** Creates an empty file, and returns the options to open it with. */
    private Set<OpenOption> replaceForDirectIo(String path) throws IOException {
        try (FileChannel channel = openFiles.openWithEviction(() -> emptied(path))) {
            boolean isSupported = openFiles.openWithEviction(() -> DirectIo.tryWrite(resolve(path)));
            channel.truncate(0);
            return isSupported ? DirectIo.OPTIONS : READ_WRITE;
        }
    }

    /** One that copies on write, such as ZFS or Btrfs, accepts a reservation, and may still find no room for the bytes. */
    static boolean keepsReservations(java.nio.file.FileStore disk) {
        return Set.of("ext4", "xfs", "tmpfs").contains(disk.type());
    }

    /** Opens a reservation by the file's path. Returns empty if that may belong to another file by now. */
    Optional<FileReservation> openReservation(NioLogFile file) throws IOException {
        if (!keepsReservations(disk())) {
            return Optional.empty();
        }
        Lock lock = lockAgainstRenames();
        try {
            boolean hasPath =
                    filesByPath.getOrDefault(file.pathNow(), List.of()).contains(file);
            if (!hasPath || !openFiles.addReservation()) {
                return Optional.empty();
            }
            Optional<FileReservation> opened = reservations.apply(resolve(file.pathNow()));
            if (opened.isEmpty()) {
                openFiles.removeReservation();
            }
            return opened;
        } finally {
            lock.unlock();
        }
    }

    private static List<NioLogFile> joined(List<NioLogFile> some, List<NioLogFile> others) {
        List<NioLogFile> all = new ArrayList<>(some);
        all.addAll(others);
        return List.copyOf(all);
    }

    /** Stops tracking a file that is about to be closed. */
    void forget(NioLogFile file) {
        Lock lock = lockAgainstRenames();
        try {
            filesByPath.computeIfPresent(file.pathNow(), (path, files) -> {
                List<NioLogFile> others =
                        files.stream().filter(other -> other != file).toList();
                return others.isEmpty() ? null : others;
            });
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void createPrivate(String path) throws IOException {
        delete(path);
        openFiles
                .openWithEviction(() -> emptied(
                        path, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))))
                .close();
    }

    private FileChannel emptied(String path, FileAttribute<?>... attributes) throws IOException {
        try {
            return FileChannel.open(
                    resolve(path),
                    Set.of(
                            StandardOpenOption.READ,
                            StandardOpenOption.WRITE,
                            StandardOpenOption.CREATE,
                            StandardOpenOption.TRUNCATE_EXISTING),
                    attributes);
        } catch (IOException e) {
            throw classify(e);
        }
    }

    @Override
    public boolean exists(String path) throws IOException {
        return attributes(path).isPresent();
    }

    @Override
    public boolean isDirectory(String path) throws IOException {
        return attributes(path).filter(BasicFileAttributes::isDirectory).isPresent();
    }

    /**
     * Returns the file's attributes, or empty if the path does not exist. Other failures are thrown, so that an
     * inaccessible file is not mistaken for a missing one and recreated.
     */
    private Optional<BasicFileAttributes> attributes(String path) throws IOException {
        try {
            return Optional.of(Files.readAttributes(resolve(path), BasicFileAttributes.class));
        } catch (NoSuchFileException missing) {
            return Optional.empty();
        }
    }

    @Override
    public long sizeBytes(String path) throws IOException {
        return Files.size(resolve(path));
    }

    @Override
    public long lastModifiedMs(String path) throws IOException {
        return Files.getLastModifiedTime(resolve(path)).toMillis();
    }

    @Override
    public Object identity(String path) throws IOException {
        Object key =
                Files.readAttributes(resolve(path), BasicFileAttributes.class).fileKey();
        return key == null ? new Object() : key;
    }

    @Override
    @SuppressWarnings("StreamResourceLeak") // the stream that makingRoom returns is closed
    public List<String> list(String directory) throws IOException {
        List<String> names = new ArrayList<>();
        try (DirectoryStream<Path> entries =
                openFiles.openWithEviction(() -> Files.newDirectoryStream(resolve(directory)))) {
            for (Path entry : entries) {
                names.add(entry.getFileName().toString());
            }
        }
        Collections.sort(names);
        return names;
    }

    @Override
    public void createDirectory(String path) throws IOException {
        try {
            Files.createDirectory(resolve(path));
        } catch (FileAlreadyExistsException e) {
            if (!isDirectory(path)) {
                throw e;
            }
        } catch (IOException e) {
            throw classify(e);
        }
    }

    @Override
    public void rename(String from, String to) throws IOException {
        Lock lock = names.writeLock();
        lock.lock();
        try {
            keepOpen(to);
            Files.move(resolve(from), resolve(to), StandardCopyOption.ATOMIC_MOVE);
            List<NioLogFile> moved = filesByPath.remove(from);
            if (moved != null) {
                moved.forEach(file -> file.renamed(to));
                filesByPath.put(to, moved);
            }
        } catch (IOException e) {
            throw classify(e);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public boolean link(String path, String secondPath) throws IOException {
        try {
            Files.createLink(resolve(secondPath), resolve(path));
            return true;
        } catch (UnsupportedOperationException | FileSystemException refused) {
            // Not every file system has links. Any other cause fails the caller's copy too.
            return false;
        }
    }

    /** Keeps the open files of this path usable after the path is gone. */
    private void keepOpen(String path) throws IOException {
        List<NioLogFile> files = filesByPath.remove(path);
        if (files != null) {
            for (NioLogFile file : files) {
                file.keepOpen();
            }
        }
    }

    @Override
    public boolean delete(String path) throws IOException {
        // The lock is not held while the file is deleted, which takes long where it is large.
        Lock lock = names.writeLock();
        lock.lock();
        try {
            keepOpen(path);
        } finally {
            lock.unlock();
        }
        return Files.deleteIfExists(resolve(path));
    }

    @Override
    public void syncDirectory(String directory) throws IOException {
        try (FileChannel channel =
                openFiles.openWithEviction(() -> FileChannel.open(resolve(directory), StandardOpenOption.READ))) {
            channel.force(true);
        }
    }

    @Override
    public long usableBytes() throws IOException {
        return disk().getUsableSpace();
    }

    @Override
    public long totalBytes() throws IOException {
        return disk().getTotalSpace();
    }

    @Override
    public long reservedBytes() throws IOException {
        return Math.max(0, disk().getUnallocatedSpace() - disk().getUsableSpace());
    }

    private java.nio.file.FileStore disk() throws IOException {
        if (disk.get() == null) {
            disk.set(Files.getFileStore(root));
        }
        return disk.get();
    }

    @Override
    @SuppressWarnings("resource") // the lock lives as long as its channel, which the returned object closes
    public Optional<Closeable> lock(String path) throws IOException {
        FileChannel channel = FileChannel.open(resolve(path), StandardOpenOption.WRITE, StandardOpenOption.CREATE);
        FileLock lock;
        try {
            lock = channel.tryLock();
        } catch (OverlappingFileLockException heldByThisProcess) {
            lock = null;
        }
        if (lock == null) {
            channel.close();
            return Optional.empty();
        }
        return Optional.of(channel);
    }

    Path resolve(String path) {
        return path.isEmpty() ? root : root.resolve(path);
    }

    /**
     * Converts "no space left" and "quota exceeded" into {@link DiskFullException}. The JDK reports them only in the
     * message, which differs between C libraries, so the free space is checked too.
     */
    IOException classify(IOException failure) {
        return isFull(String.valueOf(failure.getMessage()))
                ? new DiskFullException(failure.getMessage(), failure)
                : failure;
    }

    private boolean isFull(String message) {
        String text = message.toLowerCase(Locale.ROOT);
        if (text.contains("no space left") || text.contains("quota exceeded")) {
            return true;
        }
        try {
            return usableBytes() < BLOCK_BYTES;
        } catch (IOException unknown) {
            // The disk does not answer: it has failed rather than filled up.
            return false;
        }
    }

    @Override
    public String toString() {
        return root.toString();
    }
}
