package io.lograft.broker.remote;

import io.lograft.broker.log.state.AppendTimes;
import io.lograft.broker.remote.format.HeldObjects;
import io.lograft.broker.remote.format.RemoteManifest;
import io.lograft.broker.remote.format.RemoteManifestCodec;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectBuilder;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import io.lograft.broker.remote.store.ObjectStore.Listed;
import io.lograft.metadata.command.RemoteExtent;
import io.lograft.model.EpochStart;
import io.lograft.model.PartitionId;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * What a leader of version 0.5.0 leaves in remote storage after many uploads of one record each, 15 minutes apart. Each
 * object and page is computed when it is needed, so a history of any length takes no memory.
 */
public final class ComputedHistory {
    /** The objects of a year. */
    public static final int YEAR = 35_040;

    private static final long INTERVAL_MS = 900_000;

    private final RemoteObjectKeys keys;
    private final long startOffset;
    private final long endOffset;
    private final int pageEntries;
    private final long endMs;

    /** All objects have the sizes of this one. */
    private final RemoteObject sample;

    /** The last upload was 15 minutes before {@code endMs}. */
    public ComputedHistory(RemoteObjectKeys keys, long startOffset, int objectCount, int pageEntries, long endMs) {
        this.keys = keys;
        this.startOffset = startOffset;
        this.endOffset = startOffset + objectCount;
        this.pageEntries = pageEntries;
        this.endMs = endMs;
        this.sample = build(startOffset).object();
    }

    public String objectKey(long offset) {
        return keys.key(RemoteObjectKeys.OBJECT, offset, 0);
    }

    private String pageKey(long offset) {
        return keys.key(RemoteObjectKeys.PAGE, offset, 0);
    }

    public RemoteManifest manifest(PartitionId id, long generation, RemoteManifest.Topic topic) {
        List<RemoteObject> entries = new ArrayList<>();
        for (long at = startOffset; at < endOffset; at = entries.getLast().nextOffset()) {
            entries.add(beginsPage(at) ? pageEntry(at) : objectEntry(at));
        }
        long lastMs = timestampMs(endOffset - 1);
        RemoteExtent extent = new RemoteExtent(
                false,
                startOffset,
                endOffset,
                (endOffset - startOffset) * sample.sizeBytes(),
                lastMs,
                lastMs,
                List.of(new EpochStart(keys.leaderEpoch(), startOffset)));
        return new RemoteManifest(id, generation, topic, extent, 0, entries, HeldObjects.NONE);
    }

    /** Returns the objects and pages whose keys sort after a key, ascending. The stream is lazy. */
    public Stream<Listed> listAfter(String afterKey) {
        long low = startOffset;
        for (long high = endOffset; low < high; ) {
            long middle = (low + high) >>> 1;
            if (pageKey(middle).compareTo(afterKey) > 0) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return LongStream.range(low, endOffset)
                .boxed()
                .<Listed>mapMulti((at, listing) -> {
                    listing.accept(new Listed(objectKey(at), sample.storedBytes()));
                    if (beginsPage(at)) {
                        listing.accept(new Listed(pageKey(at), page(at).length));
                    }
                })
                .filter(listed -> listed.key().compareTo(afterKey) > 0);
    }

    /** Returns the bytes of an object or a page, or empty if the history has no such key. */
    public Optional<byte[]> get(String key) {
        long at = RemoteObjectKeys.parse(key).map(RemoteObjectKeys.Name::number).orElse(-1L);
        if (at >= startOffset && at < endOffset && key.equals(objectKey(at))) {
            ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(sample.storedBytes()));
            build(at).parts().forEach(bytes::put);
            return Optional.of(bytes.array());
        }
        return beginsPage(at) && key.equals(pageKey(at)) ? Optional.of(page(at)) : Optional.empty();
    }

    /** The oldest and the newest objects are in no page. */
    private boolean beginsPage(long offset) {
        return offset > startOffset && (offset - startOffset) % pageEntries == 0 && offset + pageEntries < endOffset;
    }

    private byte[] page(long offset) {
        return RemoteManifestCodec.encodePage(LongStream.range(offset, offset + pageEntries)
                .mapToObj(this::objectEntry)
                .toList());
    }

    private RemoteObject pageEntry(long offset) {
        long lastMs = timestampMs(offset + pageEntries - 1);
        return new RemoteObject(
                pageKey(offset), offset, offset + pageEntries, pageEntries * sample.sizeBytes(), 0, 0, lastMs, lastMs);
    }

    private RemoteObject objectEntry(long offset) {
        return new RemoteObject(
                objectKey(offset),
                offset,
                offset + 1,
                sample.sizeBytes(),
                sample.indexBytes(),
                sample.producerBytes(),
                timestampMs(offset),
                timestampMs(offset));
    }

    /** The record's value is its offset. */
    private RemoteObjectBuilder.Finished build(long offset) {
        BatchBuilder records = new BatchBuilder(128);
        records.append(
                timestampMs(offset),
                new byte[1],
                ByteBuffer.allocate(Long.BYTES).putLong(offset).array());
        ByteBuffer batch = ByteBuffer.wrap(records.build(BatchOptions.plain(Compression.NONE)))
                .putLong(BatchHeader.BASE_OFFSET_POSITION, offset)
                .putInt(BatchHeader.LEADER_EPOCH_POSITION, keys.leaderEpoch());
        RemoteObjectBuilder object = new RemoteObjectBuilder(offset, List.of(), AppendTimes.NONE, timestampMs(offset));
        object.add(List.of(batch), List.of());
        return object.buildWithProducers(objectKey(offset), List.of());
    }

    private long timestampMs(long offset) {
        return endMs - (endOffset - offset) * INTERVAL_MS;
    }
}
