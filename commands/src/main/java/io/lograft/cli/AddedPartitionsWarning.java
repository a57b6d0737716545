package io.lograft.cli;

import io.lograft.client.Admin;

/** Tells the user what a topic's new partitions mean for an option. */
public interface AddedPartitionsWarning {
    /** Runs after the partitions were added, so it must not fail. */
    void print(CliContext context, Admin admin, String topic);
}
