package io.lograft.broker.health;

import io.lograft.broker.health.BrokerHealthSample.OfDisk;
import io.lograft.metadata.control.SickBrokerDetectionSettings;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.stream.Stream;

/**
 * What the controller has seen of one broker in the rounds of the last {@link SickBrokerDetectionSettings#WINDOW_MS}. The traces
 * of a stall outlast it, as missed probes and as waits of commits. The history keeps them from counting as new symptoms.
 */
final class BrokerHealthHistory {
    /** A broker that sends no heartbeat for so long is paused. Its peers need longer to find it unreachable. */
    private static final long SILENCE_MS = 4_000;

    /** So long after a stall, the peers have had an answer to a probe, and have reported that. */
    private static final long PROBES_SETTLE_MS = 5_000;

    private record Round(BrokerHealthSample sample, long reportedMs, long timeMs) {}

    private final Deque<Round> rounds = new ArrayDeque<>();
    private long wasFencedUntilMs = Long.MIN_VALUE;

    void add(BrokerHealthSample sample, long reportedMs, long nowMs) {
        rounds.removeIf(round -> nowMs - round.timeMs() > SickBrokerDetectionSettings.WINDOW_MS);
        rounds.addLast(new Round(sample, reportedMs, nowMs));
    }

    void fenced(long nowMs) {
        wasFencedUntilMs = nowMs + SickBrokerDetectionSettings.WINDOW_MS;
    }

    BrokerHealthSample latest() {
        return rounds.getLast().sample();
    }

    /** Returns true if the broker was fenced or has stalled, which has had its own consequences. */
    boolean hasStopped(long stallMs) {
        return rounds.getLast().timeMs() < wasFencedUntilMs
                || samples().anyMatch(sample -> sample.stalledMs() >= stallMs);
    }

    /** Returns true if the broker was able to answer and send probes, so that missed ones point to a link. */
    boolean wasResponsive(long standstillMsMax) {
        long fromMs = rounds.getLast().timeMs() - PROBES_SETTLE_MS;
        return rounds.stream()
                .filter(round -> round.timeMs() >= fromMs)
                .allMatch(round -> round.timeMs() - round.reportedMs() < SILENCE_MS
                        && round.sample().threads().standstillMs() < standstillMsMax);
    }

    /** Returns true if the broker has used its disks. An idle one shows nothing of how it would bear a load. */
    boolean hasFlushed() {
        return latest().disks().stream().anyMatch(disk -> disk.fsyncMs() >= 0 || disk.flushedBytesPerSecond() > 0);
    }

    /** Returns true if all disks of the broker have worked after most brokers fell sick. */
    boolean hasPassedProbes() {
        return latest().disks().stream().noneMatch(OfDisk::awaitsProbe);
    }

    /** Returns the usual time of a disk's operations. On average, one is half done when it is seen. */
    long usualOperationMs(OfDisk disk) {
        double meanAgeMs = readings(disk).mapToLong(OfDisk::oldestMs).average().orElse(0);
        return Math.max(disk.fsyncMs(), Math.round(2 * meanAgeMs));
    }

    /** Returns the reading of a disk that shows its longest operation. */
    OfDisk worstReading(OfDisk disk) {
        return readings(disk).max(Comparator.comparingLong(OfDisk::oldestMs)).orElse(disk);
    }

    private Stream<OfDisk> readings(OfDisk disk) {
        return samples()
                .flatMap(sample -> sample.disks().stream())
                .filter(reading -> reading.id().equals(disk.id()));
    }

    private Stream<BrokerHealthSample> samples() {
        return rounds.stream().map(Round::sample);
    }
}
