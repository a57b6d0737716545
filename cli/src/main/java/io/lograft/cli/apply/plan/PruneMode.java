package io.lograft.cli.apply.plan;

/** What a plan may remove among the things that the files own and do not list. */
public enum PruneMode {
    NOTHING,
    ALL_BUT_TOPICS,
    ALL
}
