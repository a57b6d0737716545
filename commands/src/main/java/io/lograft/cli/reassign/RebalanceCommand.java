package io.lograft.cli.reassign;

import io.lograft.cli.ByteRateConverter;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.CommandOutputStream;
import io.lograft.cli.TextTable;
import io.lograft.client.Admin;
import io.lograft.client.BalanceDescription;
import io.lograft.client.ClusterDescription;
import io.lograft.client.Lograft;
import io.lograft.client.Operations;
import io.lograft.client.TopicDescription;
import io.lograft.model.Amount;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code cluster rebalance}: evens out bytes, traffic, replicas and leaders over the live brokers. */
@Command(
        name = "rebalance",
        description = {
            "Even out bytes, traffic, replicas and leaders over the live brokers, and spread replicas over racks.",
            "If this command ends early, the moves continue: partition reassign status shows them."
        },
        footer = {"", "Example:", "  lograft cluster rebalance --dry-run"})
public final class RebalanceCommand extends ReplicaMoveSubcommand {
    @Option(names = "--dry-run", description = "Show what would move, and change nothing.")
    private boolean isDryRun;

    @Option(
            names = "--throttle",
            converter = ByteRateConverter.class,
            paramLabel = "BYTES_PER_SECOND",
            description = "The total rate at which each leader sends to new replicas. Default: the rate at which"
                    + " clients write to those partitions, plus balance.copy.bytes.per.second.")
    private Long throttle;

    /** A partition with the load that its leader reports. */
    private record LoadedPartition(TopicPartition name, List<Integer> replicas, Operations.Load load) {}

    /** The replicas, leaderships and load of a broker. */
    private record BrokerTotals(int replicas, int leaders, Operations.Load load) {
        static BrokerTotals of(int broker, List<LoadedPartition> parts, Map<TopicPartition, List<Integer>> targets) {
            BrokerTotals sum = new BrokerTotals(0, 0, Operations.Load.NONE);
            for (LoadedPartition part : parts) {
                int place = targets.getOrDefault(part.name(), part.replicas()).indexOf(broker);
                if (place >= 0) {
                    sum = new BrokerTotals(
                            sum.replicas + 1, sum.leaders + (place == 0 ? 1 : 0), sum.load.plus(part.load()));
                }
            }
            return sum;
        }

        Share json() {
            return new Share(replicas, leaders, load.sizeBytes(), Math.round(load.producedBytesRate()));
        }
    }

    private record Rebalance(
            boolean dryRun,
            long bytesToCopy,
            long throttleBytesPerSecond,
            List<BrokerChange> brokers,
            ReassignJson.Assignment plan) {}

    private record BrokerChange(int brokerId, Share before, Share after) {}

    private record Share(int replicas, int leaders, long bytes, long writtenBytesPerSecond) {}

    @Override
    protected CliCommandResult run(CliContext context, Lograft cluster) throws InterruptedException {
        long requested = throttle(throttle);
        Admin admin = cluster.admin();
        Set<Integer> live = live(admin.describeCluster());
        Operations.ClusterLoad load = admin.operations().load();
        List<LoadedPartition> parts = parts(ReassignmentLister.topics(admin), load, live);
        Map<TopicPartition, List<Integer>> targets =
                isDryRun ? admin.balance().planRebalance() : admin.balance().rebalance(requested);
        Operations.Load copied = parts.stream()
                .flatMap(part -> targets.getOrDefault(part.name(), List.of()).stream()
                        .filter(broker -> !part.replicas().contains(broker))
                        .map(broker -> part.load()))
                .reduce(Operations.Load.NONE, Operations.Load::plus);
        BalanceDescription status = admin.balance().status();
        // A replica that gets less than clients write never catches up.
        long limit = requested > 0 ? requested : status.copyBytesPerSecond() + Math.round(copied.producedBytesRate());

        List<BrokerChange> brokers = live.stream()
                .map(id -> new BrokerChange(
                        id,
                        BrokerTotals.of(id, parts, Map.of()).json(),
                        BrokerTotals.of(id, parts, targets).json()))
                .toList();
        context.print(CliCommandResult.of(
                new Rebalance(isDryRun, copied.sizeBytes(), limit, brokers, ReassignmentFile.json(targets)), out -> {
                    print(out, live, parts, targets);
                    out.println(
                            targets.isEmpty()
                                    ? "the cluster is balanced"
                                    : Amount.of(targets.size(), "partition") + " to change, "
                                            + megabytes((double) copied.sizeBytes()) + " MB to copy at up to "
                                            + megabytes((double) limit) + " MB/s from each leader"
                                            + (isDryRun ? "; nothing was changed" : ""));
                }));

        if (targets.isEmpty()) {
            // Full disks can be the reason that the plan is empty.
            status.notes().forEach(note -> context.err().println("note: " + note));
        } else if (!isDryRun) {
            context.out().flush();
            ReassignExecuteCommand.await(context, cluster, targets);
            context.err().println("done; preferred leaders take over within the next minutes");
        }
        return CliCommandResult.NONE;
    }

    private static Set<Integer> live(ClusterDescription cluster) {
        return cluster.brokers().stream()
                .filter(broker -> !broker.isFenced() && !broker.isDraining() && !broker.isControllerOnly())
                .map(ClusterDescription.Broker::id)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * Returns all partitions with their load. Throws if a partition is moving or a broker is unavailable, because the
     * plan would soon be wrong.
     */
    private static List<LoadedPartition> parts(
            List<TopicDescription> topics, Operations.ClusterLoad load, Set<Integer> brokers) {
        if (!load.silentBrokers().isEmpty()) {
            throw new CliFailure(
                    "UNAVAILABLE",
                    "broker " + TextTable.numbers(load.silentBrokers()) + " did not report its load; try again");
        }
        List<LoadedPartition> parts = new ArrayList<>();
        for (TopicDescription topic : topics) {
            for (TopicDescription.Partition partition : topic.partitions()) {
                TopicPartition name = new TopicPartition(topic.name(), partition.number());
                List<Integer> away = partition.replicas().stream()
                        .filter(id -> !brokers.contains(id))
                        .toList();
                if (partition.reassignment().isPresent()) {
                    throw new CliFailure(
                            "UNSAFE_CHANGE", name + " is still moving: lograft partition reassign status --wait");
                }
                if (!away.isEmpty()) {
                    throw new CliFailure(
                            "UNSAFE_CHANGE",
                            name + " has a replica on broker " + away.get(0)
                                    + ", which is down or drained: start it, or lograft broker decommission "
                                    + away.get(0));
                }
                parts.add(new LoadedPartition(
                        name, partition.replicas(), load.partitions().getOrDefault(name, Operations.Load.NONE)));
            }
        }
        return parts;
    }

    private static void print(
            CommandOutputStream out,
            Set<Integer> brokers,
            List<LoadedPartition> parts,
            Map<TopicPartition, List<Integer>> targets) {
        if (!targets.isEmpty()) {
            TextTable moves = new TextTable("TOPIC", "PARTITION", "FROM", "TO", "MB");
            parts.stream()
                    .filter(part -> targets.containsKey(part.name()))
                    .sorted(Comparator.comparing(LoadedPartition::name))
                    .forEach(part -> moves.row(
                            part.name().topic(),
                            part.name().partition(),
                            TextTable.numbers(part.replicas()),
                            TextTable.numbers(targets.get(part.name())),
                            megabytes((double) part.load().sizeBytes())));
            out.print(moves);
            out.println();
        }
        TextTable table = new TextTable("BROKER", "REPLICAS", "LEADERS", "MB", "WRITTEN-MB/S");
        for (int broker : brokers) {
            BrokerTotals before = BrokerTotals.of(broker, parts, Map.of());
            BrokerTotals after = BrokerTotals.of(broker, parts, targets);
            table.row(
                    broker,
                    before.replicas() + " -> " + after.replicas(),
                    before.leaders() + " -> " + after.leaders(),
                    megabytes((double) before.load().sizeBytes()) + " -> "
                            + megabytes((double) after.load().sizeBytes()),
                    megabytes(before.load().producedBytesRate()) + " -> "
                            + megabytes(after.load().producedBytesRate()));
        }
        out.print(table);
    }

    private static String megabytes(double bytes) {
        return String.format(Locale.ROOT, "%.1f", bytes / 1e6);
    }
}
