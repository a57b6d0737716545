package io.lograft.client.core.group;

/**
 * The timer of a consumer group member's state machine in the SDK. It fires at the state machine's earliest deadline,
 * which avoids scheduling a timer for every event. Owned by: client loop.
 */
final class GroupMemberTimer {
    private final GroupMemberPort port;
    private final Runnable tick;
    private long armedMs = Long.MAX_VALUE;

    GroupMemberTimer(GroupMemberPort port, Runnable tick) {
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
