package io.lograft.broker.gateway;

import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.proto.v1.PublishBatchRequest;
import io.lograft.record.NamedProducerId;

/**
 * Validates the requests of one Publish stream, on which a client of the simple API produces records. To avoid
 * duplicates, such a client may give itself a producer name and number its records.
 *
 * <p>Only the first request can set the name, and later requests cannot change it. Sequence numbers must increase. The
 * number of records in a batch is limited too. Does no I/O. Owned by: the thread that reads the stream.
 */
final class PublishSequenceValidator {
    static final int BATCH_RECORDS_MAX = 1_000;

    private boolean hasBegun;
    private String producerName = "";
    private long lastSequence;

    /** The name that the stream began with, empty for none. */
    String producerName() {
        return producerName;
    }

    /** Records the next request, and returns its violation, or null if it is valid. */
    Failure next(PublishBatchRequest request) {
        int count = request.getRecordsCount();
        if (count > BATCH_RECORDS_MAX) {
            return invalid("a batch has " + count + " records, at most " + BATCH_RECORDS_MAX + " are allowed");
        }
        if (!hasBegun) {
            hasBegun = true;
            producerName = request.getProducerName();
            if (producerName.length() > NamedProducerId.NAME_LENGTH_MAX) {
                return invalid("producer_name has " + producerName.length() + " characters, at most "
                        + NamedProducerId.NAME_LENGTH_MAX + " are allowed");
            }
        } else if (!request.getProducerName().isEmpty()
                && !request.getProducerName().equals(producerName)) {
            return invalid("producer_name '" + request.getProducerName() + "' on a stream that began with '"
                    + producerName + "'");
        }
        if (count == 0) {
            return null;
        }
        long first = request.getFirstSequence();
        return producerName.isEmpty() ? checkUnnamed(first) : checkSequences(first, count);
    }

    private static Failure checkUnnamed(long sequence) {
        return sequence == 0 ? null : invalid("sequence " + sequence + " on a stream without a producer_name");
    }

    private Failure checkSequences(long first, int count) {
        Failure breach = checkSequence(first);
        return breach != null || count == 1 ? breach : checkSequence(first + count - 1);
    }

    private Failure checkSequence(long sequence) {
        if (sequence < 1 || sequence > NamedProducerId.SEQUENCE_MAX) {
            return invalid("sequence " + sequence + " is not in 1.." + NamedProducerId.SEQUENCE_MAX);
        }
        if (sequence <= lastSequence) {
            return new Failure(
                            ErrorCode.OUT_OF_ORDER_SEQUENCE,
                            "sequence " + sequence + " after " + lastSequence + "; sequences of a stream have to rise")
                    .withDetail("sequence", sequence)
                    .withDetail("last_sequence", lastSequence);
        }
        lastSequence = sequence;
        return null;
    }

    private static Failure invalid(String message) {
        return new Failure(ErrorCode.INVALID_REQUEST, message);
    }
}
