package io.lograft.broker.app.process;

import java.util.Optional;

/**
 * Predicts how long a full garbage collection would stop the broker, from the live heap and the latest such pause.
 *
 * <p>The live heap is what the latest collection of the old generation has left, plus all that has survived since then
 * except bursts of records. Those are mostly garbage by the time that a broker is idle.
 *
 * <p>The pause must not cost an election. The forecast measures the heap, because a list of the kinds of state would
 * miss some.
 */
final class FullCollectionForecast {
    /** What one core is assumed to need for a heap of small objects, until a full collection has been timed. */
    private static final double MS_PER_MIB = 4;

    /** A container without a CPU limit sees all cores of its node, but it may get few of them. */
    private static final double ASSUMED_CORES_MAX = 2;

    /** State grows in small steps, also beside heavy traffic. So only a larger step can be put down to records. */
    private static final long RECORDS_STEP_BYTES_MIN = 2L << 20;

    /** The duration of a full collection, and the heap that it left. */
    record Pause(long ms, long liveBytes) {}

    /**
     * One reading of the heap.
     *
     * @param survivingBytes all objects that have survived a collection, including those that have died since
     * @param markedBytes what the latest collection of the old generation has left
     * @param latestPause the latest full collection, whether the JVM or the broker has caused it
     */
    record Heap(long survivingBytes, long markedBytes, Optional<Pause> latestPause) {}

    private final double collectorCores;
    private Heap previous;
    private long trafficBytesAtPrevious;
    private long liveBytes;

    FullCollectionForecast(double collectorCores, Heap atStart, long trafficBytes) {
        this.collectorCores = collectorCores;
        previous = atStart;
        trafficBytesAtPrevious = trafficBytes;
        liveBytes = atStart.survivingBytes();
    }

    /** Takes a reading, with the bytes of all records that the broker has appended or sent since its start. */
    void observe(Heap heap, long trafficBytes) {
        if (heap.equals(previous)) {
            return;
        }
        if (heap.markedBytes() != previous.markedBytes()) {
            liveBytes = heap.markedBytes();
        } else {
            long grownBytes = heap.survivingBytes() - previous.survivingBytes();
            long recordBytes = grownBytes < RECORDS_STEP_BYTES_MIN ? 0 : trafficBytes - trafficBytesAtPrevious;
            liveBytes += Math.max(0, grownBytes - recordBytes);
        }
        liveBytes = Math.min(liveBytes, heap.survivingBytes());
        previous = heap;
        trafficBytesAtPrevious = trafficBytes;
    }

    long liveBytes() {
        return liveBytes;
    }

    /** A smaller live heap does not shorten the forecast, because a pause can also be long for lack of CPU time. */
    double pauseMs() {
        double assumedMs = (liveBytes >> 20) * MS_PER_MIB / Math.min(collectorCores, ASSUMED_CORES_MAX);
        double expectedMs = previous.latestPause()
                .map(pause -> pause.ms() * Math.max(1, liveBytes / (double) Math.max(1, pause.liveBytes())))
                .orElse(assumedMs);
        // A short collection can fit into one period of a CPU quota, and then says nothing about a longer one.
        return collectorCores < 1 ? Math.max(assumedMs, expectedMs) : expectedMs;
    }
}
