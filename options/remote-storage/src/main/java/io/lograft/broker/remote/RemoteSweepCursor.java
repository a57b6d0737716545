package io.lograft.broker.remote;

import io.lograft.broker.remote.format.RemoteObjectKeys;
import java.util.List;

/** How far one sweep has listed its ranges of a partition's keys. It skips the keys between the ranges. */
final class RemoteSweepCursor {
    private final RemoteObjectKeys keys;
    private final KeyNumberRanges ranges;
    private String lastKey = "";
    private boolean isAtEnd;

    RemoteSweepCursor(RemoteObjectKeys keys, KeyNumberRanges ranges) {
        this.keys = keys;
        this.ranges = ranges;
    }

    boolean isFinished() {
        return isAtEnd || ranges.isEmpty();
    }

    /** Returns the key after which the next listing begins. */
    String afterKey() {
        String beforeRange = RemoteObjectKeys.before(keys.prefix(), ranges.first());
        return beforeRange.compareTo(lastKey) > 0 ? beforeRange : lastKey;
    }

    boolean covers(long number) {
        return ranges.contains(number);
    }

    /** Moves past a listing. {@code isLast} is true if the partition has no later keys. */
    void advance(List<String> listed, boolean isLast) {
        isAtEnd = isLast;
        if (!isLast) {
            lastKey = listed.getLast();
            RemoteObjectKeys.parse(lastKey).ifPresent(name -> ranges.removeRangesBelow(name.number()));
        }
    }
}
