package io.lograft.broker.health;

import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.HealthVerdict;
import io.lograft.metadata.command.HealthVerdict.Stage;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.control.SickBrokerDetectionSettings;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Decides on the controller which brokers and log directories are sick: running, but holding up commits, or with a
 * hung disk, a blocked thread or a broken link. It takes the brokers' health samples, and returns the changes to the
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
    private final Map<BrokerRef, BrokerHealthHistory> histories = new TreeMap<>();
    private final SharedSymptomBrake stallBrake = new SharedSymptomBrake();

    /** It is separate, so that slow peers do not keep a leader that stands still. */
    private final SharedSymptomBrake slownessBrake = new SharedSymptomBrake();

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
        Set<BrokerRef> registered = brokers.stream().map(BrokerImage::ref).collect(Collectors.toSet());
        trackers.keySet().retainAll(registered);
        histories.keySet().retainAll(registered);
        NavigableMap<BrokerId, BrokerHealthHistory> observed = observe(brokers, nowMs);
        BrokerStallDetector stalls = new BrokerStallDetector(image, self, observed, settings);
        SlowBrokerDetector slowness = new SlowBrokerDetector(image, self, observed, settings);
        stallBrake.update(census(brokers, observed, stalls::isAffected), settings.stallMs(), nowMs);
        slownessBrake.update(
                census(brokers, observed, id -> stalls.isAffected(id) || slowness.isAffected(id)),
                settings.stallMs(),
                nowMs);
        HealthVerdictTracker.Round round = new HealthVerdictTracker.Round(
                stage(stallBrake, settings), stage(slownessBrake, settings), settings.probationMs(), nowMs, wallMs);

        List<MetadataCommand.JudgeBroker> changes = new ArrayList<>();
        for (BrokerId id : observed.keySet()) {
            BrokerImage broker = image.brokers().get(id);
            Map<DirectoryId, BrokerSymptom> symptoms = new TreeMap<>(slowness.symptoms(broker));
            symptoms.putAll(stalls.symptoms(id));
            List<HealthVerdict> verdicts = verdicts(broker, symptoms, round);
            if (!verdicts.equals(broker.verdicts())) {
                changes.add(new MetadataCommand.JudgeBroker(broker.ref(), verdicts));
            }
        }
        boolean isStalled = observed.containsKey(self) && stalls.isStalled(self);
        return new Decision(changes, isStalled && settings.acts() && !stallBrake.isApplied());
    }

    /** Adds this round to the histories, and returns those of the live brokers that have reported recently. */
    private NavigableMap<BrokerId, BrokerHealthHistory> observe(List<BrokerImage> brokers, long nowMs) {
        NavigableMap<BrokerId, BrokerHealthHistory> observed = new TreeMap<>();
        for (BrokerImage broker : brokers) {
            BrokerHealthHistory history = histories.computeIfAbsent(broker.ref(), first -> new BrokerHealthHistory());
            Report report = reports.get(broker.ref());
            if (!broker.isLive()) {
                history.fenced(nowMs);
            }
            if (broker.isLive() && report != null) {
                history.add(report.vitals(), report.timeMs(), nowMs);
                observed.put(broker.id(), history);
            } else {
                trackersOf(broker).values().forEach(each -> each.unobserved(nowMs));
            }
        }
        return observed;
    }

    private static SharedSymptomBrake.Census census(
            List<BrokerImage> brokers, Map<BrokerId, BrokerHealthHistory> observed, Predicate<BrokerId> isAffected) {
        List<BrokerId> counted = brokers.stream()
                .filter(BrokerImage::isLive)
                .filter(broker -> broker.verdicts().stream().noneMatch(verdict -> verdict.stage() == Stage.EXCLUDED))
                .map(BrokerImage::id)
                .toList();
        Map<Boolean, Set<BrokerId>> affected = counted.stream()
                .filter(observed::containsKey)
                .collect(Collectors.partitioningBy(isAffected, Collectors.toSet()));
        Set<BrokerId> writing = affected.get(false).stream()
                .filter(id -> observed.get(id).hasFlushed())
                .collect(Collectors.toSet());
        Set<BrokerId> probed = affected.get(false).stream()
                .filter(id -> observed.get(id).hasPassedProbes())
                .collect(Collectors.toSet());
        return new SharedSymptomBrake.Census(counted.size(), affected.get(true), affected.get(false), writing, probed);
    }

    private static Stage stage(SharedSymptomBrake brake, SickBrokerDetectionSettings settings) {
        Stage ifActing = brake.mayApply() ? Stage.WIDESPREAD : Stage.EXCLUDED;
        return settings.acts() ? ifActing : Stage.ADVISED;
    }

    /**
     * Returns a broker's next verdicts. The disks come first, because a hung disk is the usual reason for a blocked
     * thread.
     */
    private List<HealthVerdict> verdicts(
            BrokerImage broker, Map<DirectoryId, BrokerSymptom> symptoms, HealthVerdictTracker.Round round) {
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
