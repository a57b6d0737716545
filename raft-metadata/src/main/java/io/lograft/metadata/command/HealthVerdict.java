package io.lograft.metadata.command;

import io.lograft.model.Amount;
import io.lograft.model.BrokerId;

/**
 * The controller's stored diagnosis that a broker, or one of its log directories, is sick: running, but slow or
 * stalled.
 *
 * @param directory {@link DirectoryId#UNASSIGNED} if the whole broker is sick
 * @param detail the symptom in words, such as "an fsync in log directory /data hangs"
 * @param sinceMs when the verdict was made, in milliseconds since 1970
 * @param probationMs how long the symptom must be absent before the verdict ends
 */
public record HealthVerdict(
        DirectoryId directory, Kind kind, String detail, Stage stage, long sinceMs, long probationMs) {
    /** The kind of symptom. */
    public enum Kind {
        HUNG_DISK,
        /** Commits wait for the broker alone, and this disk is the cause. */
        SLOW_DISK,
        STALLED_LOOP,
        BROKEN_LINK,
        /** The broker is slow from another cause, which the detail names. */
        SLOW_BROKER;

        public boolean isSlowness() {
            return this == SLOW_DISK || this == SLOW_BROKER;
        }

        public boolean isStall() {
            return this == HUNG_DISK || this == STALLED_LOOP;
        }
    }

    /** How the controller acts on the verdict. */
    public enum Stage {
        /** Nothing moves, because {@code health.mode} is {@code advise}. */
        ADVISED,
        /** Nothing moves, because most brokers are no better off. */
        WIDESPREAD,
        /** The affected replicas lead or stay in the ISR only if no healthier replica can. */
        EXCLUDED,
        /** The symptom has gone, but the replicas are still excluded until the probation ends. */
        PROBATION;

        public boolean isEnforced() {
            return this == EXCLUDED || this == PROBATION;
        }
    }

    public HealthVerdict withStage(Stage next) {
        return new HealthVerdict(directory, kind, detail, next, sinceMs, probationMs);
    }

    /** Returns true if this verdict is about the given log directory, or about the whole broker. */
    public boolean covers(DirectoryId other) {
        return !directory.isAssigned() || directory.equals(other);
    }

    public ReplicaHealthLevel fitness() {
        return switch (stage) {
            case ADVISED, WIDESPREAD -> ReplicaHealthLevel.HEALTHY;
            case PROBATION -> ReplicaHealthLevel.ON_PROBATION;
            case EXCLUDED -> kind.isStall() ? ReplicaHealthLevel.STALLED : ReplicaHealthLevel.IMPAIRED;
        };
    }

    /** The sentence that logs, events and commands show. */
    public String describe(BrokerId broker) {
        String sick = "broker " + broker + " is sick: " + detail;
        return switch (stage) {
            case ADVISED -> sick + " (nothing moves, because health.mode is advise)";
            case WIDESPREAD -> sick + " (nothing moves, because too few brokers are better off)";
            case EXCLUDED -> sick;
            case PROBATION ->
                "broker " + broker + " has recovered, and is on a probation of " + Amount.ofSeconds(probationMs / 1_000)
                        + " (the verdict was: " + detail + ")";
        };
    }
}
