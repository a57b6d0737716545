package io.lograft.model;

/** The failed case of a sealed result, event or reply. Pass on the whole {@link #failure}, so that its data are kept. */
public interface FailedResult {
    Failure failure();

    default ErrorCode code() {
        return failure().code();
    }

    default String message() {
        return failure().message();
    }
}
