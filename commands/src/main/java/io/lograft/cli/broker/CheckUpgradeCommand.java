package io.lograft.cli.broker;

import io.lograft.broker.app.config.ConfigException;
import io.lograft.broker.app.config.ConfigLoader;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.RootCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code broker check-upgrade}: checks the configuration, and asks the {@link OldClusterGuard}, while the old broker still runs. */
@Command(
        name = "check-upgrade",
        description = "Exit with status 1 if this version would refuse to replace the broker of this configuration.",
        footer = {"", "Example:", "  lograft broker check-upgrade -c broker.properties"})
public final class CheckUpgradeCommand implements Callable<Integer> {
    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            description = "The broker's configuration.")
    private Path configFile;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        try {
            new OldClusterGuard(ConfigLoader.load(
                            Optional.ofNullable(configFile), CliContext.of(spec).environment(), List.of()))
                    .check();
            return RootCommand.DONE;
        } catch (ConfigException wrong) {
            throw new CliFailure("INVALID_CONFIG", wrong.getMessage());
        }
    }
}
