package io.lograft.broker.health;

import io.lograft.broker.health.BrokerHealthSample.OfDisk;
import io.lograft.broker.health.BrokerHealthSample.OfThreads;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.HealthVerdict.Kind;
import io.lograft.metadata.control.SickBrokerDetectionSettings;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.Amount;
import io.lograft.model.BrokerId;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/**
 * Names the cause for which commits wait for a broker, by comparing its vitals with those of the others.
 *
 * <p>Load is a cause too, but no sickness. A saturated cluster's whole backlog gathers at the broker that is slightly
 * slower or has more to do. Without that broker it would gather at the next one, and there would be one copy less.
 */
final class SlownessCauseFinder {
    private static final String EFFECT = "commits wait for it alone";

    static final BrokerSymptom UNKNOWN = new BrokerSymptom(Kind.SLOW_BROKER, EFFECT + ", for an unknown reason");

    /** A figure stands out if it is so many times that of the other brokers. */
    private static final int STANDS_OUT_FACTOR = 3;

    /** A busy disk is sick if another one needs only this fraction of the time for the same load. */
    private static final int FASTER_FACTOR = 5;

    /** A poor disk or network is saturated at this rate. */
    private static final long BUSY_BYTES_PER_SECOND = 20_000_000;

    private static final int BUSY_PERCENT = 30;

    /** A delay that fills less of the window explains no verdict. */
    private static final long NOTABLE_MS = SlowBrokerDetector.WAIT_MS_MAX / 3;

    private final ClusterImage image;
    private final BrokerId controller;
    private final NavigableMap<BrokerId, BrokerHealthHistory> brokers;
    private final SickBrokerDetectionSettings settings;

    /** Null until it is needed, because it compares all pairs of brokers. */
    private Map<BrokerId, Set<BrokerId>> blamedForLinks;

    SlownessCauseFinder(
            ClusterImage image,
            BrokerId controller,
            NavigableMap<BrokerId, BrokerHealthHistory> brokers,
            SickBrokerDetectionSettings settings) {
        this.image = image;
        this.controller = controller;
        this.brokers = brokers;
        this.settings = settings;
    }

    /**
     * Returns the causes by directory, or none if the cause is load. A pause comes first, because it makes everything
     * else look slow.
     */
    Map<DirectoryId, BrokerSymptom> of(BrokerId broker) {
        BrokerHealthSample own = brokers.get(broker).latest();
        long pausedMs = own.threads().pausedMs();
        if (pausedMs >= NOTABLE_MS && pausedMs >= STANDS_OUT_FACTOR * usualOfThreads(broker, OfThreads::pausedMs)) {
            return usesMoreCpu(broker) ? Map.of() : ofWholeBroker("its process pauses");
        }
        List<OfDisk> slowDisks =
                own.disks().stream().filter(disk -> isSlow(broker, disk)).toList();
        if (!slowDisks.isEmpty()) {
            return ofDisks(broker, slowDisks);
        }
        if (own.flushedBytesPerSecond() >= BUSY_BYTES_PER_SECOND) {
            return Map.of();
        }
        if (!slowLinksOf(broker).isEmpty()) {
            return ofWholeBroker("its link with broker " + Amount.some(List.copyOf(slowLinksOf(broker))) + " is slow");
        }
        if (usesMoreCpu(broker) || areOthersShortOfCpuToo(broker)) {
            return Map.of();
        }
        return isBusy(own.threads())
                ? ofWholeBroker("it gets too little CPU time")
                : Map.of(DirectoryId.UNASSIGNED, UNKNOWN);
    }

    private static Map<DirectoryId, BrokerSymptom> ofWholeBroker(String cause) {
        return Map.of(DirectoryId.UNASSIGNED, new BrokerSymptom(Kind.SLOW_BROKER, EFFECT + ", because " + cause));
    }

    // ---- disks

    /** The measured times include waits for a processor, so they must be longer where the threads are short of one. */
    private boolean isSlow(BrokerId broker, OfDisk disk) {
        BrokerHealthHistory own = brokers.get(broker);
        OfThreads threads = own.latest().threads();
        long leastMs = isBusy(threads) && isLate(threads) ? 5 * settings.slowMs() : settings.slowMs() / 2;
        long operationMs = own.usualOperationMs(disk);
        return operationMs >= leastMs
                && STANDS_OUT_FACTOR * operationMs >= slowestDiskMs(own)
                && operationMs >= STANDS_OUT_FACTOR * usual(broker, SlownessCauseFinder::slowestDiskMs);
    }

    private static long slowestDiskMs(BrokerHealthHistory broker) {
        return broker.latest().disks().stream()
                .mapToLong(broker::usualOperationMs)
                .max()
                .orElse(0);
    }

    /** Slow writes hold up the partition loops, and with them the replicas on the broker's other disks. */
    private Map<DirectoryId, BrokerSymptom> ofDisks(BrokerId broker, List<OfDisk> slowDisks) {
        BrokerHealthHistory own = brokers.get(broker);
        boolean holdsUpOtherDisks =
                isLate(own.latest().threads()) && own.latest().disks().size() > 1;
        Map<DirectoryId, BrokerSymptom> found = new TreeMap<>();
        for (OfDisk disk : slowDisks) {
            OfDisk worst = own.worstReading(disk);
            if (!isSaturated(broker, disk, worst.oldestMs())) {
                String cause = (worst.oldestMs() > disk.fsyncMs() ? worst.oldest() : "an fsync") + " in log directory "
                        + disk.path() + " takes up to " + Math.max(worst.oldestMs(), disk.fsyncMs()) + " ms";
                found.put(disk.id(), new BrokerSymptom(Kind.SLOW_DISK, EFFECT + ", because " + cause));
                if (holdsUpOtherDisks) {
                    found.putAll(ofWholeBroker(cause));
                }
            }
        }
        return found;
    }

    /**
     * A busy disk is sick only if another one does the same work much faster, or if it stands still at times although it
     * has no more to write than the others.
     */
    private boolean isSaturated(BrokerId broker, OfDisk disk, long longestMs) {
        long usualRate = usual(
                broker,
                other -> other.latest().disks().stream()
                        .mapToLong(OfDisk::flushedBytesPerSecond)
                        .max()
                        .orElse(0));
        long rate = disk.flushedBytesPerSecond();
        return rate >= BUSY_BYTES_PER_SECOND
                && (longestMs < settings.nearStallMs() || rate >= usualRate + usualRate / 10)
                && !hasFasterPeer(broker, disk);
    }

    /** Returns true if a disk of another broker has about as much to write, or more, and is much faster. */
    private boolean hasFasterPeer(BrokerId broker, OfDisk disk) {
        long operationMs = brokers.get(broker).usualOperationMs(disk);
        return brokers.keySet().stream()
                .filter(other -> !other.equals(broker))
                .map(brokers::get)
                .anyMatch(other -> other.latest().disks().stream()
                        .filter(peer -> disk.flushedBytesPerSecond() < peer.flushedBytesPerSecond() * 11 / 10)
                        .anyMatch(peer -> FASTER_FACTOR * other.usualOperationMs(peer) <= operationMs));
    }

    // ---- links

    /**
     * Returns the other ends of the slow links, if this broker is at one end of them all. Otherwise the cluster spans
     * distant sites, and no single broker is the cause.
     */
    Set<BrokerId> slowLinksOf(BrokerId broker) {
        if (blamedForLinks == null) {
            blamedForLinks = slowLinks().blame(image, controller);
        }
        return blamedForLinks.size() == 1 ? blamedForLinks.getOrDefault(broker, Set.of()) : Set.of();
    }

    /** A link is slow in both directions, whereas a slow thread delays only the probes that it has to answer. */
    private BadLinkSet slowLinks() {
        long shortestMs = brokers.values().stream()
                .flatMap(own -> own.latest().links().roundTripsMs().values().stream())
                .reduce(Math::min)
                .orElse(0L);
        long leastMs = Math.max(settings.slowMs() / 2, STANDS_OUT_FACTOR * Math.max(1, shortestMs));
        BadLinkSet links = new BadLinkSet();
        for (BrokerId one : brokers.keySet()) {
            for (BrokerId other : brokers.headMap(one, false).keySet()) {
                if (Math.min(roundTripMs(one, other), roundTripMs(other, one)) >= leastMs) {
                    links.add(one, other);
                }
            }
        }
        return links;
    }

    private long roundTripMs(BrokerId from, BrokerId to) {
        return brokers.get(from).latest().links().roundTripsMs().getOrDefault(to, 0L);
    }

    // ---- CPU time

    /** Returns true if the broker is busy with more work than the others have, as it also is just after its start. */
    private boolean usesMoreCpu(BrokerId broker) {
        OfThreads own = brokers.get(broker).latest().threads();
        long usualMs = usualOfThreads(broker, OfThreads::cpuMsPerSecond);
        return isBusy(own) && own.cpuMsPerSecond() > usualMs + usualMs / 10;
    }

    private boolean areOthersShortOfCpuToo(BrokerId broker) {
        OfThreads own = brokers.get(broker).latest().threads();
        return (isBusy(own)
                        && STANDS_OUT_FACTOR * usualOfThreads(broker, OfThreads::runnablePercent)
                                > own.runnablePercent())
                || (isLate(own) && STANDS_OUT_FACTOR * usualOfThreads(broker, OfThreads::lateMs) > own.lateMs());
    }

    private static boolean isBusy(OfThreads threads) {
        return threads.runnablePercent() >= BUSY_PERCENT;
    }

    private static boolean isLate(OfThreads threads) {
        return threads.lateMs() + threads.standstillMs() >= NOTABLE_MS;
    }

    // ---- comparisons

    private long usualOfThreads(BrokerId except, ToLongFunction<OfThreads> figure) {
        return usual(except, other -> figure.applyAsLong(other.latest().threads()));
    }

    /** Returns the lower median of the other brokers, so that a second sick one of three does not hide the cause. */
    private long usual(BrokerId except, ToLongFunction<BrokerHealthHistory> figure) {
        long[] sorted = brokers.keySet().stream()
                .filter(broker -> !broker.equals(except))
                .map(brokers::get)
                .mapToLong(figure)
                .sorted()
                .toArray();
        return sorted.length == 0 ? 0 : sorted[(sorted.length - 1) / 2];
    }
}
