package io.lograft.model;

import java.util.Arrays;
import java.util.Optional;

/** What the election or the ISR of a partition waits for. Later versions may add more. */
public enum PartitionWaitReason {
    /** There is no leader until a replica that had all committed records returns. */
    WAITING_FOR_MEMBER("a replica that had all committed records is away, and has to lead or report its log"),
    /** The reports of the restarted replicas suffice, unless one of their disks has lost records unnoticed. */
    WAITING_FOR_SPARE_REPORT("the election waits up to leader.election.wait.ms for one more replica to report its log"),
    /** There is no leader until a broker that has not found its replica's log is restarted with that log. */
    WAITING_FOR_MISSING_LOG(
            "a broker has not found a log that had all committed records; check its log.dirs and disks"),
    /** There is no leader, and no replica that is away could change that. */
    WAITING_FOR_OPERATOR("no replica is known to have all committed records, so only an unclean election helps"),
    /** The leader was elected for its log, and its ISR grows only by enough followers to commit again. */
    WAITING_FOR_MIN_ISR("followers join the ISR only together, once enough for min.insync.replicas have caught up");

    private final String description;

    PartitionWaitReason(String description) {
        this.description = description;
    }

    /** Returns the reason with this name; empty if this version does not know it. */
    public static Optional<PartitionWaitReason> named(String name) {
        return Arrays.stream(values())
                .filter(reason -> reason.name().equals(name))
                .findFirst();
    }

    /** Returns the reason as a sentence for an operator. */
    public String description() {
        return description;
    }
}
