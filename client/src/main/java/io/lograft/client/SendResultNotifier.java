package io.lograft.client;

import io.lograft.client.core.produce.ProducedRecordCallback;
import io.lograft.client.core.produce.ProducerBatchAck;
import io.lograft.client.transport.HandlerSendTracker;
import io.lograft.client.transport.ProducerRecordCounters;
import io.lograft.model.Failure;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers the result of one {@code Producer.send} to the application, through a future or a callback, and counts the
 * record as acknowledged or failed. Before the record is sent, the sending thread must supply the counters to update,
 * and the record's timestamp for the result.
 */
interface SendResultNotifier extends ProducedRecordCallback {

    void countedBy(ProducerRecordCounters counts);

    void sentAt(long timestampMs);

    /** Delivers the result as a future. This is the only allocation for a record besides its bytes. */
    final class Future extends CompletableFuture<RecordMetadata> implements SendResultNotifier {
        private ProducerRecordCounters counts;
        private long timestampMs;

        @Override
        public void countedBy(ProducerRecordCounters by) {
            counts = by;
        }

        @Override
        public void sentAt(long timeMs) {
            timestampMs = timeMs;
        }

        @Override
        public void acknowledged(ProducerBatchAck ack, int index) {
            counts.addAcknowledged();
            complete(new RecordMetadata(ack, index, timestampMs));
        }

        @Override
        public void failed(Failure failure) {
            counts.addFailed(failure.code());
            completeExceptionally(new LograftException(failure));
        }
    }

    /** Delivers the result to the application's callback. */
    final class Callback implements SendResultNotifier {
        private static final Logger LOG = LoggerFactory.getLogger(Producer.class);

        private final SendCallback callback;
        /** Completes when the callback has run; null outside a handler. */
        private final CompletableFuture<Void> called =
                HandlerSendTracker.isTracking() ? new CompletableFuture<>() : null;

        private ProducerRecordCounters counts;
        private long timestampMs;

        Callback(SendCallback callback) {
            this.callback = callback;
        }

        /** Makes the handler that has sent the record wait for the callback. A failure is the callback's to handle. */
        void trackInHandler(Producer producer) {
            if (called != null) {
                var _ = producer.trackInHandler(called);
            }
        }

        @Override
        public void countedBy(ProducerRecordCounters by) {
            counts = by;
        }

        @Override
        public void sentAt(long timeMs) {
            timestampMs = timeMs;
        }

        @Override
        public void acknowledged(ProducerBatchAck ack, int index) {
            counts.addAcknowledged();
            call(new RecordMetadata(ack, index, timestampMs), null);
        }

        @Override
        public void failed(Failure failure) {
            counts.addFailed(failure.code());
            call(null, new LograftException(failure));
        }

        private void call(RecordMetadata written, LograftException failure) {
            try {
                callback.onCompletion(written, failure);
            } catch (Throwable e) {
                // The other records of the batch need their outcomes, also after a failed assertion, or a checked
                // exception of a callback in Kotlin.
                LOG.error("a send callback threw", e);
                if (called != null && failure != null) {
                    called.completeExceptionally(failure);
                }
            }
            if (called != null) {
                called.complete(null);
            }
        }
    }
}
