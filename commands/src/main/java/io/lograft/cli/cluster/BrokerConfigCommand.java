package io.lograft.cli.cluster;

import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliSettingsPrinter;
import io.lograft.cli.ConnectedCommand;
import io.lograft.client.Lograft;
import io.lograft.client.Operations;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code broker config}: shows a running broker's settings, or changes dynamic ones. */
@Command(
        name = "config",
        description = {
            "Show the settings of a running broker and where each comes from, or change some without a restart.",
            "Changes are kept in the metadata and override the brokers' files."
        },
        footer = {
            "",
            "Examples:",
            "  lograft broker config 2",
            "  lograft broker config 2 --set logging.level=debug",
            "  lograft broker config --set log.retention.ms=3d"
        })
final class BrokerConfigCommand extends ConnectedCommand {
    @Parameters(
            paramLabel = "ID",
            arity = "0..1",
            description = "The broker. Default: change all brokers, or show any one broker.")
    private Integer brokerId;

    @Option(names = "--set", paramLabel = "KEY=VALUE", description = "A setting and its new value; may be repeated.")
    private Map<String, String> set = new LinkedHashMap<>();

    @Option(
            names = "--remove",
            paramLabel = "KEY",
            description = "Remove a setting that was changed at run time; may be repeated.")
    private List<String> removed = new ArrayList<>();

    private record Shown(int brokerId, List<Operations.Setting> settings) {}

    private record Changed(
            Optional<Integer> brokerId, Map<String, String> set, List<String> removed, List<String> notes) {}

    @Override
    protected CliCommandResult run(CliContext context, Lograft cluster) {
        Operations operations = cluster.admin().operations();
        if (set.isEmpty() && removed.isEmpty()) {
            int shown = brokerId == null ? cluster.admin().describeCluster().answeredBy() : brokerId;
            List<Operations.Setting> settings = operations.brokerSettings(shown);
            return CliCommandResult.of(new Shown(shown, settings), CliSettingsPrinter.table(settings));
        }
        Operations.AlteredSettings outcome = operations.alterSettings(
                brokerId == null ? OptionalInt.empty() : OptionalInt.of(brokerId), set, removed);
        CliSettingsPrinter.noteTimes(context, set);
        return CliCommandResult.of(new Changed(Optional.ofNullable(brokerId), set, removed, outcome.notes()), out -> {
            String changed = brokerId == null ? "all brokers" : "broker " + brokerId;
            out.println(outcome.isUnchanged() ? "changed nothing" : "changed " + changed);
            outcome.notes().forEach(note -> out.println("note: " + note));
        });
    }
}
