package io.lograft.broker.log;

import io.lograft.broker.invariant.Check;
import io.lograft.broker.log.io.AtomicFileIo;
import io.lograft.broker.log.io.DiskFullException;
import io.lograft.broker.log.io.FileStore.OpenMode;
import io.lograft.broker.log.io.LogFile;
import io.lograft.broker.log.journal.JournalWrite;
import io.lograft.broker.log.journal.WriteAheadJournal;
import io.lograft.broker.log.state.EpochHistory;
import io.lograft.broker.log.state.ProducerSnapshotCodec;
import io.lograft.broker.log.state.ProducerStates;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Tracks which files of a partition's log still need an fsync, and writes the log's producer state snapshots. Owned by
 * the partition loop.
 *
 * <p>A snapshot is written only once all records below its offset are durable. So after a power cut, a valid snapshot
 * at a segment boundary proves that the preceding segment had been flushed. Bad bytes in that segment are then
 * corruption, and not an interrupted write.
 *
 * <p>Snapshots are also taken within a segment, every few megabytes. These are not fsynced and prove nothing. They only
 * limit how much of the log must be read after the process was killed. The newest one at or below the checkpointed
 * recovery point is kept, as are all later ones.
 *
 * <p>Batches can also become durable in the write-ahead journal that all partitions of a log directory share. That may
 * happen before their leader epoch is in the leader epoch checkpoint file. The epoch cannot be lost: the recovery point
 * stays behind these batches until the file is written, and recovery rebuilds the epochs above the recovery point from
 * the batches that the journal or an {@linkplain EpochMarkFiles epoch mark} confirms.
 */
final class LogFlushTracker {

    /** A segment's bytes between two snapshots within it, while it grows slowly. */
    private static final int PARTIAL_BYTES = 4 << 20;

    /** A new file is costly, so the distance doubles with each snapshot since the last checkpoint, up to 64 MiB. */
    private static final int PARTIAL_DOUBLINGS_MAX = 4;

    private static final int PARTIAL_SNAPSHOTS_MAX = 256;
    /** Keeps snapshots a small share of all writes, however many producers there are. */
    private static final int BYTES_PER_SNAPSHOT_BYTE = 16;

    private record Snapshot(long offset, ByteBuffer content, boolean isPartial) {}

    private final PartitionFiles files;
    private final List<Segment> sealed = new ArrayList<>();
    private final List<Snapshot> snapshots = new ArrayList<>();
    private final List<LogFile> unforced = new ArrayList<>();
    private final FollowerPageCacheEvictor evictor = new FollowerPageCacheEvictor();
    private final PartitionJournalLink link;
    private long flushedOffset;
    /** The segment that was active in the last round, and its size then. Null after a truncation. */
    private Segment flushedSegment;

    private int flushedBytes;
    private final EpochMarkFiles epochMarks;
    /** The history in the file. Null if the file may have epochs that a truncation has dropped. */
    private EpochHistory writtenEpochs;
    /** The last checkpointed recovery point, now and when the round in flight began. */
    private long recordedPoint;

    private long recordedPointOfRound;

    /** The flushed offset from which the file of epochs may lack one. Long.MAX_VALUE if it has all that are flushed. */
    private long unwrittenEpochsFrom = Long.MAX_VALUE;

    /** Whether the log was empty at offset 0 when it was opened, and has not been written to since. */
    private boolean isUnused;

    private long names;
    private long durableNames;
    private PartitionFlushRound inFlight;
    /** Offsets of snapshots within segments; null until the first one is taken. */
    private TreeSet<Long> partials;

    private long partialBase = -1;
    private long nextPartialBytes;

    LogFlushTracker(PartitionFiles files, PartitionJournalLink link, Segment active, LogLoader.Opened opened) {
        this.files = files;
        this.link = link;
        this.flushedOffset = active.nextOffset();
        this.flushedSegment = active;
        this.flushedBytes = active.sizeBytes();
        this.writtenEpochs = opened.writtenEpochs();
        this.epochMarks = opened.epochMarks();
        this.isUnused = active.nextOffset() == 0;
    }

    /** Must be called before a batch of this epoch is written at this offset. */
    void beforeAppend(int epoch, long offset) throws IOException {
        isUnused = false;
        epochMarks.beforeAppend(epoch, offset);
    }

    /** Returns true if the log's files are as empty and as durable as its creation or its recovery has left them. */
    boolean isUnused() {
        return isUnused;
    }

    long flushedOffset() {
        return flushedOffset;
    }

    /**
     * Returns true if the segments below this base offset are durable without the write-ahead journal, so that they may
     * be removed from the log.
     */
    boolean isDurableBelow(long baseOffset) {
        return flushedOffset >= baseOffset && !link.hasMarkBelow(baseOffset);
    }

    /** Returns true if this closed segment and its side files need no further flush, so that they may be replaced. */
    boolean isSettled(Segment segment) {
        return isDurableBelow(segment.nextOffset()) && !sealed.contains(segment);
    }

    /** See {@link PartitionJournalLink#detach}. */
    void leaveJournal() throws IOException {
        link.detach();
    }

    /**
     * Returns the offset below which the records and their side files are durable, in the segments or in the journal.
     */
    long recoveryPoint() {
        long point = Math.min(flushedOffset, unwrittenEpochsFrom);
        return sealed.isEmpty() ? point : Math.min(point, sealed.getFirst().baseOffset());
    }

    boolean hasUnwrittenEpochs() {
        return unwrittenEpochsFrom != Long.MAX_VALUE;
    }

    boolean isBehind(long logEndOffset) {
        return logEndOffset > flushedOffset || !sealed.isEmpty() || hasUnwrittenEpochs();
    }

    /** Records that a segment was rolled, and prepares the producer snapshot at its end. */
    void sealed(Segment segment, ProducerStates producers, int lastEpoch) {
        sealed.add(segment);
        snapshots.add(
                new Snapshot(segment.nextOffset(), ByteBuffer.wrap(encode(segment, producers, lastEpoch)), false));
        names++;
    }

    private static byte[] encode(Segment segment, ProducerStates producers, int lastEpoch) {
        return ProducerSnapshotCodec.encode(producers.entries(), Optional.of(segment.summary(lastEpoch)));
    }

    /** The active segment grows; takes a snapshot within it from time to time. */
    void grows(Segment active, ProducerStateLimiter producers, int lastEpoch) throws IOException {
        if (partialBase != active.baseOffset()) {
            partialBase = active.baseOffset();
            nextPartialBytes = (long) active.sizeBytes() + PARTIAL_BYTES;
        }
        if (active.sizeBytes() < nextPartialBytes && !producers.needsSnapshot()) {
            return;
        }
        listPartials();
        int count = partials.size() + snapshots.size();
        if (count < PARTIAL_SNAPSHOTS_MAX) {
            active.seal();
            byte[] content = encode(active, producers.states(), lastEpoch);
            producers.snapshotTaken();
            snapshots.add(new Snapshot(active.nextOffset(), ByteBuffer.wrap(content), true));
            int distance = PARTIAL_BYTES << Math.clamp(count - 1, 0, PARTIAL_DOUBLINGS_MAX);
            nextPartialBytes = active.sizeBytes() + Math.max(distance, (long) content.length * BYTES_PER_SNAPSHOT_BYTE);
        }
    }

    /** Records that a follower without consumers has appended, so that its page cache can be freed. */
    void followed(Segment active) {
        evictor.followed(active.log(), active.sizeBytes());
    }

    private void listPartials() throws IOException {
        if (partials == null) {
            partials = new TreeSet<>(files.offsets(PartitionFiles.SNAPSHOT_SUFFIX));
            files.offsets(PartitionFiles.LOG_SUFFIX).forEach(partials::remove);
        }
    }

    /** The recovery point was written durably: recovery begins there at the latest. */
    void recoveryPointRecorded(long offset) throws IOException {
        recordedPoint = offset;
        while (partials != null && partials.size() > 1 && partials.higher(partials.first()) <= offset) {
            files.store().delete(files.path(partials.pollFirst(), PartitionFiles.SNAPSHOT_SUFFIX));
        }
    }

    /** The bytes that the active segment has beyond the flushed offset. All of them count after a truncation. */
    int unflushedBytes(Segment active) {
        return active.sizeBytes() - (active == flushedSegment ? flushedBytes : 0);
    }

    /** Returns whether the journal is likely to take the unflushed bytes, once the segment has so many more. */
    boolean expectsJournal(Segment active, int moreBytes) {
        return link.expects(active, unflushedBytes(active) + moreBytes);
    }

    /** Returns true if a closed segment is waiting for its fsync. */
    boolean hasSealed() {
        return !sealed.isEmpty();
    }

    PartitionFlushRound begin(
            Segment active,
            EpochHistory epochs,
            long truncations,
            Optional<WriteAheadJournal> journal,
            LogTailCache tail) {
        Check.that(inFlight == null, "a flush round is under way already");
        List<LogFile> toForce = new ArrayList<>();
        for (Segment segment : sealed) {
            toForce.addAll(segment.files().all());
        }
        if (active.nextOffset() > flushedOffset) {
            toForce.add(active.log());
        }
        toForce.addAll(unforced);
        PartitionFlushRound.Work work = new PartitionFlushRound.Work(
                active.nextOffset(),
                active,
                active.sizeBytes(),
                truncations,
                toForce,
                List.copyOf(sealed),
                epochs.equals(writtenEpochs) ? null : epochs,
                names,
                durableNames,
                link.change(journal, active, unflushedBytes(active)));
        boolean isOnlyGrowth = sealed.isEmpty()
                && unforced.isEmpty()
                && names == durableNames
                && (work.epochs() == null || (writtenEpochs != null && epochs.continues(writtenEpochs)));
        Optional<JournalWrite> write = journal.filter(usable -> isOnlyGrowth)
                .flatMap(usable -> link.write(usable, active, flushedBytes, tail))
                .map(batches -> work.epochs() == null ? batches : batches.withNewFileName());
        recordedPointOfRound = recordedPoint;
        inFlight = new PartitionFlushRound(files, work, write, evictor.take());
        return inFlight;
    }

    /** Completes a round. Returns false if it is void, because it did not finish or the log was truncated. */
    boolean complete(PartitionFlushRound round, long truncations) throws IOException {
        Check.that(inFlight == round, "another flush round is under way");
        inFlight = null;
        PartitionFlushRound.Work work = round.work();
        if (!round.isDone() || work.truncations() != truncations) {
            link.discarded(round);
            return false;
        }
        link.completed(round);
        noteEpochs(round);
        if (round.hasSyncedDirectory()) {
            // A truncation point that this checkpoint has replaced cannot come back any more.
            epochMarks.deleteBelow(recordedPointOfRound);
        }
        flushedSegment = work.active();
        flushedBytes = work.activeBytes();
        flushedOffset = Math.max(flushedOffset, work.endOffset());
        durableNames = work.names();
        sealed.removeAll(work.sealed());
        for (Iterator<LogFile> i = unforced.iterator(); i.hasNext(); ) {
            LogFile file = i.next();
            if (work.files().contains(file)) {
                file.close();
                i.remove();
            }
        }
        writeSnapshots();
        return true;
    }

    private void noteEpochs(PartitionFlushRound round) {
        EpochHistory epochs = round.work().epochs();
        if (epochs != null && !round.hasRun()) {
            unwrittenEpochsFrom = Math.min(unwrittenEpochsFrom, flushedOffset);
        } else {
            writtenEpochs = epochs == null ? writtenEpochs : epochs;
            unwrittenEpochsFrom = Long.MAX_VALUE;
        }
    }

    private void writeSnapshots() throws IOException {
        for (Iterator<Snapshot> i = snapshots.iterator(); i.hasNext(); ) {
            Snapshot snapshot = i.next();
            if (snapshot.offset() <= flushedOffset) {
                i.remove();
                write(snapshot);
            }
        }
    }

    private void write(Snapshot snapshot) throws IOException {
        LogFile file;
        try {
            file = files.store().open(files.path(snapshot.offset(), PartitionFiles.SNAPSHOT_SUFFIX), OpenMode.REPLACE);
        } catch (DiskFullException notNeeded) {
            return;
        }
        if (snapshot.isPartial()) {
            listPartials();
            partials.add(snapshot.offset());
        } else {
            unforced.add(file);
            names++;
        }
        try {
            file.write(0, snapshot.content());
        } catch (DiskFullException notNeeded) {
            file.truncate(0);
        } finally {
            if (snapshot.isPartial()) {
                file.close();
            }
        }
    }

    /**
     * Writes a durable snapshot at the end of a fully flushed log. If the last segment is empty, the snapshot describes
     * the one before.
     */
    void closed(List<Segment> segments, ProducerStates producers, int lastEpoch) throws IOException {
        boolean isNew = segments.getLast().isEmpty() && segments.size() > 1;
        Segment last = segments.get(segments.size() - (isNew ? 2 : 1));
        long offset = last.nextOffset();
        byte[] content = encode(last, producers, lastEpoch);
        Check.atMost(offset, flushedOffset, "a producer snapshot is ahead of the flushed offset");
        ProducerSnapshotFiles.write(files, offset, content);
    }

    /** A segment left the log. */
    void forget(Segment segment) {
        sealed.remove(segment);
    }

    /** Records a truncation, and deletes the snapshots and the epochs above the new end. */
    void truncatedTo(long endOffset, int lastEpoch) throws IOException {
        epochMarks.truncateTo(endOffset, lastEpoch);
        truncateWrittenEpochs(endOffset);
        flushedOffset = Math.min(flushedOffset, endOffset);
        flushedSegment = null;
        deleteSnapshotsAbove(endOffset);
        closeUnforced();
    }

    /** The file decides the epochs of the batches, so it must not keep one whose offsets other batches will take. */
    private void truncateWrittenEpochs(long endOffset) throws IOException {
        recordedPoint = Math.min(recordedPoint, endOffset);
        EpochHistory before = writtenEpochs;
        writtenEpochs = null;
        if (before == null || (inFlight != null && inFlight.work().epochs() != null)) {
            return; // The void round may still write the file, so the next round has to replace it.
        }
        EpochHistory left = before.truncatedTo(endOffset);
        try {
            if (!left.equals(before)) {
                new EpochHistoryFile(files).write(left);
            }
            writtenEpochs = left;
        } catch (DiskFullException full) {
            return; // The next round replaces the file, before the recovery point passes this offset.
        }
    }

    /** Deletes the snapshots above this offset, including those that are not written yet. */
    void deleteSnapshotsAbove(long endOffset) throws IOException {
        snapshots.removeIf(snapshot -> snapshot.offset() > endOffset);
        partials = null;
        partialBase = -1;
        for (long offset : files.offsets(PartitionFiles.SNAPSHOT_SUFFIX)) {
            if (offset > endOffset) {
                files.store().delete(files.path(offset, PartitionFiles.SNAPSHOT_SUFFIX));
            }
        }
    }

    /**
     * Segments below this offset are about to go, and then its snapshot alone has the earlier producer states: makes it
     * durable. False where there is none, and {@link ProducerSnapshotFiles#write} has to be called.
     */
    boolean keepSnapshot(long offset) throws IOException {
        String path = files.path(offset, PartitionFiles.SNAPSHOT_SUFFIX);
        for (Snapshot snapshot : List.copyOf(snapshots)) {
            if (snapshot.offset() == offset) {
                ProducerSnapshotFiles.write(files, offset, snapshot.content().array());
                snapshots.remove(snapshot);
                return true;
            }
        }
        if (!files.store().exists(path)
                || ProducerSnapshotCodec.decode(AtomicFileIo.readOrEmpty(files.store(), path))
                        .isEmpty()) {
            return false;
        }
        try (LogFile file = files.store().open(path, OpenMode.WRITE)) {
            file.force();
        }
        files.store().syncDirectory(files.directory());
        return true;
    }

    /** Deletes the snapshots below the log's new first segment. */
    void startsAt(long offset) throws IOException {
        snapshots.removeIf(snapshot -> snapshot.offset() < offset);
        partials = null;
        for (long snapshot : files.offsets(PartitionFiles.SNAPSHOT_SUFFIX)) {
            if (snapshot < offset) {
                files.store().delete(files.path(snapshot, PartitionFiles.SNAPSHOT_SUFFIX));
            }
        }
    }

    /** Deletes the snapshots inside a range of segments that compaction has merged. */
    void merged(long baseOffset, long endOffset) throws IOException {
        partials = null;
        for (long snapshot : files.offsets(PartitionFiles.SNAPSHOT_SUFFIX)) {
            if (snapshot > baseOffset && snapshot < endOffset) {
                files.store().delete(files.path(snapshot, PartitionFiles.SNAPSHOT_SUFFIX));
            }
        }
    }

    /** Resets the state for a log that was emptied and restarts at this offset. */
    void startedOver(long offset) throws IOException {
        isUnused = false;
        epochMarks.startedOver();
        truncateWrittenEpochs(0);
        sealed.clear();
        snapshots.clear();
        partials = null;
        partialBase = -1;
        closeUnforced();
        flushedOffset = offset;
        unwrittenEpochsFrom = Long.MAX_VALUE;
    }

    void closeUnforced() throws IOException {
        for (LogFile file : unforced) {
            file.close();
        }
        unforced.clear();
    }
}
