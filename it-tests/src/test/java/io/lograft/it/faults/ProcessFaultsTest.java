package io.lograft.it.faults;

import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.testing.TestSize;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three brokers on loopback that are killed, stand still, stop and lose their logs, with producers and consumers at work.
 * The quick run has one kill, and the gate also the death of all brokers and a lost disk. {@code -Dit.rounds} sets the number of kills.
 * A killed process keeps its page cache, so power cuts are left to the simulator.
 */
@Tag("faults")
@Tag("quick")
@Tag("seeded")
class ProcessFaultsTest {
    private static final List<FaultKind> OTHERS = List.of(FaultKind.KILL_ALL, FaultKind.WIPE);
    private static final List<FaultKind> VARIANTS = List.of(
            FaultKind.PAUSE_LEADER,
            FaultKind.STOP,
            FaultKind.PAUSE_CONTROLLER,
            FaultKind.BLINK,
            FaultKind.RESTART_LOOP);

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(3).withKafka();

    @TempDir
    Path directory;

    @Test
    void nothingAcknowledgedOrSeenIsLostByAnyFaultOfAProcess() throws Exception {
        List<FaultKind> faults = new ArrayList<>(List.of(FaultKind.KILL_CONTROLLER));
        faults.addAll(Collections.nCopies(Integer.getInteger("it.rounds", TestSize.of(1, 3)) - 1, FaultKind.KILL));
        faults.addAll(TestSize.isQuick() ? List.of() : OTHERS);
        faults.addAll(TestSize.of(List.of(), VARIANTS));
        FaultSeries.run(brokers, directory, faults);
    }
}
