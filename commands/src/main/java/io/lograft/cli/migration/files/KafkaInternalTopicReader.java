package io.lograft.cli.migration.files;

import io.lograft.record.DecodedRecord;
import io.lograft.record.RecordBatch;
import io.lograft.record.RecordCursor;
import java.io.IOException;
import java.util.Set;
import java.util.function.Consumer;

/** Reads the records of a Kafka internal topic from its files, skipping control batches and aborted transactions. */
final class KafkaInternalTopicReader {
    private KafkaInternalTopicReader() {}

    /**
     * Passes all committed records of a replica to the reader. At damage, it throws
     * {@link DamagedImportSegmentException} after the preceding records.
     */
    static void of(KafkaReplicaFiles copy, Set<Long> committing, Consumer<DecodedRecord> reader) throws IOException {
        ImportedTransactionTracker outcomes =
                ImportedReplicaSummary.of(copy, committing).transactions();
        try (KafkaReplicaBatchReader batches = KafkaReplicaBatchReader.of(copy, copy.logStart())) {
            read(batches, outcomes, reader);
        }
    }

    /** Passes the committed records of the remaining batches to the reader. */
    static void read(
            KafkaReplicaBatchReader batches, ImportedTransactionTracker outcomes, Consumer<DecodedRecord> reader)
            throws IOException {
        for (RecordBatch batch = batches.next(); batch != null; batch = batches.next()) {
            boolean isValid = !batch.header().isControl()
                    && !(batch.header().isTransactional()
                            && outcomes.isAborted(batch.header().producerId(), batch.baseOffset()));
            RecordCursor records = batch.records();
            while (isValid && records.advance()) {
                reader.accept(records.record());
            }
            if (records.fault().isPresent()) {
                throw new IOException("records at offset " + batch.baseOffset() + " cannot be read: "
                        + records.fault().get().message());
            }
        }
    }
}
