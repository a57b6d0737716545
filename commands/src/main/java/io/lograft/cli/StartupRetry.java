package io.lograft.cli;

import io.lograft.broker.text.TerminalEscaper;
import io.lograft.client.LograftException;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import java.time.Duration;

/**
 * Repeats the first requests of a long-running command while the cluster is not there yet or is slow, and says what it
 * waits for. A mistake that waiting cannot fix is thrown at once. Not thread-safe.
 */
public final class StartupRetry {
    private static final Duration REMINDER_INTERVAL = Duration.ofSeconds(30);

    private final CliContext context;
    private final Deadline deadline;
    private final Deadline nextReminder = new Deadline(REMINDER_INTERVAL);
    private boolean hasWaited;

    /** The limit counts from now, for all requests together. */
    public StartupRetry(CliContext context, Duration limit) {
        this.context = context;
        this.deadline = new Deadline(limit);
    }

    public <T> T call(Deadline.Request<T> request) throws InterruptedException {
        return deadline.retrying(request, this::waitsAfter);
    }

    public void run(Runnable requests) throws InterruptedException {
        call(() -> {
            requests.run();
            return null;
        });
    }

    private boolean waitsAfter(LograftException failed) {
        if (!isTemporary(failed.failure()) || deadline.isExpired()) {
            return false;
        }
        if (!hasWaited || nextReminder.isExpired()) {
            hasWaited = true;
            nextReminder.reset();
            context.err().println("waiting for the cluster: " + TerminalEscaper.escapeLine(cause(failed)));
        }
        return true;
    }

    /** A cluster that answers, and lacks the topic, is there. So the name is more likely wrong than early. */
    static boolean isTemporary(Failure failure) {
        return failure.code().isRetriable()
                && failure.code() != ErrorCode.UNKNOWN_TOPIC
                && failure.code() != ErrorCode.UNKNOWN_PARTITION
                && failure.detail(Failure.TLS_MISMATCH).isEmpty();
    }

    private String cause(LograftException failed) {
        // Kafka's tools have their own credentials, and other options than the advice names.
        boolean isRefused = failed.failure().remedy() == Failure.Remedy.START_BROKER
                && context.credentialsOverride().isEmpty();
        return isRefused ? context.connection().noBrokerAdvice() : failed.getMessage();
    }
}
