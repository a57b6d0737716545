package io.lograft.client.transport;

import io.lograft.client.core.ClientCallRetryLoop;
import io.lograft.client.core.ClientCallRouter;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Sends one SDK call to all responsive brokers, and collects their responses. If the call fails at one broker, it is
 * retried at all brokers. Otherwise the combined result could miss a consumer group that has meanwhile moved to a
 * broker that already responded. Owned by: client loop.
 */
final class AllBrokersCallRouter<Q, R> implements ClientCallRouter<Map<Integer, R>> {
    private final ClientRpcSender calls;
    private final ClientMetadataUpdater metadata;
    private final ClientConnectionPool connections;
    private final ClientRpcSender.Request<Q, R> rpc;
    private Failure lastFailure;
    private int pending;

    AllBrokersCallRouter(
            ClientRpcSender calls,
            ClientMetadataUpdater metadata,
            ClientConnectionPool connections,
            ClientRpcSender.Request<Q, R> rpc) {
        this.calls = calls;
        this.metadata = metadata;
        this.connections = connections;
        this.rpc = rpc;
    }

    @Override
    public void attempt(ClientCallRetryLoop<Map<Integer, R>> retries) {
        if (!metadata.view().isEmpty()) {
            sendToAll(retries);
            return;
        }
        // If no broker is running, this fails much sooner than the wait for metadata would.
        calls.anyBroker(rpc, retries.leftMs(), first -> {
            if (first.failure() != null && first.failure().code() == ErrorCode.UNAVAILABLE) {
                retries.giveUp(first.failure());
            } else {
                awaitBrokers(retries);
            }
        });
    }

    private void awaitBrokers(ClientCallRetryLoop<Map<Integer, R>> retries) {
        metadata.await(view -> !view.isEmpty(), retries.leftMs()).thenAccept(known -> {
            if (known.failure() != null) {
                retries.giveUp(known.failure());
            } else {
                sendToAll(retries);
            }
        });
    }

    private void sendToAll(ClientCallRetryLoop<Map<Integer, R>> retries) {
        Failure earlier = lastFailure;
        lastFailure = null;
        Map<Integer, R> responses = new TreeMap<>();
        List<Integer> brokers = metadata.view().responsiveBrokers();
        // One more, so that the attempt cannot end before all are asked.
        pending = brokers.size() + 1;
        for (int broker : brokers) {
            ClientRpcSender.unary(
                    connections.channelTo(broker), rpc.method(), rpc.request(), retries.timeoutMs(), reply -> {
                        Failure failure = rpc.failureOf(reply);
                        if (failure == null) {
                            responses.put(broker, reply.response());
                        } else {
                            lastFailure = failure.withPrefix("broker " + broker + ": ")
                                    .after(earlier);
                        }
                        oneEnded(retries, responses);
                    });
        }
        oneEnded(retries, responses);
    }

    private void oneEnded(ClientCallRetryLoop<Map<Integer, R>> retries, Map<Integer, R> responses) {
        if (--pending > 0) {
            return;
        }
        if (lastFailure == null) {
            retries.succeed(responses);
        } else {
            retries.fail(lastFailure);
        }
    }
}
