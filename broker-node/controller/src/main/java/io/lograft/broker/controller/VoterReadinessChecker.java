package io.lograft.broker.controller;

import io.lograft.metadata.ratis.QuorumStatus;
import io.lograft.model.BrokerId;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Checks that the metadata quorum's voters have up-to-date logs before a broker that is a voter reports "ready". This
 * matters because an operator who sees "ready" may stop another broker next.
 *
 * <p>If the quorum was formed while this process ran, the check waits for all voters, because none is known to work
 * yet. Otherwise it waits only for this voter, because another may be down.
 *
 * <p>A voter is up to date if it has all entries that the controller had committed when this broker was unfenced. The
 * check has to pass only once; {@link StalledVoterMonitor} monitors the voters afterwards. Thread-safe.
 */
final class VoterReadinessChecker {
    private static final long UNKNOWN = -1;

    private final BrokerId self;
    private final boolean isFounding;
    private long target = UNKNOWN;
    private boolean isOver;

    VoterReadinessChecker(BrokerId self, boolean isFounding) {
        this.self = self;
        this.isFounding = isFounding;
    }

    synchronized boolean isOver() {
        return isOver;
    }

    /**
     * The voters that are waited for.
     *
     * @param committedIndex of the newest metadata that the controller has told this broker of
     */
    synchronized NavigableSet<BrokerId> awaited(QuorumStatus status, long committedIndex) {
        NavigableSet<BrokerId> awaited = new TreeSet<>();
        if (isOver) {
            return awaited;
        }
        if (target == UNKNOWN) {
            target = committedIndex;
        }
        for (QuorumStatus.VoterStatus voter : status.voters()) {
            boolean isSelf = voter.broker().equals(self);
            // A voter's written entries may still be replaced; its committed ones stay.
            long index = isSelf ? status.commitIndex() : voter.commitIndex();
            if ((isSelf || isFounding) && index < target) {
                awaited.add(voter.broker());
            }
        }
        isOver = awaited.isEmpty();
        return awaited;
    }
}
