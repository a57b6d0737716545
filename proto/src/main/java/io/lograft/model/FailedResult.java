package io.lograft.model;

/**
 * The common type of the failure cases in {@code sealed} result, event and reply types. When forwarding an error, pass
 * on the whole {@link #failure}, so that its details are kept.
 */
public interface FailedResult {
    Failure failure();

    default ErrorCode code() {
        return failure().code();
    }

    default String message() {
        return failure().message();
    }
}
