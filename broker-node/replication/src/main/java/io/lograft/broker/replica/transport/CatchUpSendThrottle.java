package io.lograft.broker.replica.transport;

import io.lograft.broker.concurrent.Pacer;
import io.lograft.model.BrokerId;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits the rate at which this broker sends records to replicas that are catching up. Bytes are reserved before they
 * are sent, and reservations are served in order. Thread-safe.
 *
 * <p>A reassignment may specify its own rate limit, and reassignments with the same value share that rate. All other
 * catch-up traffic has two limits: this broker's total sending rate, and the rate that the receiving broker accepts
 * from this broker.
 *
 * <p>Every replica that catches up is throttled, unless an operator's reassignment without a throttle adds it. A leader
 * cannot tell a refill from a long absence, and both starve producers alike.
 */
public final class CatchUpSendThrottle {
    /** A message of less is not worth its overhead. */
    private static final int MESSAGE_BYTES_MIN = 16 << 10;

    private static final int MESSAGES_PER_SECOND = 10;

    private final Pacer sender = newPacer();
    private final Map<BrokerId, Pacer> receivers = new HashMap<>();
    private final Map<Long, Pacer> byReassignmentRate = new HashMap<>();
    private volatile long bytesPerSecond;
    private double slowdown = 1;
    private long reservedBytes;

    /**
     * The limits of one copy.
     *
     * @param reassignmentRate the throttle of its reassignment; 0 for none
     * @param grant what its receiver takes from this broker
     */
    public record Limits(BrokerId receiver, long reassignmentRate, CatchUpRateGrant grant) {}

    /** Bytes that may be sent once all earlier bytes in their queues are served. */
    record Reservation(long reassignmentRate, long bytes, Map<Pacer, Double> positions) {}

    /**
     * Sets this broker's rate, or lifts it with 0.
     *
     * @param share of this rate and of the granted ones that may be used now
     */
    synchronized void limit(long rate, double share) {
        bytesPerSecond = rate;
        slowdown = share;
        sender.limitTo(Math.max(1, rate * share));
    }

    /**
     * Returns whether all catch-up replication is throttled, rather than only reassignments that have their own
     * throttle.
     */
    public boolean limitsAllCopies() {
        return bytesPerSecond > 0;
    }

    /** All bytes that were ever reserved. */
    synchronized long reservedBytes() {
        return reservedBytes;
    }

    /** Returns a message size that keeps the traffic smooth at the applicable rate. */
    int messageBytesMax(Limits limits) {
        long rate = limits.reassignmentRate() > 0 ? limits.reassignmentRate() : receiverRate(limits);
        return Math.clamp(rate / MESSAGES_PER_SECOND, MESSAGE_BYTES_MIN, Integer.MAX_VALUE);
    }

    private long receiverRate(Limits limits) {
        return limits.grant().bytesPerSecond() > 0 ? limits.grant().bytesPerSecond() : bytesPerSecond;
    }

    /**
     * Applies the greater of the two brokers' slowdowns. They do not add up, because one slow disk often delays the
     * commits of both.
     */
    private double slowedRate(Limits limits) {
        return Math.max(
                1, receiverRate(limits) * Math.min(slowdown, limits.grant().share()));
    }

    synchronized Reservation reserve(Limits limits, long bytes, long nowMs) {
        reservedBytes += bytes;
        if (limits.reassignmentRate() > 0) {
            byReassignmentRate.values().removeIf(queue -> queue.isRested(nowMs));
            Pacer queue = byReassignmentRate.computeIfAbsent(limits.reassignmentRate(), rate -> newPacer());
            return new Reservation(
                    limits.reassignmentRate(),
                    bytes,
                    Map.of(queue, join(queue, bytes, (double) limits.reassignmentRate(), nowMs)));
        }
        receivers.values().removeIf(queue -> queue.isRested(nowMs));
        Pacer receiver = receivers.computeIfAbsent(limits.receiver(), broker -> newPacer());
        return new Reservation(
                0,
                bytes,
                Map.of(
                        sender,
                        sender.add((double) bytes, nowMs) - (double) bytes,
                        receiver,
                        join(receiver, bytes, slowedRate(limits), nowMs)));
    }

    /** Time in which a queue is empty is not saved up. */
    private static Pacer newPacer() {
        return new Pacer(1, 0);
    }

    /** Returns the place at which the bytes begin. The rate applies from now on. */
    private static double join(Pacer queue, long bytes, double rate, long nowMs) {
        double end = queue.add((double) bytes, nowMs);
        queue.limitTo(rate);
        return end - (double) bytes;
    }

    /** How long it takes at the present rates until it is the reservation's turn. */
    synchronized long waitMs(Reservation reservation, long nowMs) {
        return reservation.positions().entrySet().stream()
                .mapToLong(position -> position.getKey().waitMs(position.getValue(), nowMs))
                .max()
                .orElse(0);
    }
}
