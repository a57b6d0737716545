package io.lograft.client.transport;

import io.lograft.client.core.Attempts;
import io.lograft.client.core.Route;
import io.lograft.client.core.ServerAddress;
import io.lograft.model.Backoff;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.proto.v1.DescribeClusterResponse;
import java.util.List;

/** Routes SDK calls to any broker that responds, starting with the last one that did. Owned by: client loop. */
final class ToAnyBroker {
    private final Connections connections;
    private final long connectTimeoutMs;
    private ServerAddress lastGood;

    ToAnyBroker(Connections connections, long connectTimeoutMs) {
        this.connections = connections;
        this.connectTimeoutMs = connectTimeoutMs;
    }

    /** Returns the router for one call. Thread-safe. */
    <Q, R> Route<R> route(Calls.Question<Q, R> question) {
        return new Tour<>(question);
    }

    /** A starting broker describes an empty cluster, so that an operator can see that it has found no controller. */
    private static boolean isWithoutMetadata(Object answer) {
        return answer instanceof DescribeClusterResponse cluster && cluster.getBrokersCount() == 0;
    }

    /** Rotates one call through the brokers, and backs off only after all have been tried. */
    private final class Tour<Q, R> implements Route<R> {
        private final Calls.Question<Q, R> question;
        private final long startMs = ClientLoop.nowMs();

        private Failure lastCause;

        /** The response of a starting broker, which is used only if no other broker has one. */
        private R provisional;

        private Tour(Calls.Question<Q, R> question) {
            this.question = question;
        }

        @Override
        public void attempt(Attempts<R> attempts) {
            List<ServerAddress> candidates = connections.candidates();
            int first = Math.max(0, candidates.indexOf(lastGood));
            ServerAddress address = candidates.get((first + attempts.count() - 1) % candidates.size());
            Calls.unary(
                    connections.channelAt(address),
                    question.method(),
                    question.request(),
                    attempts.timeoutMs(),
                    reply -> {
                        Failure failure = question.failureOf(reply, attempts);
                        boolean isProvisional = failure == null && isWithoutMetadata(reply.answer());
                        provisional = isProvisional ? reply.answer() : provisional;
                        if (provisional != null && (isProvisional || failure != null)) {
                            askNextOrSettle(attempts, candidates.size());
                        } else if (failure != null) {
                            onFailure(attempts, address, failure, candidates.size());
                        } else {
                            lastGood = address;
                            attempts.succeed(reply.answer());
                        }
                    });
        }

        private void askNextOrSettle(Attempts<R> attempts, int candidateCount) {
            if (attempts.count() < candidateCount && attempts.leftMs() > 1) {
                attempts.next();
            } else {
                attempts.succeed(provisional);
            }
        }

        private void onFailure(Attempts<R> attempts, ServerAddress address, Failure failure, int candidateCount) {

            lastCause = failure.after(lastCause);
            int count = attempts.count();
            long pauseMs = count % candidateCount != 0 ? 0 : Backoff.REQUESTS.delayMs(count / candidateCount + 2);
            boolean isUnreachable = lastGood == null && failure.code() == ErrorCode.UNAVAILABLE;
            if (!attempts.rule().repeatsAfter(failure)) {
                attempts.giveUp(count > 1 ? failure.withSuffix(doubt(attempts, failure)) : failure);
            } else if (isUnreachable && ClientLoop.nowMs() + pauseMs >= startMs + connectTimeoutMs) {
                // If no broker has ever responded, there is probably no cluster, so fail fast.
                attempts.giveUp(ofAll(attempts, address, failure));
            } else {
                attempts.fail(ofAll(attempts, address, failure), pauseMs);
            }
        }

        /**
         * Summarizes all attempts. It keeps the last error code, because a change that timed out may have been applied.
         */
        private Failure ofAll(Attempts<R> attempts, ServerAddress address, Failure failure) {
            String last = "no broker could answer; the last one asked, " + address + ": ";
            String before = lastCause.code() == failure.code() ? "" : "; before that: " + lastCause;
            return failure.withPrefix(last)
                    .withSuffix(before + doubt(attempts, failure))
                    .withDetail(Failure.ADDRESS, address);
        }

        private String doubt(Attempts<R> attempts, Failure last) {
            return attempts.mayBeDone() || last.code() == ErrorCode.REQUEST_TIMED_OUT
                    ? "; if this was a change, it may have been made"
                    : "";
        }
    }
}
