package io.lograft.broker.remote.restore;

import io.lograft.broker.remote.store.StoreException;
import io.lograft.model.ErrorCode;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/** A restore is refused, or cannot go on. The message is one line for the operator. */
public final class RestoreException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final ErrorCode code;

    public RestoreException(ErrorCode code, String message) {
        super(message);
        this.code = code;
    }

    RestoreException(String message) {
        this(ErrorCode.RESTORE_FAILED, message);
    }

    RestoreException(String message, Throwable cause) {
        super(message, cause);
        this.code = ErrorCode.RESTORE_FAILED;
    }

    public ErrorCode code() {
        return code;
    }

    /** True if the store works, and an object in it is missing or damaged. */
    boolean isLoss() {
        return getCause() instanceof StoreException failure && failure.kind() != StoreException.Kind.UNAVAILABLE;
    }

    /** Waits for an answer, and throws a failure of the store as one of the restore. */
    static <T> T await(Future<T> answer) {
        try {
            return answer.get();
        } catch (ExecutionException failed) {
            throw switch (failed.getCause()) {
                case RestoreException known -> known;
                case StoreException store -> new RestoreException(store.getMessage(), store);
                default -> new IllegalStateException("a step of a restore has failed unexpectedly", failed);
            };
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new RestoreException("the restore was interrupted", stopped);
        }
    }
}
