package io.lograft.cli.diagnostics;

import io.lograft.broker.report.ShareGroupAdminMisuseChecker;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.ConnectedCommand;
import io.lograft.cli.StartTimeoutOption;
import io.lograft.cli.StartupRetry;
import io.lograft.cli.Terminal;
import io.lograft.cli.TextTable;
import io.lograft.client.Admin;
import io.lograft.client.Diagnostics;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.Operations;
import io.lograft.client.group.GroupListing;
import io.lograft.client.group.Groups;
import io.lograft.model.TopicPartition;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code cluster top}: shows the busiest topics, clients and groups, and refreshes them periodically. */
@Command(
        name = "top",
        description = {
            "Show the busiest topics, clients and groups, and refresh them every two seconds.",
            "Rates are averaged over about 15 seconds. With --output json, each line is one document."
        },
        footer = {"", "Example:", "  lograft cluster top --once"})
public final class TopCommand extends ConnectedCommand {
    private static final long REFRESH_MS = 2_000;

    /** Limits the sampled groups, because each costs a request at each refresh. */
    private static final int WATCHED_GROUPS_MAX = 200;

    private static final byte[] CLEAR_SCREEN = "\033[H\033[2J".getBytes(StandardCharsets.US_ASCII);

    @Option(
            names = "--once",
            description = "Print once, and exit. If a group has members, this takes five seconds, to measure its rate.")
    private boolean isOnce;

    @Option(names = "--rows", paramLabel = "N", description = "Rows in each table. Default: 10.")
    private int rows = 10;

    @Mixin
    private StartTimeoutOption startTimeout;

    private final GroupConsumeRateTracker commitRates = new GroupConsumeRateTracker();

    @Override
    protected CliCommandResult run(CliContext context, Lograft cluster) throws InterruptedException {
        if (rows < 1) {
            throw wrongUsage("--rows must be at least 1, not " + rows);
        }
        StartupRetry start =
                new StartupRetry(context, startTimeout.orElse(isOnce ? Duration.ZERO : StartTimeoutOption.UNLIMITED));
        ClusterTopView first = start.call(() -> sample(cluster.admin()));
        if (isOnce) {
            return withRates(cluster.admin(), first).result(rows);
        }
        show(context, first.result(rows));
        while (context.out().flushChecked()) {
            Thread.sleep(REFRESH_MS);
            try {
                show(context, sample(cluster.admin()).result(rows));
            } catch (LograftException failed) {
                if (!failed.code().isRetriable()) {
                    throw failed;
                }
                context.err().println("waiting: " + failed.getMessage());
            }
        }
        return CliCommandResult.NONE;
    }

    /** Waits and takes the second sample that group rates need, unless no group has members. */
    private ClusterTopView withRates(Admin admin, ClusterTopView first) throws InterruptedException {
        if (first.groups().stream().allMatch(group -> group.memberCount() == 0)) {
            return first;
        }
        Thread.sleep(GroupConsumeRateTracker.WINDOW_MS_MIN);
        return sample(admin);
    }

    private static void show(CliContext context, CliCommandResult screen) {
        if (context.isJson()) {
            context.print(screen);
        } else if (Terminal.isStdoutTerminal()) {
            // As bytes, because the stream escapes control characters in text.
            context.out().write(CLEAR_SCREEN, 0, CLEAR_SCREEN.length);
            context.print(screen);
        } else {
            context.print(screen);
            context.out().println();
        }
    }

    private ClusterTopView sample(Admin admin) {
        Diagnostics.Clients clients = admin.diagnostics().clients();
        Operations.ClusterLoad load = admin.operations().load();
        Map<String, Operations.Load> topics = new TreeMap<>();
        load.partitions().forEach((partition, part) -> topics.merge(partition.topic(), part, Operations.Load::plus));

        List<String> warnings = new ArrayList<>();
        List<Integer> silent = Stream.concat(clients.silentBrokers().stream(), load.silentBrokers().stream())
                .distinct()
                .toList();
        if (!silent.isEmpty()) {
            warnings.add("the topics and clients of broker " + TextTable.numbers(silent) + " are missing: no answer");
        }
        List<ClusterTopView.GroupRow> groups = List.of();
        try {
            groups = groups(admin.groups());
        } catch (LograftException failed) {
            // An overload may be why a coordinator does not respond, and then the list of clients matters most.
            warnings.add("the groups are missing: " + failed.getMessage());
        }
        return new ClusterTopView(Instant.now(), topics, clients.clients(), groups, warnings);
    }

    private List<ClusterTopView.GroupRow> groups(Groups groups) {
        List<GroupListing> listed = ShareGroupAdminMisuseChecker.withoutQueues(groups.list());
        Map<String, OptionalLong> lags =
                groups.lags(listed.stream().map(GroupListing::groupId).toList());
        Map<String, Double> rates =
                commitRates.add(committed(groups, listed), TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
        return listed.stream()
                .map(group -> {
                    OptionalLong lag = lags.getOrDefault(group.groupId(), OptionalLong.empty());
                    return new ClusterTopView.GroupRow(
                            group.groupId(),
                            group.memberCount(),
                            lag.isPresent() ? lag.getAsLong() : null,
                            rates.get(group.groupId()));
                })
                .toList();
    }

    /**
     * Fetches the committed offsets of the groups with the most members. A group whose offsets cannot be read is
     * omitted.
     */
    private static Map<String, Map<TopicPartition, Long>> committed(Groups groups, List<GroupListing> listed) {
        Map<String, Map<TopicPartition, Long>> committed = new ConcurrentHashMap<>();
        CompletableFuture.allOf(listed.stream()
                        .sorted(Comparator.comparingInt(GroupListing::memberCount)
                                .reversed())
                        .limit(WATCHED_GROUPS_MAX)
                        .map(group -> groups.committedAsync(group.groupId())
                                .thenAccept(offsets -> committed.put(group.groupId(), offsets))
                                .exceptionally(unknown -> null))
                        .toArray(CompletableFuture[]::new))
                .join();
        return committed;
    }
}
