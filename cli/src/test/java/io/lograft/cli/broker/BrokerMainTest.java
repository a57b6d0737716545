package io.lograft.cli.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.app.config.BrokerConfig;
import io.lograft.broker.app.config.ConfigLoader;
import io.lograft.broker.app.disk.BrokerDirectoryLayout;
import io.lograft.broker.app.disk.FilePermissionChecker;
import io.lograft.broker.app.disk.StartupErrorFormatter;
import io.lograft.broker.app.member.RegistrationRefusedException;
import io.lograft.broker.app.process.ProcessIdentity;
import io.lograft.broker.log.directory.LogDirectory;
import io.lograft.broker.log.io.NioFileStore;
import io.lograft.cli.CommandOutputStream;
import io.lograft.cli.Main;
import io.lograft.model.ErrorCode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class BrokerMainTest {
    @TempDir
    Path directory;

    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @Test
    void argumentsAreReadInBothForms() {
        BrokerStartStopArguments arguments =
                BrokerStartStopArguments.parse(List.of("start", "-c", "f", "--set", "a=b=c", "--set=d=e", "--daemon"));
        assertThat(arguments)
                .isEqualTo(new BrokerStartStopArguments(
                        BrokerStartStopArguments.Verb.START,
                        Optional.of(Path.of("f")),
                        List.of("a=b=c", "d=e"),
                        true,
                        false));
        assertThat(arguments.withoutDaemon()).containsExactly("-c", "f", "--set", "a=b=c", "--set", "d=e");
        assertThat(BrokerStartStopArguments.parse(List.of("start", "-cf", "-ojson", "--set", "a=1")))
                .isEqualTo(new BrokerStartStopArguments(
                        BrokerStartStopArguments.Verb.START, Optional.of(Path.of("f")), List.of("a=1"), false, true));
        assertThat(BrokerStartStopArguments.parse(List.of("stop")).verb())
                .isEqualTo(BrokerStartStopArguments.Verb.STOP);
        assertThat(BrokerStartStopArguments.parse(List.of("start", "--output", "json", "-b", "a:1"))
                        .isJson())
                .as("options of all commands")
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "'', broker needs a verb",
        "begin, broker needs a verb",
        "start -c, -c needs a value",
        "start --set, --set needs a value",
        "start --fast, unknown argument --fast",
        "start extra, unknown argument extra",
        "start -o xml, --output xml is neither table nor json",
        "stop --daemon, --daemon is only for start",
        "start -daemon, did you mean --daemon?",
        "start server.properties, configuration file with -c server.properties",
        "start --override a=b, --set KEY=VALUE",
        "stop -b a:1, broker stop takes no --bootstrap",
        "stop --bootstrap=a:1, broker stop takes no --bootstrap",
        "stop 3, lograft broker drain 3",
    })
    void wrongUsageIsStatus2(String line, String message) {
        assertThat(run(line.isEmpty() ? new String[0] : line.split(" ", -1))).isEqualTo(2);
        assertThat(errors()).startsWith("error: USAGE: ").contains(message).hasLineCount(2);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"-b localhost:1 broker stop", "broker -b localhost:1 stop", "-o json broker stop -b localhost:1"
            })
    void stopRefusesAnAddressWhereverItStands(String line) {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream print = new PrintStream(printed, true, StandardCharsets.UTF_8);
        assertThat(Main.run(line.split(" ", -1), Map.of(), printed, print)).isEqualTo(2);
        assertThat(printed.toString(StandardCharsets.UTF_8))
                .startsWith("error: USAGE: broker stop takes no --bootstrap");
    }

    @Test
    void theVersionIsPrintedWithoutAStart() {
        assertThat(run("start", "-V")).isEqualTo(0);
        assertThat(errors()).startsWith("lograft ").hasLineCount(1);
    }

    @Test
    void aFailureToWriteTheOutputIsAnError() {
        OutputStream full = new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                throw new IOException("No space left on device");
            }
        };
        PrintStream print = new PrintStream(err, true, StandardCharsets.UTF_8);
        CommandOutputStream out = CommandOutputStream.to(full);
        int status = new BrokerProcess(Map.of(), config -> () -> {}, out, print).run(List.of("start", "-V"));
        assertThat(BrokerProcess.flushOutput(out, status, print)).isEqualTo(1);
        assertThat(errors()).isEqualTo("error: OUTPUT: cannot write the output: No space left on device\n");
    }

    @Test
    void severalFaultsOfAConfigurationAreReportedAtOnce() {
        assertThat(run("start", "--set", "flush.mode=never", "--set", "node.id=4", "--set", "x=geheim"))
                .isEqualTo(1);
        assertThat(errors()).isEqualTo("""
            error: INVALID_CONFIG: 3 settings cannot be used: node.id, x, flush.mode
              node.id: write broker.id=4, a different number for each broker
              x: unknown; config/broker.properties lists the keys
              flush.mode: "never" is not allowed; allowed: commit, quorum or os
            """);
    }

    @ParameterizedTest
    @MethodSource("fileFailures")
    void aFileThatFailsIsNamedWithTheReason(Exception failure, String text) {
        assertThat(StartupErrorFormatter.describe(failure)).isEqualTo(text);
    }

    static List<Arguments> fileFailures() {
        AccessDeniedException denied = new AccessDeniedException("/no/such/raft");
        return List.of(
                Arguments.of(denied, "permission denied: /no/such/raft"),
                Arguments.of(
                        new IllegalStateException("x", new UncheckedIOException(denied)),
                        "permission denied: /no/such/raft"),
                Arguments.of(new NoSuchFileException("/a"), "no such file or directory: /a"),
                Arguments.of(new FileSystemException("/a", null, "File name too long"), "file name too long: /a"),
                Arguments.of(new IOException("the disk is tired"), "the disk is tired"),
                Arguments.of(new IOException(), "java.io.IOException"));
    }

    @Test
    void aBadConfigurationIsStatus1() {
        assertThat(run("start", "--set", "flush.mode=never")).isEqualTo(1);
        assertThat(errors())
                .startsWith("error: INVALID_CONFIG: flush.mode=never")
                .hasLineCount(1);
    }

    @Test
    void aDirectoryThatCannotBeUsedIsNamed() throws IOException {
        Path file = Files.createFile(directory.resolve("file"));
        assertThat(run("start", "--set", "log.dirs=" + file)).isEqualTo(1);
        assertThat(errors())
                .startsWith("error: INVALID_CONFIG: log.dirs=" + file + " cannot be used (it is not a directory)")
                .hasLineCount(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"#\nversion=0\nbroker.id=0\n", "version=1\ncluster.id=a\nnode.id=1\ndirectory.id=b\n"})
    void theDirectoryOfAKafkaBrokerIsLeftAlone(String meta) throws IOException {
        Path logs = Files.createDirectories(directory.resolve("log"));
        Files.writeString(logs.resolve("meta.properties"), meta);
        assertThat(run(withDirectories("start"))).isEqualTo(1);
        assertThat(errors())
                .startsWith("error: INVALID_CONFIG: log.dirs=" + logs + " is the directory of a Kafka broker")
                .hasLineCount(1);
        assertThat(logs).isDirectoryContaining("glob:**meta.properties").isDirectoryNotContaining("glob:**.reserve");
    }

    @ParameterizedTest
    @CsvSource({
        "log, format=1, log.dirs, is a metadata directory; check log.dirs and metadata.dir",
        "metadata, broker.epoch=7, metadata.dir, is a log directory; check log.dirs and metadata.dir"
    })
    void theDirectoryOfTheOtherSettingIsLeftAlone(String name, String line, String key, String message)
            throws IOException {
        Path wrong = Files.createDirectories(directory.resolve(name));
        Path file = Files.writeString(wrong.resolve("meta.properties"), "broker.id=1\n" + line + "\n");

        assertThat(run(withDirectories("start"))).isEqualTo(1);
        assertThat(errors()).isEqualTo("error: INVALID_CONFIG: " + key + "=" + wrong + " " + message + "\n");
        assertThat(wrong.toFile().listFiles()).containsExactly(file.toFile());
    }

    @Test
    void aBrokerThatCannotStartSaysWhyInOneLine() {
        assertThat(run(withDirectories("start"))).isEqualTo(1);
        assertThat(errors()).isEqualTo("error: UNAVAILABLE: broker 1 cannot start: refused by the test\n");
    }

    @Test
    void aSecondBrokerInTheSameDirectoriesIsRefused() throws IOException {
        Path logs = Files.createDirectories(directory.resolve("log"));
        Files.writeString(
                logs.resolve("broker.pid"),
                ProcessIdentity.of(ProcessHandle.current()).text());
        try (LogDirectory running = LogDirectory.open(new NioFileStore(logs), "boot")) {
            assertThat(run(withDirectories("start"))).isEqualTo(1);
            assertThat(errors())
                    .as("%s", running)
                    .startsWith("error: ALREADY_RUNNING: process "
                            + ProcessHandle.current().pid());
        }
    }

    @Test
    void aCopyOfARunningBrokersDirectoryDoesNotCountAsInUse() throws IOException {
        Path logs = Files.createDirectories(directory.resolve("log"));
        Files.writeString(
                logs.resolve("broker.pid"),
                ProcessIdentity.of(ProcessHandle.current()).text());
        Files.createFile(logs.resolve(".lock"));
        assertThat(run(withDirectories("stop")))
                .as("the process that has the original is left alone")
                .isEqualTo(1);
        assertThat(errors()).startsWith("error: UNAVAILABLE: no broker runs with");
        err.reset();
        assertThat(run(withDirectories("start"))).isEqualTo(1);
        assertThat(errors()).startsWith("error: UNAVAILABLE: broker 1 cannot start: refused by the test");
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "other systems have no address 127.0.0.2")
    void aBrokerInTheBackgroundIsNotTakenForAnotherOneAtItsPort() throws IOException {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.2"))) {
            String taken = "http://127.0.0.2:" + other.getLocalPort();
            List<String> arguments = new ArrayList<>(List.of(withDirectories("start")));
            arguments.addAll(List.of("--daemon", "--set", "listeners=grpc://127.0.0.2:1,raft://127.0.0.2:1," + taken));
            assertThat(run(arguments.toArray(String[]::new))).isEqualTo(1);
            assertThat(errors())
                    .startsWith("error: PORT_TAKEN: listener 127.0.0.2:" + other.getLocalPort())
                    .hasLineCount(1);
        }
    }

    @Test
    void aFileOfAnotherUserIsFoundBeforeItIsNeeded() throws IOException {
        Path store = Files.createDirectories(directory.resolve("store"));
        Path current = Files.createFile(store.resolve("CURRENT"));
        Files.createDirectories(directory.resolve("lost+found"));
        Path partition = Files.createDirectories(directory.resolve("orders-0"));
        List<Path> looked = new ArrayList<>();
        new FilePermissionChecker((file, modes) -> looked.add(file)).check(directory);
        assertThat(looked).containsExactly(directory, store, current);

        FilePermissionChecker.Access denied = (file, modes) -> {
            if (file.equals(current) || file.equals(partition)) {
                throw new AccessDeniedException(file.toString());
            }
        };
        assertThatThrownBy(() -> new FilePermissionChecker(denied).check(directory))
                .isInstanceOf(AccessDeniedException.class)
                .hasMessage(current.toString());
    }

    @Test
    void aBrokerThatTheClusterRefusesEndsWithThatLine() throws IOException {
        PrintStream print = new PrintStream(err, true, StandardCharsets.UTF_8);
        RegistrationRefusedException refused = new RegistrationRefusedException(
                ErrorCode.DUPLICATE_BROKER_ID, "id 4 is that of a:1;\nb:1 needs another");
        assertThat(BrokerProcess.reportFatalError(refused, print)).isEqualTo(1);
        assertThat(errors()).isEqualTo("error: DUPLICATE_BROKER_ID: id 4 is that of a:1; b:1 needs another\n");

        err.reset();
        assertThat(BrokerProcess.reportFatalError(
                        new IllegalStateException("x", new AccessDeniedException("/no/file")), print))
                .isEqualTo(3);
        assertThat(errors()).isEqualTo("error: STORAGE_ERROR: this broker is exiting: permission denied: /no/file\n");
    }

    @Test
    void aFileWithoutAProcessInItKeepsNoBrokerFromStarting() throws IOException {
        Path logs = Files.createDirectories(directory.resolve("log"));
        Files.write(logs.resolve("broker.pid"), new byte[] {'1', ' ', (byte) 0xA5, (byte) 0xFF, 0});
        assertThat(run(withDirectories("start"))).isEqualTo(1);
        assertThat(errors()).startsWith("error: UNAVAILABLE: broker 1 cannot start: refused by the test");
    }

    @Test
    void stoppingWhatDoesNotRunFails() throws IOException {
        assertThat(run(withDirectories("stop"))).isEqualTo(1);
        assertThat(errors()).startsWith("error: UNAVAILABLE: no broker runs with log.dirs=");
        Path logs = Files.createDirectories(directory.resolve("log"));
        ProcessIdentity self = ProcessIdentity.of(ProcessHandle.current());
        Files.writeString(
                logs.resolve("broker.pid"), new ProcessIdentity(self.pid(), self.startedAtMs() - 1, "").text());
        assertThat(run(withDirectories("stop")))
                .as("another process has the number")
                .isEqualTo(1);
    }

    @Test
    void directoriesAreMadeAndMarked() throws Exception {
        BrokerConfig config = ConfigLoader.load(
                Optional.empty(),
                Map.of(),
                List.of("log.dirs=" + directory.resolve("a/log"), "metadata.dir=" + directory.resolve("a/meta")));
        BrokerDirectoryLayout directories = new BrokerDirectoryLayout(config);
        directories.prepare();
        assertThat(directory.resolve("a/log")).isDirectory();
        assertThat(directory.resolve("a/meta")).isDirectory();
        assertThat(directories.runningProcess()).isEmpty();
        directories.markRunning();
        try (LogDirectory running = LogDirectory.open(new NioFileStore(directory.resolve("a/log")), "boot")) {
            assertThat(directories.runningProcess()).as("%s", running).contains(ProcessHandle.current());
        }
        directories.unmark();
        assertThat(directories.runningProcess()).isEmpty();
        assertThatThrownBy(() -> BrokerStartStopArguments.parse(List.of()))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @ParameterizedTest
    @CsvSource({"rwxr-xr-x, rwx------", "rwxrwx--x, rwx------", "rwxr-x---, rwxr-x---"})
    void aStartClosesALogDirectoryThatAllUsersMayEnter(String before, String after) throws IOException {
        Path logs = Files.createDirectories(directory.resolve("log"));
        Files.setPosixFilePermissions(logs, PosixFilePermissions.fromString(before));

        assertThat(run(withDirectories("start"))).isEqualTo(1);

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(logs)))
                .isEqualTo(after);
    }

    @Test
    void aStartLeavesTheModeOfADirectoryThatUsersShare() throws IOException {
        Path logs = Files.createDirectories(directory.resolve("log"));
        int modeOfTmp = Integer.parseInt("1777", 8);
        Files.setAttribute(logs, "unix:mode", modeOfTmp);

        assertThat(run(withDirectories("start"))).isEqualTo(1);

        assertThat((int) Files.getAttribute(logs, "unix:mode") & modeOfTmp).isEqualTo(modeOfTmp);
    }

    private String[] withDirectories(String verb) {
        return new String[] {
            verb,
            "--set",
            "log.dirs=" + directory.resolve("log"),
            "--set",
            "metadata.dir=" + directory.resolve("metadata")
        };
    }

    private String errors() {
        return err.toString(StandardCharsets.UTF_8);
    }

    private int run(String... args) {
        PrintStream print = new PrintStream(err, true, StandardCharsets.UTF_8);
        BrokerProcess main = new BrokerProcess(
                Map.of(),
                config -> {
                    throw new IOException("refused by the test");
                },
                print,
                print);
        return main.run(List.of(args));
    }
}
