package io.lograft.table;

import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.cli.CliFailure;
import io.lograft.cli.Deadline;
import io.lograft.client.LograftException;
import io.lograft.table.column.UnusableTableException;
import io.lograft.table.column.UnusableTableOptionException;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.iceberg.exceptions.NotAuthorizedException;

/**
 * Decides what a failure means while a worker has not yet completed a round for any table. It waits for a bucket or a
 * catalog that is not there, but wrong credentials or a missing ACL end it. Once the worker has started they do not,
 * because then they are most likely being renewed. Thread-safe.
 */
final class TableWorkerStartPolicy {
    private static final int CAUSES_MAX = 10;

    private final Supplier<Deadline> newDeadline;
    private final boolean isJob;

    /** Null before the first failure. A worker may stand by for long before it gets a table. */
    private Deadline deadline;

    private boolean hasStarted;
    private Optional<CliFailure> fatal = Optional.empty();

    /** The deadline ends a service. A job gives up each table by itself afterwards, and finishes the others. */
    TableWorkerStartPolicy(Supplier<Deadline> newDeadline, boolean isJob) {
        this.newDeadline = newDeadline;
        this.isJob = isJob;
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
        boolean isOverdue = deadline.isExpired();
        if (fatal.isEmpty() && (isRefused || isDenied(failure) || (isOverdue && !isJob))) {
            fatal = Optional.of(new CliFailure(
                    isRefused ? "UNAUTHENTICATED" : "TABLE_STOPPED", topic + ": " + TableFailureFormatter.of(failure)));
        }
        return !isOverdue;
    }

    /** Returns true if a job must give up the table at once, because only the operator can cure this failure. */
    boolean endsTable(Throwable failure) {
        return isJob
                && (failure instanceof UnusableTableOptionException
                        || failure instanceof UnusableTableException
                        || failure instanceof IcebergRowBuilder.UnusableSetup);
    }

    /** Returns why the worker must end, if it must. */
    synchronized Optional<CliFailure> fatalFailure() {
        return hasStarted ? Optional.empty() : fatal;
    }

    private static boolean isRefusedSignIn(Throwable failure) {
        return causesOf(failure)
                .anyMatch(cause -> cause instanceof NotAuthorizedException
                        || (cause instanceof ObjectStoreException ofStore && ofStore.hasWrongCredentials()));
    }

    private static boolean isDenied(Throwable failure) {
        return causesOf(failure)
                .anyMatch(cause -> cause instanceof LograftException ofCluster
                        && ofCluster.code().isDenial());
    }

    private static Stream<Throwable> causesOf(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(CAUSES_MAX);
    }
}
