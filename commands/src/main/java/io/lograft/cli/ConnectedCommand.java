package io.lograft.cli;

import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.function.Function;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The superclass of CLI commands that need a cluster. It connects, runs the command, prints the result and closes the
 * connection.
 */
public abstract class ConnectedCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Override
    public final Integer call() throws InterruptedException, IOException {
        CliContext context = CliContext.of(spec);
        if (context.sharedCluster().isPresent()) {
            context.print(run(context, context.sharedCluster().get().get()));
        } else {
            try (Lograft cluster = context.connect()) {
                context.print(run(context, cluster));
            }
        }
        return RootCommand.DONE;
    }

    /** Runs the command. A {@link LograftException} becomes the line of an error and exit status 1. */
    protected abstract CliCommandResult run(CliContext context, Lograft cluster)
            throws InterruptedException, IOException;

    /** Parses the value of an option. An IllegalArgumentException of the parser means an invalid command line. */
    protected final <T> T parsed(String option, String text, Function<String, T> parser) {
        try {
            return parser.apply(text);
        } catch (IllegalArgumentException e) {
            throw wrongUsage(option + " " + e.getMessage());
        }
    }

    /** Creates the exception for an invalid command line. */
    protected final ParameterException wrongUsage(String message) {
        return new ParameterException(spec.commandLine(), message);
    }
}
