package io.lograft.it;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The start-up caches of {@code bin/lograft}, made once for all test processes: the tests start hundreds of brokers and
 * commands. A cache belongs to the packaged jars, so a build that has only compiled goes without.
 */
final class StartCaches {
    private static final Path DIST = Shell.ROOT.resolve("cli/target/dist");
    private static final Path LIB = DIST.resolve("lib");
    private static final Path NATIVE =
            LIB.resolve("native").resolve(System.getProperty("os.arch").replace("amd64", "x86_64"));
    private static final Path BROKER = DIST.resolve("broker-" + System.getProperty("java.version") + ".aot");

    private static final boolean IS_PACKAGED =
            !ClusterProcesses.todaysClassPath().contains("broker-node/app/target/classes");

    static final boolean ARE_MADE = IS_PACKAGED && make();

    private StartCaches() {}

    private static boolean make() {
        try (FileChannel lock =
                FileChannel.open(DIST.resolve("tests.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            lock.lock();
            if (!isFresh()) {
                Shell.inRoot()
                        .with("LOGRAFT_BUILD", "never")
                        .run(Duration.ofMinutes(5), "bin/lograft", "--prepare")
                        .orFail();
            }
            return isFresh() && Files.size(BROKER) > 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }

    private static boolean isFresh() throws IOException {
        return Files.exists(BROKER) && Files.getLastModifiedTime(BROKER).compareTo(Files.getLastModifiedTime(LIB)) >= 0;
    }

    /** The JVM options that say where the classes of today's broker are. */
    static List<String> brokerClasses() {
        if (!IS_PACKAGED) {
            return List.of("-cp", ClusterProcesses.todaysClassPath());
        }
        List<String> options = new ArrayList<>(
                List.of("-Djava.library.path=" + NATIVE, "-Dorg.xerial.snappy.lib.path=" + NATIVE, "-cp", LIB + "/*"));
        if (ARE_MADE) {
            options.addAll(List.of(
                    "-XX:AOTCache=" + BROKER,
                    "-XX:+UnlockDiagnosticVMOptions",
                    "-XX:-AOTReplayTraining",
                    "-Xlog:disable"));
        }
        return options;
    }
}
