package io.lograft.metadata.command;

import io.lograft.model.BrokerId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The per-broker state that the controller needs to balance the cluster and to heal it, for example by replacing a dead
 * broker's replicas. It is stored in the metadata, so a new controller continues where the last one stopped. Times are
 * milliseconds since 1970.
 *
 * @param maintenanceUntilMs the broker does not count as dead before this time; 0 for no maintenance
 * @param verdicts the controller's diagnoses that the broker is slow or stalled: at most one for the whole broker, and
 *     one for each log directory
 * @param standsInFor the broker that this one replaces, or is about to replace, as a voter of the metadata quorum
 *     during healing
 */
public record HealingState(
        Observed observed,
        long maintenanceUntilMs,
        Optional<Retirement> retirement,
        List<HealthVerdict> verdicts,
        Optional<BrokerId> standsInFor) {
    /** The state of a broker about which the controller has noted nothing. */
    public static final HealingState NONE =
            new HealingState(Observed.NOTHING, 0, Optional.empty(), List.of(), Optional.empty());

    public HealingState {
        verdicts = List.copyOf(verdicts);
    }

    /**
     * The part of the state that the controller observes and writes by itself.
     *
     * @param downSinceMs when the controller first saw the broker fenced; 0 while it is live
     * @param offlineSinceMs when the controller first saw each offline log directory offline
     * @param isFilling true if the broker is new, and does not have its share of the replicas yet
     * @param obstacle why replicas that must leave the broker are blocked; empty if they are not
     */
    public record Observed(
            long downSinceMs, Map<DirectoryId, Long> offlineSinceMs, boolean isFilling, String obstacle) {
        public static final Observed NOTHING = new Observed(0, Map.of(), false, "");

        public Observed {
            offlineSinceMs = Collections.unmodifiableSortedMap(new TreeMap<>(offlineSinceMs));
        }
    }

    public HealingState with(Observed changed) {
        return new HealingState(changed, maintenanceUntilMs, retirement, verdicts, standsInFor);
    }

    public HealingState withMaintenanceUntil(long untilMs) {
        return new HealingState(observed, untilMs, retirement, verdicts, standsInFor);
    }

    public HealingState withRetirement(Optional<Retirement> changed) {
        return new HealingState(observed, maintenanceUntilMs, changed, verdicts, standsInFor);
    }

    public HealingState withVerdicts(List<HealthVerdict> changed) {
        return new HealingState(observed, maintenanceUntilMs, retirement, changed, standsInFor);
    }

    public HealingState standingInFor(Optional<BrokerId> owner) {
        return new HealingState(observed, maintenanceUntilMs, retirement, verdicts, owner);
    }

    /** The state once the broker is live again. A later failure gets the whole waiting time. */
    public HealingState afterBrokerReturned(List<DirectoryId> stillOffline) {
        Map<DirectoryId, Long> offline = new TreeMap<>(observed.offlineSinceMs());
        offline.keySet().retainAll(stillOffline);
        return with(new Observed(0, offline, observed.isFilling(), observed.obstacle()));
    }
}
