package io.lograft.cli.remote;

import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.RestoreAdmin.CopiedRecords;
import io.lograft.client.RestoreAdmin.RestoredTopicReport;
import io.lograft.model.Amount;
import io.lograft.model.ErrorCode;
import java.util.List;
import java.util.Optional;

/** The last step of {@code topic restore}, which copies the records of the topic that had taken the name. */
record ReplacedTopicStep(CliContext context, Lograft cluster, RestoredTopicReport report) {
    enum Choice {
        COPY,
        LEAVE
    }

    /** The topic is restored by now, so the command prints its result before it throws the {@code failure}. */
    record Outcome(Optional<CopiedRecords> copied, List<String> notes, Optional<CliFailure> failure) {}

    Outcome run(Optional<Choice> chosen) {
        try {
            if (chosen.equals(Optional.of(Choice.LEAVE))) {
                return left("its records are not copied");
            }
            if (chosen.isEmpty() && isCompacted()) {
                return left("its records are not copied, because in a compacted topic they could replace newer values");
            }
            context.err().println("copying the records of " + replaced() + " (if interrupted, repeat this command)");
            return copied(cluster.admin().restores().copyReplacedRecords(report));
        } catch (LograftException failure) {
            return new Outcome(
                    Optional.empty(),
                    List.of("to continue copying its records, run: " + commandToCopy()),
                    Optional.of(new CliFailure(
                            failure.code().name(),
                            "the records of " + replaced() + " are not all copied: " + failure.reason())));
        }
    }

    private boolean isCompacted() {
        return cluster.admin().operations().topicSettings(name()).stream()
                .anyMatch(setting -> setting.name().equals("cleanup.policy")
                        && setting.value().contains("compact"));
    }

    private Outcome left(String note) {
        return new Outcome(Optional.empty(), List.of(note, "to copy them, run: " + commandToCopy()), Optional.empty());
    }

    private Outcome copied(CopiedRecords counts) {
        String copied = "copied " + Amount.of(counts.copiedCount(), "record") + " from it to the end of " + name();
        if (counts.refusedCount() > 0) {
            return new Outcome(
                    Optional.of(counts),
                    List.of(copied),
                    Optional.of(new CliFailure(
                            ErrorCode.INVALID_REQUEST.name(),
                            "topic " + name() + " refuses " + Amount.of(counts.refusedCount(), "record") + " of "
                                    + replaced() + " because of their size, key, schema or timestamp")));
        }
        String deletion = "to delete it, run: " + context.againstThisCluster("lograft topic delete " + replaced());
        return new Outcome(
                Optional.of(counts),
                List.of(counts.copiedCount() == 0 ? "it is empty" : copied, deletion),
                Optional.empty());
    }

    private String commandToCopy() {
        return context.againstThisCluster(
                "lograft topic restore " + name() + " --id " + report.topic().id() + " --replaced-records copy");
    }

    private String name() {
        return report.topic().name();
    }

    private String replaced() {
        return report.replacedTopic().orElseThrow();
    }
}
