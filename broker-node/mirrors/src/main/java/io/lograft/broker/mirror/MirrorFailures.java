package io.lograft.broker.mirror;

import io.lograft.broker.access.RefusedException;
import io.lograft.metadata.command.CommandReply;
import io.lograft.model.ErrorCode;
import io.lograft.model.FutureErrors;

/** Creates the exceptions for a mirror's failed source or refused request. Their messages contain no secrets. */
public final class MirrorFailures {
    private MirrorFailures() {}

    public static RefusedException ofSource(String message) {
        return new RefusedException(ErrorCode.MIRROR_SOURCE_FAILED, message);
    }

    public static RefusedException of(CommandReply refusal) {
        return new RefusedException(refusal.error(), refusal.message());
    }

    /** Returns why a future failed. An unexpected exception counts as an unusable response of the source. */
    public static RefusedException of(Throwable thrown) {
        Throwable cause = FutureErrors.unwrap(thrown);
        return cause instanceof RefusedException known
                ? known
                : ofSource("the source's answer is not usable: " + cause);
    }

    /** Throws a refusal as a {@link RefusedException}. */
    public static void check(CommandReply reply) {
        if (!reply.isOk()) {
            throw of(reply);
        }
    }
}
