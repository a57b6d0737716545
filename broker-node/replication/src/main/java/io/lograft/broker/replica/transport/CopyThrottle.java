package io.lograft.broker.replica.transport;

import io.lograft.model.BrokerId;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits the rate at which this broker sends records to replicas that are catching up. Bytes are reserved before they
 * are sent, and reservations are served in order. Thread-safe.
 *
 * <p>Reassignments that specify the same throttle share that rate. All other catch-up traffic must fit into both this
 * broker's rate and the rate that its receiver grants.
 */
public final class CopyThrottle {
    /** A message of less is not worth its overhead. */
    private static final int MESSAGE_BYTES_MIN = 16 << 10;

    private static final int MESSAGES_PER_SECOND = 10;

    private final Line sender = new Line();
    private final Map<BrokerId, Line> receivers = new HashMap<>();
    private final Map<Long, Line> byOwnRate = new HashMap<>();
    private volatile long bytesPerSecond;
    private double slowdown = 1;
    private long reservedBytes;

    /**
     * The limits of one copy.
     *
     * @param ownRate the throttle of its reassignment; 0 for none
     * @param grant what its receiver takes from this broker
     */
    public record Limits(BrokerId receiver, long ownRate, CopyGrant grant) {}

    /** Bytes that may be sent once all earlier bytes in their queues are served. */
    record Reservation(long ownRate, long bytes, Map<Line, Double> places) {}

    /** A queue of bytes that is served at a rate. Time in which it is empty is not saved up. */
    static final class Line {
        private double bytesPerSecond = 1;
        private double queuedBytes;
        private double servedBytes;
        private long servedMs;

        private void serve(long nowMs) {
            servedBytes = Math.min(queuedBytes, servedBytes + Math.max(0, nowMs - servedMs) * bytesPerSecond / 1_000);
            servedMs = Math.max(servedMs, nowMs);
        }

        private double join(long bytes, double rate, long nowMs) {
            serve(nowMs);
            bytesPerSecond = rate;
            queuedBytes += bytes;
            return queuedBytes - bytes;
        }

        private long waitMs(double place, long nowMs) {
            serve(nowMs);
            return (long) Math.ceil(Math.max(0, place - servedBytes) * 1_000 / bytesPerSecond);
        }
    }

    /**
     * Sets this broker's rate, or lifts it with 0.
     *
     * @param share of this rate and of the granted ones that may be used now
     */
    synchronized void limit(long rate, double share) {
        bytesPerSecond = rate;
        slowdown = share;
        sender.bytesPerSecond = Math.max(1, rate * share);
    }

    /** False if only reassignments with a throttle of their own are limited. */
    public boolean limitsAllCopies() {
        return bytesPerSecond > 0;
    }

    /** All bytes that were ever reserved. */
    synchronized long reservedBytes() {
        return reservedBytes;
    }

    /** Returns a message size that keeps the traffic smooth at the applicable rate. */
    int messageBytesMax(Limits limits) {
        long rate = limits.ownRate() > 0 ? limits.ownRate() : receiverRate(limits);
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
        if (limits.ownRate() > 0) {
            byOwnRate.values().removeIf(line -> line.waitMs(line.queuedBytes, nowMs) == 0);
            Line line = byOwnRate.computeIfAbsent(limits.ownRate(), rate -> new Line());
            return new Reservation(
                    limits.ownRate(), bytes, Map.of(line, line.join(bytes, (double) limits.ownRate(), nowMs)));
        }
        Line receiver = receivers.computeIfAbsent(limits.receiver(), broker -> new Line());
        return new Reservation(
                0,
                bytes,
                Map.of(
                        sender, sender.join(bytes, sender.bytesPerSecond, nowMs),
                        receiver, receiver.join(bytes, slowedRate(limits), nowMs)));
    }

    /** How long it takes at the present rates until it is the reservation's turn. */
    synchronized long waitMs(Reservation reservation, long nowMs) {
        return reservation.places().entrySet().stream()
                .mapToLong(place -> place.getKey().waitMs(place.getValue(), nowMs))
                .max()
                .orElse(0);
    }
}
