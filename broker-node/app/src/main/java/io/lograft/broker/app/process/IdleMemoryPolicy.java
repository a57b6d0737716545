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

    /** How the JVM carries out a collection that the broker asks for. */
    enum Collector {
        /** All threads stop for a time that grows with the live objects. So there must be few, and hardly a client. */
        STOP_THE_WORLD(256L << 10, 64L << 20),

        /** The pauses are short whatever the heap holds, so light traffic may continue. */
        CONCURRENT(20L << 20, Long.MAX_VALUE);

        /** The bytes of records in {@link #IDLE_MS} up to which a broker counts as idle. */
        final long trafficBytesMax;

        final long clientBytesMax;

        Collector(long trafficBytesMax, long clientBytesMax) {
            this.trafficBytesMax = trafficBytesMax;
            this.clientBytesMax = clientBytesMax;
        }
    }

    /**
     * One reading of a broker.
     *
     * @param trafficBytes the bytes of all records that it has appended or sent since its start
     * @param heldBytes the committed heap and the read cache
     * @param clientBytes the heap that the state and the requests of clients take
     */
    record Usage(long trafficBytes, long heldBytes, long clientBytes) {}

    private final Collector collector;
    private long idleSinceMs;
    private long trafficBytesBeforeIdle;

    /** The least that the broker has held since its last release. */
    private long heldBytesMin;

    IdleMemoryPolicy(Collector collector, long nowMs, Usage atStart) {
        this.collector = collector;
        released(nowMs, atStart);
    }

    /** Takes a reading, and returns whether to release memory now. The caller then reports {@link #released}. */
    boolean tick(long nowMs, Usage usage) {
        heldBytesMin = Math.min(heldBytesMin, usage.heldBytes());
        if (usage.trafficBytes() - trafficBytesBeforeIdle > collector.trafficBytesMax) {
            beginIdleTime(nowMs, usage);
        }
        if (nowMs - idleSinceMs < IDLE_MS) {
            return false;
        }
        beginIdleTime(nowMs, usage);
        return usage.heldBytes() - heldBytesMin >= GROWTH_BYTES_MIN && usage.clientBytes() <= collector.clientBytesMax;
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
