package io.lograft.broker.health;

import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.HealthVerdict;
import io.lograft.metadata.command.HealthVerdict.Stage;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Decides on the controller which brokers and log directories are sick: running, but with a hung or slow disk, a
 * blocked thread or a broken network link. It takes the brokers' health samples, and returns the changes to the
 * diagnoses that the metadata stores (health verdicts). Times are monotonic milliseconds. Owned by: controller loop,
 * for one Raft term.
 */
public final class BrokerHealthEvaluator {
    /** The time between two calls of {@link #evaluate}. */
    public static final long ROUND_MS = 250;

    /**
     * The outcome of a round.
     *
     * @param shouldResign the controller's own broker stalls. It may hear no heartbeat, or commit no verdict.
     */
    public record Decision(List<MetadataCommand.JudgeBroker> changes, boolean shouldResign) {}

    private record Report(BrokerHealthSample vitals, long timeMs) {}

    private final BrokerId self;
    private final long reportAgeMaxMs;
    private final Map<BrokerRef, Report> reports = new TreeMap<>();
    private final Map<BrokerRef, Map<DirectoryId, HealthVerdictTracker>> trackers = new TreeMap<>();
    private long suspendedUntilMs = Long.MIN_VALUE;

    /** A broker whose last report is older than {@code reportAgeMaxMs} keeps the verdicts that it has. */
    public BrokerHealthEvaluator(BrokerId self, long reportAgeMaxMs) {
        this.self = self;
        this.reportAgeMaxMs = reportAgeMaxMs;
    }

    public void report(BrokerRef broker, BrokerHealthSample vitals, long nowMs) {
        reports.put(broker, new Report(vitals, nowMs));
    }

    public Decision evaluate(ClusterImage image, SickBrokerDetectionSettings settings, long nowMs, long wallMs) {
        reports.values().removeIf(report -> nowMs - report.timeMs() > reportAgeMaxMs);
        List<BrokerImage> brokers = image.replicaBrokers();
        trackers.keySet().retainAll(brokers.stream().map(BrokerImage::ref).collect(Collectors.toSet()));
        SortedMap<BrokerId, BrokerHealthSample> vitals = new TreeMap<>();
        for (BrokerImage broker : brokers) {
            if (broker.isLive() && reports.containsKey(broker.ref())) {
                vitals.put(broker.id(), reports.get(broker.ref()).vitals());
            } else {
                trackersOf(broker).values().forEach(each -> each.unobserved(nowMs));
            }
        }
        BrokerSymptomDetector detector = new BrokerSymptomDetector(image, self, vitals, settings);
        if (detector.isWidespread()) {
            // The broker that is the last to recover from a shared stall is not the culprit.
            suspendedUntilMs = nowMs + settings.stallMs();
        }
        boolean isSuspended = nowMs < suspendedUntilMs;
        Stage ifActing = isSuspended || detector.mayBeWidespread() ? Stage.WIDESPREAD : Stage.EXCLUDED;
        HealthVerdictTracker.Round round = new HealthVerdictTracker.Round(
                settings.acts() ? ifActing : Stage.ADVISED, settings.probationMs(), nowMs, wallMs);

        List<MetadataCommand.JudgeBroker> changes = new ArrayList<>();
        for (BrokerId id : vitals.keySet()) {
            BrokerImage broker = image.brokers().get(id);
            List<HealthVerdict> verdicts = verdicts(broker, detector.symptoms(id), round);
            if (!verdicts.equals(broker.verdicts())) {
                changes.add(new MetadataCommand.JudgeBroker(broker.ref(), verdicts));
            }
        }
        boolean isStalled = vitals.containsKey(self) && vitals.get(self).stalledMs() >= settings.stallMs();
        return new Decision(changes, isStalled && settings.acts() && !isSuspended);
    }

    /**
     * Returns a broker's next verdicts. The disks come first, because a hung disk is the usual reason for a blocked
     * thread.
     */
    private List<HealthVerdict> verdicts(
            BrokerImage broker,
            Map<DirectoryId, BrokerSymptomDetector.Symptom> symptoms,
            HealthVerdictTracker.Round round) {
        List<DirectoryId> subjects = new ArrayList<>(broker.directories().usable());
        subjects.add(DirectoryId.UNASSIGNED);
        List<HealthVerdict> verdicts = new ArrayList<>();
        for (DirectoryId subject : subjects) {
            Optional<HealthVerdict> present = broker.verdicts().stream()
                    .filter(verdict -> verdict.directory().equals(subject))
                    .findFirst();
            trackersOf(broker)
                    .computeIfAbsent(subject, first -> new HealthVerdictTracker(subject, round.nowMs()))
                    .next(present, Optional.ofNullable(symptoms.get(subject)), round)
                    .ifPresent(verdicts::add);
        }
        return verdicts;
    }

    private Map<DirectoryId, HealthVerdictTracker> trackersOf(BrokerImage broker) {
        return trackers.computeIfAbsent(broker.ref(), first -> new TreeMap<>());
    }
}
