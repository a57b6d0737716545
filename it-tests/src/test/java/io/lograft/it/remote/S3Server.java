package io.lograft.it.remote;

import io.lograft.broker.app.remote.wiring.ObjectStoreFactory;
import io.lograft.broker.remote.config.CloudStoreSettings;
import io.lograft.broker.remote.store.ObjectStore;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.hosts.Commands;
import io.lograft.testing.FreePorts;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.http.apache5.ProxyConfiguration;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.BucketAlreadyOwnedByYouException;

/**
 * A store with S3's interface as a process on loopback, with one bucket. It can be killed, paused and restarted, and
 * keeps its objects and its port. With {@code @RegisterExtension} on a field it is killed after the test. For one thread.
 */
public final class S3Server implements AfterEachCallback {
    public static final String BUCKET = "history";

    /** The value of {@code remote.storage.url} in {@link #settings}. */
    public static final String URL = "s3://" + BUCKET + "/lograft";

    static final String ACCESS_KEY = "tests";
    static final String SECRET_KEY = "secret-of-the-tests";

    private static final Duration READY_MAX = Duration.ofMinutes(3);

    private final S3Program program;
    private Path home;
    private String host = "127.0.0.1";
    private int port;
    private Process process;

    public S3Server(S3Program program) {
        this.program = program;
    }

    /** Has it listen at this address of the machine, which brokers on hosts of their own can reach. */
    public S3Server listeningAt(String address) {
        host = address;
        return this;
    }

    /** Starts the server with its files in "s3" below this directory, and returns once the bucket can be written. */
    public void start(Path root) throws IOException {
        home = Files.createDirectories(root.resolve("s3"));
        port = FreePorts.forBrokers(1);
        Files.writeString(home.resolve("credentials"), ACCESS_KEY + ":" + SECRET_KEY);
        launch();
        try (S3Client client = client()) {
            await(() -> {
                try {
                    client.createBucket(bucket -> bucket.bucket(BUCKET));
                } catch (BucketAlreadyOwnedByYouException byAnEarlierTry) {
                    client.headBucket(bucket -> bucket.bucket(BUCKET));
                }
            });
        }
        awaitWrites();
    }

    /** A broker's settings for this store, followed by the given ones. */
    public String[] settings(String... more) {
        Stream<String> own = Stream.of(
                "remote.storage.url=" + URL,
                "remote.storage.endpoint=" + access().endpoint().orElseThrow(),
                "remote.storage.credentials=" + access().credentials().orElseThrow());
        return Stream.concat(own, Stream.of(more)).toArray(String[]::new);
    }

    public CloudStoreSettings access() {
        return CloudStoreSettings.pathStyle(
                Optional.of("http://" + host + ":" + port),
                Optional.empty(),
                Optional.of("file:" + home.resolve("credentials")));
    }

    /** Creates the bucket "warehouse" for the Iceberg catalog that only SeaweedFS has, and returns the catalog's URL. */
    public String openCatalog() {
        Commands.run(
                "curl",
                "--fail",
                "--noproxy",
                "*",
                "--aws-sigv4",
                "aws:amz:us-east-1:s3tables",
                "--user",
                ACCESS_KEY + ":" + SECRET_KEY,
                "--request",
                "PUT",
                "--header",
                "Content-Type: application/x-amz-json-1.1",
                "--data",
                "{\"name\":\"warehouse\"}",
                access().endpoint().orElseThrow() + "/buckets");
        return "http://" + host + ":" + (port + S3Program.CATALOG_PORT);
    }

    /** With a region and keys, pyiceberg asks nobody else for them. */
    public List<String> pyicebergProperties() {
        return List.of(
                "s3.endpoint=" + access().endpoint().orElseThrow(),
                "s3.region=us-east-1",
                "s3.access-key-id=" + ACCESS_KEY,
                "s3.secret-access-key=" + SECRET_KEY);
    }

    /** The objects as the brokers see them. The caller closes it. */
    public ObjectStore store() {
        return ObjectStoreFactory.open(URL, access());
    }

    /** Ends the process without warning. */
    public void kill() {
        if (process != null) {
            process.destroyForcibly().onExit().join();
        }
    }

    /** Makes the process stand still (SIGSTOP), so that calls get no answer. */
    public void pause() {
        Commands.run("kill", "-STOP", Long.toString(process.pid()));
    }

    public void resume() {
        Commands.run("kill", "-CONT", Long.toString(process.pid()));
    }

    /** Starts a server that was killed, and returns once the bucket can be written. */
    public void restart() throws IOException {
        launch();
        awaitWrites();
    }

    private void launch() throws IOException {
        process = new ProcessBuilder(program.prepare(home, host, port))
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectInput(new File("/dev/null"))
                .redirectOutput(
                        ProcessBuilder.Redirect.appendTo(home.resolve("out").toFile()))
                .start();
    }

    private S3Client client() {
        ProxyConfiguration noProxy = ProxyConfiguration.builder()
                .useEnvironmentVariableValues(false)
                .useSystemPropertyValues(false)
                .build();
        return S3Client.builder()
                .endpointOverride(URI.create(access().endpoint().orElseThrow()))
                .forcePathStyle(true)
                .region(Region.US_EAST_1)
                .defaultsMode(DefaultsMode.STANDARD)
                .credentialsProvider(
                        StaticCredentialsProvider.create(AwsBasicCredentials.create(ACCESS_KEY, SECRET_KEY)))
                .httpClientBuilder(Apache5HttpClient.builder().proxyConfiguration(noProxy))
                .build();
    }

    /** SeaweedFS answers before it has a volume to write to. */
    private void awaitWrites() {
        try (ObjectStore probes = ObjectStoreFactory.open("s3://" + BUCKET + "/probes", access())) {
            await(() -> probes.put("ready", List.of(ByteBuffer.allocate(4096))));
        }
    }

    private interface Probe {
        void send() throws Exception;
    }

    private void await(Probe probe) {
        Eventually.holds(READY_MAX, () -> program + " is ready; it said\n" + output(), () -> {
            if (!process.isAlive()) {
                throw new AssertionError(program + " has exited; it said\n" + output());
            }
            probe.send();
            return true;
        });
    }

    private String output() {
        try {
            return Files.readString(home.resolve("out"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void afterEach(ExtensionContext context) {
        kill();
    }
}
