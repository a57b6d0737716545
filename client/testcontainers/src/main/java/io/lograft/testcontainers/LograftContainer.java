package io.lograft.testcontainers;

import com.github.dockerjava.api.command.InspectContainerResponse;
import java.time.Duration;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.images.builder.Transferable;
import org.testcontainers.utility.DockerImageName;

/**
 * A cluster of one broker, for tests.
 *
 * <pre>{@code
 * try (LograftContainer broker = new LograftContainer("lograft/broker")) {
 *     broker.start();
 *     try (Lograft cluster = Lograft.connect(broker.bootstrap())) { … }
 * }
 * }</pre>
 *
 * <p>Settings are variables: {@code withEnv("LOGRAFT_NUM_PARTITIONS", "6")}. Other containers of its network reach it
 * at ports 7400 (gRPC), 9092 (Kafka's protocol) and 8081 (the schema registry).
 * One thread starts and closes it; closing removes its records.
 */
public final class LograftContainer extends GenericContainer<LograftContainer> {
    private static final int GRPC_PORT = 7400;
    private static final int HTTP_PORT = 7402;
    private static final int REGISTRY_PORT = 8081;
    private static final int HOST_KAFKA_PORT = 19092;
    private static final String ADVERTISED_FILE = "/tmp/advertised";

    /**
     * Clients must be told the mapped ports, which are known only once the container runs. So the broker waits for a
     * file with them; "read" succeeds when the line is complete.
     */
    private static final String START = """
            until [ -r "$1" ] && read -r address listeners < "$1"; do sleep 0.1; done
            exec lograft broker start --set "advertised.address=$address" --set "advertised.listeners=$listeners"
            """;

    /** From an image that docker/Dockerfile has made. */
    public LograftContainer(String image) {
        this(DockerImageName.parse(image));
    }

    /** From an image that docker/Dockerfile has made. */
    public LograftContainer(DockerImageName image) {
        super(image);
        withExposedPorts(GRPC_PORT, HTTP_PORT, HOST_KAFKA_PORT, REGISTRY_PORT);
        withEnv(
                "LOGRAFT_LISTENERS",
                "grpc://:" + GRPC_PORT + ",raft://:7401,http://:" + HTTP_PORT + ",kafka://:9092,kafka://:"
                        + HOST_KAFKA_PORT + ",registry://:" + REGISTRY_PORT);
        withEnv("LOGRAFT_SECURITY_MODE", "open");
        withCreateContainerCmdModifier(command -> command.withEntrypoint("sh"));
        withCommand("-c", START, "start", ADVERTISED_FILE);
        waitingFor(Wait.forHttp("/readyz").forPort(HTTP_PORT).withStartupTimeout(Duration.ofMinutes(2)));
    }

    @Override
    protected void containerIsStarting(InspectContainerResponse container) {
        String listeners = "kafka://" + container.getConfig().getHostName() + ":9092,kafka://" + kafkaBootstrap();
        copyFileToContainer(Transferable.of(bootstrap() + " " + listeners + "\n"), ADVERTISED_FILE);
    }

    /** The address for {@code Lograft.connect} and other gRPC clients, once it has started. */
    public String bootstrap() {
        return address(GRPC_PORT);
    }

    /** The {@code bootstrap.servers} of Kafka's clients, once it has started. */
    public String kafkaBootstrap() {
        return address(HOST_KAFKA_PORT);
    }

    /** Where the console and {@code /metrics} are, without a slash at the end. */
    public String httpUrl() {
        return "http://" + address(HTTP_PORT);
    }

    /** The {@code schema.registry.url} of serializers, once it has started. */
    public String schemaRegistryUrl() {
        return "http://" + address(REGISTRY_PORT);
    }

    private String address(int port) {
        return getHost() + ":" + getMappedPort(port);
    }
}
