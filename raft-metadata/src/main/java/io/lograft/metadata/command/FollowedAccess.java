package io.lograft.metadata.command;

import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The state of a mirror's continuous copying of ACLs and users from its source cluster.
 *
 * @param seen a fingerprint of each ACL or user entry that the source had at the last copy. When an entry exists only
 *     in this cluster, the fingerprints show whether the source has removed it or it was added locally
 */
public record FollowedAccess(Scope scope, SortedSet<Long> seen) {
    public static final FollowedAccess NONE = new FollowedAccess(Scope.NONE, new TreeSet<>());

    public FollowedAccess {
        seen = Collections.unmodifiableSortedSet(new TreeSet<>(seen));
    }

    /** Which entries are copied. Each scope includes the previous ones. */
    public enum Scope {
        NONE,
        /** All ACLs but those on the cluster. */
        ACLS,
        /** All ACLs, passwords, members of roles, blocks and quotas. */
        USERS
    }

    /**
     * Returns this state with another scope. Narrowing it clears the fingerprints, so that entries outside the new
     * scope are not mistaken for removed ones.
     */
    public FollowedAccess withScope(Scope other) {
        return new FollowedAccess(other, other.compareTo(scope) < 0 ? new TreeSet<>() : seen);
    }
}
