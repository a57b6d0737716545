package io.lograft.cli;

import io.lograft.client.Credentials;
import io.lograft.client.Lograft;
import java.io.PrintStream;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;

/**
 * Runs command lines on behalf of another command, such as one of Kafka's tools. Building a parser costs far more than
 * most commands do, so each parser is used again once its command has ended. Thread-safe.
 */
public final class NestedCommands {
    private final CommandCatalog catalog;
    private final Map<String, String> environment;
    private final Credentials credentials;
    private final Optional<Supplier<Lograft>> sharedCluster;

    /** There are never more than have run at the same time. */
    private final Queue<RootCommand> idle = new ConcurrentLinkedQueue<>();

    /**
     * Creates a runner.
     *
     * @param credentials override those of a security directory
     * @param sharedCluster the connection of every {@link ConnectedCommand}, which the caller closes; if it is empty,
     *     each command has its own
     */
    public NestedCommands(
            CommandCatalog catalog,
            Map<String, String> environment,
            Credentials credentials,
            Optional<Supplier<Lograft>> sharedCluster) {
        this.catalog = catalog;
        this.environment = environment;
        this.credentials = credentials;
        this.sharedCluster = sharedCluster;
    }

    /** Runs one command line. */
    public RootCommand.Exit run(String[] args, KafkaToolOutputFormat tool, CommandOutputStream out, PrintStream err) {
        RootCommand root = Optional.ofNullable(idle.poll())
                .orElseGet(() -> new RootCommand(catalog, environment, Optional.of(credentials), sharedCluster));
        try (GracefulExit end = new GracefulExit()) {
            RootCommand.Exit exit = root.execute(args, tool, out, err, end);
            idle.add(root);
            return exit;
        }
    }
}
