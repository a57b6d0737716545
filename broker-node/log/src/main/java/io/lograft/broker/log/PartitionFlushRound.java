package io.lograft.broker.log;

import io.lograft.broker.log.io.LogFile;
import io.lograft.broker.log.journal.JournalWrite;
import io.lograft.broker.log.state.EpochHistory;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.Optional;

/**
 * One round of fsyncs for one partition's files. {@link PartitionLog#beginFlush} creates the round on the partition's
 * event loop, and a flush thread runs it. Whether it failed or not, the round is then passed to
 * {@link PartitionLog#completeFlush} on the event loop. Each partition has at most one round in flight, independent of
 * other partitions.
 *
 * <p>Some rounds offer an alternative, {@link #journalWrite}: writing their batches to the log directory's write-ahead
 * journal, where one fsync covers many partitions. Once that write is durable, the round need not be run.
 */
public final class PartitionFlushRound {

    /**
     * The files and state that the round makes durable.
     *
     * @param endOffset log end when it began
     * @param active the segment that was written to then
     * @param activeBytes its size then
     * @param truncations how often the log had been truncated by then
     * @param files to be forced, in this order
     * @param sealed segments that are durable with all their files after it
     * @param epochs history to be written; null where the file has it
     * @param names count of the new names so far, all durable after it; equal to {@code namesBefore} if none is new
     */
    record Work(
            long endOffset,
            Segment active,
            int activeBytes,
            long truncations,
            List<LogFile> files,
            List<Segment> sealed,
            EpochHistory epochs,
            long names,
            long namesBefore,
            PartitionJournalLink.Change marks) {}

    private final PartitionFiles directory;
    private final Work work;
    /** The page cache to free after the round; null for none. */
    private final FollowerPageCacheEvictor.Eviction eviction;

    private final Optional<JournalWrite> journalWrite;
    private boolean hasMarked;
    private boolean hasRun;

    PartitionFlushRound(
            PartitionFiles directory,
            Work work,
            Optional<JournalWrite> journalWrite,
            FollowerPageCacheEvictor.Eviction eviction) {
        this.journalWrite = journalWrite;
        this.eviction = eviction;
        this.directory = directory;
        this.work = work;
    }

    /** Returns the offset below which all records are durable after the round. */
    public long endOffset() {
        return work.endOffset();
    }

    /**
     * Returns the write by which the write-ahead journal can make this round's batches durable, or empty if the journal
     * cannot be used.
     */
    public Optional<JournalWrite> journalWrite() {
        return journalWrite;
    }

    /**
     * Fsyncs the files. After any failure other than a full disk, the log directory cannot be trusted. The round is
     * void if a truncation or a new log start has closed a file meanwhile.
     */
    public void run() throws IOException {
        try {
            for (LogFile file : work.files()) {
                file.force();
            }
            if (work.marks().ending() != null && work.epochs() != null) {
                // So far, only the journal may confirm a new epoch, so its mark must be durable before the journal's
                // goes.
                directory.store().syncDirectory(directory.directory());
            }
            hasMarked = work.marks().apply(directory);
        } catch (ClosedChannelException closedMeanwhile) {
            return;
        }
        if (work.epochs() != null) {
            new EpochHistoryFile(directory).write(work.epochs());
        } else if (hasNewNames()) {
            directory.store().syncDirectory(directory.directory());
        }
        hasRun = true;
    }

    private boolean hasNewNames() {
        return work.names() != work.namesBefore() || hasMarked || work.marks().ending() != null;
    }

    boolean hasSyncedDirectory() {
        return hasRun && (work.epochs() != null || hasNewNames());
    }

    /** Frees the page cache of what a follower has flushed. After {@link #run}; nothing has to wait for it. */
    public void evict() {
        if (eviction != null) {
            eviction.file().evict(eviction.bytes());
        }
    }

    /** Returns true if this round has run to its end, or the write-ahead journal has made its batches durable. */
    public boolean isDone() {
        return hasRun || journalWrite.filter(JournalWrite::isDurable).isPresent();
    }

    boolean hasRun() {
        return hasRun;
    }

    boolean hasMarked() {
        return hasMarked;
    }

    Work work() {
        return work;
    }
}
