package io.lograft.cli.remote;

import io.lograft.broker.report.remote.RemoteStorageJson;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.CommandOutputStream;
import io.lograft.cli.ConnectedCommand;
import io.lograft.cli.ProgressPrinter;
import io.lograft.cli.Terminal;
import io.lograft.cli.TextTable;
import io.lograft.cli.WaitNotice;
import io.lograft.client.Lograft;
import io.lograft.client.StorageAdmin;
import io.lograft.client.StorageStatus;
import io.lograft.client.StorageVerification;
import io.lograft.model.Amount;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code storage verify}: checks the objects in remote storage against the metadata, and reports missing or damaged
 * ones.
 */
@Command(
        name = "verify",
        description = {
            "Download what is in remote storage, and check it against the metadata. Nothing is changed.",
            "Exit with status 1 if an object is missing or damaged. Leftover keys are only reported."
        },
        footer = {"", "Example:", "  lograft storage verify events"})
final class VerifyRemoteStorageCommand extends ConnectedCommand {
    @Parameters(
            arity = "0..1",
            paramLabel = "TOPIC",
            description =
                    "Only this topic. Default: the backups and all topics, including deleted ones that can be restored.")
    private String topic = "";

    @Option(names = "--quick", description = "Check each object's size and footer, but do not download its records.")
    private boolean isQuick;

    @Override
    protected CliCommandResult run(CliContext context, Lograft cluster) {
        StorageVerification found = verify(context, cluster.admin().storage());
        return CliCommandResult.of(RemoteStorageJson.verification(found), out -> print(out, found))
                .then(() -> {
                    if (found.problemCount() > 0) {
                        throw new CliFailure(
                                "DAMAGED",
                                Amount.present(found.problemCount(), "object")
                                        + " missing or damaged in remote storage");
                    }
                });
    }

    private StorageVerification verify(CliContext context, StorageAdmin storage) {
        StorageStatus status = storage.status(topic);
        if (!topic.isEmpty() && status.topics().isEmpty()) {
            throw new CliFailure("NOT_TIERED", "no topic with the name " + topic + " uses remote storage");
        }
        long totalBytes = status.topics().stream()
                .mapToLong(StorageStatus.Topic::remoteBytes)
                .sum();
        AtomicReference<String> detail = new AtomicReference<>("about " + totalBytes + " bytes");
        try (ProgressPrinter bar = ProgressPrinter.ofBytes("verifying", totalBytes, context.err());
                var _ = Terminal.isStderrTerminal() ? null : WaitNotice.of(context.err(), "verifying", detail::get)) {
            return storage.verify(
                    topic, isQuick ? StorageVerification.Depth.QUICK : StorageVerification.Depth.FULL, sofar -> {
                        long total = Math.max(totalBytes, sofar.sizeBytes());
                        String problems = Amount.of(sofar.problemCount(), "problem");
                        bar.show(sofar.sizeBytes(), total, problems, null);
                        detail.set(sofar.sizeBytes() + " of about " + total + " bytes, " + problems);
                    });
        }
    }

    private void print(CommandOutputStream out, StorageVerification found) {
        Map<Boolean, List<StorageVerification.Damage>> isOfBackup = found.problems().stream()
                .collect(Collectors.partitioningBy(problem -> problem.topic().isEmpty()));
        if (!isOfBackup.get(false).isEmpty()) {
            TextTable table = new TextTable("TOPIC", "PARTITION", "FIRST-OFFSET", "LAST-OFFSET", "PROBLEM");
            isOfBackup
                    .get(false)
                    .forEach(problem -> table.row(
                            problem.topic(),
                            problem.partition(),
                            problem.baseOffset(),
                            problem.nextOffset() - 1,
                            problem.message()));
            out.print(table);
        }
        isOfBackup.get(true).forEach(problem -> out.println("backup: " + problem.message()));
        if (found.problemCount() > found.problems().size()) {
            out.println(Amount.present(found.problemCount() - found.problems().size(), "more problem") + " not listed");
        }
        out.println(Amount.of(found.objectCount(), "intact object") + " with " + found.sizeBytes()
                + " bytes of records in " + Amount.of(found.partitionCount(), "partition")
                + (isQuick ? " (the records were not downloaded)" : ""));
        if (found.backupCount() > 0) {
            out.println(Amount.of(found.backupCount(), "intact backup") + " of metadata, schemas and offsets");
        }
        found.leftovers().forEach(keys -> out.println("note: " + note(keys)));
    }

    private static String note(StorageVerification.Leftovers keys) {
        String amount = Amount.of(keys.keyCount(), "leftover key") + " with " + keys.sizeBytes() + " bytes";
        return keys.topic()
                        .map(name -> "topic " + name + " has " + amount + ", which no manifest names")
                        .orElse("the unknown topic " + keys.topicId() + " has " + amount
                                + ", which the brokers never delete")
                + "; the first is " + keys.firstKey();
    }
}
