package io.lograft.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Shell;
import io.lograft.testing.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The examples for Kafka Streams and Connect create their topics under the topic policy that the manual shows. */
@Tag("kafka")
@Tag("long")
class FrameworksUnderPolicyTest {
    private static final String COMMAND = "bin/lograft ";

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(1).withKafka();

    private final Operator operator = new Operator(brokers);

    @TempDir
    Path directory;

    @Test
    void streamsAndConnectGetTheirTopics() throws Exception {
        ExampleClients.buildOrSkip("java");
        brokers.start(directory);
        Files.readAllLines(Shell.ROOT.resolve("docs/apply/topic-policies.md")).stream()
                .filter(line -> line.startsWith(COMMAND + "broker config"))
                .forEach(line -> operator.runs(line.substring(COMMAND.length()).replace("'", "")));
        assertThat(operator.tries("topic create wide -p 25").err()).contains("POLICY_VIOLATION");
        operator.runs("topic create lines");
        operator.runs("topic create counts");
        operator.pipes("two coffees\n", "produce lines");

        String state = directory.resolve("state").toString();
        try (KilledProgram streams = start("WordCount", brokers.kafkaBootstrap(), "lines", "counts", state);
                KilledProgram connect = start("org.apache.kafka.connect.cli.ConnectDistributed", worker().toString())) {
            awaitTopics(streams, "-repartition", "-changelog");
            awaitTopics(connect, "connect-offsets", "connect-status", "connect-configs");
        }
    }

    private Path worker() throws Exception {
        List<String> settings =
                new ArrayList<>(Files.readAllLines(Path.of(ExampleClients.program("connect/worker.properties"))));
        settings.addAll(List.of(
                "bootstrap.servers=" + brokers.kafkaBootstrap(),
                "listeners=http://127.0.0.1:" + FreePorts.forBrokers(1),
                "plugin.discovery=service_load",
                "config.storage.replication.factor=1",
                "offset.storage.replication.factor=1",
                "status.storage.replication.factor=1"));
        return Files.write(directory.resolve("worker.properties"), settings);
    }

    private KilledProgram start(String mainClass, String... arguments) throws Exception {
        return new KilledProgram(
                directory.resolve(mainClass + ".out"),
                directory,
                ExampleClients.framework("java", mainClass),
                arguments);
    }

    private void awaitTopics(KilledProgram program, String... names) {
        Eventually.holds(Operator.WAIT, () -> List.of(names) + " exist; the program said\n" + program.tail(), () -> {
            String topics = operator.runs("topic list");
            return List.of(names).stream().allMatch(topics::contains);
        });
    }
}
