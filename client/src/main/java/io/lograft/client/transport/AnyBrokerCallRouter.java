package io.lograft.client.transport;

import io.lograft.client.core.ClientCallRetryLoop;
import io.lograft.client.core.ClientCallRouter;
import io.lograft.client.core.ServerAddress;
import io.lograft.model.Backoff;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.proto.v1.DescribeClusterResponse;
import java.util.List;
import java.util.function.LongFunction;

/** Routes SDK calls to any broker that responds, starting with the last one that did. Owned by: client loop. */
final class AnyBrokerCallRouter {
    private final ClientConnectionPool connections;
    private final long connectTimeoutMs;
    private ServerAddress lastGood;

    AnyBrokerCallRouter(ClientConnectionPool connections, long connectTimeoutMs) {
        this.connections = connections;
        this.connectTimeoutMs = connectTimeoutMs;
    }

    /** Returns the router for one call. Thread-safe. */
    <Q, R> ClientCallRouter<R> route(ClientRpcSender.Request<Q, R> rpc) {
        return new Rotation<>(leftMs -> rpc, 0);
    }

    /**
     * Returns the router for a call whose request says how much of the call's time is left. An attempt may wait for its
     * response for {@code graceMs} longer. Thread-safe.
     */
    <Q, R> ClientCallRouter<R> route(LongFunction<ClientRpcSender.Request<Q, R>> rpcForLeftMs, long graceMs) {
        return new Rotation<>(rpcForLeftMs, graceMs);
    }

    /** A starting broker describes an empty cluster, so that an operator can see that it has found no controller. */
    private static boolean isWithoutMetadata(Object response) {
        return response instanceof DescribeClusterResponse cluster && cluster.getBrokersCount() == 0;
    }

    /** Rotates one call through the brokers, and backs off only after all have been tried. */
    private final class Rotation<Q, R> implements ClientCallRouter<R> {
        private final LongFunction<ClientRpcSender.Request<Q, R>> rpcForLeftMs;
        private final long graceMs;
        private final long startMs = ClientLoop.nowMs();

        private Failure lastCause;

        /** The response of a starting broker, which is used only if no other broker has one. */
        private R provisional;

        private Rotation(LongFunction<ClientRpcSender.Request<Q, R>> rpcForLeftMs, long graceMs) {
            this.rpcForLeftMs = rpcForLeftMs;
            this.graceMs = graceMs;
        }

        @Override
        public void attempt(ClientCallRetryLoop<R> retries) {
            List<ServerAddress> candidates = connections.candidates();
            int first = Math.max(0, candidates.indexOf(lastGood));
            ServerAddress address = candidates.get((first + retries.count() - 1) % candidates.size());
            ClientRpcSender.Request<Q, R> rpc = rpcForLeftMs.apply(retries.leftMs());
            ClientRpcSender.unary(
                    connections.channelAt(address),
                    rpc.method(),
                    rpc.request(),
                    retries.timeoutMs() + graceMs,
                    reply -> {
                        Failure failure = rpc.failureOf(reply, retries);
                        boolean isProvisional = failure == null && isWithoutMetadata(reply.response());
                        provisional = isProvisional ? reply.response() : provisional;
                        if (provisional != null && (isProvisional || failure != null)) {
                            tryNextOrAccept(retries, candidates.size());
                        } else if (failure != null) {
                            onFailure(retries, address, failure, candidates.size());
                        } else {
                            lastGood = address;
                            retries.succeed(reply.response());
                        }
                    });
        }

        private void tryNextOrAccept(ClientCallRetryLoop<R> retries, int candidateCount) {
            if (retries.count() < candidateCount && retries.leftMs() > 1) {
                retries.next();
            } else {
                retries.succeed(provisional);
            }
        }

        private void onFailure(
                ClientCallRetryLoop<R> retries, ServerAddress address, Failure failure, int candidateCount) {

            lastCause = failure.after(lastCause);
            int count = retries.count();
            long pauseMs = count % candidateCount != 0 ? 0 : Backoff.REQUESTS.delayMs(count / candidateCount + 2);
            boolean isUnreachable = lastGood == null && failure.code() == ErrorCode.UNAVAILABLE;
            if (!retries.rule().repeatsAfter(failure)) {
                retries.giveUp(count > 1 ? failure.withSuffix(unknownOutcomeHint(retries, failure)) : failure);
            } else if (isUnreachable && ClientLoop.nowMs() + pauseMs >= startMs + connectTimeoutMs) {
                // If no broker has ever responded, there is probably no cluster, so fail fast.
                retries.giveUp(ofAll(retries, address, failure));
            } else {
                retries.fail(ofAll(retries, address, failure), pauseMs);
            }
        }

        /**
         * Summarizes all attempts. It keeps the last error code, because a change that timed out may have been applied.
         */
        private Failure ofAll(ClientCallRetryLoop<R> retries, ServerAddress address, Failure failure) {
            String last = "no broker could answer; the last one asked, " + address + ": ";
            String before = lastCause.code() == failure.code() ? "" : "; before that: " + lastCause;
            return failure.withPrefix(last)
                    .withSuffix(before + unknownOutcomeHint(retries, failure))
                    .withDetail(Failure.ADDRESS, address);
        }

        private String unknownOutcomeHint(ClientCallRetryLoop<R> retries, Failure last) {
            return retries.mayBeDone() || last.code() == ErrorCode.REQUEST_TIMED_OUT
                    ? "; if this was a change, it may have been made"
                    : "";
        }
    }
}
