package io.lograft.client.core.group;

/** How long a member of either protocol stays in while its application does not poll. Not thread-safe. */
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

    /** When it is over, unless the application polls. */
    long endMs(long nowMs) {
        return (idleSinceMs == MemberEvent.Tick.POLLING ? nowMs : idleSinceMs) + intervalMs;
    }
}
