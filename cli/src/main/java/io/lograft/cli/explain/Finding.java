package io.lograft.cli.explain;

import io.lograft.broker.report.Json;
import io.lograft.cli.CliContext;
import io.lograft.cli.Result;
import java.util.List;
import java.util.Map;

/**
 * Something that is not as it should be.
 *
 * @param what a sentence for a person, with its cause where that is known
 * @param next what to do about it; empty where it passes by itself
 */
record Finding(String what, String next) {

    static Finding passing(String what) {
        return new Finding(what, "");
    }

    /** Prints the findings about a subject, or that there are none. */
    static void print(CliContext context, String subject, List<Finding> findings) {
        context.print(Result.of(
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
                        out.println(subject + " " + finding.what);
                        if (!finding.next.isEmpty()) {
                            out.println("  -> " + finding.next);
                        }
                    }
                }));
    }

    private Map<String, Object> json() {
        return Json.object("what", what, "next", next.isEmpty() ? null : next);
    }
}
