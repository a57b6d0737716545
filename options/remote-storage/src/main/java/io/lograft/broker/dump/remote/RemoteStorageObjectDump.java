package io.lograft.broker.dump.remote;

import io.lograft.broker.dump.DumpedFileType;
import io.lograft.broker.dump.LogDumpFileNames;
import io.lograft.broker.dump.LogDumpOutput;
import io.lograft.broker.dump.SegmentDump;
import io.lograft.broker.log.io.ReadOnlyFiles;
import io.lograft.broker.log.io.ReadOnlyFiles.ReadOnlyFile;
import io.lograft.broker.log.state.AbortedTransaction;
import io.lograft.broker.log.state.ProducerSnapshotCodec;
import io.lograft.broker.log.state.ProducerStates;
import io.lograft.broker.remote.format.RemoteManifest;
import io.lograft.broker.remote.format.RemoteManifestCodec;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectIndex;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import io.lograft.broker.remote.format.RemoteObjectTrailer;
import io.lograft.broker.remote.store.ObjectStoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;

/**
 * Dumps or verifies a file from remote storage: a data object, a manifest or a manifest page. The file must be named
 * like its object key.
 */
public final class RemoteStorageObjectDump {
    private static final int SIZE_BYTES_MAX = 256 << 20;

    private record ManifestHead(
            String topic,
            int partition,
            long generation,
            boolean backup,
            long startOffset,
            long endOffset,
            long sizeBytes,
            Map<String, String> settings) {}

    private record ManifestEntry(long baseOffset, long nextOffset, long sizeBytes, long maxTimestampMs, String name) {}

    private record Aborted(long producerId, long firstOffset, long lastOffset) {}

    private record ProducerState(long producerId, short producerEpoch, int lastSequence, long lastOffset) {}

    private final LogDumpOutput out;
    private final String path;

    private RemoteStorageObjectDump(LogDumpOutput out, String path) {
        this.out = out;
        this.path = path;
    }

    /** The files of remote storage, for {@code log dump}. */
    public static final class FileType implements DumpedFileType {
        @Override
        public boolean matches(String name) {
            return RemoteObjectKeys.parse(name).isPresent();
        }

        @Override
        public void dump(LogDumpOutput out, String path) throws IOException {
            RemoteStorageObjectDump.dump(out, path);
        }
    }

    private static void dump(LogDumpOutput out, String path) throws IOException {
        RemoteObjectKeys.Name name =
                RemoteObjectKeys.parse(LogDumpFileNames.of(path)).orElseThrow();
        Optional<ReadOnlyFile> opened = name.isWhole() ? ReadOnlyFiles.open(path) : Optional.empty();
        if (opened.isEmpty()) {
            out.notice(path, -1, -1, "the object is being written, or was deleted");
            return;
        }
        RemoteStorageObjectDump dump = new RemoteStorageObjectDump(out, path);
        try (ReadOnlyFile file = opened.get()) {
            switch (name.kind()) {
                case RemoteObjectKeys.MANIFEST -> dump.manifest(file);
                case RemoteObjectKeys.PAGE -> dump.page(file);
                default -> dump.object(file, name.number());
            }
        } catch (ObjectStoreException damaged) {
            out.problem(path, -1, -1, damaged.getMessage());
        }
    }

    private void manifest(ReadOnlyFile file) throws IOException, ObjectStoreException {
        out.file(path, "remote-manifest", file.sizeBytes());
        RemoteManifest manifest =
                RemoteManifestCodec.decode(LogDumpFileNames.of(path), read(file, 0, file.sizeBytes()));
        out.content(
                "manifest",
                new ManifestHead(
                        manifest.topic().name(),
                        manifest.id().partition(),
                        manifest.generation(),
                        manifest.extent().isBackup(),
                        manifest.extent().startOffset(),
                        manifest.extent().endOffset(),
                        manifest.extent().sizeBytes(),
                        manifest.topic().settings()));
        manifest.referencedEntries().forEach(this::entry);
    }

    private void page(ReadOnlyFile file) throws IOException, ObjectStoreException {
        out.file(path, "remote-page", file.sizeBytes());
        RemoteManifestCodec.decodePage(LogDumpFileNames.of(path), read(file, 0, file.sizeBytes()))
                .forEach(this::entry);
    }

    private void entry(RemoteObject entry) {
        out.content(
                entry.isPage() ? "page" : "object",
                new ManifestEntry(
                        entry.baseOffset(),
                        entry.nextOffset(),
                        entry.sizeBytes(),
                        entry.maxTimestampMs(),
                        LogDumpFileNames.of(entry.key())));
    }

    private void object(ReadOnlyFile file, long baseOffset) throws IOException, ObjectStoreException {
        String key = LogDumpFileNames.of(path);
        long storedBytes = file.sizeBytes();
        out.file(path, "remote-object", storedBytes);
        byte[] last =
                read(file, Math.max(0, storedBytes - RemoteObjectTrailer.SIZE_BYTES), RemoteObjectTrailer.SIZE_BYTES);
        Optional<RemoteObjectTrailer> found = RemoteObjectTrailer.decode(ByteBuffer.wrap(last), storedBytes);
        SegmentDump.dumpBatches(
                out,
                file,
                baseOffset,
                0,
                found.map(RemoteObjectTrailer::sizeBytes).orElse(storedBytes));
        RemoteObjectTrailer trailer =
                found.orElseThrow(() -> ObjectStoreException.damaged(key, "its trailer is missing"));
        RemoteObjectIndex index = RemoteObjectIndex.decode(key, read(file, trailer.sizeBytes(), trailer.indexBytes()));
        for (RemoteObjectIndex.Chunk chunk : index.chunks()) {
            if (out.options().isVerifying()) {
                chunk.verified(key, read(file, chunk.position(), chunk.sizeBytes()));
            }
        }
        for (AbortedTransaction aborted : index.aborted()) {
            out.content(
                    "aborted-transaction",
                    new Aborted(aborted.producerId(), aborted.firstOffset(), aborted.markerOffset()));
        }
        byte[] snapshot = read(file, trailer.sizeBytes() + trailer.indexBytes(), trailer.producerBytes());
        for (ProducerStates.Entry producer : ProducerSnapshotCodec.decode(snapshot)
                .orElseThrow(() -> ObjectStoreException.damaged(key, "the checksum of the producers does not match"))) {
            out.content(
                    "producer",
                    new ProducerState(
                            producer.producerId(), producer.epoch(), producer.lastSequence(), producer.lastOffset()));
        }
    }

    private static byte[] read(ReadOnlyFile file, long position, long sizeBytes) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(Math.clamp(sizeBytes, 0, SIZE_BYTES_MAX));
        int count = file.read(bytes, position);
        return Arrays.copyOf(bytes.array(), count);
    }
}
