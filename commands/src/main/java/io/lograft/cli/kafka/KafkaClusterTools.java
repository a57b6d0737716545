package io.lograft.cli.kafka;

import static io.lograft.cli.kafka.KafkaToolClients.await;
import static io.lograft.cli.kafka.TranslatedKafkaCommand.step;

import io.lograft.cli.kafka.TranslatedKafkaCommand.Output;
import java.io.IOException;
import java.io.PrintStream;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.common.Node;

/** Implements {@code kafka-cluster.sh} and {@code kafka-broker-api-versions.sh}. */
final class KafkaClusterTools {
    private static final KafkaToolOptionParser CLUSTER = new KafkaToolOptionParser("kafka-cluster.sh")
            .withSubcommand()
            .values("id")
            .flags("include-fenced-brokers")
            .alias("b", "bootstrap-server")
            .alias("c", "command-config")
            .alias("config", "command-config")
            .alias("i", "id")
            .refused(KafkaToolOptionParser.NO_CONTROLLERS, "bootstrap-controller", "C");

    private static final KafkaToolOptionParser VERSIONS =
            new KafkaToolOptionParser("kafka-broker-api-versions.sh").readOnly();

    private KafkaClusterTools() {}

    static TranslatedKafkaCommand cluster(List<String> arguments, KafkaToolLookups lookups) {
        KafkaToolCommandLine line = CLUSTER.parse(arguments, lookups);
        String action = String.join(" ", line.positionals());
        return switch (action) {
            case "cluster-id" -> {
                line.allowOnly(action);
                yield TranslatedKafkaCommand.by(
                        line,
                        (clients, out) ->
                                out.println("Cluster ID: " + clients.cluster().clusterId()));
            }
            case "list-endpoints" -> {
                line.allowOnly(action, "include-fenced-brokers");
                boolean isWithFenced = line.has("include-fenced-brokers");
                yield TranslatedKafkaCommand.by(line, (clients, out) -> printEndpoints(clients, isWithFenced, out));
            }
            case "api-versions" -> {
                line.allowOnly(action);
                yield TranslatedKafkaCommand.by(line, KafkaClusterTools::printVersions);
            }
            case "unregister" -> {
                line.allowOnly(action, "id");
                String id = line.required("id");
                yield TranslatedKafkaCommand.of(
                        line,
                        step(
                                line.command("broker", "forget", id),
                                new Output.FixedText("Broker " + id + " is no longer registered.\n")));
            }
            default ->
                throw new KafkaToolUsageException(
                        "kafka-cluster.sh needs cluster-id, list-endpoints, api-versions or unregister");
        };
    }

    private static void printEndpoints(KafkaToolClients clients, boolean isWithFenced, PrintStream out) {
        List<Node> brokers = sorted(await(clients.admin()
                .describeCluster(new DescribeClusterOptions().includeFencedBrokers(isWithFenced))
                .nodes()));
        int hostWidth =
                brokers.stream().mapToInt(node -> node.host().length()).max().orElse(1);
        int rackWidth = brokers.stream()
                .filter(Node::hasRack)
                .mapToInt(node -> Math.max(1, node.rack().length()))
                .max()
                .orElse(10);
        String format = "%-10s %-" + hostWidth + "s %-10s %-" + rackWidth + "s %-10s %-15s";
        out.println(String.format(Locale.ROOT, format, "ID", "HOST", "PORT", "RACK", "STATE", "ENDPOINT_TYPE"));
        for (Node node : brokers) {
            String state = node.isFenced() ? "fenced" : "unfenced";
            out.println(String.format(
                    Locale.ROOT, format, node.id(), node.host(), node.port(), node.rack(), state, "broker"));
        }
    }

    static TranslatedKafkaCommand versions(List<String> arguments, KafkaToolLookups lookups) {
        return TranslatedKafkaCommand.by(VERSIONS.parse(arguments, lookups), KafkaClusterTools::printVersions);
    }

    /**
     * Prints each broker's API versions. As in Kafka, an unreachable broker does not fail the tool, which serves as a
     * health check of the bootstrap broker.
     */
    private static void printVersions(KafkaToolClients clients, PrintStream out) {
        for (Node node : sorted(clients.cluster().brokers())) {
            try (KafkaToolConnection port = clients.port(node.host(), node.port())) {
                out.print(node + " -> " + port.versions().toString(true) + "\n");
            } catch (IOException e) {
                out.println(node + " -> ERROR: " + e.getMessage());
            }
        }
    }

    private static List<Node> sorted(Collection<Node> nodes) {
        return nodes.stream().sorted(Comparator.comparingInt(Node::id)).toList();
    }
}
