package io.lograft.broker.concurrent;

/**
 * Computes the pauses that hold work to a rate, usually of bytes. The work forms a queue that is served at that rate.
 * A caller adds its amount, and waits until the queue has reached its place. It reads no clock. Thread-safe.
 *
 * <pre>{@code
 * long pauseMs = pacer.waitMs(pacer.add(copiedBytes, nowMs), nowMs);
 * }</pre>
 */
public final class Pacer {
    /** The rate that stands for no limit. */
    public static final long UNLIMITED = Long.MAX_VALUE;

    private final long burstMs;
    private double perSecond;
    private double added;

    /** It is ahead of {@link #added} by what idle time has saved up. */
    private double served = Double.POSITIVE_INFINITY;

    private long servedMs = Long.MIN_VALUE;

    /** Idle time is saved up for at most {@code burstMs}. A new pacer has saved that much. */
    public Pacer(double perSecond, long burstMs) {
        this.perSecond = perSecond;
        this.burstMs = burstMs;
    }

    /** Returns how long an amount takes at a rate. */
    public static double msFor(double amount, double perSecond) {
        return perSecond >= (double) UNLIMITED ? 0 : 1_000 * amount / perSecond;
    }

    /** Changes the rate, also for the work that waits. */
    public synchronized void limitTo(double newPerSecond) {
        perSecond = newPerSecond;
    }

    /** Changes the rate. If it is another one, the pause that the former rate still demands is dropped. */
    public synchronized void restartAt(double newPerSecond) {
        if (Double.compare(newPerSecond, perSecond) != 0) {
            perSecond = newPerSecond;
            served = Double.POSITIVE_INFINITY;
        }
    }

    /** Adds work, and returns the place at which it ends. It begins at that place minus its amount. */
    public synchronized double add(double amount, long nowMs) {
        serve(nowMs);
        added += amount;
        return added;
    }

    /** Returns how long it takes at the present rate until all work before this place is served. */
    public synchronized long waitMs(double place, long nowMs) {
        serve(nowMs);
        return (long) msFor(Math.max(0, place - served), perSecond);
    }

    /** Returns how long it takes until all work is served. */
    public synchronized long waitMs(long nowMs) {
        return waitMs(added, nowMs);
    }

    /** Returns true if a new pacer would behave the same. */
    public synchronized boolean isRested(long nowMs) {
        serve(nowMs);
        return served >= servedMax();
    }

    private void serve(long nowMs) {
        double elapsedMs = Math.max(0, (double) nowMs - (double) servedMs);
        served =
                perSecond >= (double) UNLIMITED ? added : Math.min(servedMax(), served + elapsedMs * perSecond / 1_000);
        servedMs = Math.max(servedMs, nowMs);
    }

    private double servedMax() {
        return added + (double) burstMs * perSecond / 1_000;
    }
}
