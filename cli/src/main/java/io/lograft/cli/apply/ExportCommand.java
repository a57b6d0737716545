package io.lograft.cli.apply;

import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.ConnectedCommand;
import io.lograft.cli.apply.file.ExportYamlWriter;
import io.lograft.cli.apply.model.DeclarationSection;
import io.lograft.cli.apply.plan.ClusterExporter;
import io.lograft.client.Lograft;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code export}: prints the cluster's state as a file for {@code apply}. */
@Command(
        name = "export",
        description = "Print topics, queues, subjects, roles, ACLs, quotas and settings as a YAML file for apply.",
        footer = {
            "",
            "Records, offsets, passwords and blocked users are not exported.",
            "",
            "Examples:",
            "  lograft export > cluster.yaml",
            "  lograft export --only topics,queues -o json"
        })
public final class ExportCommand extends ConnectedCommand {
    @Option(
            names = "--only",
            paramLabel = "SECTION",
            split = ",",
            description = "Only these of settings, topics, queues, subjects, roles, acls and quotas.")
    private List<DeclarationSection> only = List.of();

    @Option(names = "--partial", description = "Export what you may see. Without this, a missing right is an error.")
    private boolean mayBePartial;

    @Override
    protected CliCommandResult run(CliContext context, Lograft cluster) {
        Set<DeclarationSection> sections =
                only.isEmpty() ? EnumSet.allOf(DeclarationSection.class) : EnumSet.copyOf(only);
        List<String> warnings = new ArrayList<>();
        for (ExportRightsChecker.Gap gap : new ExportRightsChecker(cluster.admin()).gaps(sections)) {
            String text = "the export " + (gap.isWholeSection() ? "lacks the " : "may lack some ")
                    + gap.section().word() + ": " + gap.denial().reason();
            if (!mayBePartial) {
                throw new CliFailure(gap.denial().code().name(), text + "; ask for the role viewer, or pass --partial");
            }
            warnings.add(text);
            if (gap.isWholeSection()) {
                sections.remove(gap.section());
            }
        }
        ClusterExporter.Export export =
                ClusterExporter.export(new ClusterSnapshotReader(cluster.admin()).readAll(sections), sections);
        export.omissions().forEach(omission -> warnings.add("not exported: " + omission));
        return CliCommandResult.of(export.document(), out -> {
                    warnings.forEach(warning -> out.println("# " + warning));
                    out.print(ExportYamlWriter.write(export.document()));
                })
                .then(() -> warnings.forEach(warning -> context.err().println("warning: " + warning)));
    }
}
