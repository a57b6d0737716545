package io.lograft.cli.reassign;

import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.ConnectedCommand;
import io.lograft.cli.DurationConverter;
import io.lograft.client.Lograft;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code broker maintenance}: announces that a broker may be down for a while, so that the controller does not replace
 * its replicas.
 */
@Command(
        name = "maintenance",
        description = {
            "Announce that a broker may be down for a while, so that the cluster does not replace its replicas.",
            "The maintenance ends by itself. It neither stops nor drains the broker."
        },
        footer = {"", "Example:", "  lograft broker maintenance 2 --for 4h"})
public final class BrokerMaintenanceCommand extends ConnectedCommand {
    @Parameters(paramLabel = "ID", description = "Id of the broker.")
    private int brokerId;

    @Option(
            names = "--for",
            converter = DurationConverter.class,
            paramLabel = "TIME",
            description = "How long it lasts from now, such as 30m or 4h. At most 30d.")
    private Duration duration;

    @Option(names = "--end", description = "End the maintenance now.")
    private boolean ends;

    private record Maintenance(int brokerId, Optional<Instant> untilMs) {}

    @Override
    protected CliCommandResult run(CliContext context, Lograft cluster) {
        if (ends == (duration != null)) {
            throw wrongUsage("give either --for TIME or --end");
        }
        if (ends || duration.isZero()) {
            cluster.admin().balance().endMaintenance(brokerId);
            return CliCommandResult.of(
                    new Maintenance(brokerId, Optional.empty()), "broker " + brokerId + " is not in maintenance");
        }
        Instant until = cluster.admin().balance().beginMaintenance(brokerId, duration);
        return CliCommandResult.of(
                new Maintenance(brokerId, Optional.of(until)),
                "broker " + brokerId + " is in maintenance until " + until.truncatedTo(ChronoUnit.SECONDS));
    }
}
