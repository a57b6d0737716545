package io.lograft.client.transport;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.lograft.client.core.ServerAddress;
import io.lograft.client.transport.ClientRpcSender.Reply;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Makes the calls of a cluster probe. Unlike all other calls of the SDK they are neither retried nor rerouted, because
 * that would hide the route that fails. Thread-safe. All methods block.
 */
public final class ProbeCallSender {
    private final Session session;

    /** The way of a call: it enters at the broker {@code entryId}, which relays it if {@code serverId} differs. */
    public record Path(ServerAddress address, int entryId, int serverId) {}

    public ProbeCallSender(Session session) {
        this.session = session;
    }

    /** Returns the addresses at which some broker may answer. */
    public List<ServerAddress> candidates() {
        return onLoop(session.connections()::candidates);
    }

    /** Returns the addresses that this client is told for a broker, the external one first. */
    public List<ServerAddress> toldAddresses(int brokerId) {
        return onLoop(() -> session.connections().toldAddresses(brokerId));
    }

    private List<ServerAddress> onLoop(Supplier<List<ServerAddress>> query) {
        return session.loop()
                .orAtEnd(CompletableFuture.supplyAsync(query, session.loop()::execute), List.of())
                .join();
    }

    /** Sends one request, on a call of any type, and ends the call at the first response that is wanted. */
    public <Q, R> Reply<R> exchange(
            Path path, MethodDescriptor<Q, R> method, Q request, Predicate<R> isWanted, long timeoutMs) {
        OpenCall<Q, R> call = open(path, method, request, isWanted);
        try {
            return call.response(timeoutMs);
        } finally {
            call.cancel();
        }
    }

    /** Sends one request, and leaves the call open. */
    public <Q, R> OpenCall<Q, R> open(Path path, MethodDescriptor<Q, R> method, Q request, Predicate<R> isWanted) {
        OpenCall<Q, R> open = new OpenCall<>(session.loop(), isWanted);
        session.loop().execute(() -> {
            open.call = session.connections()
                    .newCallThrough(path.address(), path.entryId(), path.serverId(), method, CallOptions.DEFAULT);
            StreamObserver<Q> requests = ClientCalls.asyncBidiStreamingCall(open.call, open.new Responses());
            requests.onNext(request);
            if (method.getType().clientSendsOneMessage()) {
                requests.onCompleted();
            }
        });
        return open;
    }

    /** A call that has sent its request. */
    public static final class OpenCall<Q, R> {
        private final ClientLoop loop;
        private final Predicate<R> isWanted;
        private final CompletableFuture<Reply<R>> response;
        private final CompletableFuture<Reply<R>> end;

        /** Owned by: client loop. */
        private ClientCall<Q, R> call;

        private OpenCall(ClientLoop loop, Predicate<R> isWanted) {
            this.loop = loop;
            this.isWanted = isWanted;
            this.response = loop.orClosed(new CompletableFuture<>());
            this.end = loop.orClosed(new CompletableFuture<>());
        }

        /** Waits for the first response that is wanted. */
        public Reply<R> response(long timeoutMs) {
            return within(response, timeoutMs);
        }

        /** Closes the sending side, and waits until the broker ends the call. Returns its failure, or null. Call it once. */
        public Failure finish(long timeoutMs) {
            loop.execute(() -> call.halfClose());
            Failure failure = within(end, timeoutMs).failure();
            cancel();
            return failure;
        }

        public void cancel() {
            loop.execute(() -> call.cancel("the probe needs this call no longer", null));
        }

        private Reply<R> within(CompletableFuture<Reply<R>> reply, long timeoutMs) {
            Failure late = new Failure(ErrorCode.REQUEST_TIMED_OUT, "no answer within " + timeoutMs / 1_000 + " s");
            return reply.completeOnTimeout(Reply.failed(late), timeoutMs, TimeUnit.MILLISECONDS)
                    .join();
        }

        private final class Responses implements StreamObserver<R> {
            @Override
            public void onNext(R next) {
                if (isWanted.test(next)) {
                    response.complete(new Reply<>(next, null));
                }
            }

            @Override
            public void onError(Throwable thrown) {
                Reply<R> failed = Reply.failed(ClientRpcSender.failure(thrown));
                response.complete(failed);
                end.complete(failed);
            }

            @Override
            public void onCompleted() {
                response.complete(Reply.failed(new Failure(ErrorCode.UNAVAILABLE, "the call ended without an answer")));
                end.complete(new Reply<>(null, null));
            }
        }
    }
}
