package io.lograft.broker.remote;

import io.lograft.broker.log.state.AppendTimes;
import io.lograft.broker.remote.format.HeldObjects;
import io.lograft.broker.remote.format.RemoteManifest;
import io.lograft.broker.remote.format.RemoteManifestCodec;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectBuilder;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import io.lograft.broker.remote.store.MemoryStore;
import io.lograft.metadata.command.MetadataRecord.RemoteLogRecord;
import io.lograft.metadata.command.RemoteExtent;
import io.lograft.model.EpochStart;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Writes what a slow partition leaves in the bucket after many uploads, without running them: objects of one record with
 * about 1 KB, in pages of the real size. The timestamp of each record is {@link TieredBroker#BEGIN_MS} plus its offset.
 */
public record OldTieredHistory(TieredBroker broker) {
    public static final int PAGE_ENTRIES = 128;

    private static final RemoteObjectKeys KEYS =
            new RemoteObjectKeys(RemoteObjectKeys.ofPartition("cluster", TieredBroker.ORDERS), 0);

    /** Returns a broker whose records are all in the bucket. */
    public static TieredBroker brokerWith(int objectCount, long generation) {
        TieredBroker broker = emptyBroker();
        OldTieredHistory history = new OldTieredHistory(broker);
        history.commit(generation, history.paged(history.storeObjects(0, objectCount)));
        return broker;
    }

    public static TieredBroker emptyBroker() {
        MemoryStore store = new MemoryStore();
        RemoteLogLimits limits = new RemoteLogLimits(1024, PAGE_ENTRIES, 5_000, 60_000, 4);
        return new TieredBroker(store, store, limits, "remote.storage.enable=true", "local.retention.bytes=1");
    }

    public static String objectKey(long offset) {
        return KEYS.key(RemoteObjectKeys.OBJECT, offset, 0);
    }

    public List<RemoteObject> storeObjects(long from, long end) {
        List<RemoteObject> objects = new ArrayList<>();
        for (long offset = from; offset < end; offset++) {
            BatchBuilder records = new BatchBuilder(1100);
            records.append(TieredBroker.BEGIN_MS + offset, new byte[1], new byte[1000]);
            ByteBuffer batch = ByteBuffer.wrap(records.build(BatchOptions.plain(Compression.NONE)))
                    .putLong(BatchHeader.BASE_OFFSET_POSITION, offset)
                    .putInt(BatchHeader.LEADER_EPOCH_POSITION, 0);
            RemoteObjectBuilder builder =
                    new RemoteObjectBuilder(offset, List.of(), AppendTimes.NONE, TieredBroker.BEGIN_MS);
            builder.add(List.of(batch), List.of());
            RemoteObjectBuilder.Finished object = builder.buildWithProducers(objectKey(offset), List.of());
            put(objectKey(offset), object.parts());
            objects.add(object.object());
        }
        return objects;
    }

    /** Stores pages for all objects but the oldest and the newest ones, and returns the entries of a manifest. */
    public List<RemoteObject> paged(List<RemoteObject> objects) {
        List<RemoteObject> entries = new ArrayList<>(objects.subList(0, PAGE_ENTRIES));
        int at = PAGE_ENTRIES;
        for (; at + PAGE_ENTRIES < objects.size(); at += PAGE_ENTRIES) {
            entries.add(storePage(objects.subList(at, at + PAGE_ENTRIES)));
        }
        entries.addAll(objects.subList(at, objects.size()));
        return entries;
    }

    public RemoteObject storePage(List<RemoteObject> entries) {
        String key = KEYS.key(
                RemoteObjectKeys.PAGE,
                entries.getFirst().baseOffset(),
                entries.getLast().nextOffset());
        put(key, List.of(ByteBuffer.wrap(RemoteManifestCodec.encodePage(entries))));
        return RemoteObject.page(key, entries);
    }

    /** Stores a manifest without committing it, and returns its pointer. */
    public RemoteLogRecord storeManifest(long generation, List<RemoteObject> entries) {
        RemoteObject all = RemoteObject.page("", entries);
        RemoteExtent extent = new RemoteExtent(
                false,
                all.baseOffset(),
                all.nextOffset(),
                all.sizeBytes(),
                all.maxTimestampMs(),
                all.uploadedMs(),
                List.of(new EpochStart(0, all.baseOffset())));
        RemoteManifest manifest = new RemoteManifest(
                TieredBroker.ORDERS,
                generation,
                new RemoteManifest.Topic("orders", 1, 1, new TreeMap<>()),
                extent,
                0,
                entries,
                HeldObjects.NONE);
        String key = KEYS.key(RemoteObjectKeys.MANIFEST, generation, 0);
        put(key, List.of(ByteBuffer.wrap(RemoteManifestCodec.encode(manifest))));
        return manifest.pointer(key);
    }

    /** Stores and commits a manifest, and lets the log continue at its end. The leader can store nothing afterwards. */
    public void commit(long generation, List<RemoteObject> entries) {
        broker.apply(List.of(storeManifest(generation, entries)));
        broker.store.refuses = call -> call.startsWith("put") && !call.contains("/backup/");
        broker.loseDisk();
        broker.pass(1_000);
    }

    private void put(String key, List<ByteBuffer> parts) {
        ByteBuffer whole = ByteBuffer.allocate(
                parts.stream().mapToInt(ByteBuffer::remaining).sum());
        parts.forEach(part -> whole.put(part.duplicate()));
        broker.store.objects.put(key, whole.array());
    }
}
