package io.lograft.cli.quickstart;

import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.FileErrorMessages;
import io.lograft.cli.LineReader;
import io.lograft.cli.local.LocalCluster;
import io.lograft.model.ShellCommand;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code quickstart}: a demo that streams a file through three local brokers, kills one of them, and verifies every
 * line.
 */
@Command(
        name = "quickstart",
        description = "Stream a file through three brokers on this machine, kill one on the way, and check every line.",
        footer = {"", "Example:", "  lograft quickstart --once"})
public final class QuickstartCommand implements Callable<Integer> {
    private static final int BROKERS = 3;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Spec
    private CommandSpec spec;

    @Parameters(
            paramLabel = "FILE",
            arity = "0..1",
            description = "The file to stream, line by line. Default: a real log that ships with Lograft.")
    private Path file;

    @Option(names = "--once", description = "Stop the cluster at the end.")
    private boolean isOnce;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            defaultValue = "data/quickstart",
            description = "Directory of the cluster. Default: ./data/quickstart.")
    private Path directory;

    @Option(names = "--port", paramLabel = "P", description = "gRPC port of broker 1. Default: 7400.")
    private int port;

    @Override
    public Integer call() throws Exception {
        CliContext context = CliContext.of(spec);
        PrintStream notes = context.messageStream();
        List<String> lines = lines(file != null ? file : sample());
        LocalCluster cluster = LocalCluster.openOrCreate(directory, BROKERS, port);
        try {
            long start = System.nanoTime();
            notes.println("Starting three brokers, data in " + directory + " …");
            cluster.start(TIMEOUT);
            notes.printf(
                    Locale.ROOT,
                    "  all ready after %.1f s at %s%n",
                    (System.nanoTime() - start) / 1e9,
                    cluster.bootstrap());
            cluster.portNotes().forEach(note -> notes.println("  " + note));
            QuickstartResult outcome = new Quickstart(cluster, lines, notes, context.err()).run();
            print(context, cluster, outcome);
            if (!outcome.isGood()) {
                throw new CliFailure("NOT_CLEAN", outcome.faultSummary());
            }
            return 0;
        } finally {
            if (isOnce) {
                cluster.stop(TIMEOUT);
                notes.println("The cluster has stopped; its data is in " + directory + ".");
            }
        }
    }

    private void print(CliContext context, LocalCluster cluster, QuickstartResult outcome) {
        context.print(CliCommandResult.of(outcome.json(cluster.bootstrap()), out -> {
            out.println();
            out.print(outcome.table());
            if (!isOnce) {
                String address = context.connection().isDefault(cluster.address(1))
                        ? ""
                        : "--bootstrap " + cluster.address(1) + " ";
                out.println();
                cluster.kafkaBootstrap()
                        .ifPresent(kafka -> out.println("For Kafka clients: bootstrap.servers=" + kafka));
                out.println("The cluster keeps running at " + cluster.bootstrap() + ". Try next:");
                out.println("  bin/"
                        + ShellCommand.lograft(address + "topic describe").argument(outcome.topic()));
                out.println("  bin/"
                        + ShellCommand.lograft(address + "consume")
                                .argument(outcome.topic())
                                .flag("--from-beginning")
                                .option("--max-messages", 5));
                out.println("  bin/" + ShellCommand.lograft("local stop").option("--dir", directory));
            }
        }));
    }

    static List<String> lines(Path source) {
        List<String> lines = new ArrayList<>();
        try (InputStream in = Files.newInputStream(source)) {
            LineReader reader = new LineReader(in);
            for (byte[] line = reader.next(); line != null; line = reader.next()) {
                lines.add(new String(line, QuickstartProducer.CHARSET));
            }
        } catch (IOException e) {
            throw new CliFailure(CliFailure.USAGE, "FILE " + source + " cannot be read: " + FileErrorMessages.text(e));
        }
        if (lines.isEmpty()) {
            throw new CliFailure(CliFailure.USAGE, "FILE " + source + " is empty");
        }
        if (lines.stream().anyMatch(line -> line.indexOf('\0') >= 0)) {
            throw new CliFailure(
                    CliFailure.USAGE,
                    "FILE " + source + " is not text: it has bytes that are zero. If it is UTF-16, save it as UTF-8");
        }
        return lines;
    }

    private static Path sample() {
        return Path.of(System.getProperty("lograft.home", "."), "docs", "samples", "dpkg.log");
    }
}
