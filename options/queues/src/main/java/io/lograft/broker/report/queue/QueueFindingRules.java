package io.lograft.broker.report.queue;

import io.lograft.broker.report.FindingRules;
import io.lograft.broker.report.ObservationRule;
import io.lograft.model.Problem;
import java.util.Optional;

/** Says when the failing requests of a queue become a finding of the cluster. Pure. */
public final class QueueFindingRules implements FindingRules {
    @Override
    public Optional<ObservationRule> ruleOf(Problem kind) {
        return kind == Problem.QUEUES_FAILING ? Optional.of(ObservationRule.UNSERVED) : Optional.empty();
    }
}
