package io.lograft.client.queue;

import io.lograft.client.LograftException;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;

/**
 * A text token that identifies a worker's lease on a queue record. With it, any client can acknowledge, retry, reject
 * or release the record.
 */
record QueueLeaseReceipt(String member, TopicPartition partition, long offset, long retentionMs) {
    private static final int FIELD_COUNT = 5;

    String text() {
        return member + ":" + partition.topic() + ":" + partition.partition() + ":" + offset + ":" + retentionMs;
    }

    static QueueLeaseReceipt parse(String text) {
        String[] fields = text.split(":", FIELD_COUNT + 1);
        try {
            if (fields.length == FIELD_COUNT) {
                return new QueueLeaseReceipt(
                        fields[0],
                        new TopicPartition(fields[1], Integer.parseInt(fields[2])),
                        Long.parseLong(fields[3]),
                        Long.parseLong(fields[4]));
            }
        } catch (IllegalArgumentException e) {
            throw new LograftException(ErrorCode.INVALID_REQUEST, "the receipt is not one of a delivery", e);
        }
        throw new LograftException(ErrorCode.INVALID_REQUEST, "the receipt is not one of a delivery");
    }
}
