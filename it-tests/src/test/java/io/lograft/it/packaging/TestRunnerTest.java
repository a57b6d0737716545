package io.lograft.it.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.Shell;
import io.lograft.it.report.TestReport;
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
    private static final List<String> REAL_FILES = List.of("bin/test", "it-tests/passed.sh", "it-tests/hunt.sh");

    /**
     * Notes its arguments, and leaves the reports in target/reports-SUBJECT, or for a second attempt those in target/reports-again.
     * Without such a folder, it leaves those in target/reports-usual.
     */
    private static final String MAVEN = """
            echo "$*" >> target/calls
            subject=$(echo "$*" | sed -n 's/.*-Dprocess.tags=\\([a-z-]*\\).*/\\1/p')
            case $* in *-Dit.test=*) subject=again ;; esac
            [ -d "target/reports-$subject" ] || subject=usual
            mkdir -p it-tests/target/failsafe-reports
            cp -r "target/reports-$subject/." it-tests/target/failsafe-reports
            """;

    private static final String PASSED = "";
    private static final String FAILED = "<failure message=\"expected 1 but was 2\"/>";

    @TempDir
    Path checkout;

    @BeforeEach
    void createRepository() throws Exception {
        write(".gitignore", "target/\n");
        write(".ci/class-times.txt", "# Times\n");
        write("target/calls", "");
        write("bin/jvm-options", "quick_compiler=-Xint; count_cores() { :; }; schedule_for_batches() { :; }\n");
        write("it-tests/needs.sh", """
                outside_programs=spark
                prepare_machine() { :; }; need_node() { :; }; start_docker() { :; }; tags_to_leave_out() { echo none; }
                """);
        writeScript("bin/lograft", "pwd\n");
        // Compiling the report from its source for each part would take minutes.
        writeScript(
                "bin/java",
                "shift 2; exec '%s/bin/java' -XX:TieredStopAtLevel=1 -cp '%s' %s \"$@\"\n"
                        .formatted(
                                System.getProperty("java.home"),
                                Shell.ROOT.resolve("it-tests/target/test-classes"),
                                TestReport.class.getName()));
        report("usual", "it.UsualTest", 1, PASSED);
        for (String script : List.of("config/checks/lint", "examples/conformance", "broker-node/simulation/fuzz/run")) {
            writeScript(script, "");
        }
        writeScript("bin/mvn", MAVEN);
        for (String file : REAL_FILES) {
            Files.copy(Shell.ROOT.resolve(file), checkout.resolve(file), StandardCopyOption.COPY_ATTRIBUTES);
        }
        shell().run(TIMEOUT, "sh", "-c", "git init -q && git add --all").orFail();
    }

    @Test
    @Tag("long")
    void theWholeSuiteRepeatsOnlyWhatHasNotPassedForTheseFiles() throws Exception {
        report("groups", "it.ATest", 1, FAILED);
        assertThat(test("--all").status()).isEqualTo(1);
        assertThat(openParts()).containsExactly("groups");

        report("groups", "it.ATest", 1, PASSED);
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
    @Tag("long")
    void aPartCountsOnlyIfAllOfItHasPassedAtItsLastRun() throws Exception {
        report("upgrade", "it.ATest", 1, PASSED);
        write("target/reports-upgrade/ATest-output.txt", "Left out for lack of history: version 0.1.0\n");
        report("console", "it.ATest", 1, PASSED);
        write("target/reports-console/ATest-output.txt", "Left out: the browser\n");
        assertThat(test("upgrade", "console", "groups", "faults", "packaging", "--no-docker")
                        .orFail())
                .contains("for lack of history: version 0.1.0");
        test("storage", "-Dtests.seeds=1").orFail();
        test("--gate", "kafka").orFail();
        report("faults", "it.ATest", 1, FAILED);
        assertThat(test("faults").status()).isEqualTo(1);

        assertThat(openParts())
                .contains("upgrade", "console", "packaging", "storage", "kafka", "faults")
                .doesNotContain("groups");
    }

    @Test
    void aRecordNamesTheClassThatNeededASecondAttempt() throws Exception {
        report("groups", "it.ATest", 1, FAILED);
        report("again", "it.ATest-again", 1, PASSED);

        test("groups", "faults").orFail();

        assertThat(test("--parts").orFail()).contains("groups       passed (flaky: ATest)\n", "faults       passed\n");
    }

    @Test
    void aClassThatFailsTwiceFailsTheRun() throws Exception {
        report("groups", "it.ATest", 1, FAILED);
        report("again", "it.ATest-again", 1, FAILED);

        Shell.Result result = test("--gate", "groups");

        assertThat(result.status()).isEqualTo(1);
        assertThat(result.out()).contains("ATest#works: expected 1 but was 2", "0 passed, 1 failed");
    }

    @Test
    void aUnitTestGetsNoSecondAttempt() throws Exception {
        report("usual", "broker.ATest", 1, FAILED);

        assertThat(test().status()).isEqualTo(1);
        assertThat(Files.readAllLines(checkout.resolve("target/calls"))).hasSize(1);
    }

    @Test
    void aFailureOfMavenOrOfALinterFailsTheRunAlthoughAllTestsHavePassed() throws Exception {
        writeScript("config/checks/lint", "exit 1\n");
        assertThat(test("--quick", "lint").status()).isEqualTo(1);

        writeScript("bin/mvn", MAVEN + "exit 1\n");
        assertThat(test().status()).isEqualTo(1);
    }

    @Test
    void continuousIntegrationMayLeaveNothingOut() throws Exception {
        write("target/reports-usual/ATest-output.txt", "Left out: the browser\n");

        Shell.Result result = shell().with("CI", "true").run(TIMEOUT, "sh", "bin/test", "--gate", "console");

        assertThat(result.status()).isEqualTo(1);
        assertThat(result.err()).contains("may leave nothing out");
    }

    @Test
    void testsRunWithoutAWorkingGit() throws Exception {
        writeScript("bin/git", "exit 128\n");

        assertThat(test("groups").orFail()).contains("not recorded as passed");
        assertThat(openParts()).contains("groups");
    }

    @Test
    void aPartWithoutTestsFails() throws Exception {
        Files.createDirectory(checkout.resolve("target/reports-groups"));

        assertThat(test("groups").err()).contains("no test ran");
        assertThat(openParts()).contains("groups");
    }

    @Test
    void theGateHasEverySubjectWithoutTheLongTests() throws Exception {
        assertThat(callsOf("--gate")).singleElement().asString().contains("=clients|", "|upgrade", ",long,");
    }

    @Test
    void aSlowerClassIsReportedButASlowerMachineIsNot() throws Exception {
        write(".ci/class-times.txt", "# Times\ngate ATest 20\ngate BTest 30\ngate CTest 20\nquick ATest 3\n");
        report("groups", "ATest", 40, PASSED);
        report("groups", "BTest", 60, PASSED);
        report("groups", "CTest", 50, PASSED);
        report("groups", "CTest$Inner", 40, PASSED);
        report("groups", "NewTest", 30, PASSED);
        report("groups", "ShortTest", 1, PASSED);

        String report = test("--gate", "groups").orFail();

        assertThat(report.substring(report.indexOf("== Slower")))
                .containsPattern("CTest: 90 s, expected 40 s")
                .containsPattern("NewTest: 30 s, not listed yet")
                .doesNotContain("ATest", "BTest", "ShortTest");
        assertThat(checkout.resolve("target/class-times.txt"))
                .hasContent("# Times\ngate ATest 40\ngate BTest 60\ngate CTest 90\ngate NewTest 30\nquick ATest 3\n");
    }

    /** Lets Maven report a class with one test, whose element has this content. */
    private void report(String subject, String name, int seconds, String outcome) throws IOException {
        write(
                "target/reports-" + subject + "/TEST-io.lograft." + name + ".xml",
                "<testsuite time=\"" + seconds + "\"><testcase name=\"works\">" + outcome + "</testcase></testsuite>");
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
