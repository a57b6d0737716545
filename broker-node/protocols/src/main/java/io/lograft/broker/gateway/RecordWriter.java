package io.lograft.broker.gateway;

import io.lograft.client.ProducerRecord;
import io.lograft.model.Failure;

/** Takes the records of one stream, with acks=all. Used by one thread; the answers come on any. */
interface RecordWriter extends AutoCloseable {

    /** Receives the outcome of a record, once. Must not block. */
    interface Answer {
        void written(RecordGateway.Written written);

        void failed(Failure failure);
    }

    /**
     * Takes a record; waits while too much is under way. Records of one partition are written in the order in which
     * they were given.
     *
     * @param sequence of a named producer; without a name it says nothing
     */
    void write(ProducerRecord record, long sequence, Answer answer) throws InterruptedException;

    /** For how many partitions this writer keeps state of its own. */
    default int partitionCount() {
        return 0;
    }

    /** Gives up the unanswered records, if the writer is of a named producer. */
    @Override
    void close();
}
