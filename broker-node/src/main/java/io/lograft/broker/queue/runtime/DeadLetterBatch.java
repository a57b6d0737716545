package io.lograft.broker.queue.runtime;

import io.lograft.broker.queue.DeadLetter;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import io.lograft.record.DecodedRecord;
import io.lograft.record.NamedProducerId;
import io.lograft.record.RecordHeader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Builds the batches of dead letters for one partition of a queue. A letter has its record's key, value and headers, and
 * then Kafka's six headers, which replace those of an earlier death.
 *
 * @param producerId the same for all leaders, and another after a reset
 */
record DeadLetterBatch(String queue, TopicPartition source, long producerId) {
    private static final String PREFIX = "__dlq.errors.";

    /** How much of a record goes into its letter. */
    enum Content {
        WHOLE(""),
        WITHOUT_VALUE(" (the value is left out: it is too large for the dead-letter topic)"),
        NOTHING_FITS(" (key, value and headers are left out: they are too large for the dead-letter topic)"),
        NOT_WANTED("");

        private final String remark;

        Content(String remark) {
            this.remark = remark;
        }
    }

    /** No user is named so, and so no client can use up the sequences. */
    static DeadLetterBatch of(String queue, TopicPartition source, PartitionId id, long incarnation) {
        long name = NamedProducerId.of(queue + ":" + id + ":" + incarnation);
        return new DeadLetterBatch(queue, source, NamedProducerId.ofUser("\0queue", name));
    }

    byte[] build(List<DeadLetter> letters, Content content, long wallMs) {
        BatchBuilder batch = new BatchBuilder(BatchBuilder.RECORD_BYTES_MAX);
        for (DeadLetter letter : letters) {
            Optional<DecodedRecord> record =
                    letter.content().filter(any -> content == Content.WHOLE || content == Content.WITHOUT_VALUE);
            List<RecordHeader> headers =
                    new ArrayList<>(record.map(DecodedRecord::headers).orElse(List.of()));
            headers.removeIf(header -> header.key().startsWith(PREFIX));
            headers.add(header("topic", source.topic()));
            headers.add(header("partition", source.partition()));
            headers.add(header("offset", letter.offset()));
            headers.add(header("group", queue));
            headers.add(header("delivery.count", letter.attempts()));
            headers.add(header("message", letter.reason() + content.remark));
            byte[] value =
                    content == Content.WHOLE ? record.map(DecodedRecord::value).orElse(null) : null;
            batch.append(wallMs, record.map(DecodedRecord::key).orElse(null), value, headers);
        }
        long sequence = letters.getFirst().sequence();
        return batch.build(BatchOptions.idempotent(
                Compression.NONE,
                producerId,
                NamedProducerId.epochOf(sequence),
                NamedProducerId.baseSequenceOf(sequence)));
    }

    private static RecordHeader header(String name, Object value) {
        return new RecordHeader(PREFIX + name, value.toString().getBytes(StandardCharsets.UTF_8));
    }
}
