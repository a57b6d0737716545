package io.lograft.broker.app.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.BufferedReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class OsProcessStateTest {
    private static OsProcessState parse(String state, long flags, int threads) {
        return OsProcessState.parse("7196 (java (x)) " + state + " 1 7196 7196 0 -1 " + flags
                + " 123 0 0 0 300 40 0 0 20 0 " + threads + " 0 77 0 0");
    }

    @Test
    void aKilledProcessIsDyingUntilItsLastThreadIsGone() {
        assertThat(parse("S", 4194304, 60)).isEqualTo(OsProcessState.RUNNING);
        assertThat(parse("D", 4194304 | 4, 60)).isEqualTo(OsProcessState.DYING);
        assertThat(parse("Z", 4194304 | 4, 3)).isEqualTo(OsProcessState.DYING);
        assertThat(parse("Z", 4194304 | 4, 1)).isEqualTo(OsProcessState.ENDED);
        assertThat(OsProcessState.parse("7196 (java")).isEqualTo(OsProcessState.RUNNING);
    }

    @Test
    void anUnreapedZombieProcessCountsAsEnded() throws Exception {
        assumeTrue(Files.exists(Path.of("/proc/self/stat")), "only Linux tells");
        // The program that takes the shell's place never asks for the first command. The shell itself would.
        Process parent = new ProcessBuilder("sh", "-c", "sleep 60 & echo $!; exec sleep 60").start();
        try {
            long pid;
            try (BufferedReader out = parent.inputReader(StandardCharsets.US_ASCII)) {
                pid = Long.parseLong(out.readLine());
            }
            ProcessHandle child = ProcessHandle.of(pid).orElseThrow();
            ProcessIdentity mark = ProcessIdentity.of(child);
            while (!Files.readString(Path.of("/proc/" + parent.pid() + "/comm")).equals("sleep\n")) {
                Thread.onSpinWait();
            }
            child.destroyForcibly();
            while (OsProcessState.of(child) != OsProcessState.ENDED) {
                Thread.onSpinWait();
            }
            assertThat(child.isAlive()).isTrue();
            assertThat(mark.find()).isEmpty();
            assertThat(ProcessIdentity.of(parent.toHandle()).find()).isEqualTo(Optional.of(parent.toHandle()));
        } finally {
            parent.destroyForcibly().waitFor();
        }
    }
}
