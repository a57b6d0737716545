package io.lograft.broker.queue.runtime;

import io.lograft.broker.queue.DeadLetter;
import io.lograft.broker.queue.DeadLetterHeaders;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import io.lograft.record.DecodedRecord;
import io.lograft.record.NamedProducerId;
import java.util.List;
import java.util.Optional;

/**
 * Builds the batches that one queue partition writes to its dead-letter topic. A dead letter has the original key,
 * value and headers, followed by the {@link DeadLetterHeaders}.
 *
 * @param producerId the producer id in the batches. It stays the same across leader changes, and changes when the queue
 *     is reset
 */
record DeadLetterBatchBuilder(String queue, TopicPartition source, TopicId topicId, long producerId) {
    /** How much of the original record goes into its dead letter. */
    enum Content {
        WHOLE,
        NOT_WANTED
    }

    /** Derives the producer id under a name that no user has, so no client can use up its sequences. */
    static DeadLetterBatchBuilder of(String queue, TopicPartition source, PartitionId id, long incarnation) {
        long name = NamedProducerId.of(queue + ":" + id + ":" + incarnation);
        return new DeadLetterBatchBuilder(queue, source, id.topic(), NamedProducerId.ofUser("\0queue", name));
    }

    byte[] build(List<DeadLetter> letters, Content content, Compression compression, long wallMs) {
        BatchBuilder batch = new BatchBuilder(BatchBuilder.RECORD_BYTES_MAX);
        for (DeadLetter letter : letters) {
            Optional<DecodedRecord> record = letter.content().filter(any -> content == Content.WHOLE);
            batch.append(
                    wallMs,
                    record.map(DecodedRecord::key).orElse(null),
                    record.map(DecodedRecord::value).orElse(null),
                    DeadLetterHeaders.of(
                            queue,
                            source,
                            topicId,
                            letter,
                            record.map(DecodedRecord::headers).orElse(List.of())));
        }
        long sequence = letters.getFirst().sequence();
        return batch.build(BatchOptions.idempotent(
                compression, producerId, NamedProducerId.epochOf(sequence), NamedProducerId.baseSequenceOf(sequence)));
    }
}
