package io.lograft.broker.sim;

import io.lograft.broker.host.ConfiguredLogDirectory;
import io.lograft.broker.log.LogFolder;
import io.lograft.broker.log.RecoveryPoint;
import io.lograft.broker.log.buffer.WriteBufferPool;
import io.lograft.broker.log.directory.InventoryEntry;
import io.lograft.broker.log.directory.LogDirectory;
import io.lograft.broker.log.directory.ReplicaCheckpoint;
import io.lograft.broker.log.io.AtomicFileIo;
import io.lograft.broker.log.io.DiskOperationTimer;
import io.lograft.broker.log.io.FaultyFileStore;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.io.ForwardingStore;
import io.lograft.broker.log.state.ProducerSnapshotCodec;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.model.TopicPartition;
import io.lograft.record.BatchHeader;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One log directory's disk: files that lose in a power cut what was not forced. Outlives the processes. */
public final class SimDisk implements ConfiguredLogDirectory {
    private static final String IDENTITY = "meta.properties";
    private static final String CLEAN = ".clean-shutdown";
    private static final String FAILED = "failed-boot-id";

    private final SimWorld world;
    private final Mutation mutation;
    private final String name;
    private final LongSupplier wallMs;
    private final Random numbers;
    private FaultyFileStore files;
    private FaultyFileStore oldCopy;
    private int boots = 1;
    private DiskOperationTimer timer;
    private int mounts = 1;
    private UnaryOperator<FileStore> observer = UnaryOperator.identity();

    SimDisk(SimWorld world, Mutation mutation, String name, LongSupplier wallMs) {
        this.world = world;
        this.mutation = mutation;
        this.name = name;
        this.wallMs = wallMs;
        this.numbers = new Random(name.hashCode());
        wipe();
    }

    @Override
    public FileStore open() throws IOException {
        timer = new DiskOperationTimer(world::nowMs);
        if (mutation == Mutation.RECOVERY_SKIPPED && files.exists(IDENTITY)) {
            files.open(CLEAN, FileStore.OpenMode.REPLACE).close();
        }
        if (mutation == Mutation.BUFFERED_TAILS_NOT_TOLD) {
            files.delete(WriteBufferPool.MARKER);
        }
        return mutation == Mutation.FSYNC_SKIPPED || mutation == Mutation.DIRECTORY_SYNC_SKIPPED
                ? new CarelessStore(files, mutation)
                : mutation.ofJournal().map(mistake -> mistake.plantIn(files)).orElseGet(() -> observer.apply(files));
    }

    /** Wraps the files for the processes that start from now on. */
    public void observeBy(UnaryOperator<FileStore> wrapper) {
        observer = wrapper;
    }

    @Override
    public String bootId() {
        return "boot-" + boots;
    }

    /** An operation on the files takes no virtual time, so {@link SimProcess} times the tasks that flush them. */
    @Override
    public DiskOperationTimer timer() {
        return timer;
    }

    @Override
    public String mountId() {
        return "mount-" + mounts;
    }

    @Override
    public DirectoryId newId() {
        return new DirectoryId(new UUID(world.nextLong(), world.nextLong()));
    }

    /** Only an operator reads such links, and the simulated one does not. */
    @Override
    public void link(String file, String secondName) {
        world.trace(() -> name + " would keep " + file + " as " + secondName);
    }

    @Override
    public String toString() {
        return name;
    }

    // ---- the broker's marks

    boolean hasId(DirectoryId id) {
        return text(files, IDENTITY).contains("=" + id + "\n");
    }

    boolean hasCopyOfMove() throws IOException {
        return files.list("").stream().anyMatch(file -> file.endsWith("-future"));
    }

    boolean isMarkedClean() {
        return files.exists(CLEAN);
    }

    /** Returns true if a log may have records in a write buffer. */
    public boolean isMarkedAsBuffered() {
        return files.exists(WriteBufferPool.MARKER);
    }

    boolean isMarkedFailed() {
        return text(files, FAILED).strip().equals(bootId());
    }

    /** An operator overrides the refusal of a failed disk. */
    void removeMarkOfFailure() throws IOException {
        files.clearFault();
        files.delete(FAILED);
    }

    private static String text(FileStore store, String file) {
        try {
            return store.exists(file) ? new String(AtomicFileIo.read(store, file), StandardCharsets.UTF_8) : "";
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    // ---- faults

    boolean isPowerless() {
        return files.isPowerless();
    }

    /** The files are closed, and the write buffers are lost. The page cache stays. */
    void processDied() {
        files.crash(FaultyFileStore.Loss.NONE, 0);
    }

    void losePower(FaultyFileStore.Loss loss) {
        files.crash(loss, world.nextLong());
        mounts++;
        // Every other time only the volume drops out, and is mounted again. A failed disk needs a reboot.
        if (mounts % 2 == 1 || files.exists(FAILED)) {
            boots++;
        }
    }

    public void wipe() {
        files = new FaultyFileStore();
        files.drawFrom(numbers);
        files.clock(wallMs);
    }

    /** Replaces this disk's files with a copy of another's. */
    public void becomeCopyOf(SimDisk original) {
        files = original.files.copy();
    }

    /** Clones the disk, for {@link #putCopyBack}. */
    public void copy() {
        oldCopy = files.copy();
    }

    /** The registration under which the clone was in use; -1 where there is none. */
    long copyBrokerEpoch() {
        Matcher epoch = Pattern.compile("broker.epoch=(\\d+)").matcher(oldCopy == null ? "" : text(oldCopy, IDENTITY));
        return epoch.find() ? Long.parseLong(epoch.group(1)) : -1;
    }

    public void putCopyBack() throws IOException {
        if (mutation == Mutation.OLD_COPY_NOT_NOTICED && files.exists(IDENTITY)) {
            AtomicFileIo.replace(oldCopy, IDENTITY, AtomicFileIo.read(files, IDENTITY));
        }
        files = oldCopy;
        oldCopy = null;
        boots++;
    }

    /** The disk takes so many more bytes. */
    void leaveRoom(int bytes) {
        files.capacityBytes(Long.MAX_VALUE);
        long used = Long.MAX_VALUE - files.usableBytes();
        files.capacityBytes(used + bytes);
    }

    void heal() {
        files.capacityBytes(Long.MAX_VALUE);
        files.clearFault();
    }

    /** No operation fails that was to fail soon. */
    void failNoMore() {
        files.clearFault();
    }

    /** An operation soon fails with an error other than a full disk. */
    void failSoon() {
        files.failAt(world.between(1, 40), FaultyFileStore.Fault.IO_ERROR);
    }

    /** The power goes in the middle of an operation soon. */
    public void losePowerSoon() {
        files.failAt(world.between(1, 60), FaultyFileStore.Fault.POWER_CUT);
    }

    /**
     * Damages a flushed segment of a log, and destroys all behind the damage, so that the log's end is doubtful and its replica is
     * lost. Returns the place; empty if the disk has no such segment. Damage that a replica survives has a simulation of its own.
     */
    Optional<String> flipBit(TopicPartition partition) throws IOException {
        String directory = partition.toString();
        if (!files.exists(directory)) {
            return Optional.empty();
        }
        long recoveryPoint = checkpointed(directory)
                .map(InventoryEntry.Offsets::recoveryPoint)
                .orElse(0L);
        List<Long> bases = new ArrayList<>();
        for (String name : files.list(directory)) {
            if (name.endsWith(".log")) {
                bases.add(Long.parseLong(name.substring(0, name.length() - 4)));
            }
        }
        List<Long> candidates = new ArrayList<>();
        for (int i = 0; i + 1 < bases.size(); i++) {
            if (bases.get(i) >= recoveryPoint && isProofOfFlush(path(directory, bases.get(i + 1), ".snapshot"))) {
                candidates.add(bases.get(i));
            }
        }
        boolean isTrusted = isMarkedClean() || files.exists(directory + "/truncation-point");
        // What a recovery deletes without a look, as something else had begun to.
        boolean isToGo = files.list(directory).stream()
                .anyMatch(name -> name.endsWith(".start-over") || name.endsWith(".deleted") || name.endsWith(".swap"));

        if (candidates.isEmpty() || isTrusted || isToGo) {
            return Optional.empty();
        }
        long base = candidates.get(world.between(0, candidates.size() - 1));
        String path = path(directory, base, ".log");
        int position = world.between(0, (int) files.sizeBytes(path) - 1);
        if (isOutsideChecksum(path, position)) {
            return Optional.empty();
        }
        int bit = world.between(0, 7);
        files.flipBit(path, position, bit);
        files.cut(path, Math.min(position + 1, (int) files.sizeBytes(path) - 1));
        deleteSegments(partition, bases.subList(bases.indexOf(base) + 1, bases.size()));
        world.trace(() -> "bit " + bit + " of " + path + " at " + position + " is flipped, and the rest is lost");
        return Optional.of(path + " at " + position);
    }

    /** Deletes the last segments of a log, just after a checkpoint has recorded the flush of those before them. */
    private void deleteSegments(TopicPartition partition, List<Long> bases) throws IOException {
        String directory = partition.toString();
        files.clearFault();
        try (LogDirectory logs = LogDirectory.open(withoutLock(files), "")) {
            InventoryEntry.Offsets before =
                    logs.folders().find(partition).orElseThrow().offsets();
            logs.checkpoints()
                    .write(Map.of(
                            partition,
                            new ReplicaCheckpoint(
                                    new RecoveryPoint(bases.getFirst(), 0),
                                    before.highWatermark(),
                                    before.logStartOffset())));
        }
        for (long base : bases) {
            files.delete(path(directory, base, ".log"));
        }
        files.syncDirectory(directory);
    }

    /** Returns the offsets that a start would find for the log in this folder. */
    public Optional<InventoryEntry.Offsets> checkpointed(String folder) throws IOException {
        try (LogDirectory logs = LogDirectory.open(withoutLock(files), "")) {
            return logs.inventory().entries(LogFolder.State.IN_USE).stream()
                    .filter(log -> log.folder().name().equals(folder))
                    .map(InventoryEntry::offsets)
                    .findFirst();
        }
    }

    private static FileStore withoutLock(FileStore store) {
        return new ForwardingStore(store) {
            @Override
            public Optional<Closeable> lock(String path) {
                return Optional.of(() -> {});
            }
        };
    }

    /** For damage of a test's own choice. */
    public FaultyFileStore files() {
        return files;
    }

    private boolean isProofOfFlush(String snapshot) throws IOException {
        return files.exists(snapshot)
                && ProducerSnapshotCodec.decode(AtomicFileIo.read(files, snapshot))
                        .isPresent();
    }

    /** The leader epoch of a batch has no checksum; damage of it may look like any other epoch. */
    private boolean isOutsideChecksum(String path, int position) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(AtomicFileIo.read(files, path));
        int batch = 0;
        while (batch + BatchHeader.read(bytes, batch).sizeBytes() <= position) {
            batch += BatchHeader.read(bytes, batch).sizeBytes();
        }
        int inBatch = position - batch;
        return inBatch >= BatchHeader.LEADER_EPOCH_POSITION && inBatch < BatchHeader.MAGIC_POSITION;
    }

    private static String path(String directory, long offset, String suffix) {
        return String.format(Locale.ROOT, "%s/%020d%s", directory, offset, suffix);
    }
}
