package io.lograft.cli.remote;

import io.lograft.broker.report.remote.RemoteStorageJson;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.ConnectedCommand;
import io.lograft.cli.TextTable;
import io.lograft.cli.WaitNotice;
import io.lograft.client.Lograft;
import io.lograft.client.StorageCheck;
import io.lograft.model.ErrorCode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;

/** {@code storage check}: has each live broker write, read, list and delete a test object in remote storage. */
@Command(
        name = "check",
        description = {
            "Have each live broker write, read, list and delete a small object in remote storage.",
            "Exit with status 1 if a broker fails, or if the brokers do not share one store."
        },
        footer = {"", "Example:", "  lograft storage check"})
final class CheckRemoteStorageCommand extends ConnectedCommand {
    @Override
    protected CliCommandResult run(CliContext context, Lograft cluster) {
        StorageCheck check;
        try (var _ = WaitNotice.of(context.err(), "waiting for each broker to try remote storage")) {
            check = cluster.admin().storage().check();
        }
        return CliCommandResult.of(RemoteStorageJson.check(check), table(check)).then(() -> {
            if (!check.downBrokers().isEmpty()) {
                context.err()
                        .println("warning: broker " + TextTable.numbers(check.downBrokers())
                                + " is down, and was not checked");
            }
            if (!check.hasPassed()) {
                throw new CliFailure(ErrorCode.REMOTE_STORAGE_UNAVAILABLE.name(), summary(check));
            }
        });
    }

    private static TextTable table(StorageCheck check) {
        TextTable table = new TextTable("BROKER", "URL", "WRITE-MS", "READ-MS", "LIST-MS", "DELETE-MS", "RESULT");
        for (StorageCheck.Broker broker : check.brokers()) {
            table.row(
                    broker.id(),
                    broker.url().isEmpty() ? "-" : broker.url(),
                    millis(broker.write()),
                    millis(broker.read()),
                    millis(broker.list()),
                    millis(broker.delete()),
                    broker.failure().orElse("ok"));
        }
        return table;
    }

    private static String millis(Optional<Duration> time) {
        return time.map(taken -> Long.toString(taken.toMillis())).orElse("-");
    }

    static String summary(StorageCheck check) {
        List<StorageCheck.Broker> failed = check.brokers().stream()
                .filter(broker -> broker.failure().isPresent())
                .toList();
        if (failed.isEmpty()) {
            return "no broker is live";
        }
        String first = "broker " + failed.getFirst().id();
        String message = failed.getFirst().failure().orElseThrow();
        // Some messages already begin with the broker.
        return "the check failed at " + failed.size() + " of " + check.brokers().size() + " brokers: "
                + (message.startsWith(first + " ") ? message : first + ": " + message);
    }
}
