package io.lograft.it.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.MissingProgram;
import io.lograft.it.fixtures.Shell;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the unit tests of the packages for Python and Node.js, which need no broker. */
@Tag("clients")
class PackageUnitsTest {
    private static final Duration WAIT = Duration.ofMinutes(10);

    @Test
    void python() throws Exception {
        assertPythonPasses("client/python/test");
    }

    /** Debian has no OpenTelemetry for Python. */
    @Test
    @Tag("long")
    @Tag("opentelemetry")
    void pythonWithOpenTelemetry() throws Exception {
        assertPythonPasses("client/python/test", "traced");
    }

    private static void assertPythonPasses(String... command) throws Exception {
        Shell.Result result = Shell.inRoot().run(WAIT, command);
        MissingProgram.in(result, "the unit tests of the Python package").ifPresent(MissingProgram::skipTest);

        assertThat(result.out().strip()).containsPattern("Ran [1-9]\\d* tests").endsWith("OK");
    }

    @Test
    void node() throws Exception {
        assertThat(Shell.inRoot().run(WAIT, "client/node/test").orFail())
                .containsPattern("# pass [1-9]")
                .contains("# fail 0");
    }
}
