package io.lograft.client.core.produce;

import io.lograft.model.Failure;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import io.lograft.record.DecodedRecord;
import io.lograft.record.NamedProducerId;
import io.lograft.record.RecordBatch;
import io.lograft.record.RecordCursor;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * A closed batch of one partition in the producer, with its {@linkplain ProducerBatchState state}. Owned by: client
 * loop, once it has left the accumulator.
 */
public final class ProducerBatch {
    private final byte[] bytes;
    private final int recordCount;
    private final long createdMs;
    private final int reservedBytes;
    private final ProducedRecordCallback[] outcomes;

    private ProducerBatchState state = ProducerBatchState.WAITING;

    /** The id of the latest send. Rejections of earlier sends are ignored. */
    long correlationId = -1;

    ProducerIdentity identity;
    int baseSequence = -1;
    long sentMs;
    Failure lastRefusal;
    /** The last sequence that a named producer sent to the partition before this batch; 0 for none. */
    long previousSequence;

    ProducerBatch(
            byte[] bytes,
            ProducedRecordCallback[] outcomes,
            int recordCount,
            long createdMs,
            int reservedBytes,
            long previousSequence) {
        this.previousSequence = previousSequence;
        this.bytes = bytes;
        this.outcomes = outcomes;
        this.recordCount = recordCount;
        this.createdMs = createdMs;
        this.reservedBytes = reservedBytes;
    }

    /** The batch as it goes over the wire. Not to be changed by the caller. */
    public byte[] bytes() {
        return bytes;
    }

    public int recordCount() {
        return recordCount;
    }

    /** When the first record was added, in milliseconds of the caller's clock. */
    public long createdMs() {
        return createdMs;
    }

    /** The bytes that the batch takes of the producer's buffer memory until its outcome is known. */
    public int reservedBytes() {
        return reservedBytes;
    }

    /** Sequence of the first record, if the producer has a name. */
    public long firstSequence() {
        return outcomes[0].sequence();
    }

    /** Sequence of the last record, if the producer has a name. */
    long lastSequence() {
        return outcomes[recordCount - 1].sequence();
    }

    /** Returns true if the application, not the SDK, set the first record's timestamp. */
    boolean hasExplicitTimestamp() {
        return outcomes[0].hasExplicitTimestamp();
    }

    /** Returns the last sequence that a named producer sent to the partition before this batch, or 0. */
    public long previousSequence() {
        return previousSequence;
    }

    public long correlationId() {
        return correlationId;
    }

    public boolean isDone() {
        return state.isDone();
    }

    ProducerBatchState state() {
        return state;
    }

    boolean isInFlight() {
        return state.isInFlight();
    }

    boolean isUncertain() {
        return state.isUncertain();
    }

    /** Changes the state. Returns false, and changes nothing, if that transition is illegal. */
    boolean tryBecome(ProducerBatchState next) {
        boolean isLegal = state.canBecome(next);
        if (isLegal) {
            state = next;
        }
        return isLegal;
    }

    /** Writes identity and sequence into the header, and renews the checksum. */
    void stamp(ProducerIdentity newIdentity, int sequence) {
        identity = newIdentity;
        baseSequence = sequence;
        ByteBuffer header = ByteBuffer.wrap(bytes);
        header.putLong(BatchHeader.PRODUCER_ID_POSITION, newIdentity.producerId());
        header.putShort(BatchHeader.PRODUCER_EPOCH_POSITION, newIdentity.epoch());
        header.putInt(BatchHeader.BASE_SEQUENCE_POSITION, sequence);
        if (newIdentity.isTransactional()) {
            int attributes = header.getShort(BatchHeader.ATTRIBUTES_POSITION) | BatchHeader.TRANSACTIONAL_ATTRIBUTE;
            header.putShort(BatchHeader.ATTRIBUTES_POSITION, (short) attributes);
        }
        CRC32C crc = new CRC32C();
        crc.update(bytes, BatchHeader.ATTRIBUTES_POSITION, bytes.length - BatchHeader.ATTRIBUTES_POSITION);
        header.putInt(BatchHeader.CRC_POSITION, (int) crc.getValue());
    }

    /**
     * Returns the halves of a batch of at least two records. They wait to be sent, and inherit its producer identity
     * and its uncertainty.
     */
    List<ProducerBatch> halves() {
        RecordBatch whole = RecordBatch.of(bytes);
        RecordCursor records = whole.records();
        int middle = recordCount / 2;
        return List.of(part(whole.header(), records, 0, middle), part(whole.header(), records, middle, recordCount));
    }

    /** Returns true if a named producer's sequences in this batch have gaps. */
    public boolean hasSequenceGaps() {
        return lastSequence() - firstSequence() >= recordCount;
    }

    /**
     * Returns the options for a named producer's batch. The header must yield the last sequence, so the base sequence
     * is computed as if there were no gaps. It is never below the first record's, and is in the same epoch.
     */
    static BatchOptions namedOptions(Compression compression, long namedId, long lastSequence, int count) {
        return BatchOptions.idempotent(
                compression,
                namedId,
                NamedProducerId.epochOf(lastSequence),
                NamedProducerId.baseSequenceOf(lastSequence) - (count - 1));
    }

    private ProducerBatch part(BatchHeader header, RecordCursor records, int from, int to) {
        BatchBuilder builder = new BatchBuilder(Integer.MAX_VALUE);
        for (int i = from; i < to; i++) {
            if (!records.advance()) {
                throw new IllegalStateException("a batch of our own ends early: " + records.fault());
            }
            DecodedRecord record = records.record();
            builder.append(record.timestampMs(), record.key(), record.value(), record.headers());
        }
        Compression compression = Compression.forBits(header.codecBits()).orElseThrow();
        byte[] part = builder.build(partOptions(header, compression, from, to));
        int reserved = to == recordCount ? reservedBytes : 0;
        long previous = from == 0 ? previousSequence : outcomes[from - 1].sequence();
        ProducerBatch created = new ProducerBatch(
                part, Arrays.copyOfRange(outcomes, from, to), to - from, createdMs, reserved, previous);
        created.state = isUncertain() ? ProducerBatchState.WAITING_UNCERTAIN : ProducerBatchState.WAITING;
        if (identity != null) {
            created.identity = identity;
            created.baseSequence = sequenceAt(header, from);
        }
        return created;
    }

    private BatchOptions partOptions(BatchHeader header, Compression compression, int from, int to) {
        if (header.producerId() < 0) {
            return BatchOptions.plain(compression);
        }
        return NamedProducerId.isNamed(header.producerId())
                ? namedOptions(compression, header.producerId(), outcomes[to - 1].sequence(), to - from)
                : BatchOptions.idempotent(
                                compression, header.producerId(), header.producerEpoch(), sequenceAt(header, from))
                        .withFlags(header.attributes() & BatchHeader.TRANSACTIONAL_ATTRIBUTE);
    }

    /** Sequences wrap around. */
    private static int sequenceAt(BatchHeader header, int index) {
        return (header.baseSequence() + index) & Integer.MAX_VALUE;
    }

    /** Completes all records as acknowledged, unless the batch is already done. */
    public void acknowledge(ProducerBatchAck ack) {
        if (tryBecome(ProducerBatchState.ACKNOWLEDGED)) {
            for (int i = 0; i < recordCount; i++) {
                outcomes[i].acknowledged(ack, i);
            }
        }
    }

    /** Fails all records, unless the batch is already done. */
    public void fail(Failure failure) {
        if (tryBecome(ProducerBatchState.FAILED)) {
            for (int i = 0; i < recordCount; i++) {
                outcomes[i].failed(failure);
            }
        }
    }
}
