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
 * Decides on the controller which brokers and log directories are sick. It takes the brokers' health samples, and
 * returns the changes to the health verdicts in the metadata. Times are monotonic milliseconds. Owned by: controller
 * loop, for one term.
 */
public final class HealthJudge {
    /** The time between two calls of {@link #judge}. */
    public static final long ROUND_MS = 250;

    /**
     * The outcome of a round.
     *
     * @param shouldResign the controller's own broker stalls. It may hear no heartbeat, or commit no verdict.
     */
    public record Ruling(List<MetadataCommand.JudgeBroker> changes, boolean shouldResign) {}

    private record Report(Vitals vitals, long timeMs) {}

    private final BrokerId self;
    private final long reportAgeMaxMs;
    private final Map<BrokerRef, Report> reports = new TreeMap<>();
    private final Map<BrokerRef, Map<DirectoryId, HealthCase>> cases = new TreeMap<>();
    private long brakedUntilMs = Long.MIN_VALUE;

    /** A broker whose last report is older than {@code reportAgeMaxMs} keeps the verdicts that it has. */
    public HealthJudge(BrokerId self, long reportAgeMaxMs) {
        this.self = self;
        this.reportAgeMaxMs = reportAgeMaxMs;
    }

    public void report(BrokerRef broker, Vitals vitals, long nowMs) {
        reports.put(broker, new Report(vitals, nowMs));
    }

    public Ruling judge(ClusterImage image, HealthSettings settings, long nowMs, long wallMs) {
        reports.values().removeIf(report -> nowMs - report.timeMs() > reportAgeMaxMs);
        List<BrokerImage> brokers = image.replicaBrokers();
        cases.keySet().retainAll(brokers.stream().map(BrokerImage::ref).collect(Collectors.toSet()));
        SortedMap<BrokerId, Vitals> vitals = new TreeMap<>();
        for (BrokerImage broker : brokers) {
            if (broker.isLive() && reports.containsKey(broker.ref())) {
                vitals.put(broker.id(), reports.get(broker.ref()).vitals());
            } else {
                casesOf(broker).values().forEach(each -> each.unobserved(nowMs));
            }
        }
        HealthSurvey survey = new HealthSurvey(image, self, vitals, settings);
        if (survey.isWidespread()) {
            // The broker that is the last to recover from a shared stall is not the culprit.
            brakedUntilMs = nowMs + settings.stallMs();
        }
        boolean isBraked = nowMs < brakedUntilMs;
        Stage ifActing = isBraked || survey.mayBeWidespread() ? Stage.WIDESPREAD : Stage.EXCLUDED;
        HealthCase.Round round =
                new HealthCase.Round(settings.acts() ? ifActing : Stage.ADVISED, settings.probationMs(), nowMs, wallMs);

        List<MetadataCommand.JudgeBroker> changes = new ArrayList<>();
        for (BrokerId id : vitals.keySet()) {
            BrokerImage broker = image.brokers().get(id);
            List<HealthVerdict> verdicts = verdicts(broker, survey.symptoms(id), round);
            if (!verdicts.equals(broker.verdicts())) {
                changes.add(new MetadataCommand.JudgeBroker(broker.ref(), verdicts));
            }
        }
        boolean isStalled = vitals.containsKey(self) && vitals.get(self).stalledMs() >= settings.stallMs();
        return new Ruling(changes, isStalled && settings.acts() && !isBraked);
    }

    /**
     * Returns a broker's next verdicts. The disks come first, because a hung disk is the usual reason for a blocked
     * thread.
     */
    private List<HealthVerdict> verdicts(
            BrokerImage broker, Map<DirectoryId, HealthSurvey.Symptom> symptoms, HealthCase.Round round) {
        List<DirectoryId> subjects = new ArrayList<>(broker.directories().usable());
        subjects.add(DirectoryId.UNASSIGNED);
        List<HealthVerdict> verdicts = new ArrayList<>();
        for (DirectoryId subject : subjects) {
            Optional<HealthVerdict> present = broker.verdicts().stream()
                    .filter(verdict -> verdict.directory().equals(subject))
                    .findFirst();
            casesOf(broker)
                    .computeIfAbsent(subject, first -> new HealthCase(subject, round.nowMs()))
                    .next(present, Optional.ofNullable(symptoms.get(subject)), round)
                    .ifPresent(verdicts::add);
        }
        return verdicts;
    }

    private Map<DirectoryId, HealthCase> casesOf(BrokerImage broker) {
        return cases.computeIfAbsent(broker.ref(), first -> new TreeMap<>());
    }
}
