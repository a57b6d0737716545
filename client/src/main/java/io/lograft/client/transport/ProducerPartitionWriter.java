package io.lograft.client.transport;

import io.lograft.client.core.ClientMetadataSnapshot;
import io.lograft.client.core.ClientTopicIncarnation;
import io.lograft.client.core.produce.NamedProducerFailureTracker;
import io.lograft.client.core.produce.PartitionAccumulator;
import io.lograft.client.core.produce.PartitionSender;
import io.lograft.client.core.produce.ProducedRecordCallback;
import io.lograft.client.core.produce.ProducerBatch;
import io.lograft.client.core.produce.ProducerBatchSource;
import io.lograft.model.Failure;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import io.lograft.record.RecordHeader;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Passes a producer's records for one partition from the application's threads to the client loop. Threads append under
 * this object's lock, one record at a time. The loop takes batches under that lock, and sends them.
 *
 * <p>The lock guards the batch accumulator, the failure with which the writer was closed, and the record counts. The
 * client loop owns the rest.
 */
public final class ProducerPartitionWriter implements ProducerBatchSource {
    private final ProducerRuntime runtime;
    private final TopicPartition partition;
    private final ClientTopicIncarnation incarnation;
    private final PartitionAccumulator accumulator;
    private final AtomicBoolean isWoken = new AtomicBoolean();
    private long appendedCount;
    private long doneCount;
    /** The bytes of keyless records since this became the sticky partition. */
    private int stickyBytes;

    private Failure closedBy;
    /** True if {@code closedBy} names the first sequence that is not written. */
    private boolean isStopped;

    final PartitionSender sender;
    ClientMetadataSnapshot seenView;
    /** The first failure that blocks a named producer's later records; null if there was none. */
    Failure stoppedBy;

    ProducerPartitionWriter(ProducerRuntime runtime, TopicPartition partition, ClientTopicIncarnation incarnation) {
        this.runtime = runtime;
        this.partition = partition;
        this.incarnation = incarnation;
        ProducerRuntimeSettings settings = runtime.settings();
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
        return incarnation.id();
    }

    ClientTopicIncarnation incarnation() {
        return incarnation;
    }

    /**
     * Appends a record, waiting for memory if the thread may block. Returns null on success, or else a failure, which
     * the caller must pass to the outcome.
     *
     * @param sizeBytesMax the most that the record takes in a batch
     */
    public Failure append(
            long timestampMs,
            byte[] key,
            byte[] value,
            List<RecordHeader> headers,
            ProducedRecordCallback outcome,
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

    /** Rejects a named producer's record. If the application may resend it, all later records are rejected too. */
    private synchronized Failure refuse(Failure failure, long sequence) {
        if (!NamedProducerFailureTracker.blocksLaterRecords(failure.code())) {
            accumulator.skipOffered();
            return failure;
        }
        if (!isStopped) {
            stop(NamedProducerFailureTracker.explain(failure, partition, sequence));
        }
        return closedBy;
    }

    /** Appends a keyless record if this partition stays the sticky one. Otherwise returns false. */
    public synchronized boolean appendIfSticky(
            long timestampMs,
            byte[] value,
            List<RecordHeader> headers,
            ProducedRecordCallback outcome,
            int sizeBytesMax) {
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
     * Returns true if keyless records may open another batch here, behind an unacknowledged one. On an idle partition
     * each would be sent alone, and cost every replica an fsync.
     */
    private boolean mayOpenSticky(int sizeBytesMax) {
        return appendedCount > doneCount
                && accumulator.oldestMs() == NONE
                && stickyBytes <= runtime.settings().batchBytes() - sizeBytesMax;
    }

    private void add(
            long timestampMs, byte[] key, byte[] value, List<RecordHeader> headers, ProducedRecordCallback outcome) {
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

    /** Clears the wake-up flag before the loop handles this partition, so that a later record wakes it again. */
    void clearWoken() {
        isWoken.set(false);
    }

    /** Counts records that were acknowledged or have failed. */
    synchronized void done(int recordCount) {
        doneCount += recordCount;
        if (doneCount == appendedCount) {
            accumulator.idle();
        }
    }

    synchronized long doneCount() {
        return doneCount;
    }

    /** Closes the open batch so that it is sent at once, and returns the total number of records appended. */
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
