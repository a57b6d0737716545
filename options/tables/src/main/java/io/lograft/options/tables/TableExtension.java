package io.lograft.options.tables;

import io.lograft.broker.app.extension.BrokerCore;
import io.lograft.broker.console.ConsoleApiRoutes;
import io.lograft.broker.metrics.MetricDefinition;
import io.lograft.cli.CliExtension;
import io.lograft.cli.CommandCatalog;
import io.lograft.cli.table.IcebergJobRunner;
import io.lograft.cli.table.IcebergTableCommand;
import java.util.List;

/** The option for tables. It has only commands, and adds nothing to a broker, because its worker is a client. */
public final class TableExtension implements CliExtension {
    private final IcebergJobRunner worker;

    public TableExtension(IcebergJobRunner worker) {
        this.worker = worker;
    }

    @Override
    public void addTo(BrokerCore core) {}

    @Override
    public void addConsoleRoutes(ConsoleApiRoutes routes) {}

    @Override
    public List<MetricDefinition> metrics() {
        return List.of();
    }

    @Override
    public void addCommands(CommandCatalog commands) {
        commands.addBefore("partition", "table", () -> new IcebergTableCommand(worker));
    }
}
