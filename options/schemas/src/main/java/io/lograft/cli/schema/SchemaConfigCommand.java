package io.lograft.cli.schema;

import io.lograft.broker.text.TerminalEscaper;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.ConnectedCommand;
import io.lograft.cli.TextTable;
import io.lograft.client.Lograft;
import io.lograft.client.SchemaAdmin;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code schema config}: shows or changes the compatibility level and the mode of a schema registry subject, or of a
 * context (a namespace of subjects).
 */
@Command(
        name = "config",
        description = "Show or change the compatibility level and the mode, of one subject or of all.",
        footer = {
            "",
            "Examples:",
            "  lograft schema config",
            "  lograft schema config orders-value --compatibility FULL_TRANSITIVE"
        })
final class SchemaConfigCommand extends ConnectedCommand {
    private record Shown(String subject, Map<String, String> own, Map<String, String> effective, List<String> notes) {}

    @Parameters(
            arity = "0..1",
            paramLabel = "SUBJECT",
            description = "A subject, or :.NAME: for a context. Default: the default context.")
    private String subject = "";

    @Option(
            names = "--compatibility",
            paramLabel = "LEVEL",
            description = "BACKWARD, FORWARD or FULL, each also with _TRANSITIVE, or NONE.")
    private String level;

    @Option(names = "--mode", paramLabel = "MODE", description = "READWRITE, READONLY or IMPORT.")
    private String mode;

    @Option(
            names = {"-c", "--config"},
            paramLabel = "KEY=VALUE",
            description = "Set compatibilityPolicy, compatibilityGroup, alias or normalize; may be repeated.")
    private Map<String, String> others = new TreeMap<>();

    @Option(names = "--unset", paramLabel = "KEY", description = "Remove this setting; may be repeated.")
    private List<String> removed = List.of();

    @Option(names = "--force", description = "Enter the mode IMPORT although there are versions already.")
    private boolean isForced;

    @Override
    protected CliCommandResult run(CliContext context, Lograft cluster) {
        SchemaAdmin schemas = cluster.admin().schemas();
        Map<String, String> changes = new TreeMap<>(others);
        Optional.ofNullable(level).ifPresent(given -> changes.put("compatibility", given));
        Optional.ofNullable(mode).ifPresent(given -> changes.put("mode", given));
        removed.forEach(key -> changes.put(key, ""));
        if (isForced) {
            schemas.forceConfig(subject, changes);
        } else if (!changes.isEmpty()) {
            schemas.configure(subject, changes);
        }
        SchemaAdmin.Config config = schemas.config(subject);
        Shown shown = new Shown(
                subject,
                new TreeMap<>(config.own()),
                new TreeMap<>(config.effective()),
                config.newIdRefusal().stream().toList());
        TextTable table = new TextTable("SETTING", "VALUE", "SOURCE");
        shown.effective()
                .forEach((key, value) -> table.row(key, value, shown.own().containsKey(key) ? "set" : "inherited"));
        return CliCommandResult.of(shown, out -> {
            out.print(table);
            shown.notes().forEach(note -> out.println("note: " + TerminalEscaper.escapeLine(note)));
        });
    }
}
