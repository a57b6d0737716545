package io.lograft.cli.queue;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class PerRecordProcessRunnerTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    private PerRecordProcessRunner.Exit run(String script, byte[] value) throws Exception {
        return new PerRecordProcessRunner(
                        List.of("sh", "-c", script),
                        new PrintStream(out, false, StandardCharsets.UTF_8),
                        new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8))
                .run(value, Map.of());
    }

    @Test
    void aValueLargerThanAPipePassesUnchanged() throws Exception {
        byte[] value = new byte[1 << 20];
        new Random(1).nextBytes(value);
        assertThat(run("cat", value).status()).isZero();
        assertThat(out.toByteArray()).isEqualTo(value);
    }

    @Test
    void aProgramNeedNotReadItsInput() throws Exception {
        assertThat(run("true", new byte[1 << 20]).status()).isZero();
    }

    @Test
    void aRunEndsWithItsProgramWhateverThatLeavesInTheBackground() throws Exception {
        // The child keeps all three pipes. The program reads a little first, so that it does not exit at once.
        PerRecordProcessRunner.Exit exit =
                run("exec 3<&0; sleep 100 <&3 & head -c 200000 > /dev/null; echo $!; echo late >&2", new byte[1 << 20]);

        ProcessHandle child = ProcessHandle.of(
                        Long.parseLong(out.toString(StandardCharsets.UTF_8).strip()))
                .orElseThrow();
        assertThat(child.destroyForcibly()).as("the child still ran").isTrue();
        assertThat(exit).isEqualTo(new PerRecordProcessRunner.Exit(0, "late"));
    }

    @Test
    void theReasonIsTheLastLineOfErrors() throws Exception {
        assertThat(run("cat; printf 'first\\nlast\\n\\n' >&2; exit 7", null).reason())
                .isEqualTo("exit status 7: last");
    }

    @Test
    void aKeyThatNoVariableCanHoldIsLeftOut() {
        assertThat(PerRecordProcessRunner.keyVariables(new byte[] {'a'})).containsEntry("LOGRAFT_RECORD_KEY", "a");
        assertThat(PerRecordProcessRunner.keyVariables(new byte[] {0}))
                .isEqualTo(Map.of("LOGRAFT_RECORD_KEY_BASE64", "AA=="));
        assertThat(PerRecordProcessRunner.keyVariables(new byte[] {-1})).containsOnlyKeys("LOGRAFT_RECORD_KEY_BASE64");
        assertThat(PerRecordProcessRunner.keyVariables(new byte[1 << 20])).isEmpty();
        assertThat(PerRecordProcessRunner.keyVariables(null)).isEmpty();
    }
}
