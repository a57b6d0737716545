package io.lograft.cli.queue;

import io.lograft.cli.ConnectedCommand;
import picocli.CommandLine.Parameters;

/** The superclass of the CLI commands that take a queue's name as their first argument. */
abstract class QueueSubcommand extends ConnectedCommand {
    @Parameters(index = "0", paramLabel = "QUEUE", description = "Name of the queue.")
    protected String queue;
}
