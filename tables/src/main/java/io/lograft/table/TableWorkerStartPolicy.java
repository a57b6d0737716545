package io.lograft.table;

import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.cli.CliFailure;
import io.lograft.cli.Deadline;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.iceberg.exceptions.NotAuthorizedException;

/**
 * Decides what a failure means while a worker has not yet completed a round for any table. It waits for a bucket or a
 * catalog that is not there, but wrong credentials end it. Once the worker has started they do not, because then they
 * are most likely being renewed. Thread-safe.
 */
final class TableWorkerStartPolicy {
    private static final int CAUSES_MAX = 10;

    private final Supplier<Deadline> newDeadline;

    /** Null before the first failure. A worker may stand by for long before it gets a table. */
    private Deadline deadline;

    private boolean hasStarted;
    private Optional<CliFailure> fatal = Optional.empty();

    TableWorkerStartPolicy(Supplier<Deadline> newDeadline) {
        this.newDeadline = newDeadline;
    }

    synchronized void roundSucceeded() {
        hasStarted = true;
    }

    /** Returns true if the worker is still starting. The failure then does not count against a job's retries. */
    synchronized boolean roundFailed(String topic, Throwable failure) {
        if (hasStarted) {
            return false;
        }
        deadline = Objects.requireNonNullElseGet(deadline, newDeadline);
        boolean isRefused = isRefusedSignIn(failure);
        if (fatal.isEmpty() && (isRefused || deadline.isExpired())) {
            fatal = Optional.of(new CliFailure(
                    isRefused ? "UNAUTHENTICATED" : "TABLE_STOPPED", topic + ": " + TableFailureFormatter.of(failure)));
        }
        return true;
    }

    /** Returns why the worker must end, if it must. */
    synchronized Optional<CliFailure> fatalFailure() {
        return hasStarted ? Optional.empty() : fatal;
    }

    private static boolean isRefusedSignIn(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .anyMatch(cause -> cause instanceof NotAuthorizedException
                        || (cause instanceof ObjectStoreException ofStore && ofStore.hasWrongCredentials()));
    }
}
