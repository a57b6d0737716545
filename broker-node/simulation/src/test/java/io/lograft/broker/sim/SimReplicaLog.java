package io.lograft.broker.sim;

import io.lograft.broker.log.LogReadResult;
import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.replica.ReplicaEffect;
import io.lograft.broker.sim.world.SimulationFailure;
import io.lograft.model.PartitionId;
import io.lograft.record.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongUnaryOperator;

/**
 * The real log of one replica, with a second account of its batches: each append is read back and noted there, so that
 * whole logs can be compared at any time, also those of machines that are down.
 */
public final class SimReplicaLog {
    private static final int READ_BYTES = 1 << 16;

    private final PartitionLog log;
    private final SimLog content;
    private final CompactionChecker compactions;
    private boolean hasFailed;

    SimReplicaLog(PartitionLog log, SimLog content, CompactionChecker compactions) {
        this.compactions = compactions;
        this.log = log;
        this.content = content;
    }

    public PartitionLog real() {
        return log;
    }

    SimLog content() {
        return content;
    }

    /** Records are dropped here first: when the power goes in the middle, the disk may have them still or not. */
    void expect(ReplicaEffect.OnLog change) {
        switch (change) {
            case ReplicaEffect.TruncateTo truncate -> content.truncateTo(batchStart(truncate.offset()));
            case ReplicaEffect.StartOverAt start -> content.startOver(start.offset());
            case ReplicaEffect.AdvanceLogStart advance -> content.advanceLogStart(advance.offset());
            default -> {}
        }
    }

    /** The account has the batches as they were appended, but in the files compaction may have merged several. */
    private long batchStart(long offset) {
        if (offset <= log.logStartOffset() || offset >= log.logEndOffset()) {
            return offset;
        }
        long start = headerAt(offset).baseOffset();
        // A read cuts an empty batch to the offset that it asks for.
        while (start > log.logStartOffset() && headerAt(start - 1).nextOffset() > offset) {
            start = headerAt(start - 1).baseOffset();
        }
        return Math.max(log.logStartOffset(), start);
    }

    private BatchHeader headerAt(long offset) {
        return BatchHeader.read(bytes(log, offset, 1), 0);
    }

    /** Returns the batches that the change has added. A change that the log refused has dropped nothing. */
    List<SimBatch> changed(boolean isRefused) {
        if (isRefused && content.logStartOffset() != log.logStartOffset()) {
            content.startOver(log.logStartOffset());
            // These batches were there before, so they do not count as added.
            note(log, content, compactions);
        }
        List<SimBatch> fresh = note(log, content, compactions);
        content.recordFlushMode(log.flushMode());
        noteDurability();
        requireEqualEnds();
        return fresh;
    }

    /** The change broke off, so the log's own figures count no more. */
    void failed() {
        hasFailed = true;
    }

    void noteDurability() {
        if (!hasFailed) {
            content.flushedTo(log.flushedOffset());
            content.logStartRecorded(log.recordedLogStart());
        }
    }

    /** Whole batches from an offset on. */
    List<SimBatch> batches(long offset, int maxBytes) {
        return offset >= log.logEndOffset() ? List.of() : batches(log, offset, maxBytes, compactions);
    }

    /** Compacted batches are given as they were appended. */
    private static List<SimBatch> batches(PartitionLog log, long offset, int maxBytes, CompactionChecker compactions) {
        PartitionId partition = new PartitionId(log.topicId(), log.name().partition());
        return compactions.originals(partition, offset, SimBatch.decode(bytes(log, offset, maxBytes)));
    }

    /** The records that are left in the files, from the log start on. */
    List<KeyedRecord> keyedRecords() {
        List<KeyedRecord> records = new ArrayList<>();
        bytes().forEach(bytes -> records.addAll(KeyedRecord.decode(bytes)));
        records.removeIf(record -> record.offset() < log.logStartOffset());
        return records;
    }

    /** The batches in the files, from the log start on. */
    public List<ByteBuffer> bytes() {
        List<ByteBuffer> read = new ArrayList<>();
        long offset = log.logStartOffset();
        while (offset < log.logEndOffset()) {
            ByteBuffer bytes = bytes(log, offset, READ_BYTES);
            read.add(bytes);
            offset = SimBatch.decode(bytes).getLast().header().nextOffset();
        }
        return read;
    }

    private static ByteBuffer bytes(PartitionLog log, long offset, int maxBytes) {
        try {
            if (!(log.read(offset, maxBytes, Long.MAX_VALUE) instanceof LogReadResult.Batches read)) {
                throw new SimulationFailure("R6 broken: " + log.name() + " has no offset " + offset);
            }
            ByteBuffer all = ByteBuffer.allocate(read.sizeBytes());
            read.slices().forEach(slice -> all.put(slice.duplicate()));
            return all.flip();
        } catch (IOException failed) {
            throw new SimulationFailure("R6 broken: " + log.name() + " cannot be read: " + failed);
        }
    }

    /** Reads a whole log from its files; {@code hashes} tells what belongs before it. */
    static SimLog read(PartitionLog log, LongUnaryOperator hashes, CompactionChecker compactions) {
        SimLog content = new SimLog(log.flushMode(), hashes);
        content.startOver(log.logStartOffset());
        content.logStartRecorded(log.recordedLogStart());
        note(log, content, compactions);
        content.recover();
        return content;
    }

    private static List<SimBatch> note(PartitionLog log, SimLog content, CompactionChecker compactions) {
        List<SimBatch> fresh = new ArrayList<>();
        while (content.logEndOffset() < log.logEndOffset()) {
            List<SimBatch> batches = batches(log, content.logEndOffset(), READ_BYTES, compactions);
            String problem = content.appendReplicated(batches, Integer.MAX_VALUE);
            if (problem != null || batches.isEmpty()) {
                throw new SimulationFailure("R6 broken: " + log.name() + ": " + problem);
            }
            fresh.addAll(batches);
        }
        return fresh;
    }

    private void requireEqualEnds() {
        if (content.logStartOffset() != log.logStartOffset()) {
            throw new SimulationFailure("R6 broken: " + log.name() + " starts at " + log.logStartOffset() + ", not at "
                    + content.logStartOffset());
        }
        if (content.logEndOffset() != log.logEndOffset() || content.lastEpoch() != log.lastEpoch()) {
            throw new SimulationFailure("R6 broken: " + log.name() + " ends at " + log.logEndOffset() + " in epoch "
                    + log.lastEpoch() + ", not at " + content.logEndOffset() + " in epoch " + content.lastEpoch());
        }
    }

    /** Compares the files with the account. */
    void verify() {
        SimLog found = read(log, content::prefixHash, compactions);
        long end = content.logEndOffset();
        if (found.logEndOffset() != end || found.prefixHash(end) != content.prefixHash(end)) {
            throw new SimulationFailure("R6 broken: the files of " + log.name() + " do not have what was appended");
        }
    }
}
