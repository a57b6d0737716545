package io.lograft.client.transport;

import io.lograft.client.core.ClusterView;
import io.lograft.client.core.produce.BatchSource;
import io.lograft.client.core.produce.NamedStops;
import io.lograft.client.core.produce.PartitionAccumulator;
import io.lograft.client.core.produce.PartitionSender;
import io.lograft.client.core.produce.ProducerBatch;
import io.lograft.client.core.produce.RecordOutcome;
import io.lograft.model.Failure;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import io.lograft.record.RecordHeader;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The way of one partition's records from the application's threads to the client loop. Threads add records under the
 * lane's lock, which is held for one record at a time; the loop takes batches out under it and runs the sender. Guarded
 * by the lane's lock: accumulator, the failure that closed it, counts of records. Owned by the client loop: the
 * rest.
 */
public final class PartitionLane implements BatchSource {
    private final ProducerRuntime runtime;
    private final TopicPartition partition;
    private final TopicId topicId;
    private final PartitionAccumulator accumulator;
    private final AtomicBoolean isWoken = new AtomicBoolean();
    private long appendedCount;
    private long doneCount;
    /** Of the keyless records since they came to this partition. */
    private int stickyBytes;

    private Failure closedBy;
    /** The failure that closed the lane names the sequence from which on nothing is written. */
    private boolean isStopped;

    final PartitionSender sender;
    ClusterView seenView;
    /** The first failure of a producer with a name behind which nothing may be written; null if there was none. */
    Failure stoppedBy;

    PartitionLane(ProducerRuntime runtime, TopicPartition partition, TopicId topicId) {
        this.runtime = runtime;
        this.partition = partition;
        this.topicId = topicId;
        ProducerSettings settings = runtime.settings();
        this.accumulator = new PartitionAccumulator(
                settings.batchBytes(),
                settings.compression(),
                settings.compressionLevel(),
                settings.sender().namedId());
        this.sender = new PartitionSender(partition, settings.sender(), this);
    }

    public TopicPartition partition() {
        return partition;
    }

    TopicId topicId() {
        return topicId;
    }

    /**
     * Adds a record; waits for memory where there is none and the thread may wait. Answers why it did not, null if it
     * did; the outcome is not told then.
     *
     * @param sizeBytesMax the most that the record takes in a batch
     */
    public Failure append(
            long timestampMs,
            byte[] key,
            byte[] value,
            List<RecordHeader> headers,
            RecordOutcome outcome,
            int sizeBytesMax) {
        while (true) {
            int missing;
            Failure failure;
            synchronized (this) {
                failure = closedBy;
                accumulator.prepareFor(outcome);
                missing = failure == null ? accumulator.missingBytes(sizeBytesMax) : 0;
                if (failure == null && (missing == 0 || runtime.memory().tryReserve(missing))) {
                    accumulator.grant(missing);
                    add(timestampMs, key, value, headers, outcome);
                    return null;
                }
            }
            if (failure == null) {
                wake();
                failure = runtime.awaitMemory(missing);
            }
            if (failure != null) {
                return runtime.settings().sender().isNamed() ? refuse(failure, outcome.sequence()) : failure;
            }
        }
    }

    /** For a producer with a name: nothing behind a record that may still be wanted is taken, either. */
    private synchronized Failure refuse(Failure failure, long sequence) {
        if (!NamedStops.isCausedBy(failure.code())) {
            accumulator.passOver();
            return failure;
        }
        if (!isStopped) {
            stop(NamedStops.explain(failure, partition, sequence));
        }
        return closedBy;
    }

    /** Adds a keyless record if such records stay with this partition; else answers false and does nothing. */
    public synchronized boolean appendIfSticky(
            long timestampMs, byte[] value, List<RecordHeader> headers, RecordOutcome outcome, int sizeBytesMax) {
        boolean stays = closedBy == null && (accumulator.hasRoom(sizeBytesMax) || mayOpenSticky(sizeBytesMax));
        int missing = stays ? accumulator.missingBytes(sizeBytesMax) : 0;
        if (!stays || (missing > 0 && !runtime.memory().tryReserve(missing))) {
            stickyBytes = 0;
            return false;
        }
        accumulator.grant(missing);
        stickyBytes += sizeBytesMax;
        add(timestampMs, null, value, headers, outcome);
        return true;
    }

    /**
     * Records gather behind an unanswered batch. On an idle partition each would leave alone, and cost every replica an
     * fsync.
     */
    private boolean mayOpenSticky(int sizeBytesMax) {
        return appendedCount > doneCount
                && accumulator.oldestMs() == NONE
                && stickyBytes <= runtime.settings().batchBytes() - sizeBytesMax;
    }

    private void add(long timestampMs, byte[] key, byte[] value, List<RecordHeader> headers, RecordOutcome outcome) {
        appendedCount++;
        if (accumulator.append(timestampMs, key, value, headers, outcome) != PartitionAccumulator.Appended.ADDED) {
            accumulator.opened(ClientLoop.nowMs());
            wake();
        }
    }

    private void wake() {
        if (!isWoken.get() && isWoken.compareAndSet(false, true)) {
            runtime.woken(this);
        }
    }

    /** The loop is about to look at the lane; a record added from now on wakes it again. */
    void clearWoken() {
        isWoken.set(false);
    }

    /** So many more records are acknowledged or have failed. */
    synchronized void done(int recordCount) {
        doneCount += recordCount;
        if (doneCount == appendedCount) {
            accumulator.idle();
        }
    }

    synchronized long doneCount() {
        return doneCount;
    }

    /** Closes the open batch, so that it is sent at once; answers how many records were ever added. */
    synchronized long closeOpen() {
        accumulator.close();
        return appendedCount;
    }

    /** Refuses all records from now on. */
    synchronized void close(Failure failure) {
        closedBy = failure;
        isStopped = false;
    }

    /** Refuses all records from now on with a failure that names the first of them. */
    synchronized void stop(Failure explained) {
        closedBy = explained;
        isStopped = true;
    }

    @Override
    public synchronized ProducerBatch take(boolean mayTakeOpen) {
        return accumulator.take(mayTakeOpen);
    }

    @Override
    public synchronized long oldestMs() {
        return accumulator.oldestMs();
    }

    @Override
    public synchronized boolean hasClosed() {
        return accumulator.hasClosed();
    }
}
