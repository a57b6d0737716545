package io.lograft.client;

import io.grpc.MethodDescriptor;
import io.lograft.client.core.RetryRule;
import io.lograft.client.transport.Calls;
import io.lograft.client.transport.Session;
import io.lograft.model.ErrorCode;
import io.lograft.model.FutureErrors;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/**
 * Sends an administrator's request to any broker, and turns a refusal into a {@link LograftException}. For all threads.
 */
final class AdminCalls {

    private final Session session;
    private final long timeoutMs;

    AdminCalls(Session session, long timeoutMs) {
        this.session = session;
        this.timeoutMs = timeoutMs;
    }

    /** Waits for the answer of any broker. */
    <Q, R> R ask(MethodDescriptor<Q, R> method, Q request) {
        return join(call(always(method, request), Function.identity()));
    }

    /** Waits for a removal. After a lost answer, the refusal {@code absent} says that it is done. */
    <Q, R> void remove(MethodDescriptor<Q, R> method, Q request, ErrorCode absent) {
        join(call(once(method, request, absent), answer -> null));
    }

    /** A change whose repetition is refused with {@code whereDone}. Its answer is null if an earlier attempt has made it. */
    static <Q, R> Calls.Question<Q, R> once(MethodDescriptor<Q, R> method, Q request, ErrorCode whereDone) {
        return new Calls.Question<>(method, request, answer -> null, whereDone);
    }

    /** For an answer that has another meaning if an earlier attempt may have made the change. */
    <Q, R, T> CompletableFuture<T> change(
            MethodDescriptor<Q, R> method, Q request, Function<Calls.Reply<R>, T> decode) {
        return decoded(
                session.calls()
                        .anyBroker(always(method, request), timeoutMs)
                        .thenApply(reply -> reply.map(answer -> reply)),
                decode);
    }

    /** A question whose answer is never a refusal. */
    static <Q, R> Calls.Question<Q, R> always(MethodDescriptor<Q, R> method, Q request) {
        return new Calls.Question<>(method, request, answer -> null);
    }

    <Q, R, T> CompletableFuture<T> call(Calls.Question<Q, R> question, Function<R, T> decode) {
        return decoded(session.calls().anyBroker(question, timeoutMs), decode);
    }

    /** For a request that the broker may work on for {@code timeout}. */
    <Q, R, T> CompletableFuture<T> callLongRunning(
            Calls.Question<Q, R> question, Duration timeout, Function<R, T> decode) {
        // The broker gives up first, so that its answer tells the outcome.
        return decoded(
                session.calls().anyBroker(question, RetryRule.LONG_CHANGE, timeout.toMillis() + timeoutMs), decode);
    }

    private static <R, T> CompletableFuture<T> decoded(CompletableFuture<Calls.Reply<R>> reply, Function<R, T> decode) {
        CompletableFuture<T> done = new CompletableFuture<>();
        Calls.onReply(reply, done, known -> AdminReplies.finish(done, known, decode));
        return done;
    }

    static <T> T join(CompletableFuture<T> future) {
        try {
            return future.join();
        } catch (CompletionException e) {
            if (FutureErrors.unwrap(e) instanceof LograftException failure) {
                throw new LograftException(failure.failure(), failure);
            }
            throw e;
        }
    }
}
