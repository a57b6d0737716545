package io.lograft.cli.schema;

import io.lograft.broker.report.Json;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.ConnectedCommand;
import io.lograft.cli.TextTable;
import io.lograft.client.Lograft;
import io.lograft.client.SchemaAdmin;
import io.lograft.model.SchemaDefinition;
import io.lograft.model.SchemaReference;
import io.lograft.model.SchemaVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The CLI commands that show the schema registry's subjects and schemas, such as {@code schema list}. */
final class SchemaListCommands {
    /** A version without its text. */
    record VersionRow(String subject, int version, int id, String guid, String type, boolean deleted) {
        static VersionRow of(SchemaVersion one) {
            return new VersionRow(
                    one.subject(),
                    one.version(),
                    one.id(),
                    one.guid(),
                    one.definition().type(),
                    one.isDeleted());
        }
    }

    private record Described(
            @Json.Flat VersionRow version,
            List<SchemaReference> references,
            Optional<Json.Verbatim> metadata,
            Optional<Json.Verbatim> ruleSet,
            String schema) {}

    private SchemaListCommands() {}

    /** {@code schema list}. */
    @Command(
            name = "list",
            description = "List the subjects with their latest versions, or all versions of one subject.",
            footer = {"", "Examples:", "  lograft schema list", "  lograft schema list orders-value"})
    static final class ListSubjects extends ConnectedCommand {
        @Parameters(arity = "0..1", paramLabel = "SUBJECT", description = "List the versions of this subject.")
        private String subject;

        @Option(names = "--deleted", description = "Also list what is softly deleted.")
        private boolean withDeleted;

        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) {
            SchemaAdmin schemas = cluster.admin().schemas();
            SchemaAdmin.Listing listing = withDeleted ? SchemaAdmin.Listing.WITH_DELETED : SchemaAdmin.Listing.LIVE;
            List<VersionRow> rows = (subject == null ? schemas.subjects(listing) : schemas.versions(subject, listing))
                    .stream().map(VersionRow::of).toList();
            TextTable table = new TextTable("SUBJECT", "VERSION", "ID", "TYPE", "STATE");
            rows.forEach(row ->
                    table.row(row.subject(), row.version(), row.id(), row.type(), row.deleted() ? "deleted" : "live"));
            return CliCommandResult.of(rows, table);
        }
    }

    /** {@code schema describe}. */
    @Command(
            name = "describe",
            description = "Show a schema with its id and its references.",
            footer = {
                "",
                "Examples:",
                "  lograft schema describe orders-value",
                "  lograft schema describe --id 7 --text > order.avsc"
            })
    static final class DescribeSchema extends ConnectedCommand {
        @Parameters(
                arity = "0..1",
                paramLabel = "SUBJECT",
                description = "The subject. With --id it only names the context.")
        private String subject = "";

        @Option(
                names = "--schema-version",
                converter = SchemaVersionOptionConverter.class,
                paramLabel = "N",
                description = "This version of the subject. Default: latest.")
        private Integer version;

        @Option(names = "--id", paramLabel = "ID", description = "The schema with this id or GUID.")
        private String id;

        @Option(names = "--text", description = "Print only the schema's text.")
        private boolean isBare;

        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) {
            SchemaVersion found = find(cluster.admin().schemas());
            SchemaDefinition definition = found.definition();
            Described document = new Described(
                    VersionRow.of(found),
                    definition.references(),
                    verbatim(definition.metadata()),
                    verbatim(definition.ruleSet()),
                    definition.text());
            return CliCommandResult.of(document, out -> {
                if (!isBare) {
                    summaryLines(found).forEach(out::println);
                    out.println();
                }
                out.print(definition.text().replace("\r\n", "\n").stripTrailing() + "\n");
            });
        }

        private SchemaVersion find(SchemaAdmin schemas) {
            if (id == null ? subject.isEmpty() : version != null) {
                throw wrongUsage("give a SUBJECT, with or without --schema-version, or give --id");
            }
            if (id == null) {
                return schemas.version(subject, version == null ? SchemaVersion.LATEST : version);
            }
            boolean isNumber = id.matches("[0-9]{1,10}") && Long.parseLong(id) <= Integer.MAX_VALUE;
            return isNumber ? schemas.byId(Integer.parseInt(id), subject) : schemas.byGuid(id);
        }

        private static List<String> summaryLines(SchemaVersion found) {
            SchemaDefinition definition = found.definition();
            List<String> lines = new ArrayList<>();
            if (found.version() != 0) {
                lines.add("subject " + found.subject() + ", version " + found.version()
                        + (found.isDeleted() ? ", softly deleted" : ""));
            }
            lines.add(definition.type() + ", id " + found.id() + ", GUID " + found.guid());
            definition
                    .references()
                    .forEach(one -> lines.add(
                            "imports " + one.name() + " from version " + one.version() + " of " + one.subject()));
            verbatim(definition.metadata()).ifPresent(json -> lines.add("metadata " + json.text()));
            verbatim(definition.ruleSet()).ifPresent(json -> lines.add("rules " + json.text()));
            return lines;
        }

        private static Optional<Json.Verbatim> verbatim(String json) {
            return json.isEmpty() ? Optional.empty() : Optional.of(new Json.Verbatim(json));
        }
    }
}
