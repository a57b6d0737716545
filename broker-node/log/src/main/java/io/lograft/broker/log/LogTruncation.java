package io.lograft.broker.log;

import io.lograft.broker.invariant.Check;
import io.lograft.broker.log.damage.KnownDamage;
import io.lograft.broker.log.state.EpochHistory;
import io.lograft.broker.log.state.ProducerStates;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.util.List;

/**
 * Truncates the end of a log, or empties it, in an order of steps that survives a power failure. {@link PartitionLog}
 * documents the operations. Owned by the partition loop.
 */
final class LogTruncation {

    private final TopicPartition name;
    private final PartitionLogState contents;
    private final CompactionProgressTracker compactions;
    private final PartitionFiles files;
    private final LogStartOffsetTracker start;
    private final LogFlushTracker flushTracker;
    private boolean isUnfinished;

    LogTruncation(TopicPartition name, PartitionLogState contents, CompactionProgressTracker compactions) {
        this.name = name;
        this.contents = contents;
        this.files = contents.files();
        this.start = contents.start();
        this.flushTracker = contents.flushTracker();
        this.compactions = compactions;
    }

    long truncateTo(long offset, long nowMs) throws IOException {
        Check.atMost(start.offset(), offset, name + " is to be truncated below its start");
        if (offset >= contents.active().nextOffset()) {
            return contents.active().nextOffset();
        }
        int kept = contents.segments().size() - 1;
        while (contents.segments().get(kept).baseOffset() > offset) {
            kept--;
        }
        // The truncation point must not lie within a batch, or a recovery would take the shorter log for one that lost
        // records.
        long end = contents.segments().get(kept).view().endBelow(offset);
        // The replay below dates producers by this file.
        contents.appendTimes().save();
        flushTracker.leaveJournal();
        compactions.beginTruncation(end);
        start.beginTruncation(end);
        isUnfinished = true;
        contents.hide(Math.min(start.offset(), end), end, kept);
        flushTracker.truncatedTo(end, contents.epochs().truncatedTo(end).lastEpoch());
        deleteAfter(kept);
        contents.active().truncateTo(end, contents.config().indexIntervalBytes(), contents.epochs());
        flushTracker.forget(contents.active());
        start.moveTo(Math.min(start.offset(), end));
        // The states that are replaced must not crowd out those of the replay.
        contents.budgeted().close();
        ProducerStateRebuilder replay = ProducerStateRebuilder.before(
                files, contents.segments(), contents.config().producerBudget(), end, nowMs);
        replay.advanceTo(end);
        ProducerStates producers = replay.producers();
        producers.takeEndedTransactions(contents.producers(), end);
        producers.expireUnknownTo(contents.producers());
        contents.replaceHistory(contents.epochs().truncatedTo(end), producers);
        contents.damageChanged(contents.damage().known().withGaps(replay.gaps()));
        isUnfinished = false;
        return end;
    }

    void startOver(long offset, long tombstonesGoneBelow, List<ProducerStates.Entry> known) throws IOException {
        flushTracker.leaveJournal();
        compactions.beginTruncation(0, tombstonesGoneBelow);
        new LogStartOver(files).begin(offset, known);
        start.beginTruncation(0);
        isUnfinished = true;
        contents.hide(offset, offset, 0);
        new LogStartOver(files).finish(offset, contents.segments());
        flushTracker.startedOver(offset);
        start.startedOver(offset);
        contents.replaceHistory(EpochHistory.EMPTY, ProducerStates.of(known));
        contents.damageChanged(KnownDamage.NONE);
        isUnfinished = false;
    }

    /**
     * Returns true if a truncation failed halfway. The in-memory state and the files then disagree, and only log
     * recovery may change the files.
     */
    boolean isUnfinished() {
        return isUnfinished;
    }

    /** Deletes the segments after this one, the newest first, durably. */
    private void deleteAfter(int index) throws IOException {
        while (contents.segments().size() > index + 1) {
            Segment dropped = contents.segments().removeLast();
            flushTracker.forget(dropped);
            dropped.delete();
        }
        files.store().syncDirectory(files.directory());
    }
}
