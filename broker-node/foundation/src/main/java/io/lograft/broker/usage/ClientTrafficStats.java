package io.lograft.broker.usage;

import io.lograft.wire.ClientWeight;

/** A client's requests, bytes and throttle time at one broker, as totals or as rates per second. */
public record ClientTrafficStats(double requests, double receivedBytes, double sentBytes, double throttledMs) {
    static final ClientTrafficStats NONE = new ClientTrafficStats(0, 0, 0, 0);

    /** The time constant of the moving average, as for topics: a rate reflects 63 % of a change after this time. */
    private static final double DECAY_TIME_MS = 15_000;

    ClientTrafficStats plus(ClientTrafficStats other) {
        return new ClientTrafficStats(
                requests + other.requests,
                receivedBytes + other.receivedBytes,
                sentBytes + other.sentBytes,
                throttledMs + other.throttledMs);
    }

    /** Returns these rates, updated with the amounts counted in the elapsed time. */
    ClientTrafficStats after(ClientTrafficStats counted, long passedMs) {
        double kept = Math.exp(-passedMs / DECAY_TIME_MS);
        return times(kept).plus(counted.times((1 - kept) * 1_000 / Math.max(1, passedMs)));
    }

    private ClientTrafficStats times(double factor) {
        return new ClientTrafficStats(
                requests * factor, receivedBytes * factor, sentBytes * factor, throttledMs * factor);
    }

    double weight() {
        return ClientWeight.of(requests, receivedBytes + sentBytes);
    }
}
