package io.lograft.client.transport;

import io.lograft.model.TopicPartition;
import io.lograft.record.RecordHeader;
import java.util.List;

/**
 * Starts the spans of an SDK connection's sends and handlers. It keeps the library for traces out of all other classes,
 * so that they load without it. No method throws for a failure of that library, because traces must not stop records.
 * Thread-safe.
 */
public interface ClientTracer {
    /** Starts the span of a send, on the thread that sends. */
    SendSpan startSend(String topic, List<RecordHeader> headers);

    /** Starts the span of a handler, and makes it the current one of this thread until it is closed. */
    ProcessSpan startProcess(Received record);

    /** Works like {@link #startProcess} for a handler that gets a list, which is not empty. */
    ProcessSpan startProcessBatch(List<Received> records);

    /**
     * A record that a handler is about to get.
     *
     * @param group the consumer's group or the queue, or "" if there is none
     * @param attempt the delivery count in a queue, or {@link #NO_ATTEMPT}
     */
    record Received(TopicPartition partition, long offset, List<RecordHeader> headers, String group, int attempt) {
        public static final int NO_ATTEMPT = 0;
    }

    /** The span of one send. The record's result ends it, on any thread. */
    interface SendSpan {
        /** Returns the record's headers with the span's context. */
        List<RecordHeader> headers();

        /** Ends the span of a written record. An unknown offset is -1. */
        void written(int partition, long offset);

        void failed(String type, String message);

        /** Runs the application's callbacks in the context that its thread had when it sent the record. */
        void runAsSender(Runnable callbacks);
    }

    /** The span of one call of a handler. Owned by: the handler's thread. */
    interface ProcessSpan extends AutoCloseable {
        /** Marks the span as failed, for a handler that has not thrown. */
        void failed(String type, String message);

        void threw(Throwable failure);

        @Override
        void close();

        /** Runs the handler, records what it throws, and ends the span. */
        default <E extends Exception> void run(HandlerCall<E> handler) throws E {
            try {
                handler.run();
            } catch (Throwable e) {
                threw(e);
                throw e;
            } finally {
                close();
            }
        }
    }

    /** A call of the application's handler. */
    interface HandlerCall<E extends Exception> {
        void run() throws E;
    }
}
