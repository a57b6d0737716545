package io.lograft.it.applications;

/** How an application reads its topic. */
enum Role {
    GROUP,
    /** It reads in a group, and saves each list of records as a whole. */
    BATCH,
    QUEUE,
    /** It reads in a group, and writes its results exactly once. */
    STAGE
}
