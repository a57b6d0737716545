package io.lograft.it.shipped;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.PrintedBlock;
import io.lograft.it.fixtures.Shell;
import io.lograft.testing.FreePorts;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.SQLException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Callable;

/** The parts of a built shop, as processes. Closing it kills those that still run. */
final class ShopProcesses implements AutoCloseable {
    private static final Duration WAIT_MAX = Duration.ofMinutes(3);
    private static final Duration REFUSAL_MAX = Duration.ofMinutes(1);
    private static final int STATUS_AFTER_SIGTERM = 143;

    private final Path project;
    private final Shell shell;
    private final int databasePort = FreePorts.one();
    private final Map<String, Process> running = new LinkedHashMap<>();
    /** The shop's jar and its libraries, of which the tests use H2's driver. */
    private final URLClassLoader libraries;

    ShopProcesses(Path project, String bootstrap) throws IOException {
        this.project = project;
        shell = Shell.asBuilt()
                .in(project)
                .with(
                        "PATH",
                        Path.of(System.getProperty("java.home"), "bin") + File.pathSeparator + System.getenv("PATH"))
                .with("JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC")
                .with("LOGRAFT_BOOTSTRAP", bootstrap)
                .with("SHOP_DATABASE_PORT", Integer.toString(databasePort));
        URL[] jar = {project.resolve("target/shop.jar").toUri().toURL()};
        libraries = new URLClassLoader(jar, ClassLoader.getPlatformClassLoader());
        Files.createFile(outputFile());
    }

    /** Runs a block of the README. A line that ends with {@code &} starts a part, and the others must succeed. */
    void type(PrintedBlock block) throws IOException, InterruptedException {
        for (String line : block.code().lines().toList()) {
            if (line.endsWith(" &")) {
                String command = line.substring(0, line.length() - 2);
                launch(command.substring(command.lastIndexOf(' ') + 1), command);
            } else {
                shell.run(WAIT_MAX, "bash", "-c", line + " >> " + outputFile().getFileName() + " 2>&1")
                        .orFail();
            }
        }
        await(
                "the output that the README shows",
                () -> block.missingFrom(output()).isEmpty());
    }

    void start(String part) throws IOException {
        launch(part, "java -jar target/shop.jar " + part);
    }

    /** Runs a part that must end with an error, and returns what it has printed. */
    String failureOf(String part) throws IOException, InterruptedException {
        Shell.Result result = shell.run(REFUSAL_MAX, "bash", "-c", "exec java -jar target/shop.jar " + part);
        assertThat(result.status()).as("the exit status of %s", part).isNotZero();
        return result.out() + result.err();
    }

    private void launch(String part, String command) throws IOException {
        assertThat(running).doesNotContainKey(part);
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", "exec " + command)
                .directory(project.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(outputFile().toFile()));
        builder.environment().putAll(shell.environment());
        running.put(part, builder.start());
    }

    /** Sends SIGTERM, and waits until the part has ended. */
    void stop(String part) throws InterruptedException {
        assertAllRun();
        running.get(part).destroy();
        awaitStop(part);
    }

    /** Sends SIGTERM to a part that cannot finish its work yet, and requires that it waits. */
    void beginToStop(String part) throws InterruptedException {
        Process process = running.get(part);
        process.destroy();
        assertThat(process.waitFor(Duration.ofSeconds(1)))
                .as("%s has ended in the middle of its work", part)
                .isFalse();
    }

    /** Waits until a part that has got SIGTERM has ended. */
    void awaitStop(String part) throws InterruptedException {
        Process process = running.get(part);
        assertThat(process.waitFor(WAIT_MAX)).as("%s ends on SIGTERM", part).isTrue();
        assertThat(running.remove(part).exitValue()).isEqualTo(STATUS_AFTER_SIGTERM);
    }

    /** Sends SIGKILL, and waits until the part has ended. */
    void kill(String part) throws InterruptedException {
        assertAllRun();
        running.remove(part).destroyForcibly().waitFor();
    }

    /** Waits for a condition, and fails at once if a part has ended by itself. */
    void await(String what, Callable<Boolean> condition) {
        Eventually.holds(WAIT_MAX, what, () -> {
            assertAllRun();
            return condition.call();
        });
    }

    private void assertAllRun() {
        running.forEach((part, process) ->
                assertThat(process.isAlive()).as("%s still runs", part).isTrue());
    }

    /** Returns what all parts have printed, in all their runs. */
    String output() throws IOException {
        return Files.readString(outputFile());
    }

    private Path outputFile() {
        return project.resolve("output.log");
    }

    Connection connectToTheDatabase() throws SQLException, ReflectiveOperationException {
        Driver h2 =
                (Driver) libraries.loadClass("org.h2.Driver").getConstructor().newInstance();
        return h2.connect("jdbc:h2:tcp://127.0.0.1:" + databasePort + "/shop", new Properties());
    }

    @Override
    public void close() throws IOException {
        running.values().forEach(process -> process.destroyForcibly().onExit().join());
        libraries.close();
    }
}
