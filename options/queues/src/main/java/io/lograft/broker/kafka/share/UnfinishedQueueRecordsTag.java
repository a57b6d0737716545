package io.lograft.broker.kafka.share;

import io.lograft.broker.queue.UnfinishedQueueRecords;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * The tagged field in which a Lograft source tells a mirror which records of a queue are unfinished. Kafka's protocol has
 * only a start offset. Other clients skip the field, as they do any tag that they do not know.
 */
public final class UnfinishedQueueRecordsTag {
    /** Kafka numbers its tags from 0. */
    private static final int TAG = 19_527;

    private UnfinishedQueueRecordsTag() {}

    public static void add(DescribeShareGroupOffsetsResponsePartition partition, UnfinishedQueueRecords unfinished) {
        if (unfinished.hasFinishedRecords()) {
            partition.unknownTaggedFields().add(new RawTaggedField(TAG, unfinished.encode()));
        }
    }

    /** Without a field that can be read, every record from the start offset on counts as unfinished. */
    public static UnfinishedQueueRecords read(DescribeShareGroupOffsetsResponsePartition partition) {
        byte[] field = partition.unknownTaggedFields().stream()
                .filter(tagged -> tagged.tag() == TAG)
                .map(RawTaggedField::data)
                .findFirst()
                .orElse(new byte[0]);
        try {
            return UnfinishedQueueRecords.decode(partition.startOffset(), field);
        } catch (IllegalArgumentException ofAnotherProduct) {
            return UnfinishedQueueRecords.allFrom(partition.startOffset());
        }
    }
}
