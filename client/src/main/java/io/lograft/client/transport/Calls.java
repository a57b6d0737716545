package io.lograft.client.transport;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.lograft.client.core.ServerAddress;
import io.lograft.model.Backoff;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.proto.v1.DescribeClusterResponse;
import io.lograft.wire.GrpcErrors;
import io.lograft.wire.RemoteError;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Unary calls that any broker answers: goes from one to the next until one does, within a time. May be called from any
 * thread; answers come on the client loop.
 */
public final class Calls {
    private static final long ATTEMPT_MS_MAX = 5_000;

    private final ClientLoop loop;
    private final Connections connections;
    private final long connectTimeoutMs;
    private ServerAddress lastGood;

    Calls(ClientLoop loop, Connections connections, long connectTimeoutMs) {
        this.loop = loop;
        this.connections = connections;
        this.connectTimeoutMs = connectTimeoutMs;
    }

    /** Either an answer or a failure. */
    public record Reply<R>(R answer, Failure failure) {
        /** Nothing but a failure. */
        public static <R> Reply<R> failed(Failure failure) {
            return new Reply<>(null, failure);
        }
    }

    /**
     * A call that any broker answers.
     *
     * @param refusal finds the failure in an answer, null for a good one; a passing one is tried again
     * @param whereDone the refusal of a change that was made before. After an attempt whose outcome is not known it
     *     says that this one has done it, and counts as a good answer; null for none
     */
    public record Question<Q, R>(
            MethodDescriptor<Q, R> method, Q request, Function<R, Failure> refusal, ErrorCode whereDone) {
        /** A question, or a change that may be made twice. */
        public Question(MethodDescriptor<Q, R> method, Q request, Function<R, Failure> refusal) {
            this(method, request, refusal, null);
        }
    }

    /** Asks any broker; tells {@code done} the answer, or the last failure once {@code timeoutMs} is over. */
    public <Q, R> void anyBroker(Question<Q, R> question, long timeoutMs, Consumer<Reply<R>> done) {
        anyBroker(question, timeoutMs, new AttemptPolicy(ATTEMPT_MS_MAX, Calls::mayPass), done);
    }

    /** The same as a future, which the client's end completes too. */
    public <Q, R> CompletableFuture<Reply<R>> anyBroker(Question<Q, R> question, long timeoutMs) {
        CompletableFuture<Reply<R>> done = new CompletableFuture<>();
        anyBroker(question, timeoutMs, done::complete);
        return loop.orClosed(done);
    }

    /**
     * The same for a change that may take long: an attempt that is under way is not given up for another broker's, and
     * is made again only where nothing came of it or the connection broke. The broker asked has tried for long enough
     * itself.
     */
    public <Q, R> CompletableFuture<Reply<R>> anyBrokerLongRunning(Question<Q, R> question, long timeoutMs) {
        CompletableFuture<Reply<R>> done = new CompletableFuture<>();
        anyBroker(question, timeoutMs, new AttemptPolicy(timeoutMs, Calls::isNothingDone), done::complete);
        return loop.orClosed(done);
    }

    /** Hands the reply to a step that is to complete {@code result}; whatever the step throws fails the result. */
    public static <R> void onReply(
            CompletableFuture<Reply<R>> reply, CompletableFuture<?> result, Consumer<Reply<R>> step) {
        reply.thenAccept(step).exceptionally(unforeseen -> {
            result.completeExceptionally(unforeseen);
            return null;
        });
    }

    /** How long one attempt may take, and which of its failures another attempt may get over. */
    private record AttemptPolicy(long attemptMsMax, Predicate<ErrorCode> mayPass) {}

    /** A topic, partition or broker that one broker does not know is unknown to the others too. */
    private static boolean mayPass(ErrorCode code) {
        return switch (code) {
            case UNKNOWN_TOPIC, UNKNOWN_PARTITION, UNKNOWN_BROKER -> false;
            default -> code.isRetriable();
        };
    }

    /** A starting broker describes an empty cluster, so that an operator can see that it has found no controller. */
    private static boolean isWithoutMetadata(Object answer) {
        return answer instanceof DescribeClusterResponse cluster && cluster.getBrokersCount() == 0;
    }

    private static boolean isNothingDone(ErrorCode code) {
        return switch (code) {
            case UNAVAILABLE, BUSY, NOT_CONTROLLER, CONTROLLER_UNAVAILABLE -> true;
            default -> false;
        };
    }

    private <Q, R> void anyBroker(
            Question<Q, R> question, long timeoutMs, AttemptPolicy policy, Consumer<Reply<R>> done) {
        long deadlineMs = ClientLoop.nowMs() + timeoutMs;
        loop.execute(() -> new Attempts<>(question, deadlineMs, policy, done).next());
    }

    /** One call on a channel. On the client loop. */
    public static <Q, R> void unary(
            Channel channel, MethodDescriptor<Q, R> method, Q request, long timeoutMs, Consumer<Reply<R>> done) {
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(timeoutMs, TimeUnit.MILLISECONDS);
        ClientCalls.asyncUnaryCall(channel.newCall(method, options), request, new StreamObserver<R>() {
            private R answer;

            @Override
            public void onNext(R value) {
                answer = value;
            }

            @Override
            public void onError(Throwable t) {
                done.accept(Reply.failed(failure(t)));
            }

            @Override
            public void onCompleted() {
                done.accept(new Reply<>(answer, null));
            }
        });
    }

    public static Failure failure(Throwable thrown) {
        RemoteError error = GrpcErrors.of(thrown);
        Throwable cause = thrown.getCause();
        String why = cause == null || cause.getMessage() == null ? "" : " (" + ChannelSecurity.reason(cause) + ")";
        return new Failure(error.code(), error.message() + why);
    }

    /** The attempts of one call. Owned by: client loop. */
    private final class Attempts<Q, R> {
        private final Question<Q, R> question;
        private final long startMs = ClientLoop.nowMs();
        private final long deadlineMs;
        private final AttemptPolicy policy;
        private final Consumer<Reply<R>> done;
        private int count;
        private boolean mayBeDone;
        private Failure lastCause;

        /** The answer of a starting broker, which counts only if no other broker has one. */
        private R provisional;

        private Attempts(Question<Q, R> question, long deadlineMs, AttemptPolicy policy, Consumer<Reply<R>> done) {
            this.question = question;
            this.deadlineMs = deadlineMs;
            this.policy = policy;
            this.done = done;
        }

        private void next() {
            List<ServerAddress> candidates = connections.candidates();
            int first = Math.max(0, candidates.indexOf(lastGood));
            ServerAddress address = candidates.get((first + count) % candidates.size());
            count++;
            long timeoutMs = Math.max(1, Math.min(policy.attemptMsMax(), deadlineMs - ClientLoop.nowMs()));
            unary(connections.channelAt(address), question.method(), question.request(), timeoutMs, reply -> {
                Failure failure = reply.failure() != null
                        ? reply.failure()
                        : question.refusal().apply(reply.answer());
                boolean isProvisional = failure == null && isWithoutMetadata(reply.answer());
                provisional = isProvisional ? reply.answer() : provisional;
                if (provisional != null && (isProvisional || failure != null)) {
                    askNextOrSettle(candidates.size());
                } else if (failure != null && !(mayBeDone && failure.code() == question.whereDone())) {
                    onFailure(address, failure, candidates.size());
                } else {
                    lastGood = address;
                    done.accept(new Reply<>(reply.answer(), null));
                }
            });
        }

        private void askNextOrSettle(int candidateCount) {
            if (count < candidateCount && ClientLoop.nowMs() < deadlineMs) {
                next();
            } else {
                done.accept(new Reply<>(provisional, null));
            }
        }

        private void onFailure(ServerAddress address, Failure failure, int candidateCount) {
            mayBeDone |= failure.code() == ErrorCode.REQUEST_TIMED_OUT || failure.code() == ErrorCode.OUTCOME_UNKNOWN;
            long delayMs = count % candidateCount != 0 ? 0 : Backoff.REQUESTS.delayMs(count / candidateCount + 2);
            lastCause = failure.after(lastCause);
            if (!policy.mayPass().test(failure.code())) {
                done.accept(Reply.failed(failure));
            } else if (ClientLoop.nowMs() + delayMs >= Math.min(deadlineMs, connectDeadlineMs(failure))) {
                String last = "no broker could answer; the last one asked, " + address + ": " + failure.message();
                // The code stays that of a time-out, as a change that timed out may have been made.
                String before = lastCause.code() == failure.code() ? "" : "; before that: " + lastCause;
                done.accept(Reply.failed(new Failure(failure.code(), last + before)));
            } else {
                loop.schedule(this::next, delayMs);
            }
        }

        /** If no broker has ever answered there is probably no cluster, which is to be told soon. */
        private long connectDeadlineMs(Failure failure) {
            boolean isUnreachable = lastGood == null && failure.code() == ErrorCode.UNAVAILABLE;
            return isUnreachable ? startMs + connectTimeoutMs : deadlineMs;
        }
    }
}
