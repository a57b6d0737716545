package io.lograft.broker.queue.runtime;

import io.lograft.broker.queue.DeadLetter;
import io.lograft.broker.queue.LetterHeaders;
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
 * Builds the batches of dead letters for one partition of a queue. A letter has its record's key, value and headers, and
 * then the {@link LetterHeaders}.
 *
 * @param producerId the same for all leaders, and another after a reset
 */
record DeadLetterBatch(String queue, TopicPartition source, TopicId topicId, long producerId) {
    /** How much of a record goes into its letter. */
    enum Content {
        WHOLE,
        NOT_WANTED
    }

    /** No user is named so, and so no client can use up the sequences. */
    static DeadLetterBatch of(String queue, TopicPartition source, PartitionId id, long incarnation) {
        long name = NamedProducerId.of(queue + ":" + id + ":" + incarnation);
        return new DeadLetterBatch(queue, source, id.topic(), NamedProducerId.ofUser("\0queue", name));
    }

    byte[] build(List<DeadLetter> letters, Content content, Compression compression, long wallMs) {
        BatchBuilder batch = new BatchBuilder(BatchBuilder.RECORD_BYTES_MAX);
        for (DeadLetter letter : letters) {
            Optional<DecodedRecord> record = letter.content().filter(any -> content == Content.WHOLE);
            batch.append(
                    wallMs,
                    record.map(DecodedRecord::key).orElse(null),
                    record.map(DecodedRecord::value).orElse(null),
                    LetterHeaders.of(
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
