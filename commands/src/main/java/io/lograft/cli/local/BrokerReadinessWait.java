package io.lograft.cli.local;

import io.lograft.cli.CliFailure;
import io.lograft.cli.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/** Waits until starting brokers of a local cluster are ready. */
final class BrokerReadinessWait {
    private static final long READY_POLL_MS = 50;
    private static final Duration PROGRESS_CHECK_INTERVAL = Duration.ofSeconds(5);

    private final LocalClusterLayout layout;
    private final LocalBrokerProcesses processes;

    BrokerReadinessWait(LocalClusterLayout layout, LocalBrokerProcesses processes) {
        this.layout = layout;
        this.processes = processes;
    }

    /** Fails if one of the brokers exits, or if none makes progress within the timeout. */
    void awaitReady(List<Integer> brokerIds, Duration timeout) throws IOException, InterruptedException {
        Deadline deadline = new Deadline(timeout);
        Deadline nextCheck = new Deadline(PROGRESS_CHECK_INTERVAL);
        Map<Integer, BrokerStartupProgress> starts = new HashMap<>();
        Queue<Integer> waiting = new ArrayDeque<>(brokerIds);
        while (true) {
            // Each probe takes CPU time from the starting brokers, so only the first that is not ready gets one.
            while (!waiting.isEmpty() && ReadyProbe.isReady(layout.ports().http(waiting.element()))) {
                waiting.remove();
            }
            if (waiting.isEmpty()) {
                return;
            }
            for (int id : waiting) {
                if (processes.find(id).isEmpty()) {
                    throw new CliFailure(
                            "UNAVAILABLE",
                            "broker " + id + " exited during startup: " + BrokerExitReason.read(layout.outputFile(id)));
                }
            }
            if (nextCheck.isExpired()) {
                if (observe(waiting, starts)) {
                    deadline.reset();
                }
                nextCheck.reset();
            }
            if (!deadline.sleep(READY_POLL_MS)) {
                int late = waiting.element();
                String state = ReadyProbe.state(
                                ReadyProbe.loopback(layout.ports().http(late)))
                        .text();
                throw new CliFailure(
                        "UNAVAILABLE",
                        "broker " + late + " is not ready, and has made no progress for " + timeout.toSeconds() + " s ("
                                + state + "); its output is in " + layout.outputFile(late));
            }
        }
    }

    /**
     * Polls the starting brokers. Returns true if any has made progress, since the others may be waiting for that
     * broker.
     */
    private boolean observe(Queue<Integer> waiting, Map<Integer, BrokerStartupProgress> starts) throws IOException {
        boolean isProgress = false;
        for (int id : waiting) {
            ReadyProbe.Readiness state =
                    ReadyProbe.state(ReadyProbe.loopback(layout.ports().http(id)));
            Duration cpu = processes.find(id).map(BrokerStartupProgress::cpuOf).orElse(Duration.ZERO);
            isProgress |= starts.computeIfAbsent(id, first -> new BrokerStartupProgress())
                    .observe(state, cpu);
        }
        return isProgress;
    }
}
