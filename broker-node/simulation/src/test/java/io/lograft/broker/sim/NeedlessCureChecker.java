package io.lograft.broker.sim;

import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.metadata.command.MetadataCommand;

/**
 * Checks {@link Invariant#NO_CURE_WITHOUT_FAULT} in every run. A broker shuts its connections only after a verdict, so
 * this covers that too.
 */
final class NeedlessCureChecker {
    private final SimWorld world;
    private boolean hasHadFault;

    NeedlessCureChecker(SimWorld world) {
        this.world = world;
    }

    void faultInjected() {
        hasHadFault = true;
    }

    void carriedOut(MetadataCommand command) {
        if (command instanceof MetadataCommand.JudgeBroker judge) {
            judge.verdicts()
                    .forEach(verdict -> cured(verdict.describe(judge.broker().id())));
        }
    }

    void cured(String how) {
        if (!hasHadFault) {
            // This is a step of its own, because a future of the caller could swallow the failure.
            world.after(0, () -> {
                throw Invariant.NO_CURE_WITHOUT_FAULT.broken(how);
            });
        }
    }
}
