package io.lograft.cli.remote;

import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.client.KeyHash;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.RestoreAdmin;
import io.lograft.client.RestoreAdmin.CopiedRecords;
import io.lograft.client.RestoreAdmin.RestoredTopicReport;
import io.lograft.model.Amount;
import io.lograft.model.ErrorCode;
import io.lograft.model.ShellCommand;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The last step of {@code topic restore}, which copies the records of the topic that had taken the name. */
record ReplacedTopicStep(CliContext context, Lograft cluster, RestoredTopicReport report, Optional<KeyHash> hash) {

    private static final String COMPACTED = "in a compacted topic they could replace newer values";
    private static final String LONG_AGO =
            "the restore was more than a day ago, and records that were copied before may be copied again";

    enum Choice {
        COPY,
        LEAVE
    }

    /** The topic is restored by now, so the command prints its result before it throws the {@code failure}. */
    record Outcome(Optional<CopiedRecords> copied, List<String> notes, Optional<CliFailure> failure) {}

    Outcome run(Optional<Choice> chosen) {
        if (chosen.isEmpty()) {
            return runByDefault();
        }
        if (chosen.get() == Choice.LEAVE) {
            return left("its records are not copied", restore());
        }
        if (report.isReplacedLongAgo()) {
            context.err().println("warning: " + LONG_AGO);
        }
        return copy(restoreWithCopy());
    }

    /** A command with {@code --replaced-records copy} skips these checks, so it is only advised together with the risk. */
    private Outcome runByDefault() {
        if (report.isReplacedLongAgo()) {
            return left("its records are not copied now, because " + LONG_AGO, restoreWithCopy());
        }
        try {
            if (isCompacted()) {
                return left("its records are not copied, because " + COMPACTED, restoreWithCopy());
            }
        } catch (LograftException failure) {
            return failed(
                    failure,
                    "the settings of " + name() + " cannot be read, so the records are not copied: " + COMPACTED,
                    "if it is not compacted, run: " + context.againstThisCluster(restoreWithCopy()));
        }
        return copy(restore());
    }

    private Outcome copy(ShellCommand commandToContinue) {
        context.err().println("copying the records of " + replaced() + " (if interrupted, repeat this command)");
        try {
            RestoreAdmin restores = cluster.admin().restores();
            return copied(
                    hash.isPresent()
                            ? restores.copyReplacedRecords(report, hash.get())
                            : restores.copyReplacedRecords(report));
        } catch (LograftException failure) {
            String advice = failure.code() == ErrorCode.INVALID_CONFIG
                    ? " with murmur2, crc32 or fnv1a for HASH: "
                            + context.againstThisCluster(commandToContinue.option("--key-hash", "HASH"))
                    : ": " + context.againstThisCluster(commandToContinue);
            return failed(failure, "to continue copying its records, run within a day" + advice);
        }
    }

    private Outcome failed(LograftException failure, String... notes) {
        return new Outcome(
                Optional.empty(),
                List.of(notes),
                Optional.of(new CliFailure(
                        failure.code().name(),
                        "the records of " + replaced() + " are not all copied: " + failure.reason())));
    }

    private boolean isCompacted() {
        return cluster.admin().operations().topicSettings(name()).stream()
                .anyMatch(setting -> setting.name().equals("cleanup.policy")
                        && setting.value().contains("compact"));
    }

    private Outcome left(String note, ShellCommand command) {
        return new Outcome(
                Optional.empty(),
                List.of(note, "to copy them, run: " + context.againstThisCluster(command)),
                Optional.empty());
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
                                    + replaced() + " because of their size, key, schema or timestamp; "
                                    + "a repeated command does not try them again: " + firstRefused(counts))));
        }
        String deletion = "to delete it, run: "
                + context.againstThisCluster(
                        ShellCommand.lograft("topic delete").argument(replaced()));
        return new Outcome(
                Optional.of(counts),
                List.of(counts.copiedCount() == 0 ? "it is empty" : copied, deletion),
                Optional.empty());
    }

    private static String firstRefused(CopiedRecords counts) {
        String named = counts.firstRefused().stream()
                .map(refused -> "partition " + refused.partition() + " offset " + refused.offset() + " ("
                        + refused.error() + ")")
                .collect(Collectors.joining(", "));
        return counts.refusedCount() > counts.firstRefused().size() ? named + ", and more" : named;
    }

    private ShellCommand restoreWithCopy() {
        return restore().option("--replaced-records", "copy");
    }

    private ShellCommand restore() {
        return ShellCommand.lograft("topic restore")
                .argument(name())
                .option("--id", report.topic().id());
    }

    private String name() {
        return report.topic().name();
    }

    private String replaced() {
        return report.replacedTopic().orElseThrow();
    }
}
