package io.lograft.cli.schema;

import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.ConnectedCommand;
import io.lograft.client.Lograft;
import io.lograft.client.SchemaAdmin;
import io.lograft.model.Amount;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code schema delete}: soft-deletes or permanently deletes a subject, or one of its versions. */
@Command(
        name = "delete",
        description = {
            "Delete a subject or one version: softly first, and then with --permanent.",
            "A softly deleted schema is still served by its id, so its records stay readable."
        },
        footer = {"", "Example:", "  lograft schema delete orders-value --schema-version 2"})
final class DeleteSchemaCommand extends ConnectedCommand {
    private record Deleted(String subject, List<Integer> versions, boolean permanent) {}

    @Parameters(paramLabel = "SUBJECT", description = "The subject.")
    private String subject;

    @Option(
            names = "--schema-version",
            converter = SchemaVersionOptionConverter.class,
            paramLabel = "N",
            description = "Only this version, or latest. Default: all.")
    private Integer version;

    @Option(names = "--permanent", description = "Remove what is softly deleted already.")
    private boolean isPermanent;

    @Option(names = "--force", description = "With --permanent: also if retained records may use the schema.")
    private boolean isForced;

    @Override
    protected CliCommandResult run(CliContext context, Lograft cluster) {
        if (isForced && !isPermanent) {
            throw new CliFailure(CliFailure.USAGE, "--force is only used with --permanent");
        }
        SchemaAdmin schemas = cluster.admin().schemas();
        SchemaAdmin.Deletion deletion = isForced
                ? SchemaAdmin.Deletion.FORCED
                : isPermanent ? SchemaAdmin.Deletion.PERMANENT : SchemaAdmin.Deletion.SOFT;
        List<Integer> versions = version == null
                ? schemas.deleteSubject(subject, deletion)
                : List.of(schemas.deleteVersion(subject, version, deletion));
        return CliCommandResult.of(
                new Deleted(subject, versions, isPermanent),
                "deleted " + (versions.isEmpty() ? "all versions" : Amount.of(versions.size(), "version")) + " of "
                        + subject + (isPermanent ? " permanently" : " softly"));
    }
}
