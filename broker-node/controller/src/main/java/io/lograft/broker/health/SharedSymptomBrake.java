package io.lograft.broker.health;

import io.lograft.model.BrokerId;
import java.util.Set;
import java.util.TreeSet;

/**
 * Keeps new verdicts from moving anything while most brokers show symptoms that began together. Those probably have one
 * cause, such as shared storage, and no broker is better off. The brake ends if a broker that was writing stays well,
 * because the leaderships then have a place to go. Its disks must also pass a probe, because a broker that has nothing
 * more to flush looks well even if they hang. Owned by: controller loop.
 */
final class SharedSymptomBrake {
    private final Set<BrokerId> stayedWell = new TreeSet<>();
    /** Those of {@code stayedWell} that have passed a probe. They stop probing once the verdicts are enforced. */
    private final Set<BrokerId> provenWell = new TreeSet<>();

    private long appliedUntilMs = Long.MIN_VALUE;
    private long releasedFromMs;
    private boolean isApplied;
    private boolean mayApply;

    /**
     * The live brokers without an excluded disk or broker. The others fell sick earlier, so they say nothing about a
     * shared cause.
     *
     * @param count includes those that have not reported, as after a controller change
     * @param writing those of {@code well} that use their disks
     * @param probed those of {@code well} whose disks have passed a probe
     */
    record Census(int count, Set<BrokerId> affected, Set<BrokerId> well, Set<BrokerId> writing, Set<BrokerId> probed) {}

    void update(Census brokers, long stallMs, long nowMs) {
        if (2 * brokers.affected().size() > brokers.count()) {
            if (nowMs >= appliedUntilMs) {
                stayedWell.clear();
                provenWell.clear();
                stayedWell.addAll(brokers.writing());
                releasedFromMs = nowMs + 2 * stallMs;
            }
            // The broker that is the last to recover from a shared stall is not the culprit.
            appliedUntilMs = nowMs + stallMs;
        }
        stayedWell.retainAll(brokers.well());
        provenWell.addAll(brokers.probed());
        provenWell.retainAll(stayedWell);
        boolean isShared = nowMs < appliedUntilMs;
        isApplied = isShared && (provenWell.isEmpty() || nowMs < releasedFromMs);
        mayApply = isShared ? isApplied : 2 * brokers.well().size() < brokers.count();
    }

    boolean isApplied() {
        return isApplied;
    }

    /** Returns true if the brake is applied, or would be if the brokers that have not reported were affected. */
    boolean mayApply() {
        return mayApply;
    }
}
