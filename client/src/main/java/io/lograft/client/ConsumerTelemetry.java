package io.lograft.client;

import io.lograft.client.transport.ClientTracer;
import io.lograft.client.transport.Session;
import java.util.List;

/**
 * Reports a consumer's work to the connection's observers and its tracer. Owned by: the consumer's thread, except for
 * {@link #groupName} and {@link #observedLag}.
 */
final class ConsumerTelemetry {
    private final Session session;
    private final AssignedPartitions assigned;
    /** Empty without a group. */
    private final String groupName;

    /**
     * The lag of all partitions after the last poll, for the thread that reads metrics; kept only while there are
     * observers.
     */
    private volatile long observedLag;

    ConsumerTelemetry(Session session, AssignedPartitions assigned, String groupName) {
        this.session = session;
        this.assigned = assigned;
        this.groupName = groupName;
    }

    void polled(int recordCount, long sizeBytes, long startNs) {
        if (session.observers().isEmpty()) {
            return;
        }
        long durationNs = System.nanoTime() - startNs;
        // When records are polled one by one, the lag is summed only once for each chunk.
        if (recordCount != 1 || sizeBytes > 0 || observedLag <= 1) {
            observedLag = assigned.byName().values().stream()
                    .mapToLong(partition -> partition.lag().orElse(0))
                    .sum();
        } else {
            long before = observedLag;
            observedLag = before - 1;
        }
        session.observers().notifyEach(observer -> observer.polled(groupName, recordCount, sizeBytes, durationNs));
    }

    void pollFailed(LograftException failure) {
        session.observers().notifyEach(observer -> observer.pollFailed(groupName, failure.code()));
    }

    /** Starts the span of a record's handler, or returns null if the connection is not traced. */
    ClientTracer.ProcessSpan startProcessSpan(ConsumerRecord record) {
        ClientTracer tracer = session.tracer();
        return tracer == null ? null : tracer.startProcess(record.received(groupName));
    }

    /** Starts the span of a list's handler, or returns null if the connection is not traced. */
    ClientTracer.ProcessSpan startBatchSpan(List<ConsumerRecord> records) {
        ClientTracer tracer = session.tracer();
        return tracer == null
                ? null
                : tracer.startProcessBatch(records.stream()
                        .map(record -> record.received(groupName))
                        .toList());
    }

    String groupName() {
        return groupName;
    }

    long observedLag() {
        return observedLag;
    }
}
