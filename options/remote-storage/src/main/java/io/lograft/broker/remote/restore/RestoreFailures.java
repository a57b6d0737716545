package io.lograft.broker.remote.restore;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.FutureErrors;
import java.util.Optional;

/** Creates the exceptions of a restore from remote storage. Each message is one line for the operator. */
public final class RestoreFailures {
    private RestoreFailures() {}

    static RequestFailedException failed(String message) {
        return new RequestFailedException(ErrorCode.RESTORE_FAILED, message);
    }

    static RequestFailedException failed(String message, Throwable cause) {
        return new RequestFailedException(new Failure(ErrorCode.RESTORE_FAILED, message), cause);
    }

    /** Returns why a future failed, or empty if that is unexpected. A failure of the store is {@code RESTORE_FAILED}. */
    public static Optional<RequestFailedException> of(Throwable thrown) {
        return switch (FutureErrors.unwrap(thrown)) {
            case RequestFailedException known -> Optional.of(known);
            case ObjectStoreException store -> Optional.of(failed(store.getMessage(), store));
            default -> Optional.empty();
        };
    }
}
