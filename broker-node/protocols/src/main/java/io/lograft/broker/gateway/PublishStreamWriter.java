package io.lograft.broker.gateway;

import io.lograft.client.ProducerRecord;
import io.lograft.model.Failure;

/**
 * Writes the records of one client's Publish stream to their partitions, with acks=all. It runs in the broker, for the
 * simple API. Only one thread may call it, but results arrive on any thread.
 */
interface PublishStreamWriter extends AutoCloseable {

    /** Receives the outcome of a record, once. Must not block. */
    interface ResultCallback {
        void written(SimpleApiBackend.Written written);

        void failed(Failure failure);
    }

    /**
     * Sends a record, and blocks while too much is in flight. The records of a partition are written in the order
     * given.
     *
     * @param sequence the sequence number of a named producer; ignored otherwise
     */
    void write(ProducerRecord record, long sequence, ResultCallback onResult) throws InterruptedException;

    /** Returns the number of partitions for which this writer holds state. */
    default int partitionCount() {
        return 0;
    }

    /** Gives up the unanswered records, if the writer is of a named producer. */
    @Override
    void close();
}
