package io.lograft.cli.schema;

import io.lograft.broker.app.schema.SchemaRegistryUrl;
import io.lograft.broker.app.schema.external.SchemaRegistryHttpClient;
import io.lograft.broker.schema.copy.ExternalSchemaRegistryReader;
import io.lograft.broker.text.TerminalEscaper;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.ConnectedCommand;
import io.lograft.cli.Deadline;
import io.lograft.cli.DurationConverter;
import io.lograft.cli.WaitNotice;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.SchemaAdmin;
import io.lograft.model.Amount;
import io.lograft.model.SchemaTransfer;
import io.lograft.model.SchemaVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code schema import}: copies another schema registry into this cluster, preserving ids and versions. */
@Command(
        name = "import",
        description = {
            "Copy another schema registry into this cluster, with all ids, versions, contexts and compatibility levels.",
            "It deletes nothing, and can be repeated. It stops if an id has another schema here."
        },
        footer = {"", "Example:", "  lograft schema import --from http://registry:8081"})
final class ImportSchemasCommand extends ConnectedCommand {
    private record Imported(long subjects, int versions, int changed, List<String> notes) {}

    @Option(
            names = "--from",
            paramLabel = "URL",
            description =
                    "A registry with Confluent's REST API. Several URLs, with commas between, are tried in order.")
    private String urls;

    @Option(
            names = "--from-logs",
            paramLabel = "DIR",
            description = "Instead of --from: a directory with the folder __schemas-0 of a Lograft, such as unclaimed/N"
                    + " after a restore of the metadata.")
    private Path logDirectory;

    @Option(
            names = "--incomplete",
            description = "With --from-logs, import even if the newest schemas may be in a lost journal.")
    private boolean isIncomplete;

    @Option(
            names = "--from-security",
            paramLabel = "DIR",
            description = "Its security directory. Each file is optional: ca.crt, user and password, token, tls.crt and"
                    + " tls.key.")
    private Path securityDirectory;

    @Option(
            names = {"-f", "--follow"},
            description = "Keep running, and copy what is new. With --output json, each line is one document.")
    private boolean isFollowing;

    @Option(
            names = "--interval",
            converter = DurationConverter.class,
            paramLabel = "TIME",
            description = "With --follow, the pause between two readings. Default: 5s.")
    private Duration interval = Duration.ofSeconds(5);

    @Override
    protected CliCommandResult run(CliContext context, Lograft cluster) throws InterruptedException, IOException {
        if (logDirectory == null ? urls == null : urls != null || securityDirectory != null || isFollowing) {
            throw wrongUsage("give --from, or give --from-logs without --from-security and --follow");
        }
        if (isIncomplete && logDirectory == null) {
            throw wrongUsage("--incomplete needs --from-logs");
        }
        SchemaAdmin schemas = cluster.admin().schemas();
        if (logDirectory != null) {
            try (var _ = WaitNotice.of(context.err(), "importing the schemas in " + logDirectory)) {
                return shown(store(OfflineSchemaRegistryReader.read(logDirectory, isIncomplete), schemas));
            }
        }
        ExternalSchemaRegistryReader source = new ExternalSchemaRegistryReader(registry());
        try {
            CliCommandResult first;
            try (var _ = WaitNotice.of(context.err(), "reading the other registry, and importing its schemas")) {
                first = shown(copy(source, schemas));
            }
            if (!isFollowing) {
                return first;
            }
            context.print(first);
        } catch (IOException failed) {
            throw new CliFailure("UNAVAILABLE", failed.getMessage());
        }
        follow(context, source, schemas);
        return CliCommandResult.NONE;
    }

    private SchemaRegistryHttpClient registry() {
        try {
            return new SchemaRegistryHttpClient(
                    SchemaRegistryUrl.parseAll(urls), Optional.ofNullable(securityDirectory));
        } catch (IllegalArgumentException wrong) {
            throw wrongUsage("--from: " + wrong.getMessage());
        }
    }

    /** Keeps copying new schemas. It retries through an outage of either side, and reports each outage once. */
    private void follow(CliContext context, ExternalSchemaRegistryReader source, SchemaAdmin schemas)
            throws InterruptedException {
        Deadline deadline = Deadline.unlimited();
        boolean wasAnswered = true;
        while (context.out().flushChecked() && deadline.sleep(interval.toMillis())) {
            try {
                Imported imported = copy(source, schemas);
                if (imported.changed() > 0) {
                    context.print(shown(imported));
                }
                wasAnswered = true;
            } catch (IOException | LograftException failed) {
                if (failed instanceof LograftException refused
                        && !refused.code().isRetriable()) {
                    throw refused;
                }
                if (wasAnswered) {
                    context.err().println("waiting: " + failed.getMessage());
                }
                wasAnswered = false;
            }
        }
    }

    private static Imported copy(ExternalSchemaRegistryReader source, SchemaAdmin schemas) throws IOException {
        ExternalSchemaRegistryReader.Snapshot snapshot = source.read();
        Imported imported = store(snapshot, schemas);
        source.markImported(snapshot);
        return imported;
    }

    private static Imported store(ExternalSchemaRegistryReader.Snapshot snapshot, SchemaAdmin schemas) {
        SchemaTransfer.Outcome outcome = schemas.importAll(snapshot.transfer());
        List<SchemaVersion> versions = snapshot.transfer().versions();
        return new Imported(
                versions.stream().map(SchemaVersion::subject).distinct().count(),
                versions.size(),
                outcome.changedCount(),
                Stream.concat(snapshot.notes().stream(), outcome.notes().stream())
                        .toList());
    }

    private static CliCommandResult shown(Imported imported) {
        return CliCommandResult.of(imported, out -> {
            out.println("the source has " + Amount.of(imported.versions(), "version") + " of "
                    + Amount.of(imported.subjects(), "subject") + "; made " + Amount.of(imported.changed(), "change")
                    + " here");
            imported.notes().forEach(note -> out.println("note: " + TerminalEscaper.escapeLine(note)));
        });
    }
}
