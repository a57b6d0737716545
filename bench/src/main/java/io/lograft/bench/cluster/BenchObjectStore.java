package io.lograft.bench.cluster;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The object store of a benchmark cluster, which is S3Proxy on loopback. */
final class BenchObjectStore implements Closeable {
    private static final String SECRET = "secret-of-the-benchmark";

    private final int port;
    private final Path credentials;
    private final Process process;

    BenchObjectStore(BenchEnvironment workbench, Path directory) throws IOException, InterruptedException {
        if (!Files.isDirectory(Path.of(workbench.source("target/s3proxy")))) {
            workbench.run("mvn", "-B", "-q", "generate-test-resources", "-pl", "it-tests/s3proxy");
        }
        Files.createDirectories(directory.resolve("data/bench"));
        port = workbench.freePort();
        credentials = Files.writeString(directory.resolve("credentials"), "bench:" + SECRET + "\n");
        Path settings = Files.write(
                directory.resolve("s3proxy.conf"),
                List.of(
                        "s3proxy.endpoint=" + endpoint(),
                        "s3proxy.authorization=aws-v2-or-v4",
                        "s3proxy.identity=bench",
                        "s3proxy.credential=" + SECRET,
                        "jclouds.provider=filesystem",
                        "jclouds.filesystem.basedir=" + directory.resolve("data")));
        process = workbench.start(
                "store",
                Map.of(),
                List.of(
                        BenchEnvironment.jdk("java"),
                        "-Xmx1g",
                        "-XX:+UseSerialGC",
                        "-cp",
                        workbench.source("target/s3proxy") + "/*",
                        "org.gaul.s3proxy.Main",
                        "--properties",
                        settings.toString()));
    }

    /** Waits until the store listens, and returns the lines with which brokers use it. */
    List<String> awaitBrokerSettings() throws Exception {
        BenchWait.await("the store listens", () -> BenchEnvironment.listens(process, port));
        return List.of(
                "remote.storage.url=s3://bench/lograft",
                "remote.storage.endpoint=" + endpoint(),
                "remote.storage.credentials=file:" + credentials);
    }

    private String endpoint() {
        return "http://" + BenchCluster.HOST + ":" + port;
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
