package io.lograft.cli.broker;

import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * {@code broker stop}: stops the broker on this machine that was started with the given configuration. The command
 * passes its arguments to {@link BrokerProcess}, which does the work.
 */
@Command(
        name = "stop",
        description = "Stop the broker that was started with the same configuration.",
        footer = {"", "Example:", "  lograft broker stop -c broker.properties"})
public final class BrokerStopCommand implements Callable<Integer> {
    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            description = "Configuration that the broker was started with.")
    private Path configFile;

    @Option(names = "--set", paramLabel = "KEY=VALUE", description = "A setting that the broker was started with.")
    private List<String> sets = new ArrayList<>();

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        if (CliContext.of(spec).namesCluster()) {
            throw new CliFailure(CliFailure.USAGE, BrokerStartStopArguments.STOP_ASKS_NO_BROKER);
        }
        BrokerProcess.runAndExit(
                CliContext.of(spec).catalog().extensions(),
                new BrokerStartStopArguments(
                        BrokerStartStopArguments.Verb.STOP,
                        Optional.ofNullable(configFile),
                        sets,
                        false,
                        CliContext.of(spec).isJson()));
        return 0;
    }
}
