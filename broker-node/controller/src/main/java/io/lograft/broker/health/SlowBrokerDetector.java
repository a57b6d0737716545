package io.lograft.broker.health;

import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.HealthVerdict;
import io.lograft.metadata.control.SickBrokerDetectionSettings;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds slow brokers by their effect: the commits of some leader wait for one broker alone for too much of the time. The
 * broker may be a follower, or that leader. {@link SlownessCauseFinder} then names the cause.
 */
final class SlowBrokerDetector {
    /** Commits may wait for one broker for less than this part of {@link SickBrokerDetectionSettings#WINDOW_MS}. */
    static final long WAIT_MS_MAX = 4_000;

    private final NavigableMap<BrokerId, BrokerHealthHistory> brokers;
    private final SickBrokerDetectionSettings settings;
    private final SlownessCauseFinder causes;
    private final Map<BrokerId, Long> waitsMs = new TreeMap<>();

    /** {@code brokers} has the live brokers that may hold replicas, as far as they have reported recently. */
    SlowBrokerDetector(
            ClusterImage image,
            BrokerId controller,
            NavigableMap<BrokerId, BrokerHealthHistory> brokers,
            SickBrokerDetectionSettings settings) {
        this.brokers = brokers;
        this.settings = settings;
        this.causes = new SlownessCauseFinder(image, controller, brokers, settings);
        brokers.forEach((leader, own) -> addWaits(leader, own.latest().commits()));
    }

    /** A leader whose own links are slow sees its followers as late, but is the one that commits wait for. */
    private void addWaits(BrokerId leader, BrokerHealthSample.OfCommits commits) {
        if (commits.waitsMs().isEmpty() && commits.allFollowersMs() == 0) {
            return;
        }
        Set<BrokerId> distant = causes.slowLinksOf(leader);
        commits.waitsMs()
                .forEach((replica, ms) -> waitsMs.merge(distant.contains(replica) ? leader : replica, ms, Math::max));
        if (!distant.isEmpty()) {
            waitsMs.merge(leader, commits.allFollowersMs(), Math::max);
        }
    }

    /** Returns true if the broker is slow, or is on its way to that. */
    boolean isAffected(BrokerId broker) {
        return waitMs(broker) >= WAIT_MS_MAX / 2;
    }

    /**
     * Returns the symptoms by directory. That of the whole broker has the key {@link DirectoryId#UNASSIGNED}. A broker that
     * has been found slow stays so at half the limit, and keeps its description. So no verdict changes with each report.
     */
    Map<DirectoryId, BrokerSymptom> symptoms(BrokerImage broker) {
        Map<DirectoryId, BrokerSymptom> known = new TreeMap<>();
        for (HealthVerdict verdict : broker.verdicts()) {
            if (verdict.kind().isSlowness()) {
                known.put(verdict.directory(), new BrokerSymptom(verdict.kind(), verdict.detail()));
            }
        }
        if (waitMs(broker.id()) < (known.isEmpty() ? WAIT_MS_MAX : WAIT_MS_MAX / 2)) {
            return Map.of();
        }
        Map<DirectoryId, BrokerSymptom> found = new TreeMap<>(causes.of(broker.id()));
        if (found.containsValue(SlownessCauseFinder.UNKNOWN) && !known.isEmpty()) {
            return known;
        }
        known.values().remove(SlownessCauseFinder.UNKNOWN);
        found.replaceAll(known::getOrDefault);
        return found;
    }

    private long waitMs(BrokerId broker) {
        long waitMs = waitsMs.getOrDefault(broker, 0L);
        return waitMs == 0 || brokers.get(broker).hasStopped(settings.stallMs()) ? 0 : waitMs;
    }
}
