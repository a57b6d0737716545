package io.lograft.broker.app.process;

/**
 * Decides when a busy broker asks the serial collector for a full collection, so that its heap does not fill with
 * garbage. That collector makes none before the heap is at its maximum, and no JVM option changes that. It also
 * enlarges its young generation only in a full collection, so until then most batches reach the old generation.
 *
 * <p>A collection is due once the old generation has doubled. The first one comes early, while it is short. After it,
 * most batches die young, and further collections are rare.
 */
final class OldGenerationPolicy {
    /** A smaller gain is not worth a collection. A broker with light traffic takes long to grow by so much. */
    static final long GROWTH_BYTES_MIN = 96L << 20;

    /**
     * A longer pause must free more, so one that could cost an election is hardly more frequent than the JVM's own. One
     * slow collection on a busy machine must not end all further ones.
     */
    static final long GROWTH_BYTES_PER_PAUSE_MS = 1L << 20;

    /** These collections stop the broker for at most one part in so many of its time, which its p99 does not show. */
    static final long INTERVAL_PER_PAUSE_MIN = 200;

    /**
     * The latest full collection, whatever has caused it. The broker's start counts as one without a pause.
     *
     * @param keptBytes what it has left in the old generation
     */
    record FullCollection(long endMs, long pauseMs, long keptBytes) {}

    private long notBeforeMs;

    boolean isCollectionDue(long nowMs, long oldBytes, FullCollection latest) {
        long wantedBytes = Math.max(GROWTH_BYTES_MIN, latest.pauseMs() * GROWTH_BYTES_PER_PAUSE_MS);
        return nowMs >= notBeforeMs && oldBytes - latest.keptBytes() >= Math.max(latest.keptBytes(), wantedBytes);
    }

    /**
     * Takes a collection that was due. An idle broker's collection delays none, because it shrinks the young generation,
     * and the next burst of traffic would fill the heap meanwhile.
     */
    void collected(FullCollection done) {
        notBeforeMs = done.endMs() + done.pauseMs() * INTERVAL_PER_PAUSE_MIN;
    }
}
