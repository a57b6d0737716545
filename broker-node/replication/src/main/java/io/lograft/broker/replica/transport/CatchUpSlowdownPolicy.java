package io.lograft.broker.replica.transport;

/**
 * Decides how much to throttle replicas that are catching up, while a broker is slow to commit produced records. It
 * compares the current commit latency with a moving average, which it learns mainly while no replica is catching up.
 * Does no I/O. One thread calls it once a second.
 */
final class CatchUpSlowdownPolicy {
    /** Copies never stop, as producers are not safe either while a replica is missing. */
    private static final double SHARE_MIN = 1.0 / 8;

    private static final double RECOVERY_STEP = 0.1;
    private static final double SLOW_FACTOR = 1.5;

    /**
     * Smaller increases are ignored: fast commits vary by more than their usual latency, which does not harm producers.
     */
    private static final double SLOW_MS_MIN = 2;

    private static final double LEARNING_WEIGHT = 0.05;

    /** A load that has grown during a long copy becomes the usual one within some minutes. */
    private static final double LEARNING_WEIGHT_WHILE_COPYING = 0.002;

    private double usualMs = Double.NaN;
    private double share = 1;

    /**
     * The share of the rate that copies may use in the next second.
     *
     * @param commitMs the mean time of a commit in the last second; NaN if there was none
     */
    double next(double commitMs, boolean wasCopying) {
        boolean isSlow = wasCopying && commitMs > Math.max(SLOW_FACTOR * usualMs, usualMs + SLOW_MS_MIN);
        share = isSlow ? Math.max(SHARE_MIN, share / 2) : Math.min(1, share + RECOVERY_STEP);
        if (!Double.isNaN(commitMs)) {
            double weight = wasCopying ? LEARNING_WEIGHT_WHILE_COPYING : LEARNING_WEIGHT;
            usualMs = Double.isNaN(usualMs) ? commitMs : usualMs + weight * (commitMs - usualMs);
        }
        return share;
    }
}
