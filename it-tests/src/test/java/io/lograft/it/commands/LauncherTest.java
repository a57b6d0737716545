package io.lograft.it.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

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
    private static final String IMAGE_LISTENERS =
            "grpc://:7400,raft://:7401,http://:7402,kafka://:9092,registry://:8081";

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
    void takesTheRightJdkWhateverComesFirst() throws Exception {
        Path wrong = Files.createDirectories(directory.resolve("bin"));
        Path java = Files.writeString(wrong.resolve("java"), "#!/bin/sh\nexit 7\n");
        assertThat(java.toFile().setExecutable(true)).isTrue();
        Shell misled = shell.with("PATH", wrong + ":" + System.getenv("PATH"));
        assertThat(misled.run(TIMEOUT, LAUNCHER, "--version").orFail()).startsWith("lograft ");
    }

    @Test
    void findsAJdkWhereMacOsKeepsIt() throws Exception {
        Path jdk = jdkOfAMac("25.99.1");

        assertThat(chosenJdk("")).isEqualTo(jdk);
    }

    @Test
    void prefersJavaHomeAndThenJdk25ToANewerJdk() throws Exception {
        Path tested = jdkOfAMac("25.99.1");
        Path newer = jdkOfAMac("99.0.1");
        Path older = jdkOfAMac("25.0.0");

        assertThat(chosenJdk("")).isEqualTo(tested);
        assertThat(chosenJdk(older.toString())).isEqualTo(older);
        assertThat(chosenJdk(newer.toString())).isEqualTo(newer);
        assertThat(chosenJdk(jdkOfAMac("21.0.1").toString())).isEqualTo(tested);
    }

    /** Makes a JDK whose java prints the JDK's directory. */
    private Path jdkOfAMac(String version) throws Exception {
        Path jdk = directory.resolve("Library/Java/JavaVirtualMachines/" + version + ".jdk/Contents/Home");
        Path java = Files.createDirectories(jdk.resolve("bin")).resolve("java");
        Files.writeString(java, "#!/bin/sh\necho \"${0%/bin/java}\"\n");
        assertThat(java.toFile().setExecutable(true)).isTrue();
        Files.writeString(jdk.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");
        return jdk;
    }

    private Path chosenJdk(String javaHome) throws Exception {
        Shell onAMac = shell.with("HOME", directory.toString())
                .with("JAVA_HOME", javaHome)
                .with("LOGRAFT_AOT", "off");
        return Path.of(onAMac.run(TIMEOUT, LAUNCHER, "--version").orFail().strip());
    }

    /** macOS has bash 3.2, and the commands of BSD. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "bin/lograft",
                "bin/jvm-options",
                "bin/make-caches",
                "bin/test",
                "it-tests/report.sh",
                "it-tests/passed.sh",
                "it-tests/times.sh"
            })
    void usesNothingThatMacOsLacks(String script) throws Exception {
        String ofLaterBash =
                "[@!+?*]\\(\\w+\\||\\b(mapfile|readarray|coproc|BASHPID)\\b|(declare|local) -\\w*[Agn]|\\$\\{\\w+(,|\\^|@)|\\|&|&>>|;;?&|\\[\\[ -v|\\[-\\d]|^set -\\w*u\\w*o";
        String ofLinux = "\\b(setsid|nproc|timeout|readlink -f|sed -i|stat -c|xargs -r|tail .*--pid)\\b";
        assertThat(Files.readAllLines(Shell.ROOT.resolve(script)))
                .filteredOn(Pattern.compile(ofLaterBash + "|" + ofLinux).asPredicate())
                .isEmpty();
    }

    @Test
    void aJdkThatIsNoneIsNamedInOneLine() throws Exception {
        Shell.Result result =
                shell.with("LOGRAFT_JAVA_HOME", directory.toString()).run(TIMEOUT, LAUNCHER, "--version");
        assertThat(result.status()).isEqualTo(1);
        assertThat(result.err())
                .isEqualTo("error: INVALID_CONFIG: LOGRAFT_JAVA_HOME=" + directory
                        + " is not a JDK of version 25 or later\n");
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
    void aContainerHasUtf8AndAllStandardStreams() throws Exception {
        assertThat(container("echo \"${LC_ALL:-$LC_CTYPE}\"", "topic list").orFail())
                .isEqualTo("C.UTF-8\n");
        assertThat(container("readlink /proc/self/fd/0 /proc/self/fd/2", "topic list <&- 2>&-")
                        .orFail())
                .isEqualTo("/dev/null\n/dev/null\n");
    }

    @Test
    void aContainerHasKafkasCommands() throws Exception {
        Path link =
                Files.createSymbolicLink(directory.resolve("kafka-topics.sh"), Shell.ROOT.resolve("docker/lograft"));
        assertThat(image("echo \"$@\"", link + " --list --bootstrap-server localhost:9092")
                        .orFail())
                .endsWith(
                        " io.lograft.cli.kafka.KafkaTools kafka-topics.sh --list --bootstrap-server localhost:9092\n");
    }

    @Test
    void inAContainerOnlyTheWorkerForTablesGetsItsJars() throws Exception {
        String script = "echo \"$@ $CLASSPATH\"";

        assertThat(container(script, "-b host:7400 table run --topic orders").orFail())
                .contains("io.lograft.table.TableMain", "/lib/tables/*", "-Xmx512m");
        assertThat(container(script, "table status").orFail()).doesNotContain("lib/tables");
    }

    @Test
    void theImagesDefaultsGiveWayToTheVariablesOfAComposeFile() throws Exception {
        assertThat(listenersAfter("KAFKA_LISTENERS=PLAINTEXT://:29092", ""))
                .isEqualTo("| PLAINTEXT://:29092,grpc://:7400,http://:7402,registry://:8081");
        assertThat(listenersAfter("KAFKA_ADVERTISED_LISTENERS=INSIDE://kafka:29092,HOST://localhost:9092", ""))
                .isEqualTo("| INSIDE://:29092,HOST://:9092,grpc://:7400,http://:7402,registry://:8081");
    }

    @Test
    void theImageKeepsItsDefaultsIfTheBrokerWillIgnoreKafkasVariables() throws Exception {
        String kafkas = "KAFKA_LISTENERS=PLAINTEXT://:29092";
        String kept = IMAGE_LISTENERS + " |";
        assertThat(listenersAfter(kafkas + " LOGRAFT_KAFKA_VARIABLES_ENABLE=false", ""))
                .isEqualTo(kept);
        assertThat(listenersAfter(kafkas + " LOGRAFT_ADVERTISED_ADDRESS=broker-1:7400", ""))
                .isEqualTo(kept);
        assertThat(listenersAfter(kafkas, "-c broker.properties")).isEqualTo(kept);

        Files.createFile(directory.resolve("meta.properties"));
        assertThat(listenersAfter(kafkas, "")).as("data of an older version").isEqualTo(kept);
        Files.createFile(directory.resolve(".kafka-variables"));
        assertThat(listenersAfter(kafkas, "")).as("data of this version").startsWith("| PLAINTEXT://:29092");
    }

    @Test
    void theHealthCheckProbesTheHttpListenerThatTheBrokerHas() throws Exception {
        String kafkas = "KAFKA_LISTENERS=PLAINTEXT://:29092,http://:8080";

        assertThat(probedAfter(kafkas)).isEqualTo("127.0.0.1 8080");
        assertThat(probedAfter("KAFKA_LISTENERS=PLAINTEXT://:29092")).isEqualTo("127.0.0.1 7402");
        assertThat(probedAfter(kafkas + " LOGRAFT_KAFKA_VARIABLES_ENABLE=false"))
                .isEqualTo("127.0.0.1 7402");
    }

    /** The host and port of the image's health check. A script takes the place of bash, which would connect. */
    private String probedAfter(String variables) throws Exception {
        Path bash = Files.createDirectories(directory.resolve("bin")).resolve("bash");
        Files.writeString(bash, "#!/bin/sh\necho \"$4 $5\"\n");
        assertThat(bash.toFile().setExecutable(true)).isTrue();
        String defaults = "LOGRAFT_LISTENERS=" + IMAGE_LISTENERS + " LOGRAFT_LOG_DIRS=" + directory;
        return image("exit 1", "-c '" + defaults + " " + variables + " sh docker/lograft ready'")
                .orFail()
                .strip();
    }

    /** The listeners that the image hands to a broker: in Lograft's form, then a bar, then in Kafka's form. */
    private String listenersAfter(String variables, String options) throws Exception {
        String defaults = "LOGRAFT_LISTENERS=" + IMAGE_LISTENERS + " LOGRAFT_LOG_DIRS=" + directory;
        return image(
                        "echo \"$LOGRAFT_LISTENERS | $KAFKA_CFG_LISTENERS\"",
                        "-c '" + defaults + " " + variables + " sh docker/lograft broker start " + options + "'")
                .orFail()
                .strip();
    }

    private Shell.Result container(String script, String line) throws Exception {
        return image(script, "docker/lograft " + line);
    }

    /** Runs a command of the image with a Java that is this script. */
    private Shell.Result image(String script, String line) throws Exception {
        Path bin = Files.createDirectories(directory.resolve("bin"));
        Path java = Files.writeString(bin.resolve("java"), "#!/bin/sh\n" + script + "\n");
        assertThat(java.toFile().setExecutable(true)).isTrue();
        return Shell.inRoot()
                .with("PATH", bin + ":" + System.getenv("PATH"))
                .with("LC_ALL", "POSIX")
                .run(TIMEOUT, "sh", "-c", "sh " + line);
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
                .contains("line 1 column 1");
        Shell.Result closed = runInShell(LAUNCHER + " --version >&-");
        assertThat(closed.status()).isEqualTo(1);
        assertThat(closed.err()).startsWith("error: OUTPUT: cannot write the output: ");
        assertThat(runInShell(LAUNCHER + " --help | true").err()).isEmpty();
    }

    @Test
    void anotherCollectorTakesThePlaceOfOurs() throws Exception {
        assertThat(shell.with("LOGRAFT_JAVA_OPTS", "-XX:+UseG1GC")
                        .run(TIMEOUT, LAUNCHER, "--version")
                        .orFail())
                .startsWith("lograft ");
        assertThat(image("echo \"$@\"", "-c 'LOGRAFT_HEAP_OPTS=-XX:+UseZGC sh docker/lograft broker start'")
                        .orFail())
                .contains("UseZGC")
                .doesNotContain("UseSerialGC");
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
    void inAContainerOnlyTheBrokerGetsItsInitialHeapAndItsAgents() throws Exception {
        String options = "-Xms9g -javaagent:exporter.jar -Dcom.sun.management.jmxremote.port=9999 -Dkept=1";
        String launcher = "-c 'LOGRAFT_JAVA_OPTS=\"" + options + "\" sh docker/lograft ";

        assertThat(image("echo \"$@\"", launcher + "topic list'").orFail())
                .contains("-Dkept=1")
                .doesNotContain("-Xms", "-javaagent", "jmxremote");
        assertThat(image("echo \"$@\"", launcher + "broker start'").orFail()).contains("-Xmx9g", options);
        assertThat(image("echo \"$@\"", launcher + "table run'").orFail()).contains("-Xmx9g", options);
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
        "0, 0, -Xmx512m -XX:+UseSerialGC",
        "1, 512, -Xmx256m -XX:+UseSerialGC",
        "1, 1024, -Xmx512m -XX:+UseSerialGC",
        "2, 24576, -Xmx1024m -XX:+UseSerialGC",
        "16, 8192, -Xmx1024m -XX:+UseSerialGC",
        "4, 16384, -Xmx2048m -XX:+UseG1GC",
        "16, 65536, -Xmx8192m -XX:+UseG1GC",
        "96, 786432, -Xmx8192m -XX:+UseG1GC"
    })
    void heapAndCollectorFitTheMachine(String cores, String memoryMib, String expected) throws Exception {
        String line = ". bin/jvm-options; options_for $0 $1; echo $heap_options $collector_option";
        assertThat(Shell.inRoot()
                        .run(TIMEOUT, "sh", "-c", line, cores, memoryMib)
                        .orFail())
                .isEqualTo("-Xms32m " + expected + "\n");
    }

    @ParameterizedTest
    @CsvSource({
        "8, 15800, LOGRAFT_HEAP_OPTS, -Xmx6g, -XX:+UseG1GC",
        "8, 15800, LOGRAFT_JAVA_OPTS, -XX:MaxHeapSize=6442450944, -XX:+UseG1GC",
        "8, 8000, LOGRAFT_HEAP_OPTS, -XX:MaxRAMPercentage=50.0, -XX:+UseG1GC",
        "8, 15800, LOGRAFT_HEAP_OPTS, -Xms1g, -XX:+UseG1GC",
        "8, 15800, LOGRAFT_HEAP_OPTS, -Xmx1.5g, -XX:+UseSerialGC",
        "16, 65536, LOGRAFT_HEAP_OPTS, -Xmx6g -Xmx1024M, -XX:+UseSerialGC",
        "64, 2048, LOGRAFT_HEAP_OPTS, '', -XX:+UseSerialGC -XX:ActiveProcessorCount=8"
    })
    void collectorAndCoresFitTheRealHeap(String cores, String memoryMib, String variable, String value, String expected)
            throws Exception {
        String line = ". bin/jvm-options; options_for $0 $1; echo $collector_option $cores_option";
        assertThat(Shell.inRoot()
                        .with(variable, value)
                        .run(TIMEOUT, "sh", "-c", line, cores, memoryMib)
                        .orFail())
                .isEqualTo(expected + "\n");
    }

    @ParameterizedTest
    @CsvSource({
        "-Xmx1g, '', -XX:NewRatio=1 -XX:SurvivorRatio=4 -XX:MaxNewSize=204m",
        "-Xmx1g, -Xmx256m, -XX:NewRatio=1 -XX:SurvivorRatio=4 -XX:MaxNewSize=51m",
        "-Xmx5g -XX:+UseSerialGC, '', -XX:NewRatio=1 -XX:SurvivorRatio=4 -XX:MaxNewSize=1024m",
        "-Xmx2g, '', ''",
        "-Xmx1g, -XX:+UseParallelGC, ''",
        "-Xmx1g -Xmn400m, '', ''",
        "-Xmx1g, -XX:NewSize=400m, ''",
        "-Xmx1g, -XX:NewRatio=3, ''",
        "-Xmx1g, -XX:SurvivorRatio=8, ''"
    })
    void theYoungGenerationIsSizedForTheSerialCollectorUnlessTheUserSizesIt(String heap, String more, String expected)
            throws Exception {
        assertThat(Shell.inRoot()
                        .with("LOGRAFT_HEAP_OPTS", heap)
                        .with("LOGRAFT_JAVA_OPTS", more)
                        .run(TIMEOUT, "sh", "-c", ". bin/jvm-options; options_for 2 4096; echo $young_options")
                        .orFail())
                .isEqualTo(expected + "\n");
    }

    @Test
    void aBrokerHasItsYoungGenerationInBothLaunchers() throws Exception {
        String[] expected = {"-XX:SurvivorRatio=4"};

        assertThat(shell.with("LOGRAFT_HEAP_OPTS", "-Xmx1g -XX:+PrintCommandLineFlags")
                        .run(TIMEOUT, LAUNCHER, "broker", "start", "--no-such-option")
                        .out())
                .contains(expected)
                .doesNotContain("Inline");
        assertThat(image("echo \"$@\"", "-c 'LOGRAFT_HEAP_OPTS=-Xmx1g sh docker/lograft broker start'")
                        .orFail())
                .contains(expected)
                .doesNotContain("Inline");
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
