package io.lograft.options.mirrors;

import io.lograft.broker.app.extension.BrokerCore;
import io.lograft.broker.app.mirror.wiring.MirrorWiring;
import io.lograft.broker.console.ConsoleApiRoutes;
import io.lograft.broker.console.mirror.ConsoleMirrorRoutes;
import io.lograft.broker.metrics.MetricDefinition;
import io.lograft.broker.mirror.runtime.MirrorMetric;
import io.lograft.broker.report.FindingRules;
import io.lograft.broker.report.mirror.MirrorFindingRules;
import io.lograft.cli.CliExtension;
import io.lograft.cli.CommandCatalog;
import io.lograft.cli.mirror.MirrorCommand;
import io.lograft.options.queues.QueueExtension;
import io.lograft.options.schemas.SchemaExtension;
import java.util.List;

/** The option for mirrors: the copying of another cluster, the change-over, and their console routes and commands. */
public final class MirrorExtension implements CliExtension {
    private final QueueExtension queues;
    private final SchemaExtension schemas;

    /** Mirrors copy their sources' queues and schemas into these two options, which must come first in the list. */
    public MirrorExtension(QueueExtension queues, SchemaExtension schemas) {
        this.queues = queues;
        this.schemas = schemas;
    }

    @Override
    public void addTo(BrokerCore core) {
        new MirrorWiring(core, queues.service(), schemas.store()).connect();
    }

    @Override
    public void addConsoleRoutes(ConsoleApiRoutes routes) {
        ConsoleMirrorRoutes.addTo(routes);
    }

    @Override
    public List<MetricDefinition> metrics() {
        return List.of(MirrorMetric.values());
    }

    @Override
    public List<FindingRules> findingRules() {
        return List.of(new MirrorFindingRules());
    }

    @Override
    public void addCommands(CommandCatalog commands) {
        commands.addBefore("partition", "mirror", MirrorCommand::new);
    }
}
