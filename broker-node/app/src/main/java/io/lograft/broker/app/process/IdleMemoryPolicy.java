package io.lograft.broker.app.process;

/**
 * Decides when a broker collects its garbage in order to return memory to the operating system. The JVM shrinks its
 * heap only in a collection of the old generation, and an idle broker would not cause one for days.
 *
 * <p>A release is due once the memory has grown and the traffic has ended. So an idle broker does not collect again.
 */
final class IdleMemoryPolicy {
    /** Producers that pause for a shorter time would have to wait for the kernel to map the memory again. */
    static final long IDLE_MS = 20_000;

    /** A smaller gain is not worth a collection. The start of a broker grows its heap by less. */
    static final long GROWTH_BYTES_MIN = 128L << 20;

    /** The collection stops all threads, so there must be hardly any records in {@link #IDLE_MS}. */
    static final long TRAFFIC_BYTES_MAX = 256L << 10;

    /** The pause grows with the live objects, so there must be few. */
    static final long CLIENT_BYTES_MAX = 64L << 20;

    /**
     * One reading of a broker.
     *
     * @param trafficBytes the bytes of all records that it has appended or sent since its start
     * @param heldBytes the committed heap and the read cache
     * @param clientBytes the heap that the state and the requests of clients take
     */
    record Usage(long trafficBytes, long heldBytes, long clientBytes) {}

    private long idleSinceMs;
    private long trafficBytesBeforeIdle;

    /** The least that the broker has held since its last release. */
    private long heldBytesMin;

    IdleMemoryPolicy(long nowMs, Usage atStart) {
        released(nowMs, atStart);
    }

    /** Takes a reading, and returns whether to release memory now. The caller then reports {@link #released}. */
    boolean tick(long nowMs, Usage usage) {
        heldBytesMin = Math.min(heldBytesMin, usage.heldBytes());
        if (usage.trafficBytes() - trafficBytesBeforeIdle > TRAFFIC_BYTES_MAX) {
            beginIdleTime(nowMs, usage);
        }
        if (nowMs - idleSinceMs < IDLE_MS) {
            return false;
        }
        beginIdleTime(nowMs, usage);
        return usage.heldBytes() - heldBytesMin >= GROWTH_BYTES_MIN && usage.clientBytes() <= CLIENT_BYTES_MAX;
    }

    /** Takes the reading after a release, from which the memory must grow before the next one. */
    void released(long nowMs, Usage usage) {
        heldBytesMin = usage.heldBytes();
        beginIdleTime(nowMs, usage);
    }

    private void beginIdleTime(long nowMs, Usage usage) {
        idleSinceMs = nowMs;
        trafficBytesBeforeIdle = usage.trafficBytes();
    }
}
