package io.lograft.cli.diagnostics;

import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.CommandOutputStream;
import io.lograft.cli.KafkaToolOutputFormat;
import io.lograft.cli.NestedCommands;
import io.lograft.cli.RootCommand;
import io.lograft.client.ClusterDescription;
import io.lograft.client.Diagnostics;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.model.FutureErrors;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;

/**
 * Collects the contents of a debug bundle from a cluster. The requests run in parallel, because many time out in an
 * unhealthy cluster. A part that fails is listed as missing.
 */
final class DebugBundleCollector {
    /** The bundle has what these commands print, so that it reads like the manual. */
    private static final List<String> COMMANDS = List.of(
            "cluster health",
            "cluster describe",
            "cluster events",
            "cluster balance status",
            "cluster top --once",
            "metadata status",
            "broker fence-status",
            "topic list",
            "topic describe",
            "group list",
            "transaction list",
            "queue list",
            "mirror list",
            "schema list",
            "storage status --partitions",
            "client list",
            "security status");

    private record Printed(RootCommand.Exit exit, String out, String err) {}

    private final CliContext context;
    private final Lograft cluster;
    private final DebugBundle bundle = new DebugBundle();

    DebugBundleCollector(CliContext context, Lograft cluster) {
        this.context = context;
        this.cluster = cluster;
    }

    /** Collects the bundle. Throws {@link LograftException} if no broker responds, or the user lacks permission. */
    DebugBundle gather() {
        bundle.add(cluster.admin().diagnostics().reportOfAnyBroker());
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Map<String, CompletableFuture<Printed>> commands = new LinkedHashMap<>();
            COMMANDS.forEach(line -> commands.put(line, CompletableFuture.supplyAsync(() -> run(line), threads)));
            addReports(registeredBrokers(), threads);
            commands.forEach((line, printed) -> addCommand(line, printed.join()));
        }
        return bundle;
    }

    private List<Integer> registeredBrokers() {
        try {
            return cluster.admin().describeCluster().brokers().stream()
                    .map(ClusterDescription.Broker::id)
                    .toList();
        } catch (LograftException failed) {
            bundle.addMissing("the list of brokers", failed.getMessage());
            return List.of();
        }
    }

    private void addReports(List<Integer> registered, Executor threads) {
        Map<String, CompletableFuture<Diagnostics.BrokerReport>> direct = new LinkedHashMap<>();
        // A broker that has no metadata, or is cut off from the others, can only be reached at its own address.
        for (String address : context.bootstrap().split(",", -1)) {
            if (!address.isBlank()) {
                direct.put(address.strip(), CompletableFuture.supplyAsync(() -> reportAt(address), threads));
            }
        }
        Map<Integer, CompletableFuture<Diagnostics.BrokerReport>> relayed = new LinkedHashMap<>();
        registered.stream()
                .filter(id -> !bundle.brokers().contains(id))
                .forEach(id -> relayed.put(
                        id,
                        CompletableFuture.supplyAsync(
                                () -> cluster.admin().diagnostics().report(id), threads)));

        direct.forEach((address, report) -> addReport("the broker at " + address, report));
        relayed.forEach((id, report) -> {
            if (!bundle.brokers().contains(id)) {
                addReport("broker " + id, report);
            }
        });
    }

    private Diagnostics.BrokerReport reportAt(String address) {
        try (Lograft one = CliContext.connect(address, context.credentials())) {
            return one.admin().diagnostics().reportOfAnyBroker();
        }
    }

    private void addReport(String whose, CompletableFuture<Diagnostics.BrokerReport> report) {
        try {
            bundle.add(report.join());
        } catch (CompletionException failed) {
            if (!(FutureErrors.unwrap(failed) instanceof LograftException refused)) {
                throw failed;
            }
            bundle.addMissing(whose, refused.getMessage());
        }
    }

    private Printed run(String line) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        String[] words = Stream.concat(Stream.of(line.split(" ", -1)), Stream.of("--bootstrap", context.bootstrap()))
                .toArray(String[]::new);
        RootCommand.Exit exit = new NestedCommands(
                        context.catalog(), context.environment(), context.credentials(), Optional.empty())
                .run(
                        words,
                        KafkaToolOutputFormat.NONE,
                        CommandOutputStream.to(out),
                        new PrintStream(err, true, StandardCharsets.UTF_8));
        return new Printed(exit, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }

    private void addCommand(String line, Printed printed) {
        String name = line.replaceFirst(" --.*", "").replace(' ', '-') + ".txt";
        bundle.add(name, "$ lograft " + line + "\n" + printed.out() + printed.err());
        // An unhealthy cluster is a valid result, although the command exits with a failure status.
        Optional<CliFailure> failure = printed.exit().failure();
        boolean isUnhealthy = failure.isPresent() && failure.get().code().equals("NOT_HEALTHY");
        if (printed.exit().status() != 0 && !isUnhealthy) {
            bundle.addMissing(
                    line,
                    failure.map(failed -> failed.code() + ": " + failed.getMessage())
                            .orElse(printed.err().strip()));
        }
    }
}
