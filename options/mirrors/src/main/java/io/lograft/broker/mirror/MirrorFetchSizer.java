package io.lograft.broker.mirror;

import io.lograft.broker.invariant.Check;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Chooses the size of the fetch requests with which a mirror copies records from another cluster. One fetch is in
 * flight to each source broker. The fetch size (the window) doubles while that broker returns full responses quickly,
 * and shrinks on a slow or idle link. The fetches in flight, plus the fetched records that are not yet committed
 * locally, stay within the mirror's memory limit. Does no I/O; not thread-safe.
 */
public final class MirrorFetchSizer {
    private static final int FIRST_BYTES = 1 << 20;
    private static final int BYTES_MIN = 16 << 10;
    private static final int BYTES_MAX = 32 << 20;

    /** A fetch that takes ten times as long still ends before its timeout. */
    private static final long FETCH_MS_GOAL = 2_000;

    /** A partition whose replicas stall holds two responses, and the other partitions need room for a third. */
    private static final int WINDOWS_PER_BROKER = 3;

    private static final int THROTTLED_FETCHES_PER_SECOND = 4;

    /**
     * The current limits on the size of a mirror's fetches.
     *
     * @param brokerCount the number of source brokers that lead copied partitions
     * @param throttleBytesPerSecond 0 for none
     */
    public record Bounds(long memoryBytes, long appendingBytes, int brokerCount, long throttleBytesPerSecond) {}

    private static final class Link {
        private long windowBytes = FIRST_BYTES;

        /**
         * The size of the last response, if it was larger than requested. A source sends its first batch whatever its
         * size.
         */
        private long oversizeBytes;

        /** 0 unless a fetch is open. */
        private int requestedBytes;

        private long sentAtMs = Long.MIN_VALUE;

        private long reservedBytes() {
            return requestedBytes == 0 ? 0 : Math.max(requestedBytes, oversizeBytes);
        }
    }

    private final Map<Integer, Link> links = new HashMap<>();

    /** Those of the brokers that have no open fetch. The one that has waited longest comes first. */
    public List<Integer> idle(Set<Integer> brokers) {
        links.entrySet().removeIf(link -> link.getValue().requestedBytes == 0 && !brokers.contains(link.getKey()));
        return brokers.stream()
                .filter(broker -> link(broker).requestedBytes == 0)
                .sorted(Comparator.comparingLong(broker -> link(broker).sentAtMs))
                .toList();
    }

    /** Reserves the memory for a fetch, and returns its size; empty if it has to wait. */
    public OptionalInt open(int broker, Bounds bounds, long nowMs) {
        Link link = link(broker);
        Check.that(link.requestedBytes == 0, "a mirror opens a second fetch to one source broker");
        long wanted = Math.min(link.windowBytes, bounds.memoryBytes() / WINDOWS_PER_BROKER / bounds.brokerCount());
        if (bounds.throttleBytesPerSecond() > 0) {
            wanted = Math.min(wanted, bounds.throttleBytesPerSecond() / THROTTLED_FETCHES_PER_SECOND);
        }
        int bytes = Math.clamp(wanted, BYTES_MIN, BYTES_MAX);
        long held = bounds.appendingBytes() + reservedBytes();
        if (held > 0 && held + Math.max(bytes, link.oversizeBytes) > bounds.memoryBytes()) {
            return OptionalInt.empty();
        }
        link.requestedBytes = bytes;
        link.sentAtMs = nowMs;
        return OptionalInt.of(bytes);
    }

    /** Returns the memory that is reserved for the open fetches. */
    public long reservedBytes() {
        return links.values().stream().mapToLong(Link::reservedBytes).sum();
    }

    /** Ends a fetch, and adjusts the window. Pass 0 bytes for a failed one. */
    public void close(int broker, long receivedBytes, long nowMs) {
        Link link = link(broker);
        long tookMs = Math.max(nowMs - link.sentAtMs, FETCH_MS_GOAL / 2);
        link.windowBytes = Math.max(FIRST_BYTES, receivedBytes * FETCH_MS_GOAL / tookMs);
        link.oversizeBytes = receivedBytes > link.requestedBytes ? receivedBytes : 0;
        link.requestedBytes = 0;
    }

    private Link link(int broker) {
        return links.computeIfAbsent(broker, first -> new Link());
    }
}
