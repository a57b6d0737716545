package io.lograft.broker.validation;

import io.lograft.broker.log.config.BatchRewriteSizeLimit;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.record.BatchFault;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchRecoder;
import io.lograft.record.BatchValidator;
import io.lograft.record.BatchVerdict;
import io.lograft.record.Compression;
import io.lograft.record.RecordBatch;
import io.lograft.record.RecordCursor;
import io.lograft.record.RecordFault;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Validates a produced batch against its topic's rules, in two steps. {@link #checkFrame} checks the header and
 * checksum. {@link #finish} checks every record, and may decompress and recompress. Immutable.
 */
public final class ProducedBatchValidator {
    /**
     * The most bytes that the records of a batch may expand to. A reader has the same bound, so that an accepted batch
     * can be read; checking a batch takes no more memory than that, and only for another codec or for schemas.
     */
    public static final int PLAIN_BYTES_MAX = RecordCursor.DECOMPRESSED_BYTES_MAX;

    private static final long NO_TIMESTAMP = -1;

    private final ProduceRules rules;
    private final BatchValidator validator;
    /** Null where batches keep their codecs. */
    private final BatchRecoder recoder;

    /** Makes a check by these rules. */
    public ProducedBatchValidator(ProduceRules rules) {
        this.rules = rules;
        this.validator = BatchValidator.forClients(rules.batchBytesMax())
                .limitingDecompressedRecords(rules.compression().decompressedRecordBytesMax());
        this.recoder = rules.compression().recoder().orElse(null);
    }

    public ProduceRules rules() {
        return rules;
    }

    /** Checks that the topic is writable, and that the bytes are one batch, by its header and checksum. */
    public BatchVerdict checkFrame(ByteBuffer batch) {
        return rules.ban().isPresent() ? BatchVerdict.refused(rules.ban().get().fault()) : validator.checkSingle(batch);
    }

    /**
     * Returns true if checking the batch is slow enough to delay other requests, because it needs decompression,
     * compression or parsed schemas.
     */
    public boolean isCostly(BatchHeader header) {
        return header.codecBits() != Compression.NONE.bits()
                || changesCodec(header)
                || rules.schemas().isCostly();
    }

    /** The view of a batch to give to {@link #finish} and to the schemas, so that both share one decompression. */
    public RecordBatch forAllChecks(RecordBatch batch) {
        boolean isReadTwice = rules.schemas().checksAnything() && batch.header().codecBits() != Compression.NONE.bits();
        return isReadTwice ? batch.decompressedOnce(plainBytesMax(batch.header())) : batch;
    }

    private int plainBytesMax(BatchHeader header) {
        boolean isRewritten = rules.areKeysNeeded() || changesCodec(header);
        return isRewritten ? BatchRewriteSizeLimit.DECOMPRESSED_BYTES_MAX : PLAIN_BYTES_MAX;
    }

    /** Checks the records of a batch in which {@link #checkFrame} found nothing, and gives it the topic's codec. */
    public BatchVerdict finish(RecordBatch batch, long wallMs) {
        TimestampRules times = rules.timestamps();
        int plainBytesMax = plainBytesMax(batch.header());
        Optional<BatchFault> fault =
                validator.checkRecords(batch, plainBytesMax, times.earliestMs(wallMs), times.latestMs(wallMs));
        if (fault.isEmpty() && rules.areKeysNeeded()) {
            fault = checkKeys(batch);
        }
        if (fault.isPresent()) {
            return BatchVerdict.refused(fault.get());
        }
        return changesCodec(batch.header()) ? recode(batch) : BatchVerdict.accepted(batch);
    }

    /**
     * The records that break a rule of the topic, in a batch that {@link #finish} refused at this time. A producer can
     * send the others again.
     */
    public List<RecordFault> faultyRecords(RecordBatch batch, long wallMs) {
        long earliestMs = rules.timestamps().earliestMs(wallMs);
        long latestMs = rules.timestamps().latestMs(wallMs);
        String untimely = "the record's timestamp is not between " + earliestMs + " and " + latestMs
                + "; the broker's clock says " + wallMs;
        List<RecordFault> faults = new ArrayList<>();
        int[] count = {0};
        Optional<BatchFault> damage = batch.outline((offset, timestampMs, hasKey) -> {
            int index = count[0]++;
            if (timestampMs != NO_TIMESTAMP && (timestampMs < earliestMs || timestampMs > latestMs)) {
                faults.add(new RecordFault(index, untimely));
            } else if (rules.areKeysNeeded() && !hasKey) {
                faults.add(new RecordFault(index, "the record has no key, and the topic is compacted"));
            }
            return faults.size() < RecordFault.NAMED_MAX;
        });
        // In a malformed batch no record can be blamed alone.
        return damage.isPresent() ? List.of() : faults;
    }

    private BatchVerdict recode(RecordBatch batch) {
        BatchRecoder.Recoded recoded = recoder.recode(batch, PLAIN_BYTES_MAX);
        if (recoded.fault().isPresent()) {
            return BatchVerdict.refused(recoded.fault().get());
        }
        ByteBuffer bytes = recoded.batch();
        if (bytes.remaining() > rules.batchBytesMax()) {
            return BatchVerdict.refused(new BatchFault(
                    ErrorCode.RECORD_TOO_LARGE,
                    "the batch of " + batch.sizeBytes() + " bytes has " + bytes.remaining() + " with the topic's codec "
                            + recoder.compression().label() + ", more than the limit of " + rules.batchBytesMax()));
        }
        return BatchVerdict.accepted(RecordBatch.at(bytes, bytes.position()));
    }

    /**
     * Adds the broker's time to a refusal of timestamps: if that clock is wrong, the records are not to blame.
     *
     * @param now the broker's time
     */
    public static BatchFault withClock(BatchFault fault, Optional<BrokerId> broker, String now) {
        return new BatchFault(
                fault.code(),
                fault.message() + "; the clock of "
                        + broker.map(id -> "broker " + id).orElse("the broker") + " says " + now);
    }

    private static Optional<BatchFault> checkKeys(RecordBatch batch) {
        List<Long> keyless = new ArrayList<>(1);
        Optional<BatchFault> damage = batch.outline((offset, timestampMs, hasKey) -> {
            if (!hasKey) {
                keyless.add(offset - batch.baseOffset());
            }
            return hasKey;
        });
        if (keyless.isEmpty()) {
            return damage;
        }
        return Optional.of(new BatchFault(
                ErrorCode.INVALID_REQUEST,
                "record " + keyless.getFirst()
                        + " of the batch has no key, and the topic is compacted, which keeps one record for"
                        + " each key"));
    }

    private boolean changesCodec(BatchHeader header) {
        return recoder != null && recoder.changes(header);
    }
}
