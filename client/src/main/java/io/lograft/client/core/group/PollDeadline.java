package io.lograft.client.core.group;

/** Tracks a consumer's maximum poll interval, after which it leaves its group. Not thread-safe. */
final class PollDeadline {
    private final long intervalMs;
    private long idleSinceMs = MemberEvent.Tick.POLLING;

    PollDeadline(long intervalMs) {
        this.intervalMs = intervalMs;
    }

    /** The member joins: earlier idle time does not count. */
    void reset() {
        idleSinceMs = MemberEvent.Tick.POLLING;
    }

    void note(MemberEvent.Tick tick) {
        idleSinceMs = tick.idleSinceMs();
    }

    boolean isOver(long nowMs) {
        return idleSinceMs != MemberEvent.Tick.POLLING && nowMs - idleSinceMs >= intervalMs;
    }

    /** Returns when the interval expires unless the application polls. */
    long endMs(long nowMs) {
        return (idleSinceMs == MemberEvent.Tick.POLLING ? nowMs : idleSinceMs) + intervalMs;
    }
}
