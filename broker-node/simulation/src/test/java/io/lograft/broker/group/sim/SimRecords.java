package io.lograft.broker.group.sim;

import io.lograft.broker.sim.world.SimWorld;
import io.lograft.client.core.fetch.LogStartOrEnd;
import io.lograft.client.core.fetch.SeekTarget;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/** What is written to the topic that groups read: now and then a record in some of its partitions, much or little. */
final class SimRecords {
    private static final int[] PAUSES_MS = {100, 1_000, 10_000, 40_000};

    private static final int STEADY_PAUSE_MS = 2_000;
    private static final int LOOK_AGAIN_MS = 60_000;

    private final SimWorld world;
    private final LongSupplier wallMs;
    /** By partition the timestamps of its records. */
    private final List<List<Long>> partitions = new ArrayList<>();

    private boolean isPaused;

    SimRecords(SimWorld world, LongSupplier wallMs) {
        this.world = world;
        this.wallMs = wallMs;
    }

    /** Writes to as many partitions, each at its own pace. */
    void grow(int partitionCount) {
        while (partitions.size() < partitionCount) {
            List<Long> records = new ArrayList<>();
            partitions.add(records);
            int pauseMs = PAUSES_MS[world.between(0, PAUSES_MS.length - 1)];
            write(records, pauseMs, world.chance(0.5) ? 0 : world.between(0, pauseMs));
        }
    }

    private void write(List<Long> records, int pauseMs, int afterMs) {
        world.after(afterMs, () -> {
            if (isPaused) {
                write(records, pauseMs, LOOK_AGAIN_MS);
            } else {
                records.add(wallMs.getAsLong());
                write(records, pauseMs, world.between(1, pauseMs));
            }
        });
    }

    void pause(boolean isTo) {
        isPaused = isTo;
    }

    /** From now on all partitions get records often enough for their readers to go on. */
    void beSteady() {
        partitions.forEach(records -> write(records, STEADY_PAUSE_MS, 0));
    }

    long end(int partition) {
        return partitions.get(partition).size();
    }

    /** As a leader answers for a reader that is told to begin there. */
    long find(int partition, SeekTarget place) {
        if (place.end() == LogStartOrEnd.EARLIEST) {
            return 0;
        }
        List<Long> records = partitions.get(partition);
        for (int i = 0; place.isByTime() && i < records.size(); i++) {
            if (records.get(i) >= place.sinceMs()) {
                return i;
            }
        }
        return records.size();
    }
}
