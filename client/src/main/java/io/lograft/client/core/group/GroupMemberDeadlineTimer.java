package io.lograft.client.core.group;

/**
 * Wakes the SDK's state machine for a consumer group member at its earliest deadline, so that not every event needs a
 * timer of its own. Owned by: client loop.
 */
final class GroupMemberDeadlineTimer {
    private final GroupMemberPort port;
    private final Runnable tick;
    private long armedMs = Long.MAX_VALUE;

    GroupMemberDeadlineTimer(GroupMemberPort port, Runnable tick) {
        this.port = port;
        this.tick = tick;
    }

    /**
     * Schedules a tick; Long.MAX_VALUE means never. A deadline after the armed one is dropped, and must be set again
     * after the tick.
     */
    void arm(long dueMs) {
        if (dueMs < armedMs) {
            armedMs = dueMs;
            port.schedule(() -> fire(dueMs), Math.max(1, dueMs - port.nowMs()));
        }
    }

    private void fire(long dueMs) {
        if (armedMs == dueMs) {
            armedMs = Long.MAX_VALUE;
        }
        tick.run();
    }
}
