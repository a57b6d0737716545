package io.lograft.client.transport.queue;

import io.lograft.client.core.queue.QueueLeaseTerms;
import io.lograft.client.core.queue.QueueWorkerLease;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import io.lograft.record.BatchHeader;
import io.lograft.record.DecodedRecord;
import java.util.concurrent.CompletableFuture;

/**
 * A record that a queue worker in the SDK has acquired for a limited time (leased). It holds the record's content, and
 * futures that complete when the broker has stored the outcome of processing or renewed the lease.
 */
public final class LeasedRecord extends QueueWorkerLease {
    final CompletableFuture<Void> ended = new CompletableFuture<>();
    final Source source;
    private final DecodedRecord content;
    private final int attempt;

    /** Guarded by the runtime's lock. Null unless the application waits for a renewal. */
    CompletableFuture<Void> renewed;

    /** The batch that records came in, which stays in memory until the last of them has ended. */
    static final class Source {
        final TopicPartition partition;
        final PartitionId id;
        final QueueLeaseTerms terms;
        final BatchHeader header;
        final long takenBytes;

        /** Owned by: client loop. */
        int unendedCount;

        Source(TopicPartition partition, PartitionId id, QueueLeaseTerms terms, BatchHeader header, long takenBytes) {
            this.partition = partition;
            this.id = id;
            this.terms = terms;
            this.header = header;
            this.takenBytes = takenBytes;
        }
    }

    LeasedRecord(Source source, DecodedRecord content, int attempt, boolean isOrdered) {
        super(
                source.id,
                content.offset(),
                isOrdered ? content.keyBuffer() : null,
                Math.max(0, content.valueSizeBytes()),
                source.terms);
        this.source = source;
        this.content = content;
        this.attempt = attempt;
        source.unendedCount++;
    }

    /** Creates the lease of an unreadable record, which will be released. */
    LeasedRecord(Source source, long offset) {
        super(source.id, offset, null, 0, source.terms);
        this.source = source;
        this.content = null;
        this.attempt = 0;
        source.unendedCount++;
    }

    public TopicPartition topicPartition() {
        return source.partition;
    }

    public BatchHeader batch() {
        return source.header;
    }

    public DecodedRecord content() {
        return content;
    }

    public int attempt() {
        return attempt;
    }

    /** Completes when its settlement is stored, and fails if the lease is lost. */
    public CompletableFuture<Void> ended() {
        return ended;
    }
}
