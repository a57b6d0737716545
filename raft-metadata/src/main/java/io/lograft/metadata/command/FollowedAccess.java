package io.lograft.metadata.command;

import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The ACLs and users that a mirror keeps copying from its source.
 *
 * @param seen the fingerprints of the source's entries as they were copied last. They tell an entry that the source has
 *     removed from one that this cluster has added
 */
public record FollowedAccess(Scope scope, SortedSet<Long> seen) {
    public static final FollowedAccess NONE = new FollowedAccess(Scope.NONE, new TreeSet<>());

    public FollowedAccess {
        seen = Collections.unmodifiableSortedSet(new TreeSet<>(seen));
    }

    /** Each includes the ones before it. */
    public enum Scope {
        NONE,
        /** All ACLs but those on the cluster. */
        ACLS,
        /** All ACLs, passwords, members of roles, blocks and quotas. */
        USERS
    }

    /** The entries that a narrower scope leaves out must not pass for removed, so it starts without fingerprints. */
    public FollowedAccess in(Scope other) {
        return new FollowedAccess(other, other.compareTo(scope) < 0 ? new TreeSet<>() : seen);
    }
}
