package io.lograft.broker.health;

import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.HealthVerdict;
import io.lograft.metadata.command.HealthVerdict.Kind;
import io.lograft.metadata.command.HealthVerdict.Stage;
import java.util.Optional;

/**
 * Decides, on the controller, whether one running broker or log directory counts as unhealthy, by tracking its symptoms
 * (stalls and slowness) over time. The decision is called a health verdict.
 *
 * <p>Under the verdict EXCLUDED, leaderships and ISR membership move to healthier replicas. PROBATION keeps them away
 * for a while after the symptoms end. Two other verdicts allow no such moves: ADVISED, when {@code health.mode} is
 * {@code advise}, and WIDESPREAD, when most brokers are no healthier.
 *
 * <pre>
 * current verdict       condition                             next verdict
 * none                  a symptom; a broken link for 2 s      EXCLUDED, ADVISED or WIDESPREAD
 * ADVISED, WIDESPREAD   moves become allowed                  EXCLUDED
 * ADVISED, WIDESPREAD   no symptom for 2 s                    none
 * EXCLUDED              no symptom for 2 s                    PROBATION
 * PROBATION             a symptom; a broken link for 2 s      EXCLUDED
 * PROBATION             no symptom for the probation time     none; a relapse doubles the probation time
 * </pre>
 *
 * <p>Only the current verdict is stored in the metadata. So a new controller restarts the probation, and does not know
 * earlier verdicts.
 */
final class HealthVerdictTracker {
    /** Brokers report at different moments, so a comparison counts only once it has held for this long. */
    private static final long STEADY_MS = 2_000;

    private static final long RELAPSE_MS = 3_600_000;
    private static final int PROBATION_FACTOR_MAX = 64;

    /**
     * The inputs that all trackers share in one evaluation round.
     *
     * @param stage the stage that a new verdict gets, unless it is one of slowness
     */
    record Round(Stage stage, Stage stageOfSlowness, long probationMs, long nowMs, long wallMs) {
        Stage stageOf(Kind kind) {
            return kind.isSlowness() ? stageOfSlowness : stage;
        }
    }

    private final DirectoryId directory;
    private long symptomSeenMs;
    private long linksIntactSeenMs;
    private long enforcedSeenMs;
    private long lastProbationMs;

    HealthVerdictTracker(DirectoryId directory, long nowMs) {
        this.directory = directory;
        symptomSeenMs = nowMs;
        linksIntactSeenMs = nowMs;
    }

    /** The broker has not reported. That time shows neither that it is sick nor that it is well. */
    void unobserved(long nowMs) {
        symptomSeenMs = nowMs;
        linksIntactSeenMs = nowMs;
    }

    /** The verdict that should follow the present one. */
    Optional<HealthVerdict> next(Optional<HealthVerdict> present, Optional<BrokerSymptom> symptom, Round round) {
        present.filter(verdict -> verdict.stage().isEnforced()).ifPresent(verdict -> {
            enforcedSeenMs = round.nowMs();
            lastProbationMs = verdict.probationMs();
        });
        boolean isOfLink = symptom.isPresent() && symptom.get().kind() == Kind.BROKEN_LINK;
        if (!isOfLink) {
            linksIntactSeenMs = round.nowMs();
        }
        if (symptom.isEmpty()) {
            return present.flatMap(verdict -> recovering(verdict, round));
        }
        symptomSeenMs = round.nowMs();
        boolean isCertain = !isOfLink || round.nowMs() - linksIntactSeenMs >= STEADY_MS;
        return isCertain ? Optional.of(sick(present, symptom.get(), round)) : present;
    }

    private Optional<HealthVerdict> recovering(HealthVerdict verdict, Round round) {
        long wellMs = round.nowMs() - symptomSeenMs;
        if (wellMs < STEADY_MS) {
            return Optional.of(verdict);
        }
        return staysEnforced(verdict, round) && wellMs < verdict.probationMs()
                ? Optional.of(verdict.withStage(Stage.PROBATION))
                : Optional.empty();
    }

    private HealthVerdict sick(Optional<HealthVerdict> present, BrokerSymptom symptom, Round round) {
        if (present.isEmpty()) {
            return new HealthVerdict(
                    directory,
                    symptom.kind(),
                    symptom.detail(),
                    round.stageOf(symptom.kind()),
                    round.wallMs(),
                    probationMs(round));
        }
        HealthVerdict verdict = present.get();
        return new HealthVerdict(
                directory,
                symptom.kind(),
                symptom.detail(),
                staysEnforced(verdict, round) ? Stage.EXCLUDED : round.stageOf(symptom.kind()),
                verdict.sinceMs(),
                verdict.probationMs());
    }

    /**
     * Returns true if a verdict remains enforced. It does so even when symptoms become widespread, because readmitting
     * the broker would be a move too.
     */
    private static boolean staysEnforced(HealthVerdict verdict, Round round) {
        return verdict.stage().isEnforced() && round.stage() != Stage.ADVISED;
    }

    private long probationMs(Round round) {
        long afterRelapseMs = round.nowMs() - enforcedSeenMs < RELAPSE_MS ? 2 * lastProbationMs : 0;
        return Math.clamp(afterRelapseMs, round.probationMs(), PROBATION_FACTOR_MAX * round.probationMs());
    }
}
