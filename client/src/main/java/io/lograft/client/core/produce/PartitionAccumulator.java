package io.lograft.client.core.produce;

import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import io.lograft.record.NamedProducerId;
import io.lograft.record.RecordHeader;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;

/**
 * Collects a producer's records for one partition into batches, like Kafka's {@code RecordAccumulator}. One batch is
 * open, and closed ones wait for the sender. Before it adds a record, the caller must {@link #grant} the buffer memory
 * that {@link #missingBytes} returns. Owned by: the holder of the partition's lock.
 */
public final class PartitionAccumulator implements ProducerBatchSource {
    /** Memory is reserved in multiples of this, so that not every record needs a reservation. */
    static final int SLICE_BYTES = 4 * 1024;

    /** A partition keeps no larger array after a burst, because the producer's buffer memory does not count it. */
    private static final int KEPT_BYTES_MAX = 128 << 10;

    /** The effect of an added record on the batches. */
    public enum Appended {
        /** The record is in the batch that was open. */
        ADDED,
        /** The record opened a batch: the sender has to be told. */
        OPENED,
        /** The record did not fit; it opened another batch, and the one before is closed: the sender has to be told. */
        CLOSED_AND_OPENED
    }

    private BatchBuilder builder;
    private final int batchBytes;
    private final Compression compression;
    private final int level;
    private final long namedId;
    private final ArrayDeque<ProducerBatch> closed = new ArrayDeque<>();
    private ProducedRecordCallback[] outcomes = new ProducedRecordCallback[1];
    private long openedMs = NONE;
    private int reservedBytes;
    private int grantedBytes;
    private boolean hasLargeArray;
    /**
     * A named producer's last offered sequence. The next fields hold the one offered before it, the last added, and the
     * one before the open batch.
     */
    private long offered;

    private long offeredBefore;
    private long added;
    private long openedAfter;
    private long openedRangeId;

    /** Creates an accumulator for a producer that is not named. */
    public PartitionAccumulator(int batchBytes, Compression compression) {
        this(batchBytes, compression, PartitionSenderConfig.NO_NAME);
    }

    /** Creates an accumulator for a named producer, unless the id is {@link PartitionSenderConfig#NO_NAME}. */
    public PartitionAccumulator(int batchBytes, Compression compression, long namedId) {
        this(batchBytes, compression, compression.levelDefault(), namedId);
    }

    /** Creates an accumulator with an explicit compression level. */
    public PartitionAccumulator(int batchBytes, Compression compression, int level, long namedId) {
        this.level = level;
        this.batchBytes = batchBytes;
        this.namedId = namedId;
        this.builder = new BatchBuilder(batchBytes);
        this.compression = compression;
    }

    /**
     * Offers a named producer's next record, and closes the open batch if its sequence cannot follow in it. Every
     * record must be offered, even one that then fails, so that the leader can detect a missing one.
     */
    public void prepareFor(ProducedRecordCallback next) {
        if (namedId == PartitionSenderConfig.NO_NAME) {
            return;
        }
        if (next.sequence() != offered) {
            offeredBefore = offered;
            offered = next.sequence();
        }
        if (!builder.isEmpty() && !mayFollow(next)) {
            close();
        }
    }

    private boolean mayFollow(ProducedRecordCallback next) {
        boolean isNoneMissing = added == offeredBefore && next.sequenceRangeId() == openedRangeId;
        return isNoneMissing && NamedProducerId.epochOf(next.sequence()) == NamedProducerId.epochOf(added);
    }

    /** Withdraws the last offered record, so that later records may be written without it. */
    public void skipOffered() {
        offered = offeredBefore;
    }

    /** How much memory must be granted before a record of at most this size can be added; 0 if there is enough. */
    public int missingBytes(int recordBytesMax) {
        int needed = fits(recordBytesMax) ? builder.sizeBytes() + recordBytesMax - reservedBytes : recordBytesMax;
        int missing = needed - grantedBytes;
        return missing <= 0 ? 0 : (missing + SLICE_BYTES - 1) / SLICE_BYTES * SLICE_BYTES;
    }

    /** Gives memory that {@link #missingBytes} asked for. */
    public void grant(int bytes) {
        grantedBytes += bytes;
    }

    /** Returns true if a batch is open and a record of at most this size fits into it. */
    public boolean hasRoom(int recordBytesMax) {
        return !builder.isEmpty() && fits(recordBytesMax);
    }

    /**
     * Adds a record; see {@link BatchBuilder#append(long, byte[], byte[], List)}. Unless it returns ADDED, call
     * {@link #opened} next. That way only a batch's first record reads the clock.
     */
    public Appended append(
            long timestampMs, byte[] key, byte[] value, List<RecordHeader> headers, ProducedRecordCallback outcome) {
        Appended appended = builder.isEmpty() ? Appended.OPENED : Appended.ADDED;
        if (!builder.append(timestampMs, key, value, headers)) {
            close();
            builder.append(timestampMs, key, value, headers);
            appended = Appended.CLOSED_AND_OPENED;
        }
        if (namedId != PartitionSenderConfig.NO_NAME) {
            added = outcome.sequence();
        }
        int index = builder.recordCount() - 1;
        if (index == 0) {
            openedAfter = offeredBefore;
            openedRangeId = outcome.sequenceRangeId();
        }
        if (index == outcomes.length) {
            outcomes = Arrays.copyOf(outcomes, 2 * index);
        }
        outcomes[index] = outcome;
        reservedBytes += grantedBytes;
        grantedBytes = 0;
        return appended;
    }

    /**
     * Releases a large array when the partition has no pending records. A named producer releases any array, because a
     * broker runs one for each of thousands of publishers.
     */
    public void idle() {
        if ((hasLargeArray || namedId != PartitionSenderConfig.NO_NAME) && builder.isEmpty()) {
            hasLargeArray = false;
            builder = new BatchBuilder(batchBytes);
            outcomes = new ProducedRecordCallback[1];
        }
    }

    /** Records when the open batch got its first record. */
    public void opened(long nowMs) {
        openedMs = nowMs;
    }

    /** Closes the open batch, if there is one, so that it is sent whatever its size. */
    public void close() {
        if (builder.isEmpty()) {
            return;
        }
        int count = builder.recordCount();
        byte[] bytes = builder.build(options());
        closed.add(
                new ProducerBatch(bytes, Arrays.copyOf(outcomes, count), count, openedMs, reservedBytes, openedAfter));
        Arrays.fill(outcomes, 0, count, null);
        hasLargeArray |= builder.sizeBytes() > KEPT_BYTES_MAX;
        builder.reset();
        reservedBytes = 0;
        openedMs = NONE;
    }

    private BatchOptions options() {
        int count = builder.recordCount();
        BatchOptions options = namedId == PartitionSenderConfig.NO_NAME
                ? BatchOptions.plain(compression)
                : ProducerBatch.namedOptions(compression, namedId, outcomes[count - 1].sequence(), count);
        return options.withLevel(level);
    }

    @Override
    public ProducerBatch take(boolean mayTakeOpen) {
        if (closed.isEmpty() && mayTakeOpen) {
            close();
        }
        if (hasLargeArray && namedId != PartitionSenderConfig.NO_NAME && builder.isEmpty()) {
            builder = new BatchBuilder(batchBytes);
            hasLargeArray = false;
        }
        return closed.poll();
    }

    @Override
    public long oldestMs() {
        return closed.isEmpty() ? openedMs : closed.peek().createdMs();
    }

    @Override
    public boolean hasClosed() {
        return !closed.isEmpty();
    }

    private boolean fits(int recordBytesMax) {
        return builder.isEmpty() || builder.sizeBytes() + recordBytesMax <= batchBytes;
    }
}
