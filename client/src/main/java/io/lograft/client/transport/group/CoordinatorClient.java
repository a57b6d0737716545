package io.lograft.client.transport.group;

import io.grpc.MethodDescriptor;
import io.lograft.client.core.ClientCallRetryLoop;
import io.lograft.client.core.ClientCallRouter;
import io.lograft.client.core.ClientRetryPolicy;
import io.lograft.client.transport.ClientRpcSender;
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
public final class CoordinatorClient {
    private static final long FIND_MS_MAX = 5_000;
    private static final int UNKNOWN = -1;

    private final Session session;
    private final ObjLongConsumer<Consumer<ClientRpcSender.Reply<Integer>>> lookUp;
    private final List<Consumer<Failure>> waiting = new ArrayList<>();

    /** The attempts of admin requests that wait for one look-up. */
    private final List<Consumer<ClientRpcSender.Reply<Integer>>> waitingAdmins = new ArrayList<>();

    private int brokerId = UNKNOWN;

    private <Q, R> CoordinatorClient(
            Session session, String key, MethodDescriptor<Q, R> method, Q request, Function<R, BrokerEndpoint> found) {
        this.session = session;
        ClientRpcSender.Request<Q, R> rpc = new ClientRpcSender.Request<>(
                method,
                request,
                answer -> found.apply(answer).getHost().isEmpty()
                        ? new Failure(ErrorCode.COORDINATOR_NOT_AVAILABLE, "no broker coordinates " + key)
                        : null);
        this.lookUp = (done, timeoutMs) -> session.calls()
                .anyBroker(rpc, timeoutMs, reply -> done.accept(reply.map(found.andThen(BrokerEndpoint::getBrokerId))));
    }

    public static CoordinatorClient ofGroup(Session session, String groupId) {
        return new CoordinatorClient(
                session,
                "group " + groupId,
                GroupServiceGrpc.getFindCoordinatorMethod(),
                FindCoordinatorRequest.newBuilder().setGroupId(groupId).build(),
                FindCoordinatorResponse::getCoordinator);
    }

    public static CoordinatorClient ofTransactionalId(Session session, String id) {
        return new CoordinatorClient(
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
    public <Q, R> CompletableFuture<ClientRpcSender.Reply<R>> callWithRetries(
            MethodDescriptor<Q, R> method, Q request, long timeoutMs) {
        ClientCallRouter<R> router = retries -> call(method, request, retries.timeoutMs(), reply -> {
            if (reply.failure() == null) {
                retries.succeed(reply.response());
            } else {
                if (reply.mayBeDone()) {
                    retries.markOutcomeUnknown();
                }
                retries.fail(reply.failure());
            }
        });
        session.metadata().start();
        return session.calls().callWithRetries(router, ClientRetryPolicy.HELD_BY_COORDINATOR, timeoutMs);
    }

    /** Sends an admin request, which fails fast if there is no cluster. */
    public <Q, R> CompletableFuture<ClientRpcSender.Reply<R>> callAsAdmin(
            ClientRpcSender.Request<Q, R> rpc, long timeoutMs) {
        session.metadata().start();
        return session.calls().callWithRetries(new AdminRouter<>(rpc), ClientRetryPolicy.GROUP_OPERATOR, timeoutMs);
    }

    /** Makes one attempt once the coordinator is known. {@code done} is always called asynchronously. */
    <Q, R> void call(
            MethodDescriptor<Q, R> method, Q request, long timeoutMs, Consumer<ClientRpcSender.Reply<R>> done) {
        if (brokerId != UNKNOWN) {
            send(method, request, timeoutMs, done);
            return;
        }
        waiting.add(failure -> {
            if (failure == null) {
                send(method, request, timeoutMs, done);
            } else {
                session.loop().execute(() -> done.accept(ClientRpcSender.Reply.failed(failure)));
            }
        });
        if (waiting.size() == 1) {
            lookUp.accept(reply -> session.loop().execute(() -> found(reply)), FIND_MS_MAX);
        }
    }

    private <Q, R> void send(
            MethodDescriptor<Q, R> method, Q request, long timeoutMs, Consumer<ClientRpcSender.Reply<R>> done) {
        int askedId = brokerId;
        ClientRpcSender.unary(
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

    private void found(ClientRpcSender.Reply<Integer> reply) {
        if (reply.failure() == null) {
            brokerId = reply.response();
        }
        List<Consumer<Failure>> asking = List.copyOf(waiting);
        waiting.clear();
        asking.forEach(one -> one.accept(reply.failure()));
    }

    private void lookUpTogether(Consumer<ClientRpcSender.Reply<Integer>> done, long timeoutMs) {
        waitingAdmins.add(done);
        if (waitingAdmins.size() == 1) {
            lookUp.accept(
                    found -> {
                        List<Consumer<ClientRpcSender.Reply<Integer>>> asking = List.copyOf(waitingAdmins);
                        waitingAdmins.clear();
                        asking.forEach(one -> one.accept(found));
                    },
                    timeoutMs);
        }
    }

    /** Looks up the coordinator before each attempt, because an error inside a response may mean that it has moved. */
    private final class AdminRouter<Q, R> implements ClientCallRouter<R> {
        private final ClientRpcSender.Request<Q, R> rpc;
        private Failure earlier;

        private AdminRouter(ClientRpcSender.Request<Q, R> rpc) {
            this.rpc = rpc;
        }

        @Override
        public void attempt(ClientCallRetryLoop<R> retries) {
            lookUpTogether(
                    found -> {
                        if (found.failure() == null) {
                            askAt(found.response(), retries);
                        } else {
                            retries.giveUp(found.failure().after(earlier));
                        }
                    },
                    retries.leftMs());
        }

        private void askAt(int broker, ClientCallRetryLoop<R> retries) {
            ClientRpcSender.unary(
                    session.connections().channelTo(broker),
                    rpc.method(),
                    rpc.request(),
                    retries.timeoutMs(),
                    reply -> {
                        Failure failure = rpc.failureOf(reply, retries);
                        if (failure == null) {
                            retries.succeed(reply.response());
                        } else {
                            Failure cause = failure.after(earlier);
                            earlier = failure;
                            retries.fail(cause);
                        }
                    });
        }
    }
}
