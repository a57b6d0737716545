package io.lograft.cli.failover;

import io.lograft.cli.CliFailure;
import io.lograft.cli.local.LocalCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Kills, pauses, stops or restarts brokers of a {@code local start} cluster, for {@code perf failover}. Undoing the
 * fault restarts or resumes the broker's process.
 */
final class LocalClusterFault implements InjectedFault {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final InjectedFaultType event;
    private final LocalCluster cluster;
    private final PerfFailoverClusterPoller poller;
    private final int broker;
    private final long pid;

    private LocalClusterFault(
            InjectedFaultType event, LocalCluster cluster, PerfFailoverClusterPoller poller, int broker)
            throws IOException {
        this.event = event;
        this.cluster = cluster;
        this.poller = poller;
        this.broker = broker;
        this.pid = cluster.status().stream()
                .filter(status -> status.brokerId() == broker)
                .findFirst()
                .orElseThrow()
                .pid();
    }

    /** Chooses the target broker from the cluster's current state. */
    static LocalClusterFault choose(InjectedFaultType event, LocalCluster cluster, PerfFailoverClusterPoller poller)
            throws IOException {
        int victim = switch (event) {
            case KILL_LEADER, PAUSE_LEADER, STOP_LEADER ->
                poller.leadersBesidesController().stream()
                        .findFirst()
                        .orElseThrow(() -> new CliFailure("LEADER_NOT_AVAILABLE", "only the controller leads"));
            case KILL_CONTROLLER, STOP_CONTROLLER -> leadingController(poller);
            case ROLLING_RESTART -> poller.controller();
            case COMMAND -> throw new IllegalArgumentException("a command hits what it wants");
        };
        return new LocalClusterFault(event, cluster, poller, victim);
    }

    private static int leadingController(PerfFailoverClusterPoller poller) {
        int controller = poller.controller();
        if (!poller.leaders().contains(controller)) {
            throw new CliFailure("LEADER_NOT_AVAILABLE", "controller " + controller + " leads no partition");
        }
        return controller;
    }

    @Override
    public String victim() {
        return event == InjectedFaultType.ROLLING_RESTART ? "all" : Integer.toString(broker);
    }

    @Override
    public void inject() throws IOException, InterruptedException {
        switch (event) {
            case KILL_LEADER, KILL_CONTROLLER -> cluster.kill(broker);
            case PAUSE_LEADER -> ShellCommandFault.run("kill -STOP " + pid);
            case STOP_LEADER, STOP_CONTROLLER -> cluster.stop(broker, TIMEOUT);
            case ROLLING_RESTART -> restartAll();
            case COMMAND -> throw new IllegalStateException("not an event of a local cluster");
        }
    }

    /** Restarts the brokers one by one, the controller last, and waits after each until all replicas are in sync. */
    private void restartAll() throws IOException, InterruptedException {
        List<Integer> order = new ArrayList<>();
        for (int id = 1; id <= cluster.brokerCount(); id++) {
            if (id != broker) {
                order.add(id);
            }
        }
        order.add(broker);
        for (int id : order) {
            cluster.restart(id, TIMEOUT);
            poller.awaitInSync(TIMEOUT);
        }
        poller.awaitPreferredLeaders(TIMEOUT);
    }

    @Override
    public boolean needsHealing() {
        return event != InjectedFaultType.ROLLING_RESTART;
    }

    @Override
    public void heal() throws IOException, InterruptedException {
        if (event == InjectedFaultType.PAUSE_LEADER) {
            ShellCommandFault.run("kill -CONT " + pid);
        } else {
            cluster.start(TIMEOUT);
        }
    }
}
