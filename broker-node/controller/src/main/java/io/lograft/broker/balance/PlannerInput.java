package io.lograft.broker.balance;

import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.HealthVerdict;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;

/**
 * The input of the balance planner: the metadata, the settings, the balancer's observations and the time.
 *
 * @param nowMs milliseconds since 1970, like the times in the metadata
 */
record PlannerInput(ClusterImage image, BalanceSettings settings, BalancerObservations memory, long nowMs) {
    PlannerInput withMode(BalanceSettings.Mode mode) {
        return new PlannerInput(image, settings.withMode(mode), memory, nowMs);
    }

    /**
     * Returns until when a new controller treats no broker as dead. After a full cluster outage, the stored times are
     * old and the brokers are still starting.
     */
    long gracePeriodEndMs() {
        return memory.beganMs() + settings.gracePeriodMs();
    }

    boolean isInGracePeriod() {
        return nowMs < gracePeriodEndMs();
    }

    /**
     * Returns until when healing waits after an outage. Brokers return one by one, and the first must not make the
     * others count as dead.
     */
    long recoveringUntilMs() {
        return memory.outageMs() + settings.settleMs();
    }

    /** Since when a fenced broker has been down. Only the metadata know whether it was live between two rounds. */
    long downSinceMs(BrokerImage broker) {
        long storedMs = broker.healing().observed().downSinceMs();
        return storedMs > 0 ? storedMs : nowMs;
    }

    /** From when on a fenced broker counts as dead. */
    long deadAtMs(BrokerImage broker) {
        return Math.max(
                downSinceMs(broker) + settings.downMsMax(broker),
                broker.healing().maintenanceUntilMs());
    }

    /** From when on an offline directory counts as dead. */
    long deadAtMs(BrokerImage broker, DirectoryId directory) {
        long sinceMs = broker.healing().observed().offlineSinceMs().getOrDefault(directory, nowMs);
        return Math.max(sinceMs + settings.deadAfterMs(), broker.healing().maintenanceUntilMs());
    }

    boolean isDead(BrokerImage broker) {
        return broker.fenced() && nowMs >= deadAtMs(broker);
    }

    boolean isInMaintenance(BrokerImage broker) {
        return nowMs < broker.healing().maintenanceUntilMs();
    }

    /** Returns whether the broker has stayed available, or stayed unavailable, for longer than a restart takes. */
    boolean isSettled(BrokerImage broker) {
        return nowMs - memory.unchangedSinceMs(broker.id()) >= settings.settleMs();
    }

    /**
     * Returns whether the controller has kept the directory's replicas out of the ISRs as slow or stalled for longer
     * than a restart takes.
     */
    boolean staysSick(BrokerImage broker, DirectoryId directory) {
        return broker.verdicts().stream()
                .anyMatch(verdict -> verdict.covers(directory)
                        && verdict.stage() == HealthVerdict.Stage.EXCLUDED
                        && nowMs - verdict.sinceMs() >= settings.settleMs());
    }
}
