package io.lograft.cli.local;

import io.lograft.broker.http.StartupWaitReason;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/**
 * Detects whether a starting broker makes progress, so that the CLI keeps waiting for it. Progress is a new readiness
 * state, or CPU time spent on local work such as loading classes or recovering logs. CPU time does not count while the
 * broker waits for other brokers, because polling them uses CPU too. The caller supplies the state and the CPU time.
 * Not thread-safe.
 */
public final class BrokerStartupProgress {
    private static final Duration WORK_STEP = Duration.ofSeconds(1);

    private final Set<ReadyProbe.Readiness> seen = new HashSet<>();
    private Duration countedCpu = Duration.ZERO;

    /**
     * Returns true if the starting broker has made progress since this method last returned true.
     *
     * @param state the broker's readiness, from {@link ReadyProbe#state}
     * @param cpu the total CPU time of the broker's process so far
     */
    public boolean observe(ReadyProbe.Readiness state, Duration cpu) {
        boolean isOwnWork =
                state.equals(ReadyProbe.NO_RESPONSE) || state.waits().contains(StartupWaitReason.LOG_RECOVERY);
        boolean isProgress =
                seen.add(state) || (isOwnWork && cpu.minus(countedCpu).compareTo(WORK_STEP) >= 0);
        if (isProgress) {
            countedCpu = cpu;
        }
        return isProgress;
    }

    /** The CPU time of a process; zero if the system does not tell. */
    public static Duration cpuOf(ProcessHandle process) {
        return process.info().totalCpuDuration().orElse(Duration.ZERO);
    }
}
