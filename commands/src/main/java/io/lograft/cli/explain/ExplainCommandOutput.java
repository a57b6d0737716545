package io.lograft.cli.explain;

import io.lograft.broker.report.Finding;
import io.lograft.cli.CliCommandResult;
import java.util.List;

/** Formats the findings of the CLI's {@code explain} commands as text and as JSON. */
public final class ExplainCommandOutput {
    private record Explained(String subject, List<Finding.Advice> findings) {}

    private ExplainCommandOutput() {}

    /** The findings about a subject, or that there are none. */
    public static CliCommandResult of(String subject, List<Finding> findings) {
        return CliCommandResult.of(new Explained(subject, Finding.json(findings)), out -> {
            if (findings.isEmpty()) {
                out.println(subject + ": nothing is wrong");
            }
            for (Finding finding : findings) {
                out.println(subject + " " + finding.what());
                if (!finding.next().isEmpty()) {
                    out.println("  -> " + finding.next());
                }
            }
        });
    }
}
