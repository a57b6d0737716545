package io.lograft.cli.local;

import io.lograft.cli.CliFailure;
import io.lograft.cli.local.LocalClusterLayout.OptionalListener;

/** Refuses to start a broker of a local cluster whose ports another program uses. */
final class LocalPortCheck {
    private LocalPortCheck() {}

    static void requireFree(LocalClusterLayout layout, LocalListeners listeners, int brokerId) {
        LocalClusterPorts ports = layout.ports();
        for (int port : new int[] {ports.grpc(brokerId), ports.raft(brokerId), ports.http(brokerId)}) {
            checkPort(port, brokerId, "choose other ports with --port (and another --dir)");
        }
        for (OptionalListener listener : listeners.enabled()) {
            checkPort(
                    listeners.layout().port(listener, brokerId).orElseThrow(),
                    brokerId,
                    listener == OptionalListener.KAFKA && ports.isKafkaPortNamed()
                            ? "choose other ports with --kafka-port"
                            : "run \"lograft local stop\" and \"lograft local start\", which then avoids that port");
        }
    }

    private static void checkPort(int port, int brokerId, String advice) {
        if (ReadyProbe.isTaken(port)) {
            throw new CliFailure(
                    "PORT_TAKEN",
                    "port " + port + " of broker " + brokerId + " is in use by another program; " + advice);
        }
    }
}
