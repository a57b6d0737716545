package io.lograft.broker.mirror;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.model.ErrorCode;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Repeats the steps of one {@link MirrorChangeOver} while they are blocked or fail for a while, until the request's
 * deadline. After each wait, it checks that the attempt can still succeed.
 *
 * @param checkStillPossible throws {@link RequestFailedException} if the attempt must be given up
 */
record ChangeOverRetries(ChangeOverActions actions, ChangeOverRequest request, Runnable checkStillPossible) {
    static final long POLL_MS = 200;

    /** Repeats a call after failures that may pass, which includes those of the source. */
    <T> T call(Supplier<T> call) {
        return call(call, ChangeOverRetries::mayPass);
    }

    static boolean mayPass(ErrorCode code) {
        return code.isRetriable() || code == ErrorCode.MIRROR_SOURCE_FAILED;
    }

    <T> T call(Supplier<T> call, Predicate<ErrorCode> isTransient) {
        while (true) {
            T result;
            try {
                result = call.get();
            } catch (RequestFailedException failure) {
                checkStillPossible.run();
                if (!isTransient.test(failure.code())) {
                    throw failure;
                }
                pauseUnlessLate(failure.getMessage());
                continue;
            }
            checkStillPossible.run();
            return result;
        }
    }

    void run(Runnable call, Predicate<ErrorCode> isTransient) {
        call(
                () -> {
                    call.run();
                    return null;
                },
                isTransient);
    }

    /** Waits as long as there is a reason that blocks the next step. */
    void waitWhile(Supplier<Optional<String>> blockedReason) {
        for (Optional<String> why = blockedReason.get(); why.isPresent(); why = blockedReason.get()) {
            pauseUnlessLate(why.get());
        }
    }

    /** Gives the attempt up at once if there is a reason. */
    void requireNone(Optional<String> blockedReason) {
        if (blockedReason.isPresent()) {
            throw request.refusal(blockedReason.get());
        }
    }

    void pauseUnlessLate(String blockedReason) {
        if (actions.nowMs() >= request.deadlineMs()) {
            throw request.refusal(blockedReason);
        }
        actions.showWait(blockedReason);
        pause();
    }

    void pause() {
        actions.sleep(POLL_MS);
        checkStillPossible.run();
    }
}
