package io.lograft.broker.sim.damage;

import io.lograft.broker.log.io.AtomicFileIo;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.log.io.FaultyFileStore;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.io.FileStore.OpenMode;
import io.lograft.broker.log.io.ForwardingStore;
import io.lograft.broker.log.io.LogFile;
import io.lograft.broker.sim.SimDisk;
import io.lograft.broker.sim.SimMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** One broker's disk as the oracle sees it: what was written to it, and which batches are still intact. */
final class ObservedDisk {
    private static final int NEWEST_JOURNAL_WRITES = 2;

    private record Place(String partition, long offset) {}

    private record Write(long position, long endPosition) {}

    private final SimMachine machine;
    private final Map<Place, StoredBatch> appended = new HashMap<>();
    private final Deque<Write> journalWrites = new ArrayDeque<>();
    /** Batches whose offset or leader epoch was damaged, which leaves their checksum valid. */
    private final Set<ByteBuffer> falsified = new HashSet<>();

    ObservedDisk(SimMachine machine) {
        this.machine = machine;
        disk().observeBy(Observer::new);
    }

    SimMachine machine() {
        return machine;
    }

    SimDisk disk() {
        return machine.storage().disks().getFirst();
    }

    FaultyFileStore files() {
        return disk().files();
    }

    /** Returns the batch that was last appended at this offset, whatever has happened to it since. */
    Optional<StoredBatch> appendedAt(String partition, long offset) {
        return Optional.ofNullable(appended.get(new Place(partition, offset)));
    }

    boolean isInNewestJournalBlocks(int position, int endPosition) {
        return journalWrites.stream()
                .anyMatch(write -> position < write.endPosition() && write.position() < endPosition);
    }

    /** Returns the paths in a directory, sorted; none if it is missing. */
    List<String> paths(String directory) {
        try {
            return files().isDirectory(directory)
                    ? files().list(directory).stream()
                            .map(name -> directory.isEmpty() ? name : directory + "/" + name)
                            .toList()
                    : List.of();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    List<String> segments(String directory) {
        return paths(directory).stream().filter(path -> path.endsWith(".log")).toList();
    }

    /** Returns no bytes for a file that is missing or unreadable. */
    byte[] read(String path) {
        try {
            return AtomicFileIo.read(files(), path);
        } catch (IOException failed) {
            if (DiskFault.of(failed) != DiskFault.FILE) {
                throw new UncheckedIOException(failed);
            }
            return new byte[0];
        }
    }

    List<StoredBatch> intactBatches(String segment) {
        return StoredBatch.findAll(read(segment)).stream()
                .filter(batch -> falsified.isEmpty() || !falsified.contains(batch.bytes()))
                .toList();
    }

    /** Returns the offsets of the intact batches in a directory's segments. */
    BitSet intactOffsets(String directory) {
        BitSet offsets = new BitSet();
        segments(directory).stream()
                .flatMap(segment -> intactBatches(segment).stream())
                .forEach(batch -> offsets.set((int) batch.baseOffset(), (int) batch.nextOffset()));
        return offsets;
    }

    /** Returns the offset below which each checkpoint says that the partition's records are durable. */
    long checkpointedEnd(String partition) {
        if (files().exists(partition + "/truncation-point")) {
            return 0;
        }
        try {
            return disk().checkpointed(partition)
                    .map(offsets -> Math.min(offsets.recoveryPoint(), offsets.highWatermark()))
                    .orElse(0L);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    void suffer(FileDamage damage) {
        List<StoredBatch> before = StoredBatch.findAll(read(damage.path()));
        // A power cut that is due belongs to an operation of the broker.
        files().clearFault();
        try {
            damage.applyTo(files(), read(damage.path()));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        StoredBatch.findAll(read(damage.path())).stream()
                .filter(batch -> !before.contains(batch))
                .forEach(batch -> falsified.add(batch.bytes()));
    }

    @Override
    public String toString() {
        return "broker " + machine.id();
    }

    private void written(String path, long position, ByteBuffer... sources) {
        int size = Arrays.stream(sources).mapToInt(ByteBuffer::remaining).sum();
        if (path.endsWith(".journal")) {
            journalWrites.add(new Write(position, position + size));
            if (journalWrites.size() > NEWEST_JOURNAL_WRITES) {
                journalWrites.remove();
            }
        } else if (path.endsWith(".log")) {
            appended(path.substring(0, path.indexOf('/')), Arrays.asList(sources));
        }
    }

    /** Notes the whole batches among these bytes. */
    void appended(String partition, List<ByteBuffer> sources) {
        ByteBuffer all = ByteBuffer.allocate(
                sources.stream().mapToInt(ByteBuffer::remaining).sum());
        sources.forEach(source -> all.put(source.duplicate()));
        StoredBatch.findAll(all.array())
                .forEach(batch -> appended.put(new Place(partition, batch.baseOffset()), batch));
    }

    private final class Observer extends ForwardingStore {
        Observer(FileStore files) {
            super(files);
        }

        /** A copy stands for a link, because brokers link only files that they no longer change. */
        @Override
        public boolean link(String path, String secondPath) throws IOException {
            if (!exists(path)) {
                return false;
            }
            AtomicFileIo.replace(files(), secondPath, AtomicFileIo.readOrEmpty(files(), path));
            return true;
        }

        @Override
        public String toString() {
            return disk().toString();
        }

        @Override
        public LogFile open(String path, OpenMode mode) throws IOException {
            return new ForwardingFile(super.open(path, mode)) {
                @Override
                public void write(long position, ByteBuffer... sources) throws IOException {
                    written(path, position, sources);
                    super.write(position, sources);
                }
            };
        }
    }
}
