package io.lograft.broker.remote.format;

import io.lograft.broker.log.state.AbortedTransaction;
import io.lograft.broker.log.state.AppendTimes;
import io.lograft.broker.log.state.ProducerSnapshotCodec;
import io.lograft.broker.log.state.ProducerStates;
import io.lograft.broker.log.state.StoredBatchChecks;
import io.lograft.model.EpochStart;
import io.lograft.record.BatchHeader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * Builds one object for upload to remote storage: collects its batches without copying them, and derives its footer.
 * Not thread-safe.
 */
public final class RemoteObjectBuilder {
    /** Keeps the footer below 1 MB. The producers that appended last are kept. */
    private static final int PRODUCER_ENTRIES_MAX = 20_000;

    /**
     * An object that is ready to be stored.
     *
     * @param epochs of its batches, ascending
     * @param producers those of its footer
     */
    public record Finished(
            RemoteObject object,
            List<EpochStart> epochs,
            List<ProducerStates.Entry> producers,
            List<ByteBuffer> parts) {}

    private final long baseOffset;
    private final long wallMs;
    private final AppendTimes appendTimes;
    private final ProducerStates producers;
    private final List<ByteBuffer> parts = new ArrayList<>();
    private final List<RemoteObjectIndex.Chunk> chunks = new ArrayList<>();
    private final Map<Long, AbortedTransaction> abortedByMarker = new TreeMap<>();
    private final List<EpochStart> epochs = new ArrayList<>();
    private long sizeBytes;

    /** Starts an object; {@code producers} is the producer state at the base offset. */
    public RemoteObjectBuilder(
            long baseOffset, List<ProducerStates.Entry> producers, AppendTimes appendTimes, long wallMs) {
        this.appendTimes = appendTimes;
        this.baseOffset = baseOffset;
        this.wallMs = wallMs;
        this.producers = ProducerStates.of(producers);
    }

    public long sizeBytes() {
        return sizeBytes;
    }

    public long nextOffset() {
        return chunks.isEmpty() ? baseOffset : chunks.getLast().nextOffset();
    }

    /** Adds verified batches that continue the object, at least one, as one chunk. Keeps the buffers. */
    public void add(List<ByteBuffer> slices, List<AbortedTransaction> aborted) {
        List<BatchHeader> headers = new ArrayList<>();
        CRC32C crc = new CRC32C();
        for (ByteBuffer slice : slices) {
            for (int at = slice.position();
                    at < slice.limit();
                    at += headers.getLast().sizeBytes()) {
                headers.add(note(slice, at));
            }
            crc.update(slice.duplicate());
        }
        int chunkBytes = StoredBatchChecks.sizeBytes(headers);
        chunks.add(new RemoteObjectIndex.Chunk(
                headers.getFirst().baseOffset(),
                headers.getLast().nextOffset(),
                sizeBytes,
                chunkBytes,
                headers.stream().mapToLong(BatchHeader::maxTimestampMs).max().orElseThrow(),
                (int) crc.getValue()));
        sizeBytes += chunkBytes;
        parts.addAll(slices);
        aborted.forEach(transaction -> abortedByMarker.put(transaction.markerOffset(), transaction));
    }

    private BatchHeader note(ByteBuffer batches, int position) {
        BatchHeader header = BatchHeader.read(batches, position);
        if (epochs.isEmpty() || epochs.getLast().epoch() < header.leaderEpoch()) {
            epochs.add(new EpochStart(header.leaderEpoch(), Math.max(baseOffset, header.baseOffset())));
        }
        long appendedMs = appendTimes.timeOf(header, wallMs);
        if (header.isControl()) {
            producers.controlAppended(batches, position, appendedMs);
        } else {
            producers.appended(header, appendedMs);
        }
        if (producers.count() > 2 * PRODUCER_ENTRIES_MAX) {
            // The object has no room for them, and many small batches could fill the heap before it is finished.
            // As many parts as producers, so that one goes.
            if (producers.namedCount() > producers.count() / 2) {
                producers.dropOldestNamed(producers.count());
            } else {
                producers.dropOldestUnnamed(producers.count());
            }
        }
        return header;
    }

    /** Ends the object, and leaves out the producers that have appended nothing for {@code producerExpiryMs}. */
    public Finished build(String key, long producerExpiryMs) {
        producers.expire(wallMs - producerExpiryMs);
        // A log that continues at the object's end has none of the batches of a transaction that is open there.
        return buildWithProducers(
                key,
                ProducerStates.withoutOpenTransactions(
                        ProducerStates.newest(producers.entries(), PRODUCER_ENTRIES_MAX)));
    }

    /** Returns false if an object with these producers may have had no room for others. */
    public static boolean hasAllProducers(List<ProducerStates.Entry> stored) {
        return stored.size() + ProducerStates.BATCHES_KEPT <= PRODUCER_ENTRIES_MAX;
    }

    /** Ends an object whose producers at the end offset are known. */
    public Finished buildWithProducers(String key, List<ProducerStates.Entry> atEnd) {
        byte[] index = new RemoteObjectIndex(chunks, List.copyOf(abortedByMarker.values())).encode();
        byte[] snapshot = ProducerSnapshotCodec.encode(atEnd);
        List<ByteBuffer> all = new ArrayList<>(parts);
        all.add(ByteBuffer.wrap(index));
        all.add(ByteBuffer.wrap(snapshot));
        all.add(new RemoteObjectTrailer(sizeBytes, index.length, snapshot.length).encode());
        long maxTimestampMs = chunks.stream()
                .mapToLong(RemoteObjectIndex.Chunk::maxTimestampMs)
                .max()
                .orElseThrow();
        return new Finished(
                new RemoteObject(
                        key,
                        baseOffset,
                        nextOffset(),
                        sizeBytes,
                        index.length,
                        snapshot.length,
                        maxTimestampMs,
                        wallMs),
                List.copyOf(epochs),
                atEnd,
                all);
    }
}
