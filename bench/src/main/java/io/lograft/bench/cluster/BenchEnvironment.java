package io.lograft.bench.cluster;

import java.io.File;
import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/**
 * Owns the directories, ports and processes of a benchmark run. Closing it kills the processes and deletes their data,
 * but keeps their logs. Thread-safe.
 */
public final class BenchEnvironment implements AutoCloseable {
    private static final Duration COMMAND_TIME_MAX = Duration.ofMinutes(15);

    private final Path home;
    private final Path directory;
    private final Path data;
    private final Path logs;
    private int nextPort = ThreadLocalRandom.current().nextInt(10_000, 18_000);
    private boolean isClosed;

    public BenchEnvironment(Path home, Path directory, String runName) throws IOException {
        this.home = home;
        this.directory = directory;
        data = Files.createDirectories(directory.resolve(runName + "-data"));
        logs = Files.createDirectories(directory.resolve(runName + "-logs"));
    }

    /** The path of a file of the checkout. */
    public String source(String path) {
        return home.resolve(path).toString();
    }

    public Path logs() {
        return logs;
    }

    /** The path of a file or directory that cases may create, and that is deleted at the end of the run. */
    public Path scratch(String name) {
        return data.resolve(name);
    }

    public synchronized Path newDirectory(String prefix) throws IOException {
        checkOpen();
        return Files.createTempDirectory(data, prefix + "-");
    }

    /** Returns a free port, below those that the kernel gives to outgoing connections. */
    public synchronized int freePort() throws IOException {
        while (true) {
            try (ServerSocket probe = new ServerSocket(nextPort++, 1, InetAddress.getLoopbackAddress())) {
                return probe.getLocalPort();
            } catch (BindException taken) {
                if (nextPort > 32_000) {
                    throw taken;
                }
            }
        }
    }

    /** Whether a server accepts connections yet. It throws if the server's process has ended. */
    public static boolean listens(Process server, int port) throws IOException {
        if (!server.isAlive()) {
            throw new IOException("the server for port " + port + " has ended; its log is beside the results");
        }
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (ConnectException refused) {
            return false;
        }
    }

    /** A program of the JDK, such as {@code java}. */
    public static String jdk(String program) {
        return Path.of(System.getProperty("java.home"), "bin", program).toString();
    }

    /** Fetches Kafka's jars unless they are there, and returns the directory that has {@code libs}. */
    public Path kafkaHome() throws IOException, InterruptedException {
        run(Map.of("PEER_HOME", peerHome().toString()), source("bench/kafka/setup.sh"));
        return peerHome();
    }

    /** Compiles the library that simulates a cloud's volume, unless it is there, and returns its path. */
    public Path slowDiskLibrary() throws IOException, InterruptedException {
        Path library = data.resolve("slow-disk.so");
        if (!Files.exists(library)) {
            run("cc", "-O2", "-shared", "-fPIC", "-o", library.toString(), source("bench/slow-disk.c"), "-ldl");
        }
        return library;
    }

    /** Writes the files of a directory to the disk, and drops its large segments from the page cache. */
    public void evictSegments(Path from) throws IOException, InterruptedException {
        run("sync", "-f", from.toString());
        run(
                "find",
                from.toString(),
                "-ignore_readdir_race",
                "-name",
                "*.log",
                "-size",
                "+1M",
                "-exec",
                "dd",
                "if={}",
                "iflag=nocache",
                "count=0",
                "status=none",
                ";");
    }

    public String kafkaVersion() throws IOException {
        Path file = peerHome().resolve("libs/.version");
        return Files.exists(file) ? Files.readString(file).strip() : "absent";
    }

    private Path peerHome() {
        return directory.resolve("kafka");
    }

    /** Starts a process whose output is appended to the log of this name. */
    public Process start(String logName, Map<String, String> environment, List<String> command) throws IOException {
        return start(new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log(logName)), environment);
    }

    private synchronized Process start(ProcessBuilder builder, Map<String, String> environment) throws IOException {
        checkOpen();
        builder.environment().putAll(environment);
        Process process = builder.directory(home.toFile()).start();
        process.getOutputStream().close();
        return process;
    }

    public String run(String... command) throws IOException, InterruptedException {
        return run(Map.of(), command);
    }

    /** Returns what the command has printed, and throws if it has failed. */
    public String run(Map<String, String> environment, String... command) throws IOException, InterruptedException {
        Path output = Files.createTempFile(data, "output-", "");
        Process process = start(
                new ProcessBuilder(command).redirectOutput(output.toFile()).redirectError(log("commands")),
                environment);
        try {
            if (!process.waitFor(COMMAND_TIME_MAX) || process.exitValue() != 0) {
                throw new IOException(String.join(" ", command) + " has failed; see "
                        + log("commands").file() + "\n" + Files.readString(output));
            }
            return Files.readString(output).strip();
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
            Files.deleteIfExists(output);
        }
    }

    private ProcessBuilder.Redirect log(String name) {
        return ProcessBuilder.Redirect.appendTo(logs.resolve(name + ".log").toFile());
    }

    public synchronized boolean isClosed() {
        return isClosed;
    }

    private void checkOpen() throws IOException {
        if (isClosed) {
            throw new IOException("the run is ending");
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        List<ProcessHandle> processes = ProcessHandle.current().descendants().toList();
        processes.forEach(ProcessHandle::destroyForcibly);
        ProcessHandle.current().children().forEach(child -> child.onExit().join());
        delete(data);
    }

    /** The size of a file, or of all files in a directory. */
    public static double sizeMib(Path path) {
        File[] children = path.toFile().listFiles();
        return children == null
                ? path.toFile().length() / 1048576.0
                : Stream.of(children)
                        .mapToDouble(child -> sizeMib(child.toPath()))
                        .sum();
    }

    /** Deletes a directory with its contents. A file that another thread has deleted meanwhile is no failure. */
    public static void delete(Path path) {
        File[] children = Files.isSymbolicLink(path) ? null : path.toFile().listFiles();
        for (File child : children == null ? new File[0] : children) {
            delete(child.toPath());
        }
        try {
            Files.deleteIfExists(path);
        } catch (IOException e) {
            System.err.println("warning: " + path + " could not be deleted: " + e);
        }
    }
}
