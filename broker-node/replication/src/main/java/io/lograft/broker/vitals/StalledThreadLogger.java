package io.lograft.broker.vitals;

import io.lograft.metadata.command.HealthVerdict;
import io.lograft.model.BrokerId;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the stacks of network threads that stand still: once with each verdict on the whole broker, and once for each
 * long standstill of a thread that is only slow. Owned by: metadata loop.
 */
final class StalledThreadLogger {
    private static final Logger LOG = LoggerFactory.getLogger(StalledThreadLogger.class);

    private final BrokerId self;
    private final NetworkThreadInspector inspector;
    private Optional<HealthVerdict> loggedVerdict = Optional.empty();
    private boolean isSlownessLogged;

    StalledThreadLogger(BrokerId self, NetworkThreadInspector inspector) {
        this.self = self;
        this.inspector = inspector;
    }

    void review(List<HealthVerdict> verdicts, NetworkThreadSampler threads, long stallMs) {
        Optional<HealthVerdict> verdict = verdicts.stream()
                .filter(each -> !each.directory().isAssigned() && each.stage() != HealthVerdict.Stage.PROBATION)
                .findFirst();
        if (verdict.isEmpty()) {
            loggedVerdict = verdict;
        }
        if (threads.standstillMs() == 0) {
            isSlownessLogged = false;
        } else if (!verdict.equals(loggedVerdict)) {
            loggedVerdict = verdict;
            LOG.warn("{}{}", verdict.orElseThrow().describe(self), inspector.stalledStacks());
        } else if (!isSlownessLogged && threads.standstillMs() >= stallMs && threads.isSlow()) {
            isSlownessLogged = true;
            LOG.warn(
                    "a network thread has finished no task for {} ms. It is slow and not blocked, so it keeps its"
                            + " connections. The broker may be short of CPU time.{}",
                    threads.standstillMs(),
                    inspector.stalledStacks());
        }
    }
}
