package io.lograft.client;

import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;

/**
 * Thrown when an SDK call fails, and an immediate retry would not have helped. {@link #code()} is the protocol's error
 * code. The message repeats it, and adds the relevant values.
 *
 * <pre>{@code
 * try {
 *     admin.createTopic(NewTopic.of("orders"));
 * } catch (LograftException e) {
 *     if (e.code() != ErrorCode.TOPIC_ALREADY_EXISTS) {
 *         throw e;
 *     }
 * }
 * }</pre>
 *
 * <p>Immutable; may be passed between threads.
 */
public sealed class LograftException extends RuntimeException permits TransactionException {
    private static final long serialVersionUID = 1L;

    private final ErrorCode code;
    private final String reason;

    /** Null after deserialization. */
    private final transient Failure failure;

    public LograftException(ErrorCode code, String message) {
        this(new Failure(code, message));
    }

    public LograftException(ErrorCode code, String message, Throwable cause) {
        this(new Failure(code, message), cause);
    }

    public LograftException(Failure failure) {
        super(failure.toString());
        this.code = failure.code();
        this.reason = failure.message();
        this.failure = failure;
    }

    public LograftException(Failure failure, Throwable cause) {
        super(failure.toString(), cause);
        this.code = failure.code();
        this.reason = failure.message();
        this.failure = failure;
    }

    /**
     * Returns the failure with its remedy, limit and details. Decide by these, and never by the message. Java
     * serialization keeps only the code and the message.
     */
    public Failure failure() {
        return failure == null ? new Failure(code, reason) : failure;
    }

    /** Returns the error code. */
    public ErrorCode code() {
        return code;
    }

    /** The message without the code. */
    public String reason() {
        return reason;
    }
}
