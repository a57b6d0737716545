package io.lograft.broker.remote.restore;

import io.lograft.broker.remote.store.StoreException;
import io.lograft.model.ErrorCode;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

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

    /** The failure of a future, with one of the store turned into one of the restore; empty if it is unforeseen. */
    public static Optional<RestoreException> of(Throwable failure) {
        return switch (StoreException.unwrap(failure)) {
            case RestoreException known -> Optional.of(known);
            case StoreException store -> Optional.of(new RestoreException(store.getMessage(), store));
            default -> Optional.empty();
        };
    }

    /** Waits for a result, for callers that may block. */
    public static <T> T await(CompletableFuture<T> result) {
        try {
            return result.join();
        } catch (CompletionException failed) {
            throw of(failed).orElseThrow(() -> failed);
        }
    }
}
