package io.lograft.it.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code bin/test} runs, records and reports. It runs in a small repository, in which Maven and the installers are scripts. */
@Tag("packaging")
class TestRunnerTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final List<String> REAL_FILES =
            List.of("bin/test", "it-tests/report.sh", "it-tests/passed.sh", "it-tests/times.sh", "it-tests/hunt.sh");

    /**
     * Notes its arguments. It prints target/says-SUBJECT, or for a second attempt target/says-again. Without such a file, it
     * says that a test has passed.
     */
    private static final String MAVEN = """
            echo "$*" >> target/calls
            subject=$(echo "$*" | sed -n 's/.*-Dprocess.tags=\\([a-z-]*\\).*/\\1/p')
            case $* in *-Dtest=*) [ ! -f target/says-again ] || subject=again ;; esac
            if [ -f "target/says-$subject" ]; then exec cat "target/says-$subject"; fi
            echo '[INFO] Tests run: 1, Failures: 0, Errors: 0, Skipped: 0'
            """;

    private static final String PASSED = "[INFO] Tests run: 1, Failures: 0, Errors: 0, Skipped: 0\n";
    private static final String FAILED = """
            [ERROR] Tests run: 1, Failures: 1, Errors: 0, Skipped: 0, Time elapsed: 1.0 s <<< FAILURE! -- in io.lograft.it.ATest
            [ERROR] Tests run: 1, Failures: 1, Errors: 0, Skipped: 0
            """;

    @TempDir
    Path checkout;

    @BeforeEach
    void createRepository() throws Exception {
        write(".gitignore", "target/\n");
        write(".ci/class-times.txt", "# Times\n");
        write("target/calls", "");
        write("bin/jvm-options", "count_cores() { :; }; schedule_for_batches() { :; }\n");
        write("it-tests/needs.sh", """
                outside_programs=spark
                prepare_machine() { :; }; need_node() { :; }; start_docker() { :; }; tags_to_leave_out() { echo none; }
                """);
        for (String script : List.of(
                "bin/lograft", "config/checks/lint", "examples/conformance", "broker-node/simulation/fuzz/run")) {
            writeScript(script, "");
        }
        writeScript("bin/mvn", MAVEN);
        for (String file : REAL_FILES) {
            Files.copy(Shell.ROOT.resolve(file), checkout.resolve(file), StandardCopyOption.COPY_ATTRIBUTES);
        }
        shell().run(TIMEOUT, "sh", "-c", "git init -q && git add --all").orFail();
    }

    @Test
    void theWholeSuiteRepeatsOnlyWhatHasNotPassedForTheseFiles() throws Exception {
        write("target/says-groups", FAILED);
        assertThat(test("--all").status()).isEqualTo(1);
        assertThat(openParts()).containsExactly("groups");

        Files.delete(checkout.resolve("target/says-groups"));
        assertThat(callsOf("--all")).singleElement().asString().contains("-Dprocess.tags=groups ", "-Dtests.all=true");
        assertThat(callsOf("--all")).isEmpty();

        write("NewFile.java", "");
        assertThat(openParts()).contains("unit", "groups", "upgrade");
        Files.delete(checkout.resolve("NewFile.java"));
        assertThat(openParts()).isEmpty();

        assertThat(callsOf("--all", "--again"))
                .hasSameSizeAs(test("--parts").out().lines().toList());
    }

    @Test
    void aPartCountsOnlyIfAllOfItHasPassedAtItsLastRun() throws Exception {
        write("target/says-upgrade", "Left out for lack of history: version 0.1.0\n" + PASSED);
        write("target/says-console", "Left out: the browser\n" + PASSED);
        assertThat(test("upgrade", "console", "groups", "faults", "packaging", "--no-docker")
                        .orFail())
                .contains("For lack of history: version 0.1.0");
        test("storage", "-Dtests.seeds=1").orFail();
        test("--gate", "kafka").orFail();
        write("target/says-faults", FAILED);
        assertThat(test("faults").status()).isEqualTo(1);

        assertThat(openParts())
                .contains("upgrade", "console", "packaging", "storage", "kafka", "faults")
                .doesNotContain("groups");
    }

    @Test
    void aRecordNamesTheClassThatNeededASecondAttempt() throws Exception {
        write("target/says-groups", FAILED);
        write("target/says-again", took("it.ATest", 1) + PASSED);

        test("groups", "faults").orFail();

        assertThat(test("--parts").orFail()).contains("groups       passed (flaky: ATest)\n", "faults       passed\n");
    }

    @Test
    void aFailureOutsideOfAnyClassFailsThePart() throws Exception {
        write("target/says-groups", "[ERROR] Tests run: 1, Failures: 0, Errors: 1, Skipped: 0\n");

        assertThat(test("groups").status()).isEqualTo(1);
        assertThat(openParts()).contains("groups");
    }

    @Test
    void testsRunWithoutAWorkingGit() throws Exception {
        writeScript("bin/git", "exit 128\n");

        assertThat(test("groups").orFail()).contains("not recorded as passed");
        assertThat(openParts()).contains("groups");
    }

    @Test
    void aPartWithoutTestsFails() throws Exception {
        write("target/says-groups", "");

        assertThat(test("groups").err()).contains("no test ran");
        assertThat(openParts()).contains("groups");
    }

    @Test
    void everyTurnRunsTheGate() throws Exception {
        List<String> gate = callsOf("--gate");

        assertThat(gate).singleElement().asString().contains("-Pchecks", "|upgrade", ",long,");
        assertThat(callsOf("--turn", "1")).isEqualTo(gate);
        assertThat(callsOf("--turn", "3")).isEqualTo(gate);
    }

    @Test
    void aSlowerClassIsReportedButASlowerMachineIsNot() throws Exception {
        write(".ci/class-times.txt", "# Times\ngate ATest 20\ngate BTest 30\ngate CTest 20\nquick ATest 3\n");
        write(
                "target/says-groups",
                took("ATest", 40)
                        + took("BTest", 60)
                        + took("CTest", 50)
                        + took("CTest$Inner", 40)
                        + took("NewTest", 30)
                        + took("ShortTest", 1)
                        + PASSED);

        String report = test("--gate", "groups").orFail();

        assertThat(report.substring(report.indexOf("== Slower")))
                .containsPattern("CTest +90 s, expected 40 s")
                .containsPattern("NewTest +30 s, not listed yet")
                .doesNotContain("ATest", "BTest", "ShortTest");
        assertThat(checkout.resolve("target/class-times.txt"))
                .hasContent("# Times\ngate ATest 40\ngate BTest 60\ngate CTest 90\ngate NewTest 30\nquick ATest 3\n");
    }

    private static String took(String name, int seconds) {
        return "[INFO] Tests run: 1, Failures: 0, Errors: 0, Skipped: 0, Time elapsed: " + seconds
                + ".0 s -- in io.lograft." + name + "\n";
    }

    private List<String> openParts() throws Exception {
        return test("--parts")
                .orFail()
                .lines()
                .filter(line -> line.endsWith(" open"))
                .map(line -> line.substring(0, line.indexOf(' ')))
                .toList();
    }

    /** The runs of Maven that a successful {@code bin/test} starts. */
    private List<String> callsOf(String... arguments) throws Exception {
        write("target/calls", "");
        test(arguments).orFail();
        return Files.readAllLines(checkout.resolve("target/calls"));
    }

    private Shell.Result test(String... arguments) throws Exception {
        return shell().run(
                        TIMEOUT,
                        Stream.concat(Stream.of(checkout.resolve("bin/test").toString()), Stream.of(arguments))
                                .toArray(String[]::new));
    }

    private Shell shell() {
        return Shell.inRoot()
                .in(checkout)
                .with("CI", "")
                .with("PATH", checkout.resolve("bin") + ":" + System.getenv("PATH"));
    }

    private void writeScript(String name, String body) throws IOException {
        Files.setPosixFilePermissions(write(name, "#!/bin/sh\n" + body), PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private Path write(String name, String content) throws IOException {
        Path file = checkout.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, content);
    }
}
