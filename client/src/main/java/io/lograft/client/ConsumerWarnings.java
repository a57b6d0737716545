package io.lograft.client;

import io.lograft.client.core.ClientMetadataSnapshot;
import io.lograft.client.core.ClientWarningRateLimiter;
import io.lograft.client.transport.ClientLoop;
import io.lograft.client.transport.ConsumerRuntime;
import io.lograft.client.transport.Session;
import io.lograft.model.Amount;
import io.lograft.model.Failure;
import io.lograft.model.TopicPartition;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns when a problem has kept a consumer from reading for some time. Such a problem may still clear up, so
 * {@code poll} does not throw; without the warning it would return no records and no explanation. It also warns
 * of records that were deleted before the consumer had read them, or that it leaves uncommitted. Owned by: the
 * consumer's thread.
 */
final class ConsumerWarnings {
    /** The interval between checks while a poll waits. */
    static final long CHECK_EVERY_NS = 1_000_000_000;

    private static final Logger LOG = LoggerFactory.getLogger(Consumer.class);

    private final Session session;
    private final ConsumerRuntime runtime;
    private final ClientWarningRateLimiter schedule = new ClientWarningRateLimiter();
    private volatile java.util.function.Consumer<String> listener = LOG::warn;
    private long checkedNs = System.nanoTime();

    ConsumerWarnings(Session session, ConsumerRuntime runtime) {
        this.session = session;
        this.runtime = runtime;
    }

    void sendTo(java.util.function.Consumer<String> other) {
        listener = other;
    }

    /** Warns that reading continues at another offset, because the position does not exist any more. */
    void skipped(TopicPartition partition, long position, long next) {
        listener.accept("partition " + partition + ": offset " + position
                + " does not exist any more; reading continues at " + next);
    }

    /** Warns if a consumer that commits automatically has left its group without the records of its last poll. */
    void leftUnconfirmed(ConsumerRebalanceHandler group, int recordCount) {
        if (recordCount > 0 && group.commitsAutomatically()) {
            listener.accept(Amount.of(recordCount, "record")
                    + " of the last poll will be delivered again, because closing confirms nothing;"
                    + " call commit() when you have handled a poll, or use process or processBatches");
        }
    }

    /** Warns that a consumer has left its group without a commit, for a reason that no call has thrown. */
    void leftUncommitted(Failure reason) {
        listener.accept(reason.message());
    }

    /** Issues the warnings that are due. {@code group} is null for a consumer without a group. */
    void check(Collection<TopicPartition> assigned, ConsumerRebalanceHandler group) {
        if (System.nanoTime() - checkedNs < CHECK_EVERY_NS) {
            return;
        }
        checkedNs = System.nanoTime();
        schedule.dueWarnings(current(assigned, group), ClientLoop.nowMs()).forEach(listener);
    }

    /** Returns the text of each present problem, by its subject. */
    Map<String, String> current(Collection<TopicPartition> assigned, ConsumerRebalanceHandler group) {
        Map<String, String> problems = new TreeMap<>();
        session.metadata()
                .outage()
                .ifPresent(failure -> problems.put("", "no broker can be reached, trying again: " + failure));
        ClientMetadataSnapshot view = session.metadata().view();
        if (group != null && group.isSubscribed() && !view.isEmpty()) {
            group.coordinatorFailure()
                    .ifPresent(failure ->
                            problems.put("group", "the group's coordinator is unavailable, retrying: " + failure));
            for (String topic : group.subscription().topics()) {
                if (view.topic(topic).isEmpty()) {
                    problems.put(
                            topic,
                            "there is no topic '" + topic
                                    + "' for this subscription; waiting until it is created, or until an ACL allows access to it");
                }
            }
        }
        for (TopicPartition partition : assigned) {
            if (hasNoLeader(view, partition)) {
                problems.put(partition.toString(), "partition " + partition + " has no leader; waiting for one");
            }
            runtime.readFailure(partition)
                    .ifPresent(failure -> problems.putIfAbsent(
                            partition.toString(), "partition " + partition + " cannot be read, retrying: " + failure));
        }
        return problems;
    }

    private static boolean hasNoLeader(ClientMetadataSnapshot view, TopicPartition partition) {
        return view.topic(partition.topic())
                .filter(topic -> partition.partition() < topic.partitions().size())
                .map(topic -> topic.partitions().get(partition.partition()).leader() < 0)
                .orElse(false);
    }
}
