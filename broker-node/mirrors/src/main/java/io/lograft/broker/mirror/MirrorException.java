package io.lograft.broker.mirror;

import io.lograft.metadata.command.CommandReply;
import io.lograft.model.ErrorCode;
import java.util.concurrent.CompletionException;

/** A source has failed, or a request about a mirror is refused. The message is for the operator, and has no secret. */
public final class MirrorException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ErrorCode code;

    public MirrorException(ErrorCode code, String message) {
        super(message, null, false, false);
        this.code = code;
    }

    public static MirrorException ofSource(String message) {
        return new MirrorException(ErrorCode.MIRROR_SOURCE_FAILED, message);
    }

    public static MirrorException of(CommandReply refusal) {
        return new MirrorException(refusal.error(), refusal.message());
    }

    /** The cause of a future that has failed. Anything else is an answer of the source that could not be understood. */
    public static MirrorException of(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof MirrorException known ? known : ofSource("the source's answer is not usable: " + cause);
    }

    /** The same failure with one more sentence. */
    MirrorException and(String sentence) {
        return new MirrorException(code, getMessage() + ". " + sentence);
    }

    public ErrorCode code() {
        return code;
    }
}
