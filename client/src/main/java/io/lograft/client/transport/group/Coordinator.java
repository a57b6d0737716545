package io.lograft.client.transport.group;

import io.grpc.MethodDescriptor;
import io.lograft.client.core.Attempts;
import io.lograft.client.core.RetryRule;
import io.lograft.client.core.Route;
import io.lograft.client.transport.Calls;
import io.lograft.client.transport.Session;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.proto.v1.BrokerEndpoint;
import io.lograft.proto.v1.FindCoordinatorRequest;
import io.lograft.proto.v1.FindCoordinatorResponse;
import io.lograft.proto.v1.FindTransactionCoordinatorRequest;
import io.lograft.proto.v1.FindTransactionCoordinatorResponse;
import io.lograft.proto.v1.GroupServiceGrpc;
import io.lograft.proto.v1.TransactionServiceGrpc;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;

/**
 * Sends SDK requests to the coordinator of a group or a transactional id. It looks the coordinator up at first, and
 * after each error that suggests it has moved. Owned by: client loop, but the public methods are thread-safe.
 */
public final class Coordinator {
    private static final long FIND_MS_MAX = 5_000;
    private static final int UNKNOWN = -1;

    private final Session session;
    private final ObjLongConsumer<Consumer<Calls.Reply<Integer>>> lookUp;
    private final List<Consumer<Failure>> waiting = new ArrayList<>();
    private int brokerId = UNKNOWN;

    private <Q, R> Coordinator(
            Session session, String key, MethodDescriptor<Q, R> method, Q request, Function<R, BrokerEndpoint> found) {
        this.session = session;
        Calls.Question<Q, R> question = new Calls.Question<>(
                method,
                request,
                answer -> found.apply(answer).getHost().isEmpty()
                        ? new Failure(ErrorCode.COORDINATOR_NOT_AVAILABLE, "no broker coordinates " + key)
                        : null);
        this.lookUp = (done, timeoutMs) -> session.calls()
                .anyBroker(
                        question,
                        timeoutMs,
                        reply -> done.accept(reply.map(found.andThen(BrokerEndpoint::getBrokerId))));
    }

    public static Coordinator ofGroup(Session session, String groupId) {
        return new Coordinator(
                session,
                "group " + groupId,
                GroupServiceGrpc.getFindCoordinatorMethod(),
                FindCoordinatorRequest.newBuilder().setGroupId(groupId).build(),
                FindCoordinatorResponse::getCoordinator);
    }

    public static Coordinator ofTransactionalId(Session session, String id) {
        return new Coordinator(
                session,
                "transactional id " + id,
                TransactionServiceGrpc.getFindTransactionCoordinatorMethod(),
                FindTransactionCoordinatorRequest.newBuilder()
                        .setTransactionalId(id)
                        .build(),
                FindTransactionCoordinatorResponse::getCoordinator);
    }

    /**
     * Sends a producer's or a worker's request. It retries through an outage, and reports the last attempt's failure.
     */
    public <Q, R> CompletableFuture<Calls.Reply<R>> ask(MethodDescriptor<Q, R> method, Q request, long timeoutMs) {
        Route<R> route = attempts -> call(method, request, attempts.timeoutMs(), reply -> {
            if (reply.failure() == null) {
                attempts.succeed(reply.answer());
            } else {
                if (reply.mayBeDone()) {
                    attempts.doubt();
                }
                attempts.fail(reply.failure());
            }
        });
        session.metadata().start();
        return session.calls().drive(route, RetryRule.HELD_BY_COORDINATOR, timeoutMs);
    }

    /** Sends an admin request, which fails fast if there is no cluster. */
    public <Q, R> CompletableFuture<Calls.Reply<R>> askAsOperator(Calls.Question<Q, R> question, long timeoutMs) {
        session.metadata().start();
        return session.calls().drive(new OperatorsRoute<>(question), RetryRule.GROUP_OPERATOR, timeoutMs);
    }

    /** Makes one attempt once the coordinator is known. {@code done} is always called asynchronously. */
    <Q, R> void call(MethodDescriptor<Q, R> method, Q request, long timeoutMs, Consumer<Calls.Reply<R>> done) {
        if (brokerId != UNKNOWN) {
            send(method, request, timeoutMs, done);
            return;
        }
        waiting.add(failure -> {
            if (failure == null) {
                send(method, request, timeoutMs, done);
            } else {
                session.loop().execute(() -> done.accept(Calls.Reply.failed(failure)));
            }
        });
        if (waiting.size() == 1) {
            lookUp.accept(reply -> session.loop().execute(() -> found(reply)), FIND_MS_MAX);
        }
    }

    private <Q, R> void send(MethodDescriptor<Q, R> method, Q request, long timeoutMs, Consumer<Calls.Reply<R>> done) {
        int askedId = brokerId;
        Calls.unary(
                session.connections().channelTo(askedId),
                method,
                request,
                timeoutMs,
                reply -> session.loop().execute(() -> {
                    if (reply.failure() != null && mayHaveMoved(reply.failure().code()) && askedId == brokerId) {
                        brokerId = UNKNOWN;
                    }
                    done.accept(reply);
                }));
    }

    private static boolean mayHaveMoved(ErrorCode code) {
        return switch (code) {
            case NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE, UNAVAILABLE, REQUEST_TIMED_OUT, UNKNOWN_BROKER -> true;
            default -> false;
        };
    }

    private void found(Calls.Reply<Integer> reply) {
        if (reply.failure() == null) {
            brokerId = reply.answer();
        }
        List<Consumer<Failure>> asking = List.copyOf(waiting);
        waiting.clear();
        asking.forEach(one -> one.accept(reply.failure()));
    }

    /** Looks up the coordinator before each attempt, because an error inside a response may mean that it has moved. */
    private final class OperatorsRoute<Q, R> implements Route<R> {
        private final Calls.Question<Q, R> question;
        private Failure earlier;

        private OperatorsRoute(Calls.Question<Q, R> question) {
            this.question = question;
        }

        @Override
        public void attempt(Attempts<R> attempts) {
            lookUp.accept(
                    found -> {
                        if (found.failure() == null) {
                            askAt(found.answer(), attempts);
                        } else {
                            attempts.giveUp(found.failure().after(earlier));
                        }
                    },
                    attempts.leftMs());
        }

        private void askAt(int broker, Attempts<R> attempts) {
            Calls.unary(
                    session.connections().channelTo(broker),
                    question.method(),
                    question.request(),
                    attempts.timeoutMs(),
                    reply -> {
                        Failure failure = question.failureOf(reply, attempts);
                        if (failure == null) {
                            attempts.succeed(reply.answer());
                        } else {
                            Failure cause = failure.after(earlier);
                            earlier = failure;
                            attempts.fail(cause);
                        }
                    });
        }
    }
}
