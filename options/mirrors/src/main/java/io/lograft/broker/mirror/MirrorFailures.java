package io.lograft.broker.mirror;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.model.ErrorCode;
import io.lograft.model.FutureErrors;

/** Creates the exceptions for a mirror's failed source or refused request. Their messages contain no secrets. */
public final class MirrorFailures {
    private MirrorFailures() {}

    public static RequestFailedException ofSource(String message) {
        return new RequestFailedException(ErrorCode.MIRROR_SOURCE_FAILED, message);
    }

    public static RequestFailedException of(MetadataCommandReply refusal) {
        return new RequestFailedException(refusal.error(), refusal.message());
    }

    /** Returns why a future failed. An unexpected exception counts as an unusable response of the source. */
    public static RequestFailedException of(Throwable thrown) {
        Throwable cause = FutureErrors.unwrap(thrown);
        return cause instanceof RequestFailedException known
                ? known
                : ofSource("the source's answer is not usable: " + cause);
    }

    /** Throws a refusal as a {@link RequestFailedException}. */
    public static void check(MetadataCommandReply reply) {
        if (!reply.isOk()) {
            throw of(reply);
        }
    }
}
