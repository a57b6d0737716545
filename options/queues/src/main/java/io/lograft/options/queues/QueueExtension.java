package io.lograft.options.queues;

import io.lograft.broker.app.extension.BrokerCore;
import io.lograft.broker.app.queue.wiring.QueueWiring;
import io.lograft.broker.console.ConsoleApiRoutes;
import io.lograft.broker.console.queue.ConsoleQueueRoutes;
import io.lograft.broker.dump.queue.QueueStateDumpFormatter;
import io.lograft.broker.metrics.MetricDefinition;
import io.lograft.broker.queue.runtime.BrokerQueueService;
import io.lograft.broker.queue.runtime.QueueMetric;
import io.lograft.broker.report.FindingRules;
import io.lograft.broker.report.queue.QueueFindingRules;
import io.lograft.cli.CliExtension;
import io.lograft.cli.CommandCatalog;
import io.lograft.cli.queue.KeyOrderWarning;
import io.lograft.cli.queue.QueueCommands;
import java.util.List;
import java.util.Optional;

/** The option for queues: share groups, leases and dead letters, with their fronts, console routes and commands. */
public final class QueueExtension implements CliExtension {
    private Optional<BrokerQueueService> service = Optional.empty();

    @Override
    public void addTo(BrokerCore core) {
        QueueWiring wiring = new QueueWiring(core);
        wiring.connect();
        service = Optional.of(wiring.queues());
    }

    /** Returns the broker's queues, for an option that is added to the broker after this one. */
    public BrokerQueueService service() {
        return service.orElseThrow(() -> new IllegalStateException("queues have not been added to a broker yet"));
    }

    @Override
    public void addConsoleRoutes(ConsoleApiRoutes routes) {
        ConsoleQueueRoutes.addTo(routes);
    }

    @Override
    public List<MetricDefinition> metrics() {
        return List.of(QueueMetric.values());
    }

    @Override
    public List<FindingRules> findingRules() {
        return List.of(new QueueFindingRules());
    }

    @Override
    public void addCommands(CommandCatalog commands) {
        commands.addBefore("client", "queue", QueueCommands::new);
        commands.warnOfAddedPartitionsWith(new KeyOrderWarning());
        commands.dumpedTypes().add(new QueueStateDumpFormatter.Log());
    }
}
