package io.lograft.client.transport;

import io.lograft.model.ErrorCode;
import java.util.concurrent.atomic.LongAdder;

/** Counts a producer's sent, acknowledged and failed records. Thread-safe. */
public final class ProducerRecordCounters {
    private final LongAdder sent = new LongAdder();
    private final LongAdder acknowledged = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private final ClientMetricsObservers observers;

    public ProducerRecordCounters(ClientMetricsObservers observers) {
        this.observers = observers;
    }

    public void addSent() {
        sent.increment();
    }

    public void addAcknowledged() {
        acknowledged.increment();
    }

    public void addFailed(ErrorCode code) {
        failed.increment();
        observers.notifyEach(observer -> observer.recordFailed(code));
    }

    public long sent() {
        return sent.sum();
    }

    public long acknowledged() {
        return acknowledged.sum();
    }

    public long failed() {
        return failed.sum();
    }
}
