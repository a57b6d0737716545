package io.lograft.cli.kubernetes;

import io.lograft.cli.CliContext;
import io.lograft.cli.Deadline;
import io.lograft.cli.WaitNotice;
import io.lograft.client.Admin;
import io.lograft.client.LograftException;
import io.lograft.model.ErrorCode;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;

/** Adds and removes metadata quorum voters according to a {@link QuorumResizePlan}, for the Helm chart. */
record QuorumResizer(CliContext context, Admin admin) {
    private static final Duration CHANGE_MAX = Duration.ofMinutes(5);

    List<Integer> voters() throws InterruptedException {
        return Deadline.retryThroughOutage(admin::describeCluster).voters();
    }

    void execute(QuorumResizePlan plan) throws InterruptedException {
        for (int id : plan.added()) {
            try (var _ = WaitNotice.of(context.err(), "waiting for broker " + id + " to become a voter")) {
                change(id, admin::addVoter, ErrorCode.ALREADY_A_VOTER);
            }
            context.err().println("broker " + id + " is a voter");
        }
        for (int id : plan.removed()) {
            try (var _ = WaitNotice.of(context.err(), "waiting for broker " + id + " to leave the quorum")) {
                change(id, admin::removeVoter, ErrorCode.UNKNOWN_VOTER);
            }
            context.err().println("broker " + id + " is no longer a voter");
        }
    }

    /**
     * Makes one voter change, with retries. The error {@code madeAlready} counts as success, because an attempt whose
     * response was lost may have made the change.
     */
    private static void change(int id, BiConsumer<Integer, Duration> call, ErrorCode madeAlready)
            throws InterruptedException {
        Deadline deadline = new Deadline(CHANGE_MAX);
        try {
            deadline.retrying(
                    () -> {
                        call.accept(id, deadline.remaining());
                        return id;
                    },
                    refused -> refused.code() == ErrorCode.VOTER_CHANGE_IN_PROGRESS || Deadline.isOutage(refused));
        } catch (LograftException refused) {
            if (refused.code() != madeAlready) {
                throw refused;
            }
        }
    }
}
