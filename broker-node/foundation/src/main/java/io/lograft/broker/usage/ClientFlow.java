package io.lograft.broker.usage;

import io.lograft.wire.ClientWeight;

/** What a client has asked of a broker: amounts, or amounts per second. */
public record ClientFlow(double requests, double receivedBytes, double sentBytes, double throttledMs) {
    static final ClientFlow NONE = new ClientFlow(0, 0, 0, 0);

    /** A rate has covered 63 % of a change after this time, like the rates of topics. */
    private static final double MEMORY_MS = 15_000;

    ClientFlow plus(ClientFlow other) {
        return new ClientFlow(
                requests + other.requests,
                receivedBytes + other.receivedBytes,
                sentBytes + other.sentBytes,
                throttledMs + other.throttledMs);
    }

    /** These rates, after so much was counted in so much time. */
    ClientFlow after(ClientFlow counted, long passedMs) {
        double kept = Math.exp(-passedMs / MEMORY_MS);
        return times(kept).plus(counted.times((1 - kept) * 1_000 / Math.max(1, passedMs)));
    }

    private ClientFlow times(double factor) {
        return new ClientFlow(requests * factor, receivedBytes * factor, sentBytes * factor, throttledMs * factor);
    }

    double weight() {
        return ClientWeight.of(requests, receivedBytes + sentBytes);
    }
}
