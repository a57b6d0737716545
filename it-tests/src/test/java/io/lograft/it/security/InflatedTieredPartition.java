package io.lograft.it.security;

import io.lograft.broker.log.state.AppendTimes;
import io.lograft.broker.remote.format.HeldObjects;
import io.lograft.broker.remote.format.RemoteManifest;
import io.lograft.broker.remote.format.RemoteManifestCodec;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectBuilder;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Replaces the few uploaded bytes of a partition with a manifest whose pages and objects are larger than a broker's caches.
 * So the broker can have a low rate for uploads. Only the first object of each page exists.
 */
record InflatedTieredPartition(Path bucket, String prefix) {
    static final int PAGES = 40;
    static final int PAGE_ENTRIES = 1_000;
    private static final int VALUE_BYTES = 500_000;

    /** The broker must have uploaded all records, and none may have been read from the bucket yet. */
    void write() throws IOException, ObjectStoreException {
        Path file;
        try (Stream<Path> files = Files.list(bucket.resolve(prefix))) {
            file = files.filter(any -> any.toString().endsWith(RemoteObjectKeys.MANIFEST))
                    .max(Comparator.naturalOrder())
                    .orElseThrow();
        }
        RemoteManifest real = RemoteManifestCodec.decode(file.toString(), Files.readAllBytes(file));
        // The leader does not know these keys, but its sweeps leave the keys of a later leader alone.
        RemoteObjectKeys keys =
                new RemoteObjectKeys(prefix, real.extent().epochs().getLast().epoch() + 1);
        List<RemoteObject> pages = new ArrayList<>();
        for (long first = 0; first < PAGES * PAGE_ENTRIES; first += PAGE_ENTRIES) {
            pages.add(writePage(keys, first));
        }
        Files.write(
                file,
                RemoteManifestCodec.encode(new RemoteManifest(
                        real.id(), real.generation(), real.topic(), real.extent(), 0, pages, HeldObjects.NONE)));
    }

    private RemoteObject writePage(RemoteObjectKeys keys, long first) throws IOException {
        RemoteObject large = writeObject(keys, first);
        List<RemoteObject> entries = new ArrayList<>(List.of(large));
        for (long offset = first + 1; offset < first + PAGE_ENTRIES; offset++) {
            String key = keys.key(RemoteObjectKeys.OBJECT, offset, 0);
            entries.add(new RemoteObject(
                    key, offset, offset + 1, 100, large.indexBytes(), 0, large.maxTimestampMs(), large.uploadedMs()));
        }
        String key = keys.key(RemoteObjectKeys.PAGE, first, 0);
        Files.write(bucket.resolve(key), RemoteManifestCodec.encodePage(entries));
        return RemoteObject.page(key, entries);
    }

    private RemoteObject writeObject(RemoteObjectKeys keys, long offset) throws IOException {
        long nowMs = System.currentTimeMillis();
        BatchBuilder records = new BatchBuilder(2 * VALUE_BYTES);
        records.append(nowMs, null, new byte[VALUE_BYTES]);
        ByteBuffer batch = ByteBuffer.wrap(records.build(BatchOptions.plain(Compression.NONE)))
                .putLong(BatchHeader.BASE_OFFSET_POSITION, offset)
                .putInt(BatchHeader.LEADER_EPOCH_POSITION, keys.leaderEpoch() - 1);
        RemoteObjectBuilder builder = new RemoteObjectBuilder(offset, List.of(), AppendTimes.NONE, nowMs);
        builder.add(List.of(batch), List.of());
        var finished = builder.buildWithProducers(keys.key(RemoteObjectKeys.OBJECT, offset, 0), List.of());
        ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(finished.object().storedBytes()));
        finished.parts().forEach(bytes::put);
        Files.write(bucket.resolve(finished.object().key()), bytes.array());
        return finished.object();
    }
}
