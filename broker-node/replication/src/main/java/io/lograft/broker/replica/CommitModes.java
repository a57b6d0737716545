package io.lograft.broker.replica;

import io.lograft.model.BrokerId;
import io.lograft.model.FlushMode;
import java.util.Set;

/**
 * A partition's commit mode, which tells the controller how the replicas may hold committed records. The leader changes
 * it with an ISR proposal. See "Commit modes" in {@code docs/internals/replication.md}.
 *
 * @param current the mode in the metadata
 * @param wanted the mode that the leader proposes while all replicas are in sync
 * @param target the replicas that a reassignment will keep, or none. An ISR that has them may be confirmed even below the minimum
 */
public record CommitModes(FlushMode current, FlushMode wanted, Set<BrokerId> target) {
    /** The modes of a partition with {@code flush.mode=commit}. */
    public static final CommitModes COMMIT = new CommitModes(FlushMode.COMMIT, FlushMode.COMMIT, Set.of());

    /** Returns true if the metadata lets a commit do without one replica's fsync, and is meant to go on doing so. */
    boolean isSteadyQuorum() {
        return current == FlushMode.QUORUM && wanted == FlushMode.QUORUM;
    }
}
