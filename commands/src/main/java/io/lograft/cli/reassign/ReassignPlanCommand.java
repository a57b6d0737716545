package io.lograft.cli.reassign;

import io.lograft.broker.report.Json;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.CommandOutputStream;
import io.lograft.cli.TextTable;
import io.lograft.client.ClusterDescription;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.TopicDescription;
import io.lograft.client.TopicListing;
import io.lograft.model.Amount;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code partition reassign plan}: proposes an assignment that spreads topics evenly over racks and brokers, and
 * changes nothing.
 */
@Command(
        name = "plan",
        description = {
            "Propose replicas that spread topics evenly over racks and brokers, and change nothing.",
            "Replicas that need not move stay where they are. With --output json, it prints a plan"
                    + " that 'partition reassign execute --file' can read."
        },
        footer = {"", "Example:", "  lograft partition reassign plan --topic orders --brokers 1,2,4"})
final class ReassignPlanCommand extends ReplicaMoveSubcommand {
    @ArgGroup(multiplicity = "1")
    private Topics topics;

    @Option(
            names = {"--brokers", "--broker-list"},
            paramLabel = "ID",
            split = ",",
            required = true,
            description = "The brokers that may have replicas, like 1,2,4.")
    private List<Integer> brokerIds = new ArrayList<>();

    @Option(
            names = "--replication-factor",
            paramLabel = "N",
            description = "Replicas of each partition. Default: as many as it has.")
    private Integer replication;

    /** The options that select the topics. Exactly one is required. */
    static final class Topics {
        @Option(
                names = {"--topics-file", "--topics-to-move-json-file"},
                required = true,
                paramLabel = "FILE",
                description = "JSON like {\"version\":1,\"topics\":[{\"topic\":\"orders\"}]}. Pass - to read it from"
                        + " standard input.")
        private String file;

        @Option(names = "--topic", required = true, paramLabel = "NAME", description = "A topic; may be repeated.")
        private List<String> names;

        @Option(names = "--all-topics", required = true, description = "Every topic, including internal topics.")
        private boolean isAll;

        private Collection<String> names(Lograft cluster) {
            if (isAll) {
                return cluster.admin().listTopics().stream()
                        .map(TopicListing::name)
                        .toList();
            }
            return file != null ? ReassignmentFile.topics(file) : new LinkedHashSet<>(names);
        }
    }

    @Override
    protected CliCommandResult run(CliContext context, Lograft cluster) {
        SortedSet<Integer> brokers = brokers();
        Collection<String> names = topics.names(cluster);
        SortedMap<Integer, String> racks = racks(brokers, cluster.admin().describeCluster(), context);
        SortedMap<TopicPartition, List<Integer>> current = new TreeMap<>();
        Map<TopicPartition, Long> bytes = new HashMap<>();
        for (TopicDescription topic : cluster.admin().describeReplicas(names)) {
            for (TopicDescription.Partition partition : topic.partitions()) {
                TopicPartition name = new TopicPartition(topic.name(), partition.number());
                current.put(name, partition.settledReplicas());
                partition.log().ifPresent(log -> bytes.put(name, log.sizeBytes()));
            }
        }
        ReassignmentPlan plan = ReassignmentPlan.of(current, racks, replication);
        return CliCommandResult.of(
                new ReassignJson.Proposal(
                        ReassignmentFile.json(plan.proposed()), ReassignmentFile.json(plan.current())),
                out -> print(out, plan, bytes));
    }

    private SortedSet<Integer> brokers() {
        SortedSet<Integer> brokers = new TreeSet<>(brokerIds);
        if (brokers.size() < brokerIds.size()) {
            throw wrongUsage("--brokers " + TextTable.numbers(brokerIds) + " names a broker twice");
        }
        if (replication != null && replication < 1) {
            throw wrongUsage("--replication-factor " + replication + " is not 1 or more");
        }
        return brokers;
    }

    /** Refuses a broker that is not known, and warns of one that takes no replicas. */
    private static SortedMap<Integer, String> racks(
            SortedSet<Integer> brokers, ClusterDescription cluster, CliContext context) {
        Map<Integer, ClusterDescription.Broker> known = new HashMap<>();
        cluster.brokers().forEach(broker -> known.put(broker.id(), broker));
        SortedMap<Integer, String> racks = new TreeMap<>();
        for (Integer id : brokers) {
            ClusterDescription.Broker broker = known.get(id);
            if (broker == null) {
                throw new LograftException(
                        ErrorCode.UNKNOWN_BROKER,
                        "no broker has registered as " + id + ", there are " + new TreeSet<>(known.keySet()));
            }
            if (broker.isFenced() || broker.isDraining()) {
                context.err()
                        .println("warning: broker " + id + (broker.isFenced() ? " is fenced" : " is draining")
                                + ": it accepts no new replicas in that state");
            }
            racks.put(id, broker.rack());
        }
        return racks;
    }

    private static void print(CommandOutputStream out, ReassignmentPlan plan, Map<TopicPartition, Long> bytes) {
        TextTable table = new TextTable("TOPIC", "PARTITION", "CURRENT", "PROPOSED", "NEW", "BYTES");
        long bytesMoved = 0;
        int moved = 0;
        for (TopicPartition partition : plan.proposed().keySet()) {
            List<Integer> added = plan.added(partition);
            Long size = bytes.get(partition);
            moved += added.size();
            bytesMoved += size == null ? 0 : size * added.size();
            table.row(
                    partition.topic(),
                    partition.partition(),
                    TextTable.numbers(plan.current().get(partition)),
                    TextTable.numbers(plan.proposed().get(partition)),
                    TextTable.numbers(added),
                    size == null ? "-" : size * added.size());
        }
        out.print(table);
        out.println(Amount.present(moved, "replica")
                + String.format(Locale.ROOT, " new, with %,d bytes to copy", bytesMoved));
        print(out, "Current assignment, to go back to:", plan.current());
        print(out, "Proposed assignment, for partition reassign execute --file:", plan.proposed());
    }

    static void print(CommandOutputStream out, String heading, Map<TopicPartition, List<Integer>> assignment) {
        out.println();
        out.println(heading);
        out.println(Json.write(ReassignmentFile.json(assignment)));
    }
}
