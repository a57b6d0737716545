package io.lograft.it.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.lograft.it.fixtures.ScriptedJava;
import io.lograft.it.fixtures.Shell;
import io.lograft.it.fixtures.StartCaches;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code bin/lograft} as a person starts it. What is built stays as it is here. */
@Tag("commands")
class LauncherTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String LAUNCHER = Shell.ROOT.resolve("bin/lograft").toString();

    @TempDir
    Path directory;

    private final Shell shell = Shell.asBuilt().with("LOGRAFT_JAVA_HOME", "");

    @Test
    void runsFromAnyDirectoryAndThroughASymbolicLink() throws Exception {
        Path link = Files.createSymbolicLink(directory.resolve("lo"), Path.of(LAUNCHER));
        Path second = Files.createSymbolicLink(directory.resolve("second"), Path.of("lo"));
        for (String command : new String[] {LAUNCHER, link.toString(), second.toString()}) {
            Shell.Result result = shell.in(directory).run(TIMEOUT, command, "--version");
            assertThat(result.orFail()).startsWith("lograft ");
            assertThat(result.err()).isEmpty();
        }
    }

    @Test
    void takesItsOwnVariableThenJavaHomeAndThenThePath() throws Exception {
        Path onPath = java("25.0.3");
        Path usual = java("26");
        Path own = java("25.0.10");
        Shell chosen = withFirstOnPath(Files.createSymbolicLink(directory.resolve("java"), onPath.resolve("bin/java")));

        assertThat(chosenJava(chosen)).isEqualTo(onPath);
        chosen = chosen.with("JAVA_HOME", usual.toString());
        assertThat(chosenJava(chosen)).isEqualTo(usual);
        assertThat(chosenJava(chosen.with("LOGRAFT_JAVA_HOME", own.toString()))).isEqualTo(own);
    }

    @Test
    void asksAShimWhereItsJavaIs() throws Exception {
        String real = System.getProperty("java.home") + "/bin/java";
        Shell shimmed =
                withFirstOnPath(ScriptedJava.program(directory.resolve("shims/java"), "exec '" + real + "' \"$@\""));

        assertThat(shimmed.run(TIMEOUT, LAUNCHER, "--version").orFail()).startsWith("lograft ");
    }

    /** A good Java lies further down the path. */
    @ParameterizedTest
    @CsvSource({"1.8.0_462, is too old", "17.0.16, is too old", "25, JDK-8377811", "25.0.2, JDK-8377811"})
    void anOlderJavaIsRefusedWithCauseAndCure(String version, String cause) throws Exception {
        Path old = java(version);

        assertThat(refusal(withFirstOnPath(old.resolve("bin/java"))))
                .contains(old + "/bin/java on the PATH is Java " + version + ", ", cause);
        assertThat(refusal(shell.with("JAVA_HOME", old.toString())))
                .contains("JAVA_HOME=" + old + " is Java " + version + ", ", cause);
    }

    @Test
    void whatIsNoJavaIsNamed() throws Exception {
        Path stubOfMacOs =
                ScriptedJava.program(directory.resolve("usr/bin/java"), "echo 'No Java is there.' >&2; exit 1");

        assertThat(refusal(withFirstOnPath(stubOfMacOs))).contains(stubOfMacOs + " on the PATH is no Java");
        assertThat(refusal(shell.with("LOGRAFT_JAVA_HOME", directory.toString())))
                .contains("LOGRAFT_JAVA_HOME=" + directory + " is no Java");
    }

    /** Makes a Java that prints its directory. */
    private Path java(String version) throws Exception {
        return ScriptedJava.create(directory.resolve("jdk " + version), version, "echo \"${0%/bin/java}\"");
    }

    private Shell withFirstOnPath(Path program) {
        return shell.with("JAVA_HOME", "").with("PATH", program.getParent() + ":" + System.getenv("PATH"));
    }

    private static Path chosenJava(Shell shell) throws Exception {
        return Path.of(shell.run(TIMEOUT, LAUNCHER, "--version").orFail().strip());
    }

    private static String refusal(Shell shell) throws Exception {
        Shell.Result result = shell.run(TIMEOUT, LAUNCHER, "--version");
        assertThat(result.status()).isOne();
        assertThat(result.err())
                .startsWith("error: JDK_MISSING: ")
                .contains("install JDK 25.0.3 or later", "set LOGRAFT_JAVA_HOME")
                .hasLineCount(1);
        return result.err();
    }

    /** macOS has bash 3.2, and the commands of BSD. */
    @ParameterizedTest
    @ValueSource(strings = {"bin/lograft", "bin/jvm-options", "bin/make-caches", "bin/test", "it-tests/passed.sh"})
    void usesNothingThatMacOsLacks(String script) throws Exception {
        String ofLaterBash =
                "[@!+?*]\\(\\w+\\||\\b(mapfile|readarray|coproc|BASHPID)\\b|(declare|local) -\\w*[Agn]|\\$\\{\\w+(,|\\^|@)|\\|&|&>>|;;?&|\\[\\[ -v|\\[-\\d]|^set -\\w*u\\w*o";
        String ofLinux = "\\b(setsid|nproc|timeout|readlink -f|sed -i|stat -c|xargs -r|tail .*--pid)\\b";
        assertThat(Files.readAllLines(Shell.ROOT.resolve(script)))
                .filteredOn(Pattern.compile(ofLaterBash + "|" + ofLinux).asPredicate())
                .isEmpty();
    }

    @Test
    void theStartUpCacheHasNoMachineCodeWhichAnOlderProcessorCouldNotRun() throws Exception {
        assumeTrue(StartCaches.ARE_MADE, "only packaged jars have caches");
        String look = "-XX:AOTMode=on -XX:+AOTAdapterCaching -Xlog:aot+codecache+init";
        assertThat(shell.with("LOGRAFT_JAVA_OPTS", look)
                        .run(TIMEOUT, LAUNCHER, "--version")
                        .orFail())
                .contains("AOT Code Cache is empty");
    }

    @Test
    void exitStatusAndErrorLineOfTheCommandComeThrough() throws Exception {
        Shell.Result usage = shell.run(TIMEOUT, LAUNCHER, "no-such-noun");
        assertThat(usage.status()).isEqualTo(2);
        assertThat(usage.err()).startsWith("error: USAGE: ");
        Shell.Result config = shell.run(TIMEOUT, LAUNCHER, "broker", "start", "--set", "flush.mode=never");
        assertThat(config.status()).isEqualTo(1);
        assertThat(config.err())
                .startsWith("error: INVALID_CONFIG: flush.mode=never")
                .hasLineCount(1);
        assertThat(shell.run(TIMEOUT, LAUNCHER, "broker", "start", "--help").orFail())
                .contains("--daemon");
    }

    @Test
    void startsWithWhateverItIsGiven() throws Exception {
        // Arguments are UTF-8 in any locale, also one that is not installed.
        for (String locale : new String[] {"C", "xx_XX.UTF-8"}) {
            assertThat(shell.with("LC_ALL", locale)
                            .run(TIMEOUT, LAUNCHER, "größe→")
                            .err())
                    .contains("'größe→'");
        }
        assertThat(runInShell("sh " + LAUNCHER + " --version").orFail()).startsWith("lograft ");
        assertThat(runInShell(LAUNCHER + " partition reassign execute --file - <&-")
                        .err())
                .as("closed standard input is an empty one")
                .contains("the document is missing");
        Shell.Result closed = runInShell(LAUNCHER + " --version >&-");
        assertThat(closed.status()).isEqualTo(1);
        assertThat(closed.err()).startsWith("error: OUTPUT: cannot write the output: ");
        assertThat(runInShell(LAUNCHER + " --help | true").err()).isEmpty();
    }

    /** The JVM reads the last three variables by itself. */
    @ParameterizedTest
    @CsvSource({
        "LOGRAFT_JAVA_OPTS, -XX:+UseG1GC",
        "JAVA_TOOL_OPTIONS, -XX:+UseG1GC",
        "JDK_JAVA_OPTIONS, -XX:+UseParallelGC",
        "_JAVA_OPTIONS, -XX:+UseZGC",
        "JAVA_TOOL_OPTIONS, -Xms1500m",
        "JDK_JAVA_OPTIONS, -XX:InitialHeapSize=1500m",
        "_JAVA_OPTIONS, -Xms1500m",
        "_JAVA_OPTIONS, -Xmx128m",
        "JAVA_TOOL_OPTIONS, -Xshare:auto"
    })
    void theUsersOptionsStopNoJvm(String variable, String option) throws Exception {
        // With --dry-run the JVM starts and loads the main class, but does not run it.
        Shell user = shell.with("LOGRAFT_JAVA_OPTS", "--dry-run")
                .with(variable, variable.equals("LOGRAFT_JAVA_OPTS") ? option + " --dry-run" : option);

        for (String command : List.of("topic list", "broker start", "table run")) {
            Shell.Result result = user.run(TIMEOUT, ("bin/lograft " + command).split(" ", -1));
            assertThat(result.status()).as("%s: %s", command, result).isZero();
        }
    }

    @Test
    void aMistypedOptionIsNamed() throws Exception {
        Shell.Result result = shell.with("LOGRAFT_JAVA_OPTS", "-XX:+UseG1Gc").run(TIMEOUT, LAUNCHER, "--version");

        assertThat(result.status()).isOne();
        assertThat(result.err()).contains("Unrecognized VM option 'UseG1Gc'");
    }

    @Test
    void theInitialHeapOfABrokerDoesNotStopACommand() throws Exception {
        assertThat(shell.with("LOGRAFT_JAVA_OPTS", "-Xms512m -XX:+PrintCommandLineFlags")
                        .run(TIMEOUT, LAUNCHER, "--version")
                        .orFail())
                .contains("MaxHeapSize=" + (256 << 20), "lograft ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-Xmn400m", "-XX:NewSize=400m", "-XX:MaxNewSize=400m"})
    void theYoungGenerationOfABrokerDoesNotTakeTheWholeHeapOfACommand(String option) throws Exception {
        assertThat(shell.with("LOGRAFT_JAVA_OPTS", option + " -XX:+PrintCommandLineFlags")
                        .run(TIMEOUT, LAUNCHER, "--version")
                        .orFail())
                .contains("MaxHeapSize=")
                .doesNotContain("NewSize=");
    }

    @Test
    void onlyBrokersAndTheWorkerForTablesGetTheInitialHeapAndTheAgents() throws Exception {
        String options = "-Xms9g -javaagent:exporter.jar -Dcom.sun.management.jmxremote.port=9999 -Dkept=1";
        Shell user = shell.with("LOGRAFT_JAVA_OPTS", options.replace(" -Dkept", "\n-Dkept"));

        for (String command : List.of("topic list", "broker stop")) {
            assertThat(argumentsOfJava(user, command))
                    .contains("-Dkept=1")
                    .doesNotContain("-Xms", "-javaagent", "jmxremote");
        }
        assertThat(argumentsOfJava(user, "broker start")).contains("-Xmx9g", options);
        assertThat(argumentsOfJava(user, "table run")).contains("-Xmx9g", options);
        assertThat(argumentsOfJava(user, "broker start --daemon"))
                .as("the JVM that only starts the broker")
                .contains("-Xmx9g")
                .doesNotContain("-javaagent", "jmxremote");
    }

    @Test
    void theFilesOfBrokersAreClosedToOtherUsers() throws Exception {
        Path java = ScriptedJava.create(directory.resolve("jdk"), "25.0.3", "umask");
        Shell user = shell.with("LOGRAFT_JAVA_HOME", java.toString()).with("LOGRAFT_AOT", "off");

        for (String command : List.of(
                "lograft broker start", "lograft local start", "lograft quickstart", "kafka-server-start.sh f")) {
            assertThat(user.run(TIMEOUT, "bash", "-c", "umask 022; bin/" + command)
                            .orFail())
                    .as(command)
                    .isEqualTo("0027\n");
        }
        assertThat(user.run(TIMEOUT, "bash", "-c", "umask 077; bin/lograft broker start")
                        .orFail())
                .isEqualTo("0077\n");
        assertThat(user.run(TIMEOUT, "bash", "-c", "umask 022; bin/lograft topic list")
                        .orFail())
                .isEqualTo("0022\n");
    }

    @Test
    void onlyTheWorkerForTablesGetsItsJars() throws Exception {
        String jars = "/options/tables/worker/target/dist/*";

        assertThat(argumentsOfJava(shell, "-b host:7400 table run --topic orders"))
                .contains("io.lograft.table.TableMain", jars, "-Xmx512m");
        assertThat(argumentsOfJava(shell, "table status")).doesNotContain(jars);
    }

    /** Leaves out the property with the options of brokers, which each command gets. */
    private String argumentsOfJava(Shell user, String command) throws Exception {
        String script =
                "for word; do case $word in -Dlograft.broker.flags=*) ;; *) printf '%s ' \"$word\" ;; esac; done";
        Path java = ScriptedJava.create(directory.resolve("jdk"), "25.0.3", script);
        return user.with("LOGRAFT_JAVA_HOME", java.toString())
                .run(TIMEOUT, ("bin/lograft " + command).split(" ", -1))
                .orFail();
    }

    @ParameterizedTest
    @CsvSource({"-Xms256m, -Xmx512m", "-Xms2g, -Xmx2g", "-XX:InitialHeapSize=524289k, -Xmx524289k", "-Xmsx, -Xmx512m"})
    void theMaximumHeapIsNotBelowTheInitialOne(String option, String expected) throws Exception {
        assertThat(Shell.inRoot()
                        .with("LOGRAFT_JAVA_OPTS", option)
                        .run(TIMEOUT, "sh", "-c", ". bin/jvm-options; options_for 2 4096; echo $heap_options")
                        .orFail())
                .isEqualTo("-Xms32m " + expected + "\n");
    }

    @ParameterizedTest
    @CsvSource({
        "0, 0, -Xmx512m",
        "1, 512, -Xmx256m",
        "1, 1024, -Xmx512m",
        "2, 24576, -Xmx1024m",
        "16, 8192, -Xmx1024m",
        "4, 16384, -Xmx2048m",
        "16, 65536, -Xmx8192m",
        "96, 786432, -Xmx8192m"
    })
    void theHeapFitsTheMachine(String cores, String memoryMib, String expected) throws Exception {
        String line = ". bin/jvm-options; options_for $0 $1; echo $heap_options";
        assertThat(Shell.inRoot()
                        .run(TIMEOUT, "sh", "-c", line, cores, memoryMib)
                        .orFail())
                .isEqualTo("-Xms32m " + expected + "\n");
    }

    @ParameterizedTest
    @CsvSource({
        "128, 15800, LOGRAFT_HEAP_OPTS, -Xmx6g, 96",
        "128, 15800, LOGRAFT_JAVA_OPTS, -XX:MaxHeapSize=6442450944, 96",
        "128, 8000, LOGRAFT_HEAP_OPTS, -XX:MaxRAMPercentage=50.0, 62",
        "128, 15800, LOGRAFT_HEAP_OPTS, -Xms1g, 61",
        "128, 15800, LOGRAFT_HEAP_OPTS, -Xmx1.5g, 30",
        "128, 65536, LOGRAFT_HEAP_OPTS, -Xmx6g -Xmx1024M, 16",
        "64, 2048, LOGRAFT_HEAP_OPTS, '', 8"
    })
    void theCoresFitTheRealHeap(String cores, String memoryMib, String variable, String value, String expected)
            throws Exception {
        String line = ". bin/jvm-options; options_for $0 $1; echo $cores_option";
        assertThat(Shell.inRoot()
                        .with(variable, value)
                        .run(TIMEOUT, "sh", "-c", line, cores, memoryMib)
                        .orFail())
                .isEqualTo("-XX:ActiveProcessorCount=" + expected + "\n");
    }

    @Test
    void aBrokerGetsG1UnlessItsHeapOptionsNameACollector() throws Exception {
        assertThat(argumentsOfJava(shell.with("LOGRAFT_HEAP_OPTS", "-Xmx256m"), "broker start"))
                .contains("-XX:+UseG1GC")
                .doesNotContain("UseSerialGC");
        assertThat(argumentsOfJava(shell.with("LOGRAFT_HEAP_OPTS", "-XX:+UseZGC"), "broker start"))
                .contains("UseZGC")
                .doesNotContain("UseSerialGC", "UseG1GC");
    }

    @Test
    void theLimitsOfAContainerCountWhereTheyAreBelowTheMachine() throws Exception {
        Files.writeString(directory.resolve("cpu.max"), "50000 100000\n");
        Files.writeString(directory.resolve("memory.max"), (300 << 20) + "\n");
        Files.writeString(Files.createDirectory(directory.resolve("service")).resolve("memory.max"), "max\n");
        String line =
                ". bin/jvm-options; count_cores; count_memory; keep_to_limits $0 /service; echo $cores $memory_mib";
        assertThat(Shell.inRoot()
                        .run(TIMEOUT, "sh", "-c", line, directory.toString())
                        .orFail())
                .isEqualTo("1 300\n");
    }

    @Test
    void theCpuLimitOfAVersionOneControlGroupCountsToo() throws Exception {
        Path service = Files.createDirectories(directory.resolve("cpu/service"));
        for (Path group : List.of(service, service.getParent())) {
            Files.writeString(group.resolve("cpu.cfs_quota_us"), group.equals(service) ? "25000\n" : "-1\n");
            Files.writeString(group.resolve("cpu.cfs_period_us"), "100000\n");
        }
        String line = ". bin/jvm-options; cores=64; count_memory; keep_to_limits $0 /service; echo $cores";
        assertThat(Shell.inRoot()
                        .run(TIMEOUT, "sh", "-c", line, directory.toString())
                        .orFail())
                .isEqualTo("1\n");
    }

    @Test
    void aCommandThatMovesRecordsHasItsHeapBehindOtherOptions() throws Exception {
        Shell telling = shell.with("LOGRAFT_JAVA_OPTS", "-XX:+PrintCommandLineFlags");
        assertThat(telling.run(TIMEOUT, LAUNCHER, "-b", "localhost:1", "--output=json", "perf", "--help")
                        .orFail())
                .contains("MaxHeapSize=" + (1 << 30));
        assertThat(telling.run(TIMEOUT, LAUNCHER, "--security", "perf", "topic", "--help")
                        .orFail())
                .contains("MaxHeapSize=" + (256 << 20));
    }

    private Shell.Result runInShell(String line) throws Exception {
        return shell.run(TIMEOUT, "bash", "-c", line);
    }
}
