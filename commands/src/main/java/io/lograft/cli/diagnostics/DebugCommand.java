package io.lograft.cli.diagnostics;

import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.ConnectedCommand;
import io.lograft.cli.OwnerOnlyFileWriter;
import io.lograft.cli.ParentOnlyCommand;
import io.lograft.cli.TextTable;
import io.lograft.cli.WaitNotice;
import io.lograft.client.Lograft;
import io.lograft.model.Amount;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code debug …}: the CLI command that writes a diagnostics bundle for troubleshooting. */
@Command(
        name = "debug",
        description = "Gather what is needed to look into a problem.",
        subcommands = DebugCommand.WriteBundle.class)
public final class DebugCommand extends ParentOnlyCommand {
    /** {@code debug bundle}. */
    @Command(
            name = "bundle",
            description = {
                "Write the health, settings, events, metrics, threads and recent logs of all brokers to a zip file.",
                "It has no records and no secrets. It works without a controller, and lists what it could not get."
            },
            footer = {"", "Example:", "  lograft debug bundle incident.zip"})
    static final class WriteBundle extends ConnectedCommand {
        private static final DateTimeFormatter TIME =
                DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);

        @Parameters(
                paramLabel = "FILE",
                arity = "0..1",
                description = "The file to write. Default: lograft-bundle-TIME.zip.")
        private Path named;

        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) throws IOException {
            String folder = "lograft-bundle-" + TIME.format(Instant.now());
            Path file = named != null ? named : Path.of(folder + ".zip");
            OwnerOnlyFileWriter.check(file);
            DebugBundle bundle;
            try (var _ = WaitNotice.of(context.err(), "waiting for the reports of the brokers")) {
                bundle = new DebugBundleCollector(context, cluster).gather();
            }
            byte[] zip = bundle.zip(folder);
            OwnerOnlyFileWriter.write(file, zip);
            record Written(String file, int bytes, List<Integer> brokers, List<String> missing) {}
            return CliCommandResult.of(
                            new Written(file.toString(), zip.length, bundle.brokers(), bundle.missing()),
                            "wrote " + file + ", " + Amount.of(zip.length, "byte") + ", with "
                                    + Amount.of(bundle.brokers().size(), "broker") + " ("
                                    + TextTable.numbers(bundle.brokers()) + ")")
                    .then(() -> bundle.missing().forEach(part -> context.err().println("missing: " + part)));
        }
    }
}
