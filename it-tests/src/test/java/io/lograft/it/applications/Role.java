package io.lograft.it.applications;

/** How an application reads its topic. */
enum Role {
    GROUP,
    QUEUE,
    /** It reads in a group, and writes its results exactly once. */
    STAGE
}
