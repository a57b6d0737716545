package io.lograft.it.commands;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpHandlers;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Shell;
import io.lograft.it.table.TableWorkers;
import io.lograft.testing.LoadBalancedServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Services that start before what they need, as they do after a reboot or in a new deployment. */
@Tag("commands")
@Tag("long")
class ServiceStartTest {
    @RegisterExtension
    final ClusterProcesses broker = new ClusterProcesses(1);

    @RegisterExtension
    final TableWorkers workers = new TableWorkers();

    private final Operator operator = new Operator(broker);

    @TempDir
    Path root;

    @Test
    void workersWaitForABrokerThatWaitsForDns() throws Exception {
        broker.start(root, "offsets.topic.num.partitions=1", "share.coordinator.state.topic.num.partitions=1");
        operator.runs("topic create jobs -p 1");
        operator.runs("queue create work --topic jobs");
        operator.pipes("one\n", "produce jobs");
        broker.stop(List.of(1));
        Path hosts = startWithNamesFrom(root.resolve("hosts"));

        CompletableFuture<Shell.Result> queueWorker = CompletableFuture.supplyAsync(
                () -> operator.tries("queue work work --until-empty --start-timeout 5m -- cat"));
        workers.start(broker.bootstrap(), "--topic jobs --commit-interval 200ms --to " + root.resolve("lake"));
        Eventually.holds(
                Operator.WAIT, workers::said, () -> workers.said().contains("waiting for the cluster: no broker"));
        assertThat(operator.tries("consume jobs --start-timeout 0").err()).startsWith("error: UNAVAILABLE");

        for (String name : List.of("client.test", "broker.test")) {
            Eventually.holds(
                    Operator.WAIT, () -> broker.tail(1), () -> broker.said(1).contains(name + " does not resolve"));
            Files.writeString(hosts, "127.0.0.1 " + name + "\n", StandardOpenOption.APPEND);
        }

        Shell.Result worked = queueWorker.get(Operator.WAIT.toSeconds(), TimeUnit.SECONDS);
        assertThat(worked.orFail()).contains("one");
        assertThat(worked.err()).startsWith("waiting for the cluster: ");
        operator.sees("table status", "jobs +running +1 ");

        aWrongTokenEndsAWorker();
        aWrongKeyEndsAWorker();
        aClassThatDoesNotLinkEndsAWorker();
    }

    /** Starts the broker with a hosts file in place of DNS. It lacks the names of a listener and of a client. */
    private Path startWithNamesFrom(Path hosts) throws IOException {
        Files.writeString(hosts, "127.0.0.1 localhost\n");
        broker.surround(
                1, Map.of("_JAVA_OPTIONS", "-Djdk.net.hosts.file=" + hosts + " -Dsun.net.inetaddr.negative.ttl=0"));
        int port = broker.grpcPort(1);
        broker.configure(
                1,
                "listeners=grpc://127.0.0.1:" + port + ",raft://127.0.0.1:" + (port + 1) + ",http://broker.test:"
                        + (port + 2),
                "max.connections.per.ip.overrides=client.test:100");
        broker.launch(List.of(1));
        return hosts;
    }

    private void aWrongTokenEndsAWorker() throws Exception {
        String refusal = "{\"error\":{\"message\":\"wrong token\",\"type\":\"NotAuthorizedException\",\"code\":401}}";
        try (LoadBalancedServer catalog = LoadBalancedServer.start(HttpHandlers.of(401, new Headers(), refusal))) {
            assertWorkerEnds(
                    "--to " + root.resolve("other") + " --catalog " + catalog.url(),
                    Map.of(),
                    "UNAUTHENTICATED: jobs: .*wrong token");
        }
    }

    private void aWrongKeyEndsAWorker() throws Exception {
        String refusal = "<Error><Code>InvalidAccessKeyId</Code></Error>";
        try (LoadBalancedServer store = LoadBalancedServer.start(HttpHandlers.of(403, new Headers(), refusal))) {
            assertWorkerEnds(
                    "--to s3://lake/shop --s3-credentials environment --s3-endpoint " + store.url(),
                    Map.of("AWS_ACCESS_KEY_ID", "id", "AWS_SECRET_ACCESS_KEY", "secret"),
                    "UNAUTHENTICATED: jobs: .*does not know the access key");
        }
    }

    /** Only the thread of a table loads this class, which an empty file hides. */
    private void aClassThatDoesNotLinkEndsAWorker() throws Exception {
        Path classes = root.resolve("classes");
        Files.createFile(
                Files.createDirectories(classes.resolve("org/apache/iceberg")).resolve("TableMetadata.class"));
        assertWorkerEnds(
                "--to " + root.resolve("third"),
                Map.of("JAVA_TOOL_OPTIONS", "-Xbootclasspath/a:" + classes),
                "INTERNAL: jobs: java.lang.ClassFormatError");
    }

    private void assertWorkerEnds(String options, Map<String, String> variables, String error) throws Exception {
        Process worker = workers.start(broker.bootstrap(), "--topic jobs " + options, variables);
        assertThat(worker.waitFor(Operator.WAIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(worker.exitValue()).isEqualTo(1);
        assertThat(workers.said()).containsPattern("error: " + error);
    }
}
