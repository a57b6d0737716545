package io.lograft.broker.host;

import io.lograft.metadata.command.DirectoryId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Tracks which log directories are full. A directory still counts as full until it has had free space for some time, so
 * that a nearly full disk does not move leaderships back and forth. Owned by: metadata loop.
 */
final class FullDirectoryTracker {
    private final Supplier<Set<DirectoryId>> withoutRoom;
    private final long roomMsMin;
    /** The time at which each directory was last full. */
    private final Map<DirectoryId, Long> lastFullMs = new HashMap<>();

    FullDirectoryTracker(Supplier<Set<DirectoryId>> withoutRoom, long roomMsMin) {
        this.withoutRoom = withoutRoom;
        this.roomMsMin = roomMsMin;
    }

    /** Records which directories are full. */
    void update(long nowMs) {
        withoutRoom.get().forEach(id -> lastFullMs.put(id, nowMs));
        lastFullMs.values().removeIf(last -> nowMs - last >= roomMsMin);
    }

    Set<DirectoryId> now() {
        return new HashSet<>(lastFullMs.keySet());
    }
}
