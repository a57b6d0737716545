package io.lograft.options.schemas;

import io.lograft.broker.app.extension.BrokerCore;
import io.lograft.broker.app.schema.wiring.SchemaRegistryWiring;
import io.lograft.broker.console.ConsoleApiRoutes;
import io.lograft.broker.console.schema.ConsoleSchemaRoutes;
import io.lograft.broker.metrics.MetricDefinition;
import io.lograft.broker.report.FindingRules;
import io.lograft.broker.report.schema.SchemaFindingRules;
import io.lograft.broker.schema.SchemaMetric;
import io.lograft.broker.schema.store.SchemaRegistryStore;
import io.lograft.cli.CliExtension;
import io.lograft.cli.CommandCatalog;
import io.lograft.cli.schema.ConsumeSchemaDecodeOptions;
import io.lograft.cli.schema.ProduceSchemaOptions;
import io.lograft.cli.schema.SchemaCommand;
import java.util.List;
import java.util.Optional;

/** The option for schemas: the registry, the validation of records, and their console routes and commands. */
public final class SchemaExtension implements CliExtension {
    private Optional<SchemaRegistryStore> store = Optional.empty();

    @Override
    public void addTo(BrokerCore core) {
        SchemaRegistryWiring registry = new SchemaRegistryWiring(core);
        registry.connect();
        store = Optional.of(registry.store());
    }

    /** Returns the registry's store, for an option that is added to the broker after this one. */
    public SchemaRegistryStore store() {
        return store.orElseThrow(() -> new IllegalStateException("schemas have not been added to a broker yet"));
    }

    @Override
    public void addConsoleRoutes(ConsoleApiRoutes routes) {
        ConsoleSchemaRoutes.addTo(routes);
    }

    @Override
    public List<MetricDefinition> metrics() {
        return List.of(SchemaMetric.values());
    }

    @Override
    public List<FindingRules> findingRules() {
        return List.of(new SchemaFindingRules());
    }

    @Override
    public void addCommands(CommandCatalog commands) {
        commands.addBefore("client", "schema", SchemaCommand::new);
        commands.encodeRecordsWith(ProduceSchemaOptions::new);
        commands.decodeRecordsWith(ConsumeSchemaDecodeOptions::new);
    }
}
