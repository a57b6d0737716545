package io.lograft.broker.vitals;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.vitals.NetworkThreadInspector.State;
import io.lograft.metadata.control.SickBrokerDetectionSettings;
import io.lograft.proto.v1.BrokerVitals;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures whether the partition loops stand still, and tells a blocked thread from one that is short of CPU time.
 * Owned by: metadata loop.
 */
final class NetworkThreadSampler {
    private final NetworkThreadInspector inspector;
    private final List<EventLoopStallMonitor> loops;
    private final RecentSum lookCount = new RecentSum();
    private final List<RecentSum> runnableCounts = new ArrayList<>();
    private final RecentSum cpuMs = new RecentSum();
    private long seenCpuMs;
    private long standstillMs;

    /** The part of {@link #standstillMs} in which a thread was blocked. */
    private long blockedMs;

    NetworkThreadSampler(NetworkThreadInspector inspector, List<EventLoop> watched) {
        this.inspector = inspector;
        this.loops = watched.stream().map(EventLoopStallMonitor::new).toList();
        seenCpuMs = inspector.processCpuMs();
    }

    /** Takes a look, {@code elapsedMs} after the last one. No stall counts as longer than {@code awakeMs}. */
    void sample(long elapsedMs, long awakeMs, long nowMs) {
        // This comes first, because the monitors wake the threads.
        List<State> states = inspector.states();
        long longestMs =
                loops.stream().mapToLong(watch -> watch.stalledMs(nowMs)).max().orElse(0);
        standstillMs = Math.min(awakeMs, longestMs);
        blockedMs = Math.min(standstillMs, blockedMs + (states.contains(State.BLOCKED) ? elapsedMs : 0));

        lookCount.add(1, nowMs);
        for (int i = 0; i < states.size(); i++) {
            if (i == runnableCounts.size()) {
                runnableCounts.add(new RecentSum());
            }
            runnableCounts.get(i).add(states.get(i) == State.RUNNABLE ? 1 : 0, nowMs);
        }
        long usedMs = inspector.processCpuMs();
        cpuMs.add(usedMs - seenCpuMs, nowMs);
        seenCpuMs = usedMs;
    }

    long standstillMs() {
        return standstillMs;
    }

    /** Returns true if most of the present standstill was spent running, or waiting for a processor. */
    boolean isSlow() {
        return 2 * blockedMs < standstillMs;
    }

    void addTo(BrokerVitals.Builder vitals, long awakeMs, long nowMs) {
        long busiest =
                runnableCounts.stream().mapToLong(sum -> sum.at(nowMs)).max().orElse(0);
        vitals.setStalledLoopMs(Math.min(awakeMs, blockedMs))
                .setLoopStandstillMs(Math.min(awakeMs, standstillMs))
                .setRunnablePercent((int) (100 * busiest / Math.max(1, lookCount.at(nowMs))))
                .setCpuMsPerSecond(1_000 * cpuMs.at(nowMs) / SickBrokerDetectionSettings.WINDOW_MS);
    }
}
