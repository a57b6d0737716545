package io.lograft.cli.schema;

import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.ConnectedCommand;
import io.lograft.cli.WaitNotice;
import io.lograft.client.Lograft;
import io.lograft.model.SchemaDefinition;
import io.lograft.model.SchemaVersion;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code schema register}: adds a schema to a subject as its next version. */
@Command(
        name = "register",
        description = "Add a schema to a subject as its next version. If the subject has it already, nothing changes.",
        footer = {
            "",
            "Examples:",
            "  lograft schema register orders-value order.avsc",
            "  lograft schema register orders-value order.proto --reference money.proto=money"
        })
final class RegisterSchemaCommand extends ConnectedCommand {
    @Mixin
    private SchemaFileOptions schema;

    @Override
    protected CliCommandResult run(CliContext context, Lograft cluster) throws IOException {
        SchemaDefinition definition = schema.read();
        SchemaVersion added;
        try (var _ = WaitNotice.of(context.err(), "waiting for the schema registry")) {
            added = cluster.admin().schemas().register(schema.subject(), definition);
        }
        return CliCommandResult.of(
                SchemaListCommands.VersionRow.of(added),
                "the schema is version " + added.version() + " of " + added.subject() + ", with the id " + added.id());
    }
}
