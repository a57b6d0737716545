package io.lograft.client.core.group;

/** Tracks a consumer's maximum poll interval, after which it leaves its group. Not thread-safe. */
final class PollDeadline {
    private final long intervalMs;
    private long idleSinceMs = GroupMemberEvent.Tick.POLLING;

    PollDeadline(long intervalMs) {
        this.intervalMs = intervalMs;
    }

    /** The member joins: earlier idle time does not count. */
    void reset() {
        idleSinceMs = GroupMemberEvent.Tick.POLLING;
    }

    void note(GroupMemberEvent.Tick tick) {
        idleSinceMs = tick.idleSinceMs();
    }

    boolean isOver(long nowMs) {
        return idleSinceMs != GroupMemberEvent.Tick.POLLING && nowMs - idleSinceMs >= intervalMs;
    }

    /** Returns when the interval expires unless the application polls. */
    long endMs(long nowMs) {
        return (idleSinceMs == GroupMemberEvent.Tick.POLLING ? nowMs : idleSinceMs) + intervalMs;
    }
}
