package io.lograft.cli.kafka;

import static io.lograft.cli.kafka.ToolClients.await;
import static io.lograft.cli.kafka.Translation.step;

import io.lograft.cli.kafka.Translation.Shape;
import java.io.IOException;
import java.io.PrintStream;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.common.Node;

/** Implements {@code kafka-cluster.sh} and {@code kafka-broker-api-versions.sh}. */
final class ClusterTools {
    private static final ToolSyntax CLUSTER = new ToolSyntax("kafka-cluster.sh")
            .withSubcommand()
            .values("id")
            .flags("include-fenced-brokers")
            .alias("b", "bootstrap-server")
            .alias("c", "command-config")
            .alias("config", "command-config")
            .alias("i", "id")
            .refused(ToolSyntax.NO_CONTROLLERS, "bootstrap-controller", "C");

    private static final ToolSyntax VERSIONS = new ToolSyntax("kafka-broker-api-versions.sh").readOnly();

    private ClusterTools() {}

    static Translation cluster(List<String> arguments, ToolLookups surroundings) {
        ToolLine line = CLUSTER.parse(arguments, surroundings);
        String action = String.join(" ", line.plain());
        return switch (action) {
            case "cluster-id" -> {
                line.only(action);
                yield Translation.by(
                        line,
                        (clients, out) ->
                                out.println("Cluster ID: " + clients.cluster().clusterId()));
            }
            case "list-endpoints" -> {
                line.only(action, "include-fenced-brokers");
                boolean isWithFenced = line.has("include-fenced-brokers");
                yield Translation.by(line, (clients, out) -> printEndpoints(clients, isWithFenced, out));
            }
            case "api-versions" -> {
                line.only(action);
                yield Translation.by(line, ClusterTools::printVersions);
            }
            case "unregister" -> {
                line.only(action, "id");
                String id = line.needed("id");
                yield Translation.of(
                        line,
                        step(
                                line.command("broker", "forget", id),
                                new Shape.Sentence("Broker " + id + " is no longer registered.\n")));
            }
            default ->
                throw new WrongToolUsageException(
                        "kafka-cluster.sh needs cluster-id, list-endpoints, api-versions or unregister");
        };
    }

    private static void printEndpoints(ToolClients clients, boolean isWithFenced, PrintStream out) {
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

    static Translation versions(List<String> arguments, ToolLookups surroundings) {
        return Translation.by(VERSIONS.parse(arguments, surroundings), ClusterTools::printVersions);
    }

    /**
     * Prints each broker's API versions. As in Kafka, an unreachable broker does not fail the tool, which serves as a
     * health check of the bootstrap broker.
     */
    private static void printVersions(ToolClients clients, PrintStream out) {
        for (Node node : sorted(clients.cluster().brokers())) {
            try (KafkaPort port = clients.port(node.host(), node.port())) {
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
