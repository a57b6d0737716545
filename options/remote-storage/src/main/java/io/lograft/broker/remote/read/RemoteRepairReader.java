package io.lograft.broker.remote.read;

import io.lograft.broker.log.compact.CompactionCheckpoint;
import io.lograft.broker.log.damage.RepairBatchPolicy;
import io.lograft.broker.log.damage.RepairBatches;
import io.lograft.broker.log.state.RemoteOffsetRange;
import io.lograft.broker.remote.format.RemoteManifest;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectDownloader;
import io.lograft.broker.remote.format.RemoteObjectIndex;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.RemoteExtent;
import io.lograft.record.BatchHeader;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Reads batches from remote storage to fill a damaged range of a local log. It needs only the committed metadata, so it works
 * on followers, for the backup of a compacted log, and for objects that a restore has left under other keys. Thread-safe.
 */
public final class RemoteRepairReader {
    private final RemoteObjectDownloader downloader;
    private final RemoteIndexCache catalog;

    RemoteRepairReader(RemoteObjectDownloader downloader, RemoteIndexCache catalog) {
        this.downloader = downloader;
        this.catalog = catalog;
    }

    /**
     * Returns batches from the one that holds the offset. A missing or damaged object is skipped. The future fails if the store does
     * not answer, or if the manifest is lost, since the leader rebuilds that.
     */
    public CompletableFuture<RepairBatches> read(MetadataRecord.RemoteLogRecord pointer, long offset) {
        RemoteExtent extent = pointer.extent();
        if (!extent.hasRecords() || offset >= extent.endOffset()) {
            return noneBefore(Long.MAX_VALUE);
        }
        if (offset < extent.startOffset()) {
            return noneBefore(extent.startOffset());
        }
        RemoteOffsetRange span = new RemoteOffsetRange(
                pointer.manifestKey(), extent.startOffset(), extent.endOffset(), extent.maxTimestampMs(), List.of());
        return catalog.manifest(pointer.id(), span)
                .thenCompose(manifest -> readAmong(manifest.entries(), manifest, offset));
    }

    private CompletableFuture<RepairBatches> readAmong(
            List<RemoteObject> entries, RemoteManifest manifest, long offset) {
        RemoteObject entry = RemoteObject.holding(entries, offset).orElse(null);
        if (entry == null || entry.baseOffset() > offset) {
            return noneBefore(entry == null ? Long.MAX_VALUE : entry.baseOffset());
        }
        return skipIfLost(
                entry.isPage()
                        ? catalog.objects(entry).thenCompose(objects -> readAmong(objects, manifest, offset))
                        : catalog.index(entry)
                                .thenCompose(index ->
                                        readChunk(entry, index.chunks().get(index.chunkOf(offset)), manifest, offset)),
                entry.nextOffset());
    }

    private CompletableFuture<RepairBatches> readChunk(
            RemoteObject object, RemoteObjectIndex.Chunk chunk, RemoteManifest manifest, long offset) {
        return skipIfLost(
                downloader.chunk(object, chunk).thenApply(bytes -> {
                    int position = 0;
                    while (BatchHeader.read(bytes, position).nextOffset() <= offset) {
                        position += BatchHeader.read(bytes, position).sizeBytes();
                    }
                    RepairBatches batches = new RepairBatches(
                                    bytes.slice(position, bytes.limit() - position),
                                    chunk.nextOffset(),
                                    Optional.empty())
                            .takeWhile(batch -> batch.nextOffset() <= object.nextOffset());
                    if (manifest.extent().isBackup()) {
                        return withCompaction(batches, manifest.tombstonesNeededFrom());
                    }
                    return mayStandForLostRecords(object, chunk)
                            ? batches.takeWhile(batch -> !RepairBatchPolicy.isFiller(batch))
                            : batches;
                }),
                Math.min(chunk.nextOffset(), object.nextOffset()));
    }

    /**
     * An upload writes a filler for records that its leader has lost, as a chunk of its own before the next records. It must not
     * replace records that another source may have.
     */
    private static boolean mayStandForLostRecords(RemoteObject object, RemoteObjectIndex.Chunk chunk) {
        return chunk.sizeBytes() == BatchHeader.SIZE_BYTES && chunk.nextOffset() < object.nextOffset();
    }

    /**
     * Adds what is known of a backup's compaction. All tombstones below {@code appliedBelow} have removed their values, and may be
     * gone. Above that, the manifest does not tell what a batch with missing records has lost.
     */
    private static RepairBatches withCompaction(RepairBatches batches, long appliedBelow) {
        Predicate<BatchHeader> isKnown =
                batch -> batch.nextOffset() <= appliedBelow || batch.recordCount() == batch.lastOffsetDelta() + 1L;
        RepairBatches known = batches.takeWhile(isKnown);
        return known.isEmpty()
                ? batches
                : new RepairBatches(
                        known.batches(),
                        known.nextOffset(),
                        Optional.of(new CompactionCheckpoint(appliedBelow, appliedBelow)));
    }

    private static CompletableFuture<RepairBatches> skipIfLost(CompletableFuture<RepairBatches> read, long nextOffset) {
        return RemoteObjectDownloader.unlessLost(read)
                .thenApply(found -> found.orElse(RepairBatches.noneBefore(nextOffset)));
    }

    private static CompletableFuture<RepairBatches> noneBefore(long offset) {
        return CompletableFuture.completedFuture(RepairBatches.noneBefore(offset));
    }
}
