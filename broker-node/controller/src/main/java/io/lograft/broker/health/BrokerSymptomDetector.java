package io.lograft.broker.health;

import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.HealthVerdict.Kind;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.Amount;
import io.lograft.model.BrokerId;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;

/**
 * Compares the current health samples of all brokers, and finds hung or slow disks, blocked threads and broken links.
 */
final class BrokerSymptomDetector {
    private static final int SLOW_FACTOR = 5;

    /** A disk that flushes this much, and a tenth more than the others, is slow from its load. */
    private static final long BUSY_BYTES_PER_SECOND = 20_000_000;

    /** A current problem, with a description for operators. */
    record Symptom(Kind kind, String detail) {}

    private final ClusterImage image;
    private final SortedMap<BrokerId, BrokerHealthSample> vitals;
    private final SickBrokerDetectionSettings settings;
    private final Map<BrokerId, Set<BrokerId>> blamedForLinks;

    /** {@code vitals} has the live brokers that may hold replicas, as far as they have reported recently. */
    BrokerSymptomDetector(
            ClusterImage image,
            BrokerId controller,
            SortedMap<BrokerId, BrokerHealthSample> vitals,
            SickBrokerDetectionSettings settings) {
        this.image = image;
        this.vitals = vitals;
        this.settings = settings;
        this.blamedForLinks = blame(brokenLinks(), controller);
    }

    /** The symptoms by directory. That of the whole broker has the key {@link DirectoryId#UNASSIGNED}. */
    Map<DirectoryId, Symptom> symptoms(BrokerId broker) {
        Map<DirectoryId, Symptom> found = new TreeMap<>();
        if (vitals.get(broker).stalledLoopMs() >= settings.stallMs()) {
            found.put(DirectoryId.UNASSIGNED, new Symptom(Kind.STALLED_LOOP, "a network thread is blocked"));
        } else if (blamedForLinks.containsKey(broker)) {
            String peers = Amount.some(List.copyOf(blamedForLinks.get(broker)));
            found.put(
                    DirectoryId.UNASSIGNED,
                    new Symptom(Kind.BROKEN_LINK, "its link with broker " + peers + " is broken"));
        }
        for (BrokerHealthSample.OfDisk disk : vitals.get(broker).disks()) {
            hang(disk).or(() -> slowness(broker, disk)).ifPresent(symptom -> found.put(disk.id(), symptom));
        }
        return found;
    }

    /** Returns true if so many brokers have stalls or broken network links that they probably share one cause. */
    boolean isWidespread() {
        return isMajority(affectedCount());
    }

    /**
     * Returns true if the symptoms would be widespread with all brokers that have not reported yet, as after a
     * controller change.
     */
    boolean mayBeWidespread() {
        return isMajority(affectedCount() + liveCount() - vitals.size());
    }

    private boolean isMajority(long count) {
        return 2 * count > liveCount();
    }

    private long liveCount() {
        return image.replicaBrokers().stream().filter(BrokerImage::isLive).count();
    }

    private long affectedCount() {
        return vitals.entrySet().stream()
                .filter(own -> isNearStall(own.getValue().stalledMs()) || blamedForLinks.containsKey(own.getKey()))
                .count();
    }

    /**
     * Returns true from a third of the stall time on, because brokers hit and report a shared stall at different
     * moments.
     */
    private boolean isNearStall(long stalledMs) {
        return stalledMs >= settings.stallMs() / 3;
    }

    private Optional<Symptom> hang(BrokerHealthSample.OfDisk disk) {
        return disk.oldestMs() < settings.stallMs()
                ? Optional.empty()
                : Optional.of(
                        new Symptom(Kind.HUNG_DISK, disk.oldest() + " in log directory " + disk.path() + " hangs"));
    }

    /** A disk that has a verdict already needs only half the time to count as slow, so none hovers at the limit. */
    private Optional<Symptom> slowness(BrokerId broker, BrokerHealthSample.OfDisk disk) {
        long countedMs = hasVerdict(broker, disk.id()) ? 2 * disk.fsyncMs() : disk.fsyncMs();
        if (countedMs < settings.slowFsyncMs()) {
            return Optional.empty();
        }
        List<BrokerHealthSample.OfDisk> others = vitals.entrySet().stream()
                .filter(entry -> !entry.getKey().equals(broker))
                .flatMap(entry -> entry.getValue().disks().stream())
                .filter(other -> other.fsyncMs() >= 0)
                .toList();
        if (others.isEmpty()) {
            return Optional.empty();
        }
        long usualMs = median(others, BrokerHealthSample.OfDisk::fsyncMs);
        long usualRate = median(others, BrokerHealthSample.OfDisk::flushedBytesPerSecond);
        boolean isBusy = disk.flushedBytesPerSecond() >= Math.max(BUSY_BYTES_PER_SECOND, usualRate + usualRate / 10);
        return isBusy || countedMs < SLOW_FACTOR * usualMs
                ? Optional.empty()
                : Optional.of(new Symptom(
                        Kind.SLOW_DISK,
                        "fsyncs in log directory " + disk.path() + " take " + disk.fsyncMs() + " ms, against "
                                + Math.max(1, usualMs) + " ms on other brokers"));
    }

    /** Returns the upper median, so that most other disks must be faster for one to count as slow. */
    private static long median(
            List<BrokerHealthSample.OfDisk> disks, ToLongFunction<BrokerHealthSample.OfDisk> figure) {
        return disks.stream().mapToLong(figure).sorted().toArray()[disks.size() / 2];
    }

    /** Lists each broken link at both its ends. A broker that is silent or blocked explains its links itself. */
    private Map<BrokerId, Set<BrokerId>> brokenLinks() {
        Map<BrokerId, Set<BrokerId>> links = new TreeMap<>();
        vitals.forEach((broker, own) -> {
            for (BrokerId peer : own.unreachable()) {
                if (isResponsive(broker) && isResponsive(peer)) {
                    links.computeIfAbsent(broker, first -> new TreeSet<>()).add(peer);
                    links.computeIfAbsent(peer, first -> new TreeSet<>()).add(broker);
                }
            }
        });
        return links;
    }

    private boolean isResponsive(BrokerId broker) {
        return vitals.containsKey(broker) && !isNearStall(vitals.get(broker).stalledLoopMs());
    }

    /**
     * Picks few brokers without which all others reach each other. It takes the one with the most broken links first. Of
     * equals it takes one that has a verdict already, so that the choice is stable, and else spares the controller.
     */
    private Map<BrokerId, Set<BrokerId>> blame(Map<BrokerId, Set<BrokerId>> links, BrokerId controller) {
        Comparator<BrokerId> guilt = Comparator.<BrokerId>comparingInt(
                        broker -> links.get(broker).size())
                .thenComparing(broker -> image.brokers().get(broker).fitness(DirectoryId.UNASSIGNED))
                .thenComparing(broker -> !broker.equals(controller))
                .thenComparing(Comparator.naturalOrder());
        Map<BrokerId, Set<BrokerId>> blamed = new TreeMap<>();
        while (!links.isEmpty()) {
            BrokerId worst = Collections.max(links.keySet(), guilt);
            blamed.put(worst, links.remove(worst));
            links.values().forEach(peers -> peers.remove(worst));
            links.values().removeIf(Set::isEmpty);
        }
        return blamed;
    }

    private boolean hasVerdict(BrokerId broker, DirectoryId directory) {
        return image.brokers().get(broker).verdicts().stream()
                .anyMatch(verdict -> verdict.directory().equals(directory));
    }
}
