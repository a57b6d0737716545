package io.lograft.broker.controller;

import io.lograft.broker.concurrent.ClusterAgreedClock;
import io.lograft.model.BrokerId;
import java.util.List;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Finds brokers with skewed clocks. It runs on the controller, and compares the wall-clock times in the heartbeats of
 * all brokers, including the controller itself. Does no I/O.
 *
 * <p>Owned by: controller loop.
 */
final class BrokerClockSkewDetector {
    /** A greater difference between two clocks cannot be explained by delays. */
    static final long DIFFERENCE_MS_MAX = 60_000;

    /** A broker that was not heard of for so long does not count. */
    static final long SILENCE_MS_MAX = 60_000;

    /** {@code aheadMs} is the time of day that the broker told less the controller's monotonic clock. */
    private record Reading(long aheadMs, long receivedMs) {}

    private final SortedMap<BrokerId, Reading> readings = new TreeMap<>();

    /** Records a broker's wall-clock time, which is 0 if it reports none. */
    void record(BrokerId broker, long wallMs, long nowMs) {
        if (wallMs > 0) {
            readings.put(broker, new Reading(wallMs - nowMs, nowMs));
        }
    }

    /**
     * The brokers whose clocks are wrong, with the milliseconds that they are ahead of most. Where there is no
     * majority, as between two brokers, the controller's clock is taken for right.
     */
    NavigableMap<BrokerId, Long> skewedBrokers(long controllerWallMs, long nowMs) {
        long agreedMs = agreedWallMs(nowMs);
        long rightMs = agreedMs == ClusterAgreedClock.NO_AGREEMENT ? controllerWallMs : agreedMs;
        NavigableMap<BrokerId, Long> wrong = new TreeMap<>();
        readings.forEach((broker, reading) -> {
            long aheadMs = nowMs + reading.aheadMs - rightMs;
            if (Math.abs(aheadMs) > DIFFERENCE_MS_MAX) {
                wrong.put(broker, aheadMs);
            }
        });
        return wrong;
    }

    /**
     * The time that more than half of the clocks are near to; {@link ClusterAgreedClock#NO_AGREEMENT} where there is
     * none.
     */
    long agreedWallMs(long nowMs) {
        readings.values().removeIf(reading -> nowMs - reading.receivedMs > SILENCE_MS_MAX);
        List<Long> ahead =
                readings.values().stream().map(Reading::aheadMs).sorted().toList();
        if (ahead.isEmpty()) {
            return 0;
        }
        long median = ahead.get(ahead.size() / 2);
        long nearCount = ahead.stream()
                .filter(each -> Math.abs(each - median) <= DIFFERENCE_MS_MAX)
                .count();
        return 2 * nearCount > ahead.size() ? nowMs + median : ClusterAgreedClock.NO_AGREEMENT;
    }
}
