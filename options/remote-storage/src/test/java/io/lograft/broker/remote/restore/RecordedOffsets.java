package io.lograft.broker.remote.restore;

import io.lograft.broker.remote.format.BackedUpGroupOffset;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Stands in for the coordinators of a restore, and keeps what they are given. */
final class RecordedOffsets implements GroupOffsetRestorer {
    final Map<String, List<BackedUpGroupOffset>> groups = new TreeMap<>();
    final Map<String, List<BackedUpGroupOffset>> queues = new TreeMap<>();

    @Override
    public void commit(String group, List<BackedUpGroupOffset> offsets) {
        groups.put(group, offsets);
    }

    @Override
    public void start(String queue, List<BackedUpGroupOffset> offsets) {
        queues.put(queue, offsets);
    }
}
