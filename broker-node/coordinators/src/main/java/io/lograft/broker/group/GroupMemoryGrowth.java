package io.lograft.broker.group;

/** What a request would add to the memory of its coordinator. */
public enum GroupMemoryGrowth {
    NONE,
    MEMBER_OR_OFFSET,
    NEW_GROUP
}
