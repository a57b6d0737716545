package io.lograft.broker.dump;

import io.lograft.broker.log.io.ReadOnlyFiles;
import io.lograft.broker.log.io.ReadOnlyFiles.ReadOnlyFile;
import io.lograft.broker.log.state.AbortedTransaction;
import io.lograft.broker.log.state.ProducerSnapshot;
import io.lograft.broker.log.state.ProducerStates;
import io.lograft.broker.remote.format.Manifest;
import io.lograft.broker.remote.format.ManifestCodec;
import io.lograft.broker.remote.format.ObjectIndex;
import io.lograft.broker.remote.format.ObjectTrailer;
import io.lograft.broker.remote.format.RemoteKeys;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.store.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;

/**
 * Dumps or verifies a file from remote storage: a data object, a manifest or a manifest page. The file must be named
 * like its object key.
 */
final class RemoteDump {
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

    private final DumpOutput out;
    private final String path;

    private RemoteDump(DumpOutput out, String path) {
        this.out = out;
        this.path = path;
    }

    static boolean isRemote(String name) {
        return RemoteKeys.parse(name).isPresent();
    }

    static void dump(DumpOutput out, String path) throws IOException {
        RemoteKeys.Name name = RemoteKeys.parse(FileNames.of(path)).orElseThrow();
        Optional<ReadOnlyFile> opened = name.isWhole() ? ReadOnlyFiles.open(path) : Optional.empty();
        if (opened.isEmpty()) {
            out.notice(path, -1, -1, "the object is being written, or was deleted");
            return;
        }
        RemoteDump dump = new RemoteDump(out, path);
        try (ReadOnlyFile file = opened.get()) {
            switch (name.kind()) {
                case RemoteKeys.MANIFEST -> dump.manifest(file);
                case RemoteKeys.PAGE -> dump.page(file);
                default -> dump.object(file, name.number());
            }
        } catch (StoreException damaged) {
            out.problem(path, -1, -1, damaged.getMessage());
        }
    }

    private void manifest(ReadOnlyFile file) throws IOException, StoreException {
        out.file(path, "remote-manifest", file.sizeBytes());
        Manifest manifest = ManifestCodec.decode(FileNames.of(path), read(file, 0, file.sizeBytes()));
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
        manifest.entries().forEach(this::entry);
    }

    private void page(ReadOnlyFile file) throws IOException, StoreException {
        out.file(path, "remote-page", file.sizeBytes());
        ManifestCodec.decodePage(FileNames.of(path), read(file, 0, file.sizeBytes()))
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
                        FileNames.of(entry.key())));
    }

    private void object(ReadOnlyFile file, long baseOffset) throws IOException, StoreException {
        String key = FileNames.of(path);
        long storedBytes = file.sizeBytes();
        out.file(path, "remote-object", storedBytes);
        byte[] last = read(file, Math.max(0, storedBytes - ObjectTrailer.SIZE_BYTES), ObjectTrailer.SIZE_BYTES);
        Optional<ObjectTrailer> found = ObjectTrailer.decode(ByteBuffer.wrap(last), storedBytes);
        SegmentDump.dumpBatches(
                out, file, baseOffset, 0, found.map(ObjectTrailer::sizeBytes).orElse(storedBytes));
        ObjectTrailer trailer = found.orElseThrow(() -> StoreException.damaged(key, "its trailer is missing"));
        ObjectIndex index = ObjectIndex.decode(key, read(file, trailer.sizeBytes(), trailer.indexBytes()));
        for (ObjectIndex.Chunk chunk : index.chunks()) {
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
        for (ProducerStates.Entry producer : ProducerSnapshot.decode(snapshot)
                .orElseThrow(() -> StoreException.damaged(key, "the checksum of the producers does not match"))) {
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
