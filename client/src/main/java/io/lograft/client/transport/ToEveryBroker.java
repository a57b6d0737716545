package io.lograft.client.transport;

import io.lograft.client.core.Attempts;
import io.lograft.client.core.Route;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Sends one SDK call to all responsive brokers. If one fails, it retries at all of them, because a group may have moved
 * between them meanwhile. Owned by: client loop.
 */
final class ToEveryBroker<Q, R> implements Route<Map<Integer, R>> {
    private final Calls calls;
    private final Metadata metadata;
    private final Connections connections;
    private final Calls.Question<Q, R> question;
    private Failure lastFailure;
    private int pending;

    ToEveryBroker(Calls calls, Metadata metadata, Connections connections, Calls.Question<Q, R> question) {
        this.calls = calls;
        this.metadata = metadata;
        this.connections = connections;
        this.question = question;
    }

    @Override
    public void attempt(Attempts<Map<Integer, R>> attempts) {
        if (!metadata.view().isEmpty()) {
            askAll(attempts);
            return;
        }
        // If no broker is running, this fails much sooner than the wait for metadata would.
        calls.anyBroker(question, attempts.leftMs(), first -> {
            if (first.failure() != null && first.failure().code() == ErrorCode.UNAVAILABLE) {
                attempts.giveUp(first.failure());
            } else {
                awaitBrokers(attempts);
            }
        });
    }

    private void awaitBrokers(Attempts<Map<Integer, R>> attempts) {
        metadata.await(view -> !view.isEmpty(), attempts.leftMs()).thenAccept(known -> {
            if (known.failure() != null) {
                attempts.giveUp(known.failure());
            } else {
                askAll(attempts);
            }
        });
    }

    private void askAll(Attempts<Map<Integer, R>> attempts) {
        Failure earlier = lastFailure;
        lastFailure = null;
        Map<Integer, R> answers = new TreeMap<>();
        List<Integer> brokers = metadata.view().answeringBrokers();
        // One more, so that the attempt cannot end before all are asked.
        pending = brokers.size() + 1;
        for (int broker : brokers) {
            Calls.unary(
                    connections.channelTo(broker),
                    question.method(),
                    question.request(),
                    attempts.timeoutMs(),
                    reply -> {
                        Failure failure = question.failureOf(reply);
                        if (failure == null) {
                            answers.put(broker, reply.answer());
                        } else {
                            lastFailure = failure.withPrefix("broker " + broker + ": ")
                                    .after(earlier);
                        }
                        oneEnded(attempts, answers);
                    });
        }
        oneEnded(attempts, answers);
    }

    private void oneEnded(Attempts<Map<Integer, R>> attempts, Map<Integer, R> answers) {
        if (--pending > 0) {
            return;
        }
        if (lastFailure == null) {
            attempts.succeed(answers);
        } else {
            attempts.fail(lastFailure);
        }
    }
}
