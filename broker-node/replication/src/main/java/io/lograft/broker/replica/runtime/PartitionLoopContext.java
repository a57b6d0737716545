package io.lograft.broker.replica.runtime;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.log.buffer.WriteBufferPool;
import io.lograft.broker.log.journal.WriteAheadJournal;
import io.lograft.broker.replica.SlowCommitTally;
import io.lograft.broker.replica.transport.FlushableMessageStream;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The state shared by the replicas of one log directory that run on the same event loop. It collects their disk and
 * network output, so that the output is written together.
 *
 * <p>Each time the loop has run a batch of tasks, this class does three things. It notifies each replica that handled
 * an event, so that the replica can finish its work. It submits the replicas' pending flushes to the directory's
 * write-ahead journal. Then it sends the buffered replication messages and produce responses.
 *
 * <p>Owned by: that event loop, except for {@link #loop}.
 */
public final class PartitionLoopContext {
    private final EventLoop loop;
    private final RetentionSchedule retention;
    private final ReplicaTicker ticker;
    private final Consumer<PartitionId> recorder;
    private final JournalFlushBatcher journal;
    private final WriteBufferPool writeBuffers;
    private final List<JournalFlushBatcher.Round> journalRounds = new ArrayList<>();
    private final Set<FlushableMessageStream> touchedStreams = new LinkedHashSet<>();
    private final List<ReplicaRuntime> waitingLeaders = new ArrayList<>();
    private List<ReplicaRuntime> touchedPartitions = new ArrayList<>();
    private List<ReplicaRuntime> spare = new ArrayList<>();

    /** {@code recorder} has the log start of a partition written to the disk soon, and may be called by any thread. */
    public PartitionLoopContext(
            EventLoop loop,
            RetentionSchedule retention,
            Consumer<PartitionId> recorder,
            JournalFlushBatcher journal,
            WriteBufferPool writeBuffers) {
        this.journal = journal;
        this.writeBuffers = writeBuffers;
        this.loop = loop;
        this.retention = retention;
        this.recorder = recorder;
        this.ticker = new ReplicaTicker(loop, retention.isClockSound());
        loop.afterEachBatch(this::endBatch);
    }

    EventLoop loop() {
        return loop;
    }

    RetentionSchedule retention() {
        return retention;
    }

    ReplicaTicker ticker() {
        return ticker;
    }

    /** Schedules a checkpoint of the partition's new log start. */
    void logStartMoved(PartitionId partition) {
        recorder.accept(partition);
    }

    /** The partition has had events; its turn ends with the batch. Called once a turn by each partition. */
    void touched(ReplicaRuntime partition) {
        touchedPartitions.add(partition);
    }

    /** Lists a leader whose commit waits, until {@link #addCommitWaitsTo} finds that none does. */
    void commitWaits(ReplicaRuntime leader) {
        waitingLeaders.add(leader);
    }

    /** Adds the replicas that commits wait for. Returns true if any commit has waited since the last call. */
    public boolean addCommitWaitsTo(SlowCommitTally tally) {
        boolean hasWaited = !waitingLeaders.isEmpty();
        waitingLeaders.removeIf(leader -> !leader.addCommitWaitsTo(tally));
        return hasWaited;
    }

    /** The stream has something to flush. */
    void touched(FlushableMessageStream stream) {
        touchedStreams.add(stream);
    }

    /** The journal of the partitions' directory, if they may use it. */
    Optional<WriteAheadJournal> journal() {
        return journal.usable();
    }

    WriteBufferPool writeBuffers() {
        return writeBuffers;
    }

    /** The round goes to the journal at the end of the batch. */
    void toJournal(JournalFlushBatcher.Round round) {
        journalRounds.add(round);
    }

    private void endBatch() {
        while (!touchedPartitions.isEmpty()) {
            List<ReplicaRuntime> ending = touchedPartitions;
            touchedPartitions = spare;
            for (ReplicaRuntime partition : ending) {
                partition.endTurn();
            }
            ending.clear();
            spare = ending;
        }
        if (!journalRounds.isEmpty()) {
            journal.add(journalRounds);
            loop.sendTogether(journal::startIfNeeded);
            journalRounds.clear();
        }
        if (!touchedStreams.isEmpty()) {
            touchedStreams.forEach(stream -> loop.sendTogether(stream::flush));
            touchedStreams.clear();
        }
    }
}
