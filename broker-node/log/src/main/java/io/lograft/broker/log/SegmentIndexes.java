package io.lograft.broker.log;

import io.lograft.broker.log.io.DiskFullException;
import io.lograft.broker.log.io.LogFile;
import io.lograft.broker.log.state.SegmentSummary;
import io.lograft.record.BatchHeader;
import java.io.IOException;

/**
 * The two indexes of a segment. An entry of the offset index names the last offset of a batch and the batch's position.
 * An entry of the time index names the greatest timestamp so far and the last offset of the batch that has it. Owned by:
 * partition loop.
 */
final class SegmentIndexes {
    private final long baseOffset;
    private final IndexFile offsets;
    private final IndexFile times;
    private long maxTimestampMs = -1;
    private long maxTimestampOffset;
    private long indexedTimestampMs = -1;
    private int unindexedBytes;
    private boolean isSpillPostponed;

    SegmentIndexes(SegmentFiles files) throws IOException {
        baseOffset = files.baseOffset();
        maxTimestampOffset = baseOffset;
        offsets = index(files.offsetIndex(), IndexFile.OFFSET_ENTRY_BYTES);
        times = index(files.timeIndex(), IndexFile.TIME_ENTRY_BYTES);
    }

    private static IndexFile index(LogFile file, int entryBytes) throws IOException {
        return new IndexFile(file, entryBytes, (int) (file.sizeBytes() / entryBytes));
    }

    IndexFile.View offsets() {
        return offsets.view();
    }

    IndexFile.View times() {
        return times.view();
    }

    long maxTimestampMs() {
        return maxTimestampMs;
    }

    long maxTimestampOffset() {
        return maxTimestampOffset;
    }

    SegmentSummary.Entries entries() {
        return new SegmentSummary.Entries(offsets.count(), times.count());
    }

    // ---- growing

    /** Accounts for the segment's next batch, which begins at this position. */
    void recordBatch(BatchHeader batch, int position, int intervalBytes) {
        noteTime(batch);
        if (unindexedBytes > intervalBytes) {
            offsets.append((int) (batch.lastOffset() - baseOffset), position);
            indexTime();
            unindexedBytes = 0;
        }
        unindexedBytes += batch.sizeBytes();
    }

    /** Gives the next batch an entry, so that it can be found behind damage. */
    void indexNextBatch() {
        unindexedBytes = Integer.MAX_VALUE;
    }

    private void noteTime(BatchHeader batch) {
        if (batch.maxTimestampMs() > maxTimestampMs) {
            maxTimestampMs = batch.maxTimestampMs();
            maxTimestampOffset = batch.lastOffset();
        }
    }

    private void indexTime() {
        if (maxTimestampMs > indexedTimestampMs) {
            times.append(maxTimestampMs, (int) (maxTimestampOffset - baseOffset));
            indexedTimestampMs = maxTimestampMs;
        }
    }

    /** Moves entries from memory to their files if there are many; before an append, as it may fail. */
    void spill() throws IOException {
        offsets.writeIfMany();
        times.writeIfMany();
        isSpillPostponed = false;
    }

    /** Writes buffered entries if there are many. On a full disk it keeps them in memory instead of failing. */
    void spillIfRoom() throws IOException {
        if (isSpillPostponed) {
            return;
        }
        try {
            spill();
        } catch (DiskFullException full) {
            isSpillPostponed = true;
        }
    }

    /** Writes all entries out, with a last one in the time index. */
    void seal() throws IOException {
        indexTime();
        offsets.write();
        times.write();
    }

    // ---- loading

    boolean looksWhole() throws IOException {
        boolean lacksTimes = times.count() == 0 && offsets.count() > 0;
        return !lacksTimes && offsets.looksWhole() && times.looksWhole();
    }

    boolean hasExactly(SegmentSummary.Entries entries) throws IOException {
        return offsets.hasExactly(entries.offsets()) && times.hasExactly(entries.times());
    }

    /** Drops the entries behind those of a summary of the segment's first part. False if they do not fit it. */
    boolean cutBehind(SegmentSummary summary) throws IOException {
        long end = summary.nextOffset() - baseOffset;
        boolean fits = offsets.view().splits(summary.entries().offsets(), end)
                && times.view().splits(summary.entries().times(), end);
        if (fits) {
            offsets.truncate(summary.entries().offsets());
            times.truncate(summary.entries().times());
        }
        return fits;
    }

    /** Continues behind the batches that a summary describes. */
    void resumeAfter(SegmentSummary summary) {
        maxTimestampMs = summary.times().maxMs();
        maxTimestampOffset = summary.times().maxOffset();
        indexedTimestampMs = maxTimestampMs;
        unindexedBytes = 0;
    }

    /** Continues behind the batch that the last entry of the offset index names. */
    void resumeAfter(BatchHeader batch) throws IOException {
        int last = times.count() - 1;
        if (last >= 0) {
            maxTimestampMs = times.view().key(last);
            maxTimestampOffset = baseOffset + times.view().value(last);
            indexedTimestampMs = maxTimestampMs;
        }
        noteTime(batch);
        unindexedBytes = batch.sizeBytes();
    }

    /** Forgets the batches noted so far, and keeps the entries. Without offset entries, time entries are void. */
    void rewind() throws IOException {
        maxTimestampMs = -1;
        maxTimestampOffset = baseOffset;
        indexedTimestampMs = -1;
        unindexedBytes = 0;
        if (offsets.count() == 0) {
            times.truncate(0);
        }
    }

    // ---- drafts

    /** Keeps all later changes in memory. */
    void beginDraft() {
        offsets.beginDraft();
        times.beginDraft();
    }

    int pendingBytes() {
        return offsets.pendingBytes() + times.pendingBytes();
    }

    /** Continues from a draft of the same files. */
    void takeOver(SegmentIndexes draft) throws IOException {
        offsets.takeOver(draft.offsets);
        times.takeOver(draft.times);
        maxTimestampMs = draft.maxTimestampMs;
        maxTimestampOffset = draft.maxTimestampOffset;
        indexedTimestampMs = draft.indexedTimestampMs;
        unindexedBytes = draft.unindexedBytes;
        spillIfRoom();
    }

    // ---- cutting

    /** Keeps the entries below an offset. */
    void truncateTo(long offset) throws IOException {
        offsets.truncate(offsets.view().floor(offset - 1 - baseOffset) + 1);
        int count = times.count();
        while (count > 0 && baseOffset + times.view().value(count - 1) >= offset) {
            count--;
        }
        times.truncate(count);
    }

    /** Drops all entries, in memory and in the files. */
    void clear() throws IOException {
        offsets.clear();
        times.clear();
    }
}
