package io.lograft.access;

/** One thing that the metadata say about access. Constructors throw IllegalArgumentException for invalid values. */
public sealed interface AccessEntry permits AccessRule, StoredPassword, RoleMember, BlockedUser, Quota {
    /** An entry replaces the one with the same key. Keys are stored, so they never change. */
    String key();
}
