package io.lograft.access;

/**
 * An access control entry in the cluster metadata: an ACL, a password, a role membership, a blocked user or a quota.
 * Constructors throw IllegalArgumentException for invalid values.
 */
public sealed interface AccessEntry permits AccessRule, StoredPassword, RoleMember, BlockedUser, Quota {
    /**
     * Returns the entry's key. An entry replaces any other with the same key. Keys are stored, so their format must not
     * change.
     */
    String key();
}
