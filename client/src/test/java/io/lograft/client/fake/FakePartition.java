package io.lograft.client.fake;

import io.lograft.model.ErrorCode;
import io.lograft.record.BatchHeader;
import io.lograft.record.DecodedRecord;
import io.lograft.record.NamedProducerId;
import io.lograft.record.RecordBatch;
import io.lograft.record.RecordCursor;
import io.lograft.record.SentSequences;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** One partition's log with the checks of a leader: whole batches, checksums, sequences. Guarded by the cluster's lock. */
public final class FakePartition {
    private static final int REMEMBERED = 5;

    private final List<byte[]> batches = new ArrayList<>();
    private final Map<Long, ArrayDeque<Appended>> producers = new HashMap<>();
    private final Map<Long, Long> named = new HashMap<>();
    int leader;
    int leaderEpoch;
    long logEnd;
    long logStart;
    /** Where the oldest open transaction begins. */
    long openOffset = Long.MAX_VALUE;
    /** Where the records begin that a follower lacks. */
    long unreplicatedOffset = Long.MAX_VALUE;

    /** A batch of a producer that was appended. */
    private record Appended(int firstSequence, int lastSequence, long baseOffset) {}

    /** What became of a batch. */
    public record Outcome(ErrorCode code, long baseOffset, boolean isDuplicate) {}

    public FakePartition(int leader) {
        this.leader = leader;
    }

    public Outcome append(byte[] bytes) {
        return append(bytes, SentSequences.NONE);
    }

    /**
     * Validates and appends a batch. {@code sent} holds the sequence numbers that a named producer sends along with its
     * batch.
     */
    Outcome append(byte[] bytes, SentSequences sent) {
        RecordBatch batch = RecordBatch.of(bytes);
        BatchHeader header = batch.header();
        if (!batch.verifyCrc()) {
            return new Outcome(ErrorCode.CORRUPT_BATCH, -1, false);
        }
        if (NamedProducerId.isNamed(header.producerId())) {
            Outcome known = checkNamed(header, sent);
            if (known != null) {
                return known;
            }
        } else if (header.hasProducer()) {
            ArrayDeque<Appended> last = producers.computeIfAbsent(header.producerId(), id -> new ArrayDeque<>());
            for (Appended known : last) {
                if (known.firstSequence() == header.baseSequence() && known.lastSequence() == header.lastSequence()) {
                    return new Outcome(ErrorCode.NONE, known.baseOffset(), true);
                }
            }
            int expected = last.isEmpty() ? 0 : last.peekLast().lastSequence() + 1;
            if (header.lastSequence() < expected) {
                return new Outcome(ErrorCode.DUPLICATE_SEQUENCE, -1, false);
            }
            if (header.baseSequence() != expected) {
                return new Outcome(
                        last.isEmpty() ? ErrorCode.UNKNOWN_PRODUCER : ErrorCode.OUT_OF_ORDER_SEQUENCE, -1, false);
            }
            last.add(new Appended(header.baseSequence(), header.lastSequence(), logEnd));
            if (last.size() > REMEMBERED) {
                last.removeFirst();
            }
        }
        return new Outcome(ErrorCode.NONE, store(bytes), false);
    }

    /** Appends without any check, and returns the batch's offset. */
    long store(byte[] bytes) {
        long baseOffset = logEnd;
        byte[] stored = bytes.clone();
        RecordBatch.of(stored).assign(baseOffset, leaderEpoch);
        batches.add(stored);
        logEnd = RecordBatch.of(stored).nextOffset();
        return baseOffset;
    }

    /** Takes what is not above the newest sequence for written; null where the batch is new. */
    private Outcome checkNamed(BatchHeader header, SentSequences sent) {
        long base = NamedProducerId.sequence(header.producerEpoch(), header.baseSequence());
        long last = NamedProducerId.sequence(header.producerEpoch(), header.lastSequence());
        long newest = named.getOrDefault(header.producerId(), 0L);
        if (sent.previous() > newest) {
            return new Outcome(newest == 0 ? ErrorCode.UNKNOWN_PRODUCER : ErrorCode.LOG_TRUNCATED, -1, false);
        }
        if (last <= newest) {
            return new Outcome(ErrorCode.NONE, -1, true);
        }
        if ((sent.first() == 0 ? base : sent.first()) <= newest) {
            return new Outcome(ErrorCode.OUT_OF_ORDER_SEQUENCE, -1, false);
        }
        named.put(header.producerId(), last);
        return null;
    }

    long lastSequence(String producerName) {
        return named.getOrDefault(NamedProducerId.of(producerName), 0L);
    }

    /** Whole batches from an offset on, at least one if there is any, up to a size. */
    ByteBuffer read(long offset, long bytesMax) {
        List<byte[]> found = new ArrayList<>();
        int size = 0;
        for (byte[] batch : batches) {
            if (RecordBatch.of(batch).lastOffset() >= offset) {
                if (size > 0 && size + batch.length > bytesMax) {
                    break;
                }
                found.add(batch);
                size += batch.length;
            }
        }
        ByteBuffer all = ByteBuffer.allocate(size);
        found.forEach(all::put);
        return all.flip();
    }

    /** The first offset from this one on that is not in a marker or an empty batch. */
    long nextRecord(long offset) {
        long next = offset;
        for (byte[] bytes : batches) {
            RecordBatch batch = RecordBatch.of(bytes);
            if (batch.lastOffset() >= next) {
                if (!batch.header().isControl() && batch.header().recordCount() > 0) {
                    break;
                }
                next = batch.nextOffset();
            }
        }
        return next;
    }

    /** Forgets producers, as after their state expired. */
    void forgetProducers() {
        producers.clear();
        named.clear();
    }

    int batchCount() {
        return batches.size();
    }

    public List<DecodedRecord> records() {
        List<DecodedRecord> records = new ArrayList<>();
        for (byte[] batch : batches) {
            RecordCursor cursor = RecordBatch.of(batch).records();
            while (cursor.advance()) {
                records.add(cursor.record());
            }
        }
        return records;
    }
}
