package io.lograft.client.transport;

import io.lograft.client.core.ClientCallRetryLoop;
import io.lograft.client.core.ClientCallRouter;
import io.lograft.client.core.ClientMetadataSnapshot;
import io.lograft.client.core.ClientRetryPolicy;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Splits one SDK call into a request for each partition leader. A retry includes only the partitions that failed. Owned
 * by: client loop.
 */
final class PartitionLeaderCallRouter<Q, R, A> implements ClientCallRouter<Map<TopicPartition, A>> {
    /** Brokers take no more in one request. */
    static final int PARTITIONS_MAX = 10_000;

    private static final Failure LEFT_OUT =
            new Failure(ErrorCode.INTERNAL, "the broker's response leaves out a partition");

    /** Whether the caller accepts partial results. */
    enum Need {
        /** The first non-retriable failure ends the call. A topic that is missing from the metadata is waited for. */
        ALL,
        /** The call continues while any partition may still succeed. A missing topic is not waited for. */
        EACH
    }

    private final ClientMetadataUpdater metadata;
    private final ClientConnectionPool connections;
    private final PartitionLeaderRpc<Q, R, A> rpc;
    private final Need need;
    private final Set<TopicPartition> open;
    private final Map<TopicPartition, ClientRpcSender.Reply<A>> replies = new HashMap<>();
    private int pending;

    // The last retriable and the last non-retriable failure.
    private Failure retriableFailure;
    private Failure fatalFailure;

    PartitionLeaderCallRouter(
            ClientMetadataUpdater metadata,
            ClientConnectionPool connections,
            PartitionLeaderRpc<Q, R, A> rpc,
            Collection<TopicPartition> partitions,
            Need need) {
        this.metadata = metadata;
        this.connections = connections;
        this.rpc = rpc;
        this.need = need;
        this.open = new LinkedHashSet<>(partitions);
    }

    /** The last reply for each partition, once the call has ended. */
    Map<TopicPartition, ClientRpcSender.Reply<A>> replies() {
        return replies;
    }

    @Override
    public void attempt(ClientCallRetryLoop<Map<TopicPartition, A>> retries) {
        retriableFailure = null;
        ClientMetadataSnapshot view = metadata.view();
        Map<Integer, List<TopicPartition>> byLeader = new HashMap<>();
        for (TopicPartition partition : List.copyOf(open)) {
            Failure absence = view.isEmpty() ? metadata.lastFailure() : view.absenceOf(partition);
            if (absence != null && !view.isEmpty() && need == Need.EACH) {
                replies.put(partition, ClientRpcSender.Reply.failed(absence));
                fatalFailure = absence;
            } else if (absence != null) {
                recordReply(retries, partition, ClientRpcSender.Reply.failed(absence));
            } else if (view.partition(partition).leader() < 0) {
                recordReply(
                        retries,
                        partition,
                        ClientRpcSender.Reply.failed(new Failure(
                                ErrorCode.LEADER_NOT_AVAILABLE, "partition " + partition + " has no leader")));
            } else {
                byLeader.computeIfAbsent(view.partition(partition).leader(), first -> new ArrayList<>())
                        .add(partition);
            }
        }
        // One more, so that the attempt cannot end before all are asked.
        pending = 1;
        byLeader.forEach((leader, led) -> {
            for (int from = 0; from < led.size(); from += PARTITIONS_MAX) {
                sendToLeader(retries, leader, view, led.subList(from, Math.min(led.size(), from + PARTITIONS_MAX)));
            }
        });
        oneEnded(retries);
    }

    private void sendToLeader(
            ClientCallRetryLoop<Map<TopicPartition, A>> retries,
            int leader,
            ClientMetadataSnapshot view,
            List<TopicPartition> requested) {
        pending++;
        Q request = rpc.request().apply(view, requested);
        Consumer<ClientRpcSender.Reply<R>> done = reply -> {
            List<ClientRpcSender.Reply<A>> parts =
                    reply.failure() == null ? rpc.replies().apply(reply.response()) : List.of();
            Failure whole = reply.failure() == null ? LEFT_OUT : reply.failure();
            for (int at = 0; at < requested.size(); at++) {
                TopicPartition partition = requested.get(at);
                recordReply(
                        retries,
                        partition,
                        at < parts.size()
                                ? parts.get(at)
                                : ClientRpcSender.Reply.failed(cause(retries.rule(), partition, whole)));
            }
            oneEnded(retries);
        };
        if (rpc.batcher().isPresent() && retries.count() == 1) {
            rpc.batcher().get().send(leader, request, retries.timeoutMs(), done);
        } else {
            ClientRpcSender.unary(connections.channelTo(leader), rpc.method(), request, retries.timeoutMs(), done);
        }
    }

    /** An attempt that had all the time keeps its time-out, because a change that timed out may have been made. */
    private Failure cause(ClientRetryPolicy rule, TopicPartition partition, Failure failure) {
        ClientRpcSender.Reply<A> earlier = replies.get(partition);
        return earlier != null && rule.cutsAttemptsShort() ? failure.after(earlier.failure()) : failure;
    }

    private void recordReply(ClientCallRetryLoop<?> retries, TopicPartition partition, ClientRpcSender.Reply<A> reply) {
        replies.put(partition, reply);
        if (reply.failure() != null && retries.rule().repeatsAfter(reply.failure())) {
            retriableFailure = reply.failure();
        } else {
            fatalFailure = reply.failure() == null ? fatalFailure : reply.failure();
            open.remove(partition);
        }
    }

    private void oneEnded(ClientCallRetryLoop<Map<TopicPartition, A>> retries) {
        if (--pending > 0) {
            return;
        }
        if (retriableFailure != null && (fatalFailure == null || need == Need.EACH)) {
            retries.fail(retriableFailure);
        } else if (fatalFailure != null) {
            retries.giveUp(fatalFailure);
        } else {
            Map<TopicPartition, A> responses = new HashMap<>();
            replies.forEach((partition, reply) -> responses.put(partition, reply.response()));
            retries.succeed(responses);
        }
    }
}
