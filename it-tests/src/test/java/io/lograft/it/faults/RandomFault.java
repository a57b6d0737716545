package io.lograft.it.faults;

import io.lograft.it.fixtures.ClusterProcesses;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/**
 * One draw of a soak.
 *
 * @param isHasty whether the next fault comes before the cluster has healed from this one
 */
record RandomFault(FaultKind kind, Duration duration, boolean isHasty) {
    private static final int EXTRA_MS = 3_000;
    private static final double HASTE = 0.25;

    static RandomFault draw(ClusterProcesses brokers, Random random) {
        List<FaultKind> kinds = Arrays.stream(FaultKind.values())
                .filter(kind -> brokers.isOnHosts() || !kind.needsHosts())
                // Faults overlap here, so a wiped disk could take the last copy of a record.
                .filter(kind -> kind != FaultKind.WIPE)
                .toList();
        FaultKind kind = kinds.get(random.nextInt(kinds.size()));
        return new RandomFault(kind, Faults.duration(kind).plus(extraTime(random)), random.nextDouble() < HASTE);
    }

    /** Up to a few seconds. */
    static Duration extraTime(Random random) {
        return Duration.ofMillis(random.nextInt(EXTRA_MS));
    }

    /** Begins the fault, lets it last and takes it back. Returns the broker that it happened to. */
    int inject(Faults faults) {
        int victim = faults.begin(kind);
        Faults.pause(duration);
        faults.end(kind, victim);
        return victim;
    }
}
