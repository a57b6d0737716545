package io.lograft.cli.explain;

import io.lograft.broker.report.Finding;
import io.lograft.broker.report.Json;
import io.lograft.cli.Result;
import java.util.List;

/** The output of {@code explain}. */
public final class FindingsResult {
    private FindingsResult() {}

    /** The findings about a subject, or that there are none. */
    public static Result of(String subject, List<Finding> findings) {
        return Result.of(
                Json.object(
                        "subject",
                        subject,
                        "findings",
                        findings.stream().map(Finding::json).toList()),
                out -> {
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
