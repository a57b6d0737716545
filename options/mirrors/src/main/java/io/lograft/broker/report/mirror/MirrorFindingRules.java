package io.lograft.broker.report.mirror;

import io.lograft.broker.report.FindingRules;
import io.lograft.broker.report.ObservationRule;
import io.lograft.model.Problem;
import java.time.Duration;
import java.util.Optional;

/** Says when a mirror that is behind, stalled or failed becomes a finding of the cluster. Pure. */
public final class MirrorFindingRules implements FindingRules {
    private static final Duration LATE_MIN = Duration.ofMinutes(5);
    private static final String SUBJECT = "its mirror";
    private static final String DESCRIBE = "run \"lograft mirror describe\"";

    @Override
    public Optional<ObservationRule> ruleOf(Problem kind) {
        return switch (kind) {
            case MIRROR_BEHIND -> Optional.of(new ObservationRule(LATE_MIN, SUBJECT, "is %s behind", ""));
            case MIRROR_STALLED -> Optional.of(new ObservationRule(LATE_MIN, SUBJECT, "makes no progress", DESCRIBE));
            case MIRROR_FAILED -> Optional.of(new ObservationRule(Duration.ZERO, SUBJECT, "has failed", DESCRIBE));
            default -> Optional.empty();
        };
    }
}
