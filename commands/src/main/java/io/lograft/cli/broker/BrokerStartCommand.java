package io.lograft.cli.broker;

import io.lograft.cli.CliContext;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code broker start}: starts a broker on this machine, through {@link BrokerProcess}. */
@Command(
        name = "start",
        description = "Start one broker; with no file it is a working single-node cluster with its data in ./data.",
        footer = {
            "",
            "Each setting may also be set in the environment: LOGRAFT_BROKER_ID=1 for broker.id=1.",
            "",
            "The machine or container decides the rest, and the broker logs it at its start:",
            "  heap       1/8 of the memory, at most 512 MiB a core; 512 MiB to 8 GiB, but at most half of the memory",
            "  threads    in each pool one for each core, at most one for each 64 MiB of heap",
            "LOGRAFT_HEAP_OPTS, such as \"-Xmx2g\", replaces the heap. It can also name another collector than G1.",
            "",
            "Examples:",
            "  lograft broker start",
            "  lograft broker start -c broker.properties --daemon",
            "  lograft broker start --set broker.id=2 --set log.dirs=/disk1,/disk2"
        })
public final class BrokerStartCommand implements Callable<Integer> {
    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            description = "Configuration; config/broker.properties shows every key.")
    private Path configFile;

    @Option(names = "--set", paramLabel = "KEY=VALUE", description = "A setting; overrides the file.")
    private List<String> sets = new ArrayList<>();

    @Option(names = "--daemon", description = "Start in the background, and return once the broker is ready.")
    private boolean isDaemon;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        BrokerProcess.runAndExit(
                CliContext.of(spec).catalog().extensions(),
                new BrokerStartStopArguments(
                        BrokerStartStopArguments.Verb.START,
                        Optional.ofNullable(configFile),
                        sets,
                        isDaemon,
                        CliContext.of(spec).isJson()));
        return 0;
    }
}
