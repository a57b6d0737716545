package io.lograft.broker.gateway;

import io.lograft.broker.access.RenewableCaller;
import io.lograft.broker.budget.Tenant;
import io.lograft.client.LograftException;
import io.lograft.client.ProducerRecord;
import io.lograft.model.Isolation;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.LogRecord;
import io.lograft.proto.v1.SubscribeRequest;
import io.lograft.proto.v1.TransactRequest;
import io.lograft.proto.v1.TransactResponse;
import java.util.List;
import java.util.Optional;

/**
 * Produces and consumes records on behalf of clients of the simple API. The partitions may be led by any broker. All
 * methods block, and throw {@link LograftException} on failure. Thread-safe.
 */
interface SimpleApiBackend extends AutoCloseable {

    /**
     * Where a record was written.
     *
     * @param offset -1 where it is not known any more
     * @param isDuplicate it was not written now, because its producer had already passed its sequence
     */
    record Written(int partition, long offset, long timestampMs, boolean isDuplicate) {
        /** See {@link io.lograft.client.RecordMetadata#isUnverified}. */
        boolean isUnverified() {
            return isDuplicate && offset < 0;
        }
    }

    /**
     * The result of a read.
     *
     * @param records in offset order, at least one where there is one
     * @param nextOffset where to continue if there are no records; otherwise 0
     */
    record Read(List<LogRecord> records, long highWatermark, long logStart, long nextOffset) {}

    /**
     * How much to read.
     *
     * @param sizeBytesMax of the records together; the first one may be larger
     * @param waitMsMax how long to wait for the first record
     */
    record Limits(int recordsMax, int sizeBytesMax, long waitMsMax, Isolation isolation) {}

    /** Writes a record with acks=all. */
    Written write(ProducerRecord record);

    /** Writes the records and commits the offsets of a checked request, all or nothing. */
    TransactResponse transact(TransactRequest request);

    /**
     * Opens a writer for one stream. A non-empty name makes it a named producer, whose sequences are scoped to the
     * user.
     */
    PublishStreamWriter writer(String producerName, Optional<RenewableCaller> user, Tenant tenant);

    /** The last sequence of a producer name in each partition of a topic, 0 for none. */
    List<Long> lastSequences(String producerName, String topic, Optional<RenewableCaller> user);

    /** Opens a reader for one stream, whose first message has been validated. */
    SubscribeStreamReader reader(
            SubscribeRequest.Start start,
            SimpleApiMemberIdentity client,
            EmbeddedConsumerMemoryBudget.ConsumerMemory memory);

    /** Reads committed records from an offset on. */
    Read read(TopicPartition partition, long offset, Limits limits, EmbeddedConsumerMemoryBudget.ConsumerMemory memory);

    /** Makes blocked calls fail or return soon. */
    @Override
    void close();
}
