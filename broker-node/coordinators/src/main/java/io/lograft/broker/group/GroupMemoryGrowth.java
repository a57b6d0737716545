package io.lograft.broker.group;

/** What a request would add to the group coordinator's memory: nothing, a member or offset, or a new group. */
public enum GroupMemoryGrowth {
    NONE,
    MEMBER_OR_OFFSET,
    NEW_GROUP
}
