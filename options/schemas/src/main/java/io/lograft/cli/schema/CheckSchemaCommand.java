package io.lograft.cli.schema;

import io.lograft.broker.text.TerminalEscaper;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.ConnectedCommand;
import io.lograft.cli.WaitNotice;
import io.lograft.client.Lograft;
import io.lograft.client.SchemaAdmin;
import io.lograft.model.SchemaDefinition;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code schema check}: tests whether a schema is compatible with a subject or with a topic's records, without
 * registering it.
 */
@Command(
        name = "check",
        description = {
            "Tell whether a subject would take a schema, and change nothing.",
            "The exit status is 1 if the schema is invalid or incompatible."
        },
        footer = {"", "Example:", "  lograft schema check orders-value order.avsc"})
final class CheckSchemaCommand extends ConnectedCommand {
    private record Checked(String subject, boolean compatible, List<String> reasons, List<String> warnings) {}

    @Mixin
    private SchemaFileOptions schema;

    @Option(
            names = "--schema-version",
            converter = SchemaVersionOptionConverter.class,
            paramLabel = "N",
            description = "Compare with this version. Default: those that the subject's compatibility level names.")
    private int version;

    @Option(
            names = "--topic",
            paramLabel = "TOPIC",
            description = "Instead, tell whether the schema reads all records that this topic has.")
    private String topic;

    @Override
    protected CliCommandResult run(CliContext context, Lograft cluster) throws IOException {
        String subject = schema.subject();
        if (topic != null && version != 0) {
            throw new CliFailure(CliFailure.USAGE, "give either --topic or --schema-version");
        }
        SchemaAdmin schemas = cluster.admin().schemas();
        SchemaDefinition definition = schema.read();
        String other = topic == null ? subject : "the records of " + topic;
        SchemaAdmin.Compatibility compatibility;
        try (var _ = WaitNotice.of(context.err(), "checking the schema against " + other)) {
            compatibility = topic == null
                    ? schemas.check(subject, definition, version)
                    : schemas.checkAgainstTopic(subject, definition, topic);
        }
        Checked checked =
                new Checked(subject, compatibility.isCompatible(), compatibility.reasons(), compatibility.warnings());
        return CliCommandResult.of(checked, out -> {
                    compatibility.reasons().forEach(reason -> out.println(TerminalEscaper.escapeLine(reason)));
                    compatibility
                            .warnings()
                            .forEach(warning -> out.println("warning: " + TerminalEscaper.escapeLine(warning)));
                    if (compatibility.isCompatible()) {
                        out.println("the schema is compatible with " + other);
                    }
                })
                .then(() -> {
                    if (!compatibility.isCompatible()) {
                        throw new CliFailure("INCOMPATIBLE_SCHEMA", "the schema is incompatible with " + other);
                    }
                });
    }
}
