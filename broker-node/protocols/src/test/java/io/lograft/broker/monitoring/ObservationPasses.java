package io.lograft.broker.monitoring;

import io.lograft.model.BrokerId;
import java.util.List;

/** Asks a source of observations as a broker does, with a pass every five seconds. */
public final class ObservationPasses {
    private long nowMs;
    private HealthObservations last = new HealthObservations(new BrokerId(1), 0);

    /** Returns the kind, the subject and the seconds of each observation. */
    public List<String> next(BrokerHealthObserver.Source source) {
        nowMs += 5_000;
        last = last.next(nowMs);
        source.observe(last);
        return last.longest().stream()
                .map(one -> one.getKind() + " " + one.getSubject() + " " + one.getDurationMs() / 1_000)
                .toList();
    }

    long nowMs() {
        return nowMs;
    }
}
