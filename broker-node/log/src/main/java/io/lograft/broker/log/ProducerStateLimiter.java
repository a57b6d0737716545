package io.lograft.broker.log;

import io.lograft.broker.budget.OverloadLimitName;
import io.lograft.broker.budget.ProducerStateBudget;
import io.lograft.broker.log.state.ProducerStates;

/**
 * Keeps the idempotent producer states of one log within the broker-wide limit, {@link ProducerStateBudget}. Not
 * thread-safe.
 */
final class ProducerStateLimiter implements AutoCloseable {
    /** The number of new producers between overflow checks, each of which may scan all logs. */
    private static final int CHECK_INTERVAL = 64;
    /** An overflow drops the producers in steps of one part out of this many. */
    private static final int DROP_PARTS = 32;

    private static final int SNAPSHOT_PARTS = 4;
    private static final int SNAPSHOT_FORGOTTEN_MIN = 16;

    private final String name;
    private final ProducerStateBudget budget;
    private final ProducerStateBudget.Account account;
    private final ProducerStates states;
    private int checkedCount;
    private int countedGapLists;
    private long forgottenSinceSnapshot;

    ProducerStateLimiter(String name, ProducerStateBudget budget, ProducerStates states) {
        this.name = name;
        this.budget = budget;
        this.account = budget.open();
        this.states = states;
        count();
    }

    ProducerStates states() {
        return states;
    }

    ProducerStateBudget.Account account() {
        return account;
    }

    /** Updates the budget. Must be called after each addition to the states. */
    void added(long nowMs) {
        gapsChanged();
        count();
        if (states.count() >= checkedCount + CHECK_INTERVAL) {
            dropOverflow(nowMs);
        }
    }

    /** Updates the budget after a named producer may have skipped its first sequences. */
    void gapsChanged() {
        if (states.gapListCount() > countedGapLists) {
            count();
            forgetGapsWithoutRoom();
        }
    }

    private void forgetGapsWithoutRoom() {
        if (states.gapListCount() > 0 && !budget.hasRoomForGapLists()) {
            states.forgetGaps();
            count();
        }
    }

    void expire(long expiryMs, long nowMs) {
        forgetGapsWithoutRoom();
        forget(() -> {
            states.expire(nowMs - expiryMs);
            states.expireSurplus(nowMs);
            states.expireUnnamed(nowMs - budget.idleMsMax(expiryMs));
        });
        dropOverflow(nowMs);
    }

    /**
     * Returns for how long {@link #expire} has nothing to do. While the budget is short, that depends on the other logs, so
     * it is 0.
     */
    long idleMs(long expiryMs, long nowMs) {
        if (states.count() == 0) {
            return Long.MAX_VALUE;
        }
        return budget.idleMsMax(expiryMs) < expiryMs ? 0 : states.msUntilExpiry(expiryMs, nowMs);
    }

    /**
     * Forgets a producer that has expired in the log which this one copies. That needs no snapshot, because a replay
     * dates the producer by the inherited append times.
     */
    void expireNow(long producerId) {
        states.expireNow(producerId);
        count();
    }

    private void dropOverflow(long nowMs) {
        if (account.isOverflowing()) {
            forget(() -> states.expireUnnamed(nowMs - budget.idleMsMin()));
        }
        while (dropPart()) {
            budget.refusals()
                    .refuse(
                            OverloadLimitName.PRODUCER_OVERFLOW,
                            name + " keeps only its newest " + states.count()
                                    + " producers, because this broker has far more than max.producer.states="
                                    + budget.statesMax());
        }
        checkedCount = states.count();
    }

    private boolean dropPart() {
        return (account.isOverflowing() && forget(() -> states.dropOldestUnnamed(DROP_PARTS)))
                || (account.isOverflowingWithNames() && forget(() -> states.dropOldestNamed(DROP_PARTS)));
    }

    private void count() {
        account.count(states.count());
        account.countNamed(states.namedCount());
        countedGapLists = states.gapListCount();
        account.countGapLists(countedGapLists);
    }

    /** Runs an eviction, and returns true if it removed any producer. */
    private boolean forget(Runnable forgetting) {
        int before = states.count();
        forgetting.run();
        forgottenSinceSnapshot += before - states.count();
        count();
        return states.count() < before;
    }

    /**
     * Returns true if a new producer snapshot is due, because a replay from the last one would bring back many evicted
     * producers and treat them as recently active.
     */
    boolean needsSnapshot() {
        return forgottenSinceSnapshot >= Math.max(SNAPSHOT_FORGOTTEN_MIN, states.count() / SNAPSHOT_PARTS);
    }

    void snapshotTaken() {
        forgottenSinceSnapshot = 0;
    }

    /** Leaves the budget. The states stay readable. */
    @Override
    public void close() {
        account.close();
    }
}
