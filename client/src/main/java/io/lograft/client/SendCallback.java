package io.lograft.client;

/**
 * Receives the acknowledgement or the failure of a produced record, exactly once.
 *
 * <pre>{@code
 * producer.send(record, (written, failure) -> {
 *     if (failure != null) {
 *         log.warn("not written: {}", failure.getMessage());
 *     }
 * });
 * }</pre>
 *
 * <p>Called on the client's network thread: it must be quick and must not block, not even for another record.
 */
@FunctionalInterface
public interface SendCallback {

    /** Gets either the acknowledgement or the failure; the other is null. */
    void onCompletion(RecordMetadata written, LograftException failure);
}
