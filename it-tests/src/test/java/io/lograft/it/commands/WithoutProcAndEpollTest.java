package io.lograft.it.commands;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.cli.Main;
import io.lograft.client.Lograft;
import io.lograft.client.ProducerRecord;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.MissingProgram;
import io.lograft.it.fixtures.Shell;
import io.lograft.it.hosts.NativeTools;
import io.lograft.testing.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The launcher, a broker and the commands on a system like a Mac, which has no {@code /proc}, no {@code /sys}, no
 * {@code setsid} and no epoll. See {@code without-proc.c}.
 */
@Tag("commands")
@Tag("long")
class WithoutProcAndEpollTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String QUESTION = "[y/N]";

    @TempDir
    static Path directory;

    /** Null if a program is missing. */
    private static Shell shell;

    private static int port;

    @BeforeAll
    static void start() throws Exception {
        String search = "for p in cc script perl; do command -v $p || { echo \"it needs $p\" >&2; exit 3; }; done";
        MissingProgram.in(Shell.inRoot().run(TIMEOUT, "sh", "-c", search), "the run without /proc and epoll")
                .ifPresent(MissingProgram::skipTest);
        port = FreePorts.forBrokers(1);
        Shell usual = Shell.asBuilt();
        shell = usual.in(directory)
                .with("PATH", Shell.ROOT.resolve("bin") + ":" + System.getenv("PATH"))
                .with("LD_PRELOAD", NativeTools.library("without-proc").toString())
                .with(
                        "LOGRAFT_JAVA_OPTS",
                        usual.environment().get("LOGRAFT_JAVA_OPTS") + " -Dio.netty.transport.noNative=true")
                .with("LOGRAFT_BOOTSTRAP", "127.0.0.1:" + port);
        assertThat(run("cat /proc/self/status").err()).contains("No such file");
        startBroker();
    }

    @AfterAll
    static void stop() throws Exception {
        if (shell != null) {
            run("lograft local stop --dir cluster").orFail();
        }
    }

    @Test
    void theBrokerNamesItsTransportAndOutlivesItsTerminal() throws Exception {
        assertThat(directory.resolve("cluster/broker-1/broker.out")).content().contains("the network transport is NIO");

        String status = run("lograft local status --dir cluster -o json").orFail();
        String pid = status.replaceFirst("(?s).*\"pid\": ?(\\d+).*", "$1");
        String session = Files.readString(Path.of("/proc", pid, "stat")).split(" ", -1)[5];
        assertThat(session).as("the broker leads a session of its own").isEqualTo(pid);
    }

    @Test
    void consumeEndsWithTheReaderOfItsOutput() throws Exception {
        fill("lines", "1", "2", "3");

        assertThat(run("lograft consume lines --from-beginning | head -n 1").orFail())
                .isEqualTo("1\n");
    }

    @Test
    void aPersonIsAskedBeforeOffsetsMoveAndAScriptIsNot() throws Exception {
        fill("orders", "1");
        inThisJvm("group reset-offsets billing --topic orders --to-earliest --execute")
                .orFail();
        String reset = "lograft group reset-offsets billing --to-latest";
        String read = "consume orders --group billing --until-end";

        assertThat(onATerminal(reset, "n")).contains(QUESTION);
        assertThat(inThisJvm(read).orFail()).isEqualTo("1\n");

        // Only the output is a terminal here.
        String back = reset.replace("latest", "earliest");
        for (String script : new String[] {"echo n | " + back, back + " <&-"}) {
            assertThat(onATerminal(script, "n")).doesNotContain(QUESTION);
            assertThat(inThisJvm(read).orFail()).as(script).isEqualTo("1\n");
        }
    }

    @Test
    void aPersonIsAskedBeforeAQueueIsReset() throws Exception {
        fill("tasks", "1");
        inThisJvm("queue create jobs --topic tasks").orFail();

        assertThat(onATerminal("lograft queue reset jobs --to-latest", "n")).contains(QUESTION, "nothing was changed");
    }

    @Test
    void aPersonIsAskedBeforeRecordsAreGivenUp() throws Exception {
        fill("damaged", "first", "unlucky", "third");
        run("lograft local stop --dir cluster").orFail();
        Path segment = directory.resolve("cluster/broker-1/log/damaged-0/00000000000000000000.log");
        Files.writeString(segment, Files.readString(segment, ISO_8859_1).replace("unlucky", "UNLUCKY"), ISO_8859_1);
        startBroker();
        String giveUp = "partition give-up-range damaged:0 --offsets 1-1";
        Eventually.holds(TIMEOUT, "the broker knows the damage", () -> {
            inThisJvm("consume damaged --from-beginning --timeout-ms 500");
            return inThisJvm(giveUp + " --dry-run").status() == 0;
        });

        assertThat(onATerminal("lograft " + giveUp, "n")).contains(QUESTION, "nothing was changed");
        assertThat(onATerminal("lograft " + giveUp, "y")).contains("gave up offsets 1 to 1");
    }

    private static void startBroker() throws Exception {
        run("lograft local start --brokers 1 --dir cluster --port " + port).orFail();
    }

    /** Creates a topic with a batch for each record. */
    private static void fill(String topic, String... records) {
        inThisJvm("topic create " + topic + " -p 1 -r 1").orFail();
        try (Lograft cluster = Lograft.connect("127.0.0.1:" + port)) {
            for (String record : records) {
                cluster.producer().send(ProducerRecord.of(topic, record)).join();
            }
        }
    }

    /** Returns all that the terminal has shown. */
    private static String onATerminal(String line, String typed) throws Exception {
        return shell.run(typed + "\n", TIMEOUT, "script", "-qec", line, "/dev/null")
                .orFail();
    }

    private static Shell.Result run(String line) throws Exception {
        return shell.run(TIMEOUT, "bash", "-c", line);
    }

    /** Spares the start of a JVM for a command that only prepares or checks. */
    private static Shell.Result inThisJvm(String line) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int status = Main.run(
                line.split(" ", -1),
                Map.of("LOGRAFT_BOOTSTRAP", "127.0.0.1:" + port),
                out,
                new PrintStream(err, true, StandardCharsets.UTF_8));
        return new Shell.Result(status, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }
}
