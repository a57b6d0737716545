package io.lograft.broker.usage;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the requests, bytes and throttle time of one client on one connection to this broker. Any thread may update
 * the counters, and the {@link ClientUsageTracker} samples them.
 */
public final class ClientConnectionUsageMeter {
    /** A meter that is never reported, for brokers and for requests that are counted elsewhere. */
    public static final ClientConnectionUsageMeter UNCOUNTED =
            new ClientConnectionUsageMeter(new ClientUsageKey("", "", "", ""), 0, ClientSoftware.UNKNOWN, 0);

    private final ClientUsageKey key;
    private final int port;
    private final ClientSoftware software;
    private final long sinceMs;
    private final AtomicLong requests = new AtomicLong();
    private final AtomicLong receivedBytes = new AtomicLong();
    private final AtomicLong sentBytes = new AtomicLong();
    private final AtomicLong throttledMs = new AtomicLong();
    private volatile boolean isClosed;

    /** Guarded by the {@link ClientUsageTracker}. */
    private ClientTrafficStats rates = ClientTrafficStats.NONE;

    ClientConnectionUsageMeter(ClientUsageKey key, int port, ClientSoftware software, long sinceMs) {
        this.key = key;
        this.port = port;
        this.software = software;
        this.sinceMs = sinceMs;
    }

    public ClientSoftware software() {
        return software;
    }

    /** Counts one request. */
    public void received(int bytes) {
        requests.incrementAndGet();
        receivedBytes.addAndGet(bytes);
    }

    public void sent(int bytes) {
        sentBytes.addAndGet(bytes);
    }

    public void throttled(long ms) {
        throttledMs.addAndGet(ms);
    }

    void close() {
        isClosed = true;
    }

    boolean isClosed() {
        return isClosed;
    }

    /**
     * Returns whether this meter counts a direct client connection, rather than calls that another broker makes on the
     * client's behalf.
     */
    boolean isConnection() {
        return port != 0;
    }

    ClientUsageKey key() {
        return key;
    }

    /** Returns the counts since the last call, and updates the rates. */
    ClientTrafficStats sample(long passedMs) {
        ClientTrafficStats counted =
                new ClientTrafficStats(take(requests), take(receivedBytes), take(sentBytes), take(throttledMs));
        rates = rates.after(counted, passedMs);
        return counted;
    }

    private static double take(AtomicLong counter) {
        return (double) counter.getAndSet(0);
    }

    ClientUsageTracker.Connection describe() {
        return new ClientUsageTracker.Connection(key, software, port, sinceMs, rates);
    }
}
