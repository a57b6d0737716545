package io.lograft.cli.load;

import java.util.concurrent.locks.LockSupport;

/**
 * Sends a load test's records at a target rate. Send times are scheduled in advance (open loop), so a stalled cluster
 * delays sending, but not the times from which latency is measured.
 */
public final class LoadTestRateLimiter {
    private static final long SPIN_NS = 100_000;

    private final long startNs;
    private final double intervalNs;

    /** The values of a run. */
    public interface Values<E extends Exception> {
        /** The next value, or null after the last. The array is valid until the next call. */
        byte[] next() throws E;
    }

    /** Hands a record to a producer. */
    public interface Sender {
        /** Records are numbered from 0. Their latency counts from {@code dueNs}. */
        void send(long number, byte[] value, long dueNs, long nowNs);
    }

    /**
     * Sets the times.
     *
     * @param startNs when the first record is due
     * @param recordsPerSecond target rate; 0: flat out
     */
    public LoadTestRateLimiter(long startNs, double recordsPerSecond) {
        this.startNs = startNs;
        this.intervalNs = recordsPerSecond == 0 ? 0 : 1e9 / recordsPerSecond;
    }

    /** When the record with this number is due; flat out that is now. */
    public long dueNs(long number, long nowNs) {
        return intervalNs == 0 ? nowNs : startNs + (long) (number * intervalNs);
    }

    /** Sends up to {@code recordsMax} values on the caller's thread, and does not wait for their acknowledgements. */
    public <E extends Exception> void run(long recordsMax, Values<E> values, Sender sender) throws E {
        for (long number = 0; number < recordsMax; number++) {
            byte[] value = values.next();
            if (value == null) {
                return;
            }
            long nowNs = System.nanoTime();
            long dueNs = dueNs(number, nowNs);
            while (nowNs < dueNs) {
                // A parked thread wakes up late, so the last bit of the wait is busy.
                if (dueNs - nowNs > SPIN_NS) {
                    LockSupport.parkNanos(dueNs - nowNs - SPIN_NS / 2);
                } else {
                    Thread.onSpinWait();
                }
                nowNs = System.nanoTime();
            }
            sender.send(number, value, dueNs, nowNs);
        }
    }
}
