package io.lograft.broker.schema.records;

import io.lograft.broker.decode.KeyOrValue;
import io.lograft.broker.schema.format.SchemaEnvelope;
import io.lograft.client.LograftException;
import io.lograft.model.TopicPartition;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Scans the records of the cluster's topics, including those in remote storage, for the schema ids that they use. The
 * methods block, and throw {@link LograftException}.
 */
public interface TopicSchemaIdScanner {
    /**
     * The offsets of a partition.
     *
     * @param history changes when an offset may have got another record, as after an unclean election
     */
    record PartitionRange(
            TopicPartition partition, Object history, long startOffset, long endOffset, boolean isCompacted) {
        /** The end of a partition whose leader does not answer. */
        public static final long UNKNOWN = Long.MAX_VALUE;
    }

    /** Takes the records that are read. */
    interface Sink {
        void record(TopicPartition partition, long offset, KeyOrValue part, SchemaEnvelope envelope);

        /** All records below this offset were passed. */
        void reached(TopicPartition partition, long offset);
    }

    /** The partitions of those topics, but of no internal one. */
    List<PartitionRange> extents(Predicate<String> topics);

    /** The deleted topics that can still be restored, and cannot be read. */
    Set<String> restorableTopics();

    /** Reads from the start of each extent, until all have reached their end or {@code shouldContinue} is false. */
    void read(List<PartitionRange> extents, Sink sink, BooleanSupplier shouldContinue);
}
