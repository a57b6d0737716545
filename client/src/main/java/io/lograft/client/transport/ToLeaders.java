package io.lograft.client.transport;

import io.lograft.client.core.Attempts;
import io.lograft.client.core.ClusterView;
import io.lograft.client.core.RetryRule;
import io.lograft.client.core.Route;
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

/**
 * Splits one SDK call into a request for each partition leader. A retry includes only the partitions that failed. Owned
 * by: client loop.
 */
final class ToLeaders<Q, R, A> implements Route<Map<TopicPartition, A>> {
    /** Brokers take no more in one request. */
    private static final int PARTITIONS_MAX = 10_000;

    private static final Failure LEFT_OUT =
            new Failure(ErrorCode.INTERNAL, "the broker's response leaves out a partition");

    /** Whether the caller accepts partial results. */
    enum Need {
        /** The first non-retriable failure ends the call. A topic that is missing from the metadata is waited for. */
        ALL,
        /** The call continues while any partition may still succeed. A missing topic is not waited for. */
        EACH
    }

    private final Metadata metadata;
    private final Connections connections;
    private final LeaderQuestion<Q, R, A> question;
    private final Need need;
    private final Set<TopicPartition> open;
    private final Map<TopicPartition, Calls.Reply<A>> replies = new HashMap<>();
    private int pending;

    // The last retriable and the last non-retriable failure.
    private Failure passing;
    private Failure lasting;

    ToLeaders(
            Metadata metadata,
            Connections connections,
            LeaderQuestion<Q, R, A> question,
            Collection<TopicPartition> partitions,
            Need need) {
        this.metadata = metadata;
        this.connections = connections;
        this.question = question;
        this.need = need;
        this.open = new LinkedHashSet<>(partitions);
    }

    /** The last reply for each partition, once the call has ended. */
    Map<TopicPartition, Calls.Reply<A>> replies() {
        return replies;
    }

    @Override
    public void attempt(Attempts<Map<TopicPartition, A>> attempts) {
        passing = null;
        ClusterView view = metadata.view();
        Map<Integer, List<TopicPartition>> byLeader = new HashMap<>();
        for (TopicPartition partition : List.copyOf(open)) {
            Failure absence = view.isEmpty() ? metadata.lastFailure() : view.absenceOf(partition);
            if (absence != null && !view.isEmpty() && need == Need.EACH) {
                replies.put(partition, Calls.Reply.failed(absence));
                lasting = absence;
            } else if (absence != null) {
                note(attempts, partition, Calls.Reply.failed(absence));
            } else if (view.partition(partition).leader() < 0) {
                note(
                        attempts,
                        partition,
                        Calls.Reply.failed(new Failure(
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
                ask(attempts, leader, view, led.subList(from, Math.min(led.size(), from + PARTITIONS_MAX)));
            }
        });
        oneEnded(attempts);
    }

    private void ask(
            Attempts<Map<TopicPartition, A>> attempts, int leader, ClusterView view, List<TopicPartition> asked) {
        pending++;
        Q request = question.request().apply(view, asked);
        Calls.unary(connections.channelTo(leader), question.method(), request, attempts.timeoutMs(), reply -> {
            List<Calls.Reply<A>> parts =
                    reply.failure() == null ? question.replies().apply(reply.answer()) : List.of();
            Failure whole = reply.failure() == null ? LEFT_OUT : reply.failure();
            for (int at = 0; at < asked.size(); at++) {
                TopicPartition partition = asked.get(at);
                note(
                        attempts,
                        partition,
                        at < parts.size()
                                ? parts.get(at)
                                : Calls.Reply.failed(cause(attempts.rule(), partition, whole)));
            }
            oneEnded(attempts);
        });
    }

    /** An attempt that had all the time keeps its time-out, because a change that timed out may have been made. */
    private Failure cause(RetryRule rule, TopicPartition partition, Failure failure) {
        Calls.Reply<A> earlier = replies.get(partition);
        return earlier != null && rule.cutsAttemptsShort() ? failure.after(earlier.failure()) : failure;
    }

    private void note(Attempts<?> attempts, TopicPartition partition, Calls.Reply<A> reply) {
        replies.put(partition, reply);
        if (reply.failure() != null && attempts.rule().repeatsAfter(reply.failure())) {
            passing = reply.failure();
        } else {
            lasting = reply.failure() == null ? lasting : reply.failure();
            open.remove(partition);
        }
    }

    private void oneEnded(Attempts<Map<TopicPartition, A>> attempts) {
        if (--pending > 0) {
            return;
        }
        if (passing != null && (lasting == null || need == Need.EACH)) {
            attempts.fail(passing);
        } else if (lasting != null) {
            attempts.giveUp(lasting);
        } else {
            Map<TopicPartition, A> answers = new HashMap<>();
            replies.forEach((partition, reply) -> answers.put(partition, reply.answer()));
            attempts.succeed(answers);
        }
    }
}
