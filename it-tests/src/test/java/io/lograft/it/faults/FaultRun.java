package io.lograft.it.faults;

import io.lograft.client.Lograft;
import io.lograft.it.load.RecordLoad;
import java.time.Duration;
import java.util.Set;

/** One fault under a load, from the whole cluster to the whole cluster. */
record FaultRun(FaultKind kind, int victim, Duration pause, Duration heal) {
    private static final long PROGRESS_RECORDS = 500;

    /** Writing must continue during these faults, as two of three brokers are enough. */
    private static final Set<FaultKind> ONE_IS_DOWN =
            Set.of(FaultKind.KILL, FaultKind.KILL_CONTROLLER, FaultKind.STOP, FaultKind.WIPE);

    /** Begins the fault, lets it last, takes it back, and waits until the cluster is whole and writing goes on. */
    static FaultRun run(Faults faults, FaultKind kind, Lograft cluster, RecordLoad load, Duration healMax) {
        load.beginWindow();
        int victim = faults.begin(kind);
        Faults.pause(Faults.duration(kind));
        if (ONE_IS_DOWN.contains(kind)) {
            load.awaitMore(PROGRESS_RECORDS, healMax);
        }
        long ended = System.nanoTime();
        faults.end(kind, victim);
        load.awaitMore(PROGRESS_RECORDS, healMax);
        Faults.awaitHealth(cluster, healMax);
        load.check();
        return new FaultRun(kind, victim, load.longestPause(), Duration.ofNanos(System.nanoTime() - ended));
    }

    @Override
    public String toString() {
        return "%s (broker %d): longest time without an acknowledgement in a partition %d ms, whole %d ms after its end"
                .formatted(kind.text(), victim, pause.toMillis(), heal.toMillis());
    }
}
