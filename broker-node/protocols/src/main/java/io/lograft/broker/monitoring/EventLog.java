package io.lograft.broker.monitoring;

import io.lograft.access.Resource;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.Problem;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Holds the recent cluster events that this broker has seen since its start, and the time at which each current problem
 * began. In memory and thread-safe.
 */
public final class EventLog {
    static final int EVENTS_MAX = 2_000;

    /**
     * A change, with the index of the metadata and the time at which this broker learnt of it.
     *
     * @param settingsOf present if the text shows settings or quotas, which take describe-configs on this resource
     */
    public record Entry(long index, long timeMs, String kind, String text, Optional<Resource> settingsOf) {}

    private final Deque<Entry> entries = new ArrayDeque<>();
    private final Map<Problem, Long> sinceMs = new EnumMap<>(Problem.class);
    private Optional<BrokerId> controller = Optional.empty();
    private long checkedIndex;

    /** Records the events of a metadata change. The first image produces none. */
    public synchronized void changed(
            ClusterImage before, ClusterImage now, Optional<List<MetadataRecord>> records, long wallMs) {
        if (before.index() > 0) {
            MetadataChangeDescriber.between(before, now, records)
                    .forEach(sentence -> add(
                            new Entry(now.index(), wallMs, sentence.kind(), sentence.text(), sentence.settingsOf())));
        }
    }

    /**
     * Updates the controller and the current problems. Call about once a second and not for each change, because it
     * iterates over all partitions.
     */
    public synchronized void tick(ClusterImage image, Optional<BrokerId> presentController, long wallMs) {
        if (!presentController.equals(controller)) {
            controller = presentController;
            String text = controller.map(id -> "the controller is broker " + id).orElse("no controller is reachable");
            add(new Entry(image.index(), wallMs, "controller", text, Optional.empty()));
        }
        trackProblem(Problem.NO_CONTROLLER, controller.isEmpty(), wallMs);
        if (image.index() == checkedIndex) {
            return;
        }
        checkedIndex = image.index();
        Collection<BrokerImage> brokers = image.brokers().values();
        trackProblem(Problem.BROKER_NOT_LIVE, image.missedBrokerCount() > 0, wallMs);
        trackProblem(
                Problem.DIRECTORY_OFFLINE,
                brokers.stream()
                        .anyMatch(broker -> !broker.directories().offlineIds().isEmpty()),
                wallMs);
        trackProblem(
                Problem.DIRECTORY_FULL,
                brokers.stream().anyMatch(broker -> !broker.directories().full().isEmpty()),
                wallMs);
        trackProblem(
                Problem.BROKER_SICK,
                brokers.stream().anyMatch(broker -> !broker.verdicts().isEmpty()),
                wallMs);
        trackProblem(Problem.OFFLINE, image.offlineCount() > 0, wallMs);
        trackProblem(Problem.BELOW_MINIMUM, image.belowMinimumCount() > 0, wallMs);
        trackProblem(Problem.UNDER_REPLICATED, image.underReplicatedCount() > 0, wallMs);
        trackProblem(
                Problem.LEADER_UNREACHABLE,
                !KafkaUnreachableLeaderFinder.of(image).isEmpty(),
                wallMs);
    }

    /** Records whether the quorum lacks voters, which the metadata do not show. */
    public synchronized void checkVoters(VoterShortage shortage, long wallMs) {
        trackProblem(Problem.VOTER_MISSING, shortage.missingCount() > 0, wallMs);
    }

    private void trackProblem(Problem problem, boolean isThere, long wallMs) {
        if (isThere) {
            sinceMs.putIfAbsent(problem, wallMs);
        } else {
            sinceMs.remove(problem);
        }
    }

    /** Records an event, and drops the oldest one if the log is full. */
    public synchronized void add(Entry entry) {
        if (entries.size() == EVENTS_MAX) {
            entries.removeFirst();
        }
        entries.addLast(entry);
    }

    /** Returns the events from this metadata index on, oldest first. */
    public synchronized List<Entry> from(long index) {
        return entries.stream().filter(entry -> entry.index() >= index).toList();
    }

    /**
     * Returns the events from this metadata index on, except those with settings or quotas that the reader may not see.
     */
    public List<Entry> from(long index, Predicate<Resource> maySeeSettings) {
        return from(index).stream()
                .filter(entry -> entry.settingsOf().stream().allMatch(maySeeSettings))
                .toList();
    }

    /** Returns the time at which each current problem began. */
    public synchronized Map<Problem, Long> sinceMs() {
        return Map.copyOf(sinceMs);
    }

    /** Returns the age of the oldest current problem, or 0 if there is none. */
    public synchronized long oldestProblemMs(long wallMs) {
        return wallMs - sinceMs.values().stream().reduce(wallMs, Math::min);
    }
}
