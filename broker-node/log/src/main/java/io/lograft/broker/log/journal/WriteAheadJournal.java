package io.lograft.broker.log.journal;

import io.lograft.broker.invariant.Check;
import io.lograft.broker.log.io.DirectIo;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.log.io.FileStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The write-ahead journal of a log directory, which makes small appends to many logs durable with one fsync. The
 * batches stay in their segments' write buffer or page cache, and a copy goes into a journal block. The segments are fsynced later,
 * before that block is overwritten.
 *
 * <p>The journal never makes a log wait for space: it declines the write, and the log fsyncs its segment instead. After
 * a failed fsync it accepts nothing more. Thread-safe. All methods except {@link #newMark} may block.
 */
public final class WriteAheadJournal {
    /** Each half needs a page for entries, and one to record a release. */
    public static final int SIZE_BYTES_MIN = 4 * JournalBlock.PAGE_BYTES;

    /** A block is erased by the third turn after it was written. */
    private static final int TURNS_TO_ERASE = 3;

    private final FileStore store;
    private final JournalId id;
    private final int halfBytes;
    private final AtomicLong marks = new AtomicLong();

    // The rest is guarded by this object's monitor.
    private final JournalSpaceAllocator space;
    /** Null until the first log needs it. */
    private JournalFile file;

    private ByteBuffer buffer;
    private JournalBlockSummary lastBlock = JournalBlockSummary.EMPTY;
    private Set<JournalSpaceReclaimTask.Unforced> segmentsOfThisHalf = new LinkedHashSet<>();
    private Set<JournalSpaceReclaimTask.Unforced> segmentsOfOtherHalf = new LinkedHashSet<>();
    private boolean isReleasing;
    private int turnsSinceEntries = TURNS_TO_ERASE;
    private boolean hasTurnedLately;
    private boolean isClosed;
    /** Null until an fsync fails. */
    private IOException failure;

    WriteAheadJournal(FileStore store, int sizeBytes) {
        Check.atMost(SIZE_BYTES_MIN, sizeBytes, "the journal is too small");
        this.store = store;
        this.id = new JournalId(store.randomLong());
        this.halfBytes = sizeBytes / 2 / JournalBlock.PAGE_BYTES * JournalBlock.PAGE_BYTES;
        this.space = new JournalSpaceAllocator(halfBytes);
    }

    JournalId id() {
        return id;
    }

    /** The most that the {@link JournalEntry#storedBytes} of one {@link #write} may add up to. */
    public int entriesBytesMax() {
        return Math.min(JournalBlock.SIZE_BYTES_MAX, halfBytes - JournalBlock.PAGE_BYTES) - JournalBlock.HEADER_BYTES;
    }

    /** A mark that no other segment has had. Its file may be made only after {@link #create}. */
    public JournaledSegmentMark newMark(long segmentBase) {
        return new JournaledSegmentMark(segmentBase, id, marks.incrementAndGet());
    }

    /** Creates the file durably, unless it exists. It gets an empty block, so that a file without any is damaged. */
    public synchronized void create() throws IOException {
        requireUsable();
        if (file != null) {
            return;
        }
        if (buffer == null) {
            buffer = DirectIo.allocate(JournalBlock.HEADER_BYTES + entriesBytesMax());
        }
        file = new JournalFile(store.open(id.fileName(), FileStore.OpenMode.REPLACE_DIRECT), halfBytes);
        try {
            store.syncDirectory("");
            writeBlock(0);
        } catch (IOException failed) {
            JournalFile unfinished = file;
            file = null;
            unfinished.close();
            store.delete(id.fileName());
            throw failed;
        }
    }

    // ---- writing

    /**
     * Makes the batches durable with one fsync, as far as it can; {@link JournalWrite#isDurable} tells which.
     *
     * @throws IOException if the log directory has failed
     */
    public synchronized void write(List<JournalWrite> writes) throws IOException {
        int entriesBytes =
                writes.stream().mapToInt(write -> write.entry().storedBytes()).sum();
        Check.atMost(entriesBytes, entriesBytesMax(), "too much for one block of the journal");
        unlessDeclined(() -> {
            boolean hasRoom = space.stepFor(JournalBlock.sizeBytes(entriesBytes)) == JournalSpaceAllocator.Step.WRITE;
            if (hasRoom || turn()) {
                writeEntries(writes);
            }
        });
    }

    private void writeEntries(List<JournalWrite> writes) throws IOException {
        buffer.clear().position(JournalBlock.HEADER_BYTES);
        List<JournalWrite> copied = new ArrayList<>(writes.size());
        for (JournalWrite write : writes) {
            if (write.copyTo(buffer)) {
                copied.add(write);
                segmentsOfThisHalf.add(write.unforced());
            }
        }
        turnsSinceEntries = 0;
        writeBlock(buffer.position() - JournalBlock.HEADER_BYTES);
        lastBlock = JournalBlockSummary.of(copied);
        copied.forEach(JournalWrite::madeDurable);
    }

    private void writeBlock(int entriesBytes) throws IOException {
        JournalBlock block = space.nextBlock(entriesBytes);
        ByteBuffer pages = block.seal(buffer, id, summaryAfter(entriesBytes));
        int sizeBytes = pages.remaining();
        file.write(space.half(), space.usedBytes(), pages);
        try {
            file.force();
        } catch (IOException failed) {
            // A file that could not be opened for its fsync still has its writes in the page cache.
            failure = DiskFault.of(failed) == DiskFault.SHORTAGE ? null : failed;
            throw failed;
        }
        space.written(block, sizeBytes);
        lastBlock = JournalBlockSummary.EMPTY;
    }

    /** Returns the previous block's summary, or empty if it needs a page that this block or its half does not have. */
    private Optional<JournalBlockSummary> summaryAfter(int entriesBytes) {
        int sizeBytes = JournalBlock.sizeBytes(entriesBytes + lastBlock.sizeBytes());
        boolean fits = sizeBytes == JournalBlock.sizeBytes(entriesBytes)
                || (sizeBytes <= buffer.capacity() && space.stepFor(sizeBytes) == JournalSpaceAllocator.Step.WRITE);
        return fits ? Optional.of(lastBlock) : Optional.empty();
    }

    /** Continues in the other half. False if that is still needed. */
    private boolean turn() throws IOException {
        if (space.stepToTurn() == JournalSpaceAllocator.Step.RECORD_RELEASE) {
            writeBlock(0);
        }
        if (space.stepToTurn() == JournalSpaceAllocator.Step.WAIT) {
            return false;
        }
        file.eraseFrom(space.half(), space.usedBytes());
        space.turn();
        segmentsOfOtherHalf = segmentsOfThisHalf;
        segmentsOfThisHalf = new LinkedHashSet<>();
        turnsSinceEntries++;
        hasTurnedLately = true;
        return true;
    }

    /**
     * Turns to the other half, unless writes have done so since the last call. A journal that gets few writes would
     * otherwise keep copies of deleted records for ever.
     */
    public synchronized void age() throws IOException {
        if (!hasTurnedLately && turnsSinceEntries < TURNS_TO_ERASE) {
            unlessDeclined(() -> {
                if (turn()) {
                    writeBlock(0);
                }
            });
        }
        hasTurnedLately = false;
    }

    private interface Writing {
        void run() throws IOException;
    }

    /**
     * Runs a write, and ignores a lack of disk space or file descriptors. The next write overwrites whatever it has
     * left.
     */
    private void unlessDeclined(Writing writing) throws IOException {
        if (isClosed) {
            return;
        }
        requireUsable();
        try {
            writing.run();
        } catch (IOException failed) {
            if (failure != null || DiskFault.of(failed) == DiskFault.DIRECTORY) {
                failure = failed;
                requireUsable();
            }
        }
    }

    private void requireUsable() throws IOException {
        if (failure != null) {
            throw new IOException("the journal has failed: " + DiskFault.describe(failure), failure);
        }
        if (isClosed) {
            throw new ClosedChannelException();
        }
    }

    // ---- releasing

    /** Returns the task that frees the other half, if that is due and not yet running. */
    public synchronized Optional<JournalSpaceReclaimTask> beginRelease() {
        if (space.isOtherHalfReleased() || isReleasing || isClosed || failure != null) {
            return Optional.empty();
        }
        isReleasing = true;
        return Optional.of(new JournalSpaceReclaimTask(store, segmentsOfOtherHalf));
    }

    /**
     * Completes a task from {@link #beginRelease}, successful or not. If it failed for a single file, it is due again.
     */
    public synchronized void completeRelease(JournalSpaceReclaimTask release) {
        isReleasing = false;
        if (release.isDone()) {
            segmentsOfOtherHalf.clear();
            space.releaseOtherHalf();
        } else if (failure == null) {
            failure = release.failure()
                    .filter(failed -> DiskFault.of(failed) == DiskFault.DIRECTORY)
                    .orElse(null);
        }
    }

    synchronized void close() throws IOException {
        isClosed = true;
        if (file != null) {
            file.close();
        }
    }
}
