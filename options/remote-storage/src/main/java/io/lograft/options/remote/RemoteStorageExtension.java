package io.lograft.options.remote;

import io.lograft.broker.app.extension.BrokerCore;
import io.lograft.broker.app.remote.wiring.RemoteStorageWiring;
import io.lograft.broker.console.ConsoleApiRoutes;
import io.lograft.broker.console.remote.ConsoleRemoteStorageRoutes;
import io.lograft.broker.dump.remote.RemoteStorageObjectDump;
import io.lograft.broker.metrics.MetricDefinition;
import io.lograft.broker.remote.metrics.RemoteStorageMetric;
import io.lograft.broker.report.FindingRules;
import io.lograft.broker.report.remote.RemoteStorageFindingRules;
import io.lograft.cli.CliExtension;
import io.lograft.cli.CommandCatalog;
import io.lograft.cli.broker.remote.BucketUploadFinder;
import io.lograft.cli.remote.RemoteStorageCommand;
import io.lograft.cli.remote.RestoreCommands;
import io.lograft.options.queues.QueueExtension;
import io.lograft.options.schemas.SchemaExtension;
import java.util.List;

/** The option for remote storage: tiers, backups and restores, with their console routes and commands. */
public final class RemoteStorageExtension implements CliExtension {
    private final QueueExtension queues;
    private final SchemaExtension schemas;

    /** Backups contain the positions of queues and the schema registry, whose options must come first in the list. */
    public RemoteStorageExtension(QueueExtension queues, SchemaExtension schemas) {
        this.queues = queues;
        this.schemas = schemas;
    }

    @Override
    public void addTo(BrokerCore core) {
        RemoteStorageWiring.connect(core, queues.service(), schemas.store());
    }

    @Override
    public void addConsoleRoutes(ConsoleApiRoutes routes) {
        ConsoleRemoteStorageRoutes.addTo(routes);
    }

    @Override
    public List<MetricDefinition> metrics() {
        return List.of(RemoteStorageMetric.values());
    }

    @Override
    public List<FindingRules> findingRules() {
        return List.of(new RemoteStorageFindingRules());
    }

    @Override
    public void addCommands(CommandCatalog commands) {
        commands.addBefore("partition", "storage", RemoteStorageCommand::new);
        commands.addSubcommandsBefore(
                "topic",
                "delete-records",
                () -> List.of(new RestoreCommands.RestoreTopic(), new RestoreCommands.PurgeTopic()));
        commands.addSubcommandsBefore(
                "cluster",
                "restore-files",
                () -> List.of(new RestoreCommands.BackUpCluster(), new RestoreCommands.RestoreCluster()));
        commands.findLaterUploadsWith(new BucketUploadFinder());
        commands.dumpedTypes().add(new RemoteStorageObjectDump.FileType());
    }
}
