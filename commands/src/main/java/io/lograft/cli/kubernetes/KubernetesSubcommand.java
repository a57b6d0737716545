package io.lograft.cli.kubernetes;

import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The superclass of the {@code kubernetes} subcommands. It gives them an API client that authenticates as a service
 * account.
 */
abstract class KubernetesSubcommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Option(
            names = "--account",
            paramLabel = "DIR",
            required = true,
            description = "The service account's files: token, ca.crt and namespace.")
    private Path account;

    @Override
    public final Integer call() throws IOException, InterruptedException {
        CliContext context = CliContext.of(spec);
        context.print(run(context, KubernetesApi.of(account, context.environment())));
        return 0;
    }

    abstract CliCommandResult run(CliContext context, KubernetesApi api) throws IOException, InterruptedException;
}
