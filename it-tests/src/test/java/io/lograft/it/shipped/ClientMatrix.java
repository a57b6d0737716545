package io.lograft.it.shipped;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.InstalledPackages;
import io.lograft.it.fixtures.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Lets every kind of client write and read through each broker's default ports, for each broker as the leader. If the host has the
 * directory {@code security}, they all sign in with the administrator's certificate.
 */
final class ClientMatrix {
    static final String TOPIC = "matrix";

    private static final Path PROGRAMS = Shell.ROOT.resolve("it-tests/src/test/shipped");
    private static final String FILE = "docs/samples/dpkg.log";
    private static final Pattern LEADER = Pattern.compile("\"leader\": ?(\\d+)");

    private final IsolatedHost host;
    private final String python;

    ClientMatrix(IsolatedHost host) throws IOException, InterruptedException {
        this.host = host;
        Path packages = Files.createDirectory(host.directory().resolve("packages"));
        python = InstalledPackages.python(packages);
        InstalledPackages.node(packages);
        for (String program : List.of("python_package.py", "node-package.mjs")) {
            Files.copy(PROGRAMS.resolve(program), packages.resolve(program));
        }
        Shell.inRoot().run(IsolatedHost.COMMAND_MAX, "examples/build", "python").orFail();
    }

    /** Creates the topic, and waits until each broker leads some of its three partitions. */
    void awaitLeaders(int brokers) throws IOException, InterruptedException {
        run("bin/lograft topic create " + TOPIC + " --partitions 3 --if-not-exists");
        Eventually.holds(IsolatedHost.COMMAND_MAX, "each broker leads a partition", () -> {
            String described = run("bin/lograft topic describe " + TOPIC + " --output json");
            return LEADER.matcher(described)
                            .results()
                            .map(leader -> leader.group(1))
                            .distinct()
                            .count()
                    == brokers;
        });
    }

    /** Runs the clients of gRPC and of Kafka's protocol. */
    void runClients(int brokers) throws IOException, InterruptedException {
        for (int broker = 1; broker <= brokers; broker++) {
            streamAFile(broker, "");
        }
        String java = IsolatedHost.java() + JavaClientsMain.class.getName();
        String grpc = TOPIC + " " + addresses(brokers, 7400, 10);
        for (String client : List.of(
                java + " sdk " + grpc,
                java + " kafka " + TOPIC + " " + addresses(brokers, 9092, 1),
                python + " packages/python_package.py " + grpc,
                "node packages/node-package.mjs " + grpc)) {
            assertThat(run(client).lines()).as(client).containsSubsequence(Collections.nCopies(brokers, "[0, 1, 2]"));
        }
    }

    /** Streams a real log through a broker with generated code, runs a command half way, and reads all lines back. */
    void streamAFile(int broker, String command) throws IOException, InterruptedException {
        String client = "PYTHONPATH='%s' %s '%s'"
                .formatted(
                        Shell.ROOT.resolve("examples/target/python"), python, PROGRAMS.resolve("generated_client.py"));
        String lines = run("%s localhost:%d %s %s %s".formatted(client, 7390 + 10 * broker, TOPIC, FILE, command));
        assertThat(lines).isEqualTo(host.run("wc -l < " + FILE));
    }

    /** Writes and reads each partition over plain HTTP, at each of three brokers. */
    void runCurl() throws IOException, InterruptedException {
        String curl = isSecure()
                ? "curl -sS --cacert security/ca.crt --cert security/admin.crt --key security/admin.key 'https"
                : "curl -sS 'http";
        for (int port : List.of(7405, 7415, 7425)) {
            for (int partition = 0; partition < 3; partition++) {
                String topic = curl + "://localhost:" + port + "/topics/" + TOPIC;
                String value = "through-" + port + "-to-" + partition;
                String written = run(topic + "/records?partition=" + partition + "' --data-binary " + value);
                Matcher offset = Pattern.compile("\"offset\":(\\d+)").matcher(written);
                assertThat(offset.find()).as(written).isTrue();
                assertThat(run(topic + "/partitions/" + partition + "/records?offset=" + offset.group(1) + "'"))
                        .contains(value);
            }
        }
    }

    private static String addresses(int brokers, int firstPort, int step) {
        return IntStream.range(0, brokers)
                .mapToObj(index -> "localhost:" + (firstPort + index * step))
                .collect(Collectors.joining(" "));
    }

    private String run(String line) throws IOException, InterruptedException {
        return host.run(isSecure() ? "LOGRAFT_SECURITY=security " + line : line);
    }

    private boolean isSecure() {
        return Files.exists(host.directory().resolve("security"));
    }
}
