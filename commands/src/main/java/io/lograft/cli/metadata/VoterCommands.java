package io.lograft.cli.metadata;

import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.ConnectedCommand;
import io.lograft.cli.Deadline;
import io.lograft.cli.WaitNotice;
import io.lograft.client.Admin;
import io.lograft.client.Lograft;
import io.lograft.client.QuorumDescription;
import io.lograft.model.ErrorCode;
import io.lograft.model.FutureErrors;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code metadata} commands that add, remove and replace quorum voters, and transfer the quorum's leadership. */
final class VoterCommands {
    private VoterCommands() {}

    /** The superclass of the commands that change one voter, with their shared options and retries. */
    abstract static class Change extends ConnectedCommand {
        private static final long NOTE_MS = 2_000;
        private static final long PAUSE_MS = 250;
        private static final Duration CONTROLLER_WAIT = Duration.ofSeconds(30);

        @Parameters(index = "0", paramLabel = "ID", description = "The broker.")
        int id;

        @Option(
                names = "--timeout",
                paramLabel = "SECONDS",
                defaultValue = "300",
                description = "How many seconds it may take, from 1 to 300. It fails sooner if a voter stops answering."
                        + " Default: 300.")
        private int timeoutSeconds;

        @Spec
        private CommandSpec spec;

        /** Makes the change, after waiting for any election or other voter change in progress. */
        final <T> T carryOut(
                CliContext context,
                Admin admin,
                String doing,
                BiFunction<Integer, Duration, CompletableFuture<T>> change)
                throws InterruptedException {
            String what = doing + " voter " + id;
            Duration timeout = checkedTimeout(spec, timeoutSeconds);
            Deadline deadline = new Deadline(timeout);
            awaitController(context, admin, timeout.compareTo(CONTROLLER_WAIT) < 0 ? timeout : CONTROLLER_WAIT);
            AtomicReference<String> lastReason = new AtomicReference<>("");
            return deadline.retrying(
                    () -> await(context, what, change.apply(id, deadline.remaining()), deadline), refused -> {
                        boolean isRetriable = refused.code() == ErrorCode.VOTER_CHANGE_IN_PROGRESS
                                || refused.code() == ErrorCode.CONTROLLER_UNAVAILABLE;
                        if (isRetriable
                                && !deadline.isExpired()
                                && !lastReason.getAndSet(refused.reason()).equals(refused.reason())) {
                            context.err().println(what + ": waiting, as " + refused.reason());
                        }
                        return isRetriable;
                    });
        }

        /** Waits for a controller, with a shorter timeout so that a quorum without a majority fails early. */
        private static void awaitController(CliContext context, Admin admin, Duration atMost)
                throws InterruptedException {
            BooleanSupplier hasController = () -> admin.describeCluster().controllerId() >= 0;
            if (hasController.getAsBoolean()) {
                return;
            }
            try (var _ = WaitNotice.of(context.err(), "waiting for a controller to be elected")) {
                if (!new Deadline(atMost).until(hasController, PAUSE_MS)) {
                    throw new CliFailure(
                            "CONTROLLER_UNAVAILABLE",
                            "there has been no controller for " + atMost.toSeconds() + " s, and nothing was changed; a"
                                    + " majority of the voters must run");
                }
            }
        }

        /** Waits for the change, and prints the elapsed time every few seconds. */
        private static <T> T await(CliContext context, String what, CompletableFuture<T> change, Deadline deadline)
                throws InterruptedException {
            while (true) {
                try {
                    return change.get(NOTE_MS, TimeUnit.MILLISECONDS);
                } catch (TimeoutException stillRunning) {
                    context.err().println(what + ": " + deadline.elapsed().toSeconds() + " s so far");
                } catch (ExecutionException failed) {
                    throw FutureErrors.unchecked(failed);
                }
            }
        }

        /** Tells the new state of the broker, and what the operator has to do next. */
        final CliCommandResult changed(QuorumDescription.Change change, String state) {
            int count = change.voters().size();
            return CliCommandResult.of(change, out -> {
                out.println("broker " + id + " is " + state);
                out.println(
                        count % 2 == 0
                                ? "there are " + count + " voters now, which is no safer than " + (count - 1)
                                        + "; add or remove another one"
                                : "set on all brokers, for their next start: metadata.voters="
                                        + String.join(",", change.voters()));
            });
        }
    }

    /** {@code metadata transfer-leader}. */
    @Command(
            name = "transfer-leader",
            description = "Make another voter the controller, without an election pause.",
            footer = {"", "Example:", "  lograft metadata transfer-leader 2"})
    static final class TransferLeader extends ConnectedCommand {
        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "ID",
                description = "The voter to lead. Default: any other that has caught up.")
        private Integer id;

        @Option(
                names = "--timeout",
                paramLabel = "SECONDS",
                defaultValue = "30",
                description = "How many seconds it may take, from 1 to 300. The metadata cannot be changed meanwhile."
                        + " Default: 30.")
        private int timeoutSeconds;

        @Spec
        private CommandSpec spec;

        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) {
            Duration timeout = checkedTimeout(spec, timeoutSeconds);
            try (var _ = WaitNotice.of(
                    context.err(),
                    "waiting for " + (id == null ? "another voter" : "broker " + id) + " to become the controller")) {
                QuorumDescription.Change change = id == null
                        ? cluster.admin().transferMetadataLeadership(timeout)
                        : cluster.admin().transferMetadataLeadership(id, timeout);
                return CliCommandResult.of(change, "the controller is broker " + change.leaderId());
            }
        }
    }

    /** {@code metadata add-voter}. */
    @Command(
            name = "add-voter",
            description = "Make a live broker a voter. It needs no restart.",
            footer = {"", "Example:", "  lograft metadata add-voter 4"})
    static final class AddVoter extends Change {
        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) throws InterruptedException {
            Admin admin = cluster.admin();
            return changed(carryOut(context, admin, "adding", admin::addVoterAsync), "a voter");
        }
    }

    /** {@code metadata remove-voter}. */
    @Command(
            name = "remove-voter",
            description = "Remove a voter, whether it is running or not. It remains a broker.",
            footer = {"", "Example:", "  lograft metadata remove-voter 1"})
    static final class RemoveVoter extends Change {
        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) throws InterruptedException {
            Admin admin = cluster.admin();
            return changed(carryOut(context, admin, "removing", admin::removeVoterAsync), "no longer a voter");
        }
    }

    /** {@code metadata replace-voter}. */
    @Command(
            name = "replace-voter",
            description = {
                "Replace a voter that has lost its metadata directory or is stalled. Its broker must be running.",
                "A voter that works is left alone. If the command is interrupted, run it again."
            },
            footer = {"", "Example:", "  lograft metadata replace-voter 2"})
    static final class ReplaceVoter extends Change {
        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) throws InterruptedException {
            Admin admin = cluster.admin();
            boolean isReplaced = carryOut(context, admin, "replacing", admin::replaceVoterAsync);
            record Replacement(int brokerId, boolean replaced) {}
            return CliCommandResult.of(
                    new Replacement(id, isReplaced),
                    "voter " + id + (isReplaced ? " was replaced, and votes again" : " works; nothing was changed"));
        }
    }

    private static Duration checkedTimeout(CommandSpec spec, int seconds) {
        if (seconds < 1 || seconds > 300) {
            throw new ParameterException(spec.commandLine(), "--timeout " + seconds + " is not 1 to 300 seconds");
        }
        return Duration.ofSeconds(seconds);
    }
}
