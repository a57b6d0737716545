package io.lograft.it.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Credentials;
import io.lograft.client.Lograft;
import io.lograft.client.LograftOptions;
import io.lograft.client.queue.NewQueue;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.InstalledPackages;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Shell;
import io.lograft.it.released.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * The packages for Python and Node.js, each installed from its built file into an empty folder. Both write, read and work on a queue, with
 * TLS and a password, while their broker is killed. Both also set up and run an application of their own. The programs in {@code src/test/packages} check what they read.
 */
@Tag("clients")
class PackagesTest {
    private static final Duration WAIT = Duration.ofMinutes(5);
    private static final List<String> FEW_PARTITIONS = List.of(
            "offsets.topic.num.partitions=1",
            "share.coordinator.state.topic.num.partitions=1",
            "transaction.state.log.num.partitions=1");

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(3);

    @RegisterExtension
    final ClusterProcesses single = new ClusterProcesses(1);

    @TempDir
    Path root;

    private final List<Program> programs = new ArrayList<>();
    private String interpreter;
    private Path pythonFolder;
    private Path nodeFolder;

    /** A program, which talks with the test through empty files in its folder. */
    private record Program(Path folder, Process process) {
        void await(String signal) {
            Eventually.holds(
                    WAIT,
                    () -> signal + " in " + folder + ": " + output(),
                    () -> Files.exists(folder.resolve(signal)) || !process.isAlive());
            assertThat(process.isAlive()).as(this::output).isTrue();
        }

        void tell(String signal) throws IOException {
            Files.createFile(folder.resolve(signal));
        }

        String output() {
            try {
                return Files.readString(folder.resolve("output"));
            } catch (IOException unreadable) {
                return unreadable.toString();
            }
        }
    }

    @AfterEach
    void endPrograms() {
        programs.forEach(program -> program.process().destroyForcibly());
    }

    @Test
    void serveWholeApplications() throws Exception {
        runWholeApplications();
    }

    private void runWholeApplications() throws Exception {
        install();
        single.start(root, FEW_PARTITIONS.toArray(String[]::new));

        start(single, pythonFolder, interpreter, "whole_application.py");
        start(single, nodeFolder, "node", "whole-application.mjs");

        awaitPrograms("passed");
    }

    @Test
    @Tag("long")
    void serveWholeApplicationsWithABrokerOfTheLastRelease() throws Exception {
        single.use(1, Release.last());
        runWholeApplications();
    }

    @Test
    @Tag("long")
    void writeBesideADeadPartitionThroughBrokersThatTheyLearned() throws Exception {
        install();
        brokers.start(root, FEW_PARTITIONS.toArray(String[]::new));
        Operator operator = new Operator(brokers);
        operator.awaitsHealth();
        start(brokers, pythonFolder, interpreter, "beside_a_dead_partition.py").await("ready");
        start(brokers, nodeFolder, "node", "beside-a-dead-partition.mjs").await("ready");

        brokers.kill(List.of(1));
        for (Program program : programs) {
            program.tell("killed");
        }
        programs.forEach(program -> program.await("served"));
        operator.runs("topic add-partitions py-logs --to 5");
        operator.runs("topic add-partitions js-logs --to 5");
        brokers.restart(List.of(1));

        awaitPrograms("passed");
    }

    private void install() throws Exception {
        pythonFolder = Files.createDirectory(root.resolve("python"));
        nodeFolder = Files.createDirectory(root.resolve("node"));
        interpreter = InstalledPackages.python(pythonFolder);
        InstalledPackages.node(nodeFolder);
    }

    @Test
    @Tag("long")
    void writeAndReadThroughTheKillOfTheirBroker() throws Exception {
        install();
        Operator operator = startCluster();

        Program python = start(brokers, pythonFolder, interpreter, "through_a_kill.py");
        start(brokers, nodeFolder, "node", "through-a-kill.mjs");
        python.await("stalled");
        operator.sees("group explain python-steps", "is out of credit");
        operator.sees("client list", "lograft-python \\d");
        python.tell("explained");
        programs.forEach(program -> program.await("ready"));
        // Without discovery, the packages use the first broker of the list while it answers.
        brokers.kill(List.of(1));
        for (Program program : programs) {
            program.tell("killed");
        }

        awaitPrograms("publishing is retried", "reading is retried", "working is retried", "passed");
    }

    private void awaitPrograms(String... printed) throws InterruptedException {
        for (Program program : programs) {
            assertThat(program.process().waitFor(WAIT.toSeconds(), TimeUnit.SECONDS))
                    .as(program::output)
                    .isTrue();
            assertThat(program.output()).contains(printed);
            assertThat(program.process().exitValue()).as(program::output).isZero();
        }
    }

    private Operator startCluster() throws IOException {
        Path security = root.resolve("security");
        Operator operator = new Operator(brokers, security.toString());
        operator.runs("security init");
        brokers.start(
                root,
                Stream.concat(Stream.of("security.dir=" + security), FEW_PARTITIONS.stream())
                        .toArray(String[]::new));
        operator.runs("security user add alice --generate --out " + root.resolve("alice"));
        for (String language : List.of("python", "node")) {
            operator.runs("security grant alice read,write topic:" + language + "* --group " + language
                    + "* --transactional-id " + language + "*");
            operator.runs("topic create " + language + "-in -p 3 -r 3");
            operator.runs("topic create " + language + "-out -p 1 -r 3");
            operator.runs("topic create " + language + "-odd -p 1 -r 3");
        }
        operator.runs("topic create python-ledger -p 1 -r 3");
        try (Lograft cluster = Lograft.connect(LograftOptions.of(brokers.bootstrap()), Credentials.of(security))) {
            for (String language : List.of("python", "node")) {
                cluster.queues()
                        .create(NewQueue.of(language + "-work", language + "-in")
                                .withKeyOrder());
            }
        }
        return operator;
    }

    private Program start(ClusterProcesses cluster, Path folder, String interpreter, String script) throws IOException {
        Files.copy(Shell.ROOT.resolve("it-tests/src/test/packages").resolve(script), folder.resolve(script));
        ProcessBuilder builder = new ProcessBuilder(interpreter, script)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("output").toFile());
        builder.environment().put("LOGRAFT_BOOTSTRAP", cluster.bootstrap());
        // The packages must not take the way through a web proxy. This port speaks no CONNECT.
        builder.environment().keySet().removeIf("no_proxy"::equalsIgnoreCase);
        builder.environment().put("https_proxy", "http://" + cluster.httpAddress(1));
        Path alice = root.resolve("alice");
        builder.environment().put("LOGRAFT_SECURITY", Files.exists(alice) ? alice.toString() : "");
        Program program = new Program(folder, builder.start());
        programs.add(program);
        return program;
    }
}
