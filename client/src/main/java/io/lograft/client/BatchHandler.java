package io.lograft.client;

import java.util.List;

/**
 * Handles a list of records for {@link Consumer#processBatches}. It runs on the thread that has called that method.
 *
 * <pre>{@code
 * consumer.processBatches(500, records -> saveAll(records));
 * }</pre>
 */
@FunctionalInterface
public interface BatchHandler {
    /**
     * Handles the records, of which there is at least one. The handler may keep or change the list. A return lets the
     * consumer commit all of them, once the handler's sends with the SDK's producers have succeeded. An exception ends
     * {@link Consumer#processBatches}, and all of them are delivered again.
     */
    void handle(List<ConsumerRecord> records) throws Exception;
}
