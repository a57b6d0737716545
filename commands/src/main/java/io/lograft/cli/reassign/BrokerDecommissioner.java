package io.lograft.cli.reassign;

import io.lograft.broker.report.BalanceFindings;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.Deadline;
import io.lograft.cli.planning.ClientSideBalancePlanner;
import io.lograft.client.Admin;
import io.lograft.client.BalanceDescription;
import io.lograft.client.ClusterDescription;
import io.lograft.client.LograftException;
import io.lograft.client.StorageStatus;
import io.lograft.client.TopicDescription;
import io.lograft.model.Amount;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Checks that a broker can be emptied, waits while the controller moves its replicas off, and shows the progress. Not
 * thread-safe.
 */
public final class BrokerDecommissioner {
    private static final int NOT_RETIRING_POLLS_MAX = 5;
    private static final long DELETED_TOPICS_POLL_MS = 500;

    private final CliContext context;
    private final Admin admin;
    private final int brokerId;
    private final Deadline deadline;
    private final Set<TopicPartition> moved = new HashSet<>();
    private final Set<String> reported = new HashSet<>();
    private int notRetiringPolls;

    /** The cluster's and the topics' descriptions from one poll. */
    private record Snapshot(ClusterDescription cluster, List<TopicDescription> topics) {}

    BrokerDecommissioner(CliContext context, Admin admin, int brokerId, Deadline deadline) {
        this.context = context;
        this.admin = admin;
        this.brokerId = brokerId;
        this.deadline = deadline;
    }

    /** Empties and drains these brokers, and has the cluster forget them once they are stopped. */
    public static void decommissionAll(CliContext context, Admin admin, List<Integer> brokers)
            throws InterruptedException {
        List<BrokerDecommissioner> all = brokers.stream()
                .map(id -> new BrokerDecommissioner(context, admin, id, Deadline.unlimited()))
                .toList();
        for (BrokerDecommissioner one : all) {
            one.checkUnlessRetiring(brokers);
        }
        // All decommissions are requested first, so that no replica moves to a broker that leaves next.
        brokers.forEach(id -> admin.balance().decommissionAndForget(id, 0));
        for (BrokerDecommissioner one : all) {
            one.await("decommission broker " + one.brokerId);
            one.drain();
        }
    }

    static Optional<ClusterDescription.Broker> find(ClusterDescription cluster, int id) {
        return cluster.brokers().stream().filter(broker -> broker.id() == id).findFirst();
    }

    static ClusterDescription.Broker require(ClusterDescription cluster, int id) {
        return find(cluster, id)
                .orElseThrow(() -> new LograftException(ErrorCode.UNKNOWN_BROKER, "no broker has registered as " + id));
    }

    /** The partitions that this command has seen leave. */
    int movedCount() {
        return moved.size();
    }

    /**
     * Throws if these brokers cannot be emptied. A broker that is already being decommissioned has passed this check
     * before.
     */
    void checkUnlessRetiring(List<Integer> retiring) throws InterruptedException {
        Snapshot snapshot = describe();
        if (!isRetiring(Deadline.retryThroughOutage(admin.balance()::status))) {
            checkMoves(snapshot, retiring);
        }
        moved.addAll(hostedPartitions(snapshot));
    }

    /** Waits for the controller's moves, and prints why any are blocked. */
    void await(String task) throws InterruptedException {
        try (ReassignmentProgressPrinter progress = new ReassignmentProgressPrinter(task, context.err())) {
            for (Snapshot snapshot = describe(); !hostedPartitions(snapshot).isEmpty(); snapshot = describe()) {
                showProgress(snapshot, progress);
            }
        }
        awaitDeletedTopics();
    }

    private void showProgress(Snapshot snapshot, ReassignmentProgressPrinter progress) throws InterruptedException {
        Set<TopicPartition> held = hostedPartitions(snapshot);
        moved.addAll(held);
        checkedStatus().holdups().stream()
                .filter(blocked ->
                        blocked.isBlocking() && blocked.brokerId() == brokerId && reported.add(blocked.text()))
                .forEach(blocked -> context.err().println("waiting: " + BalanceFindings.sentence(blocked)));
        progress.show(
                Deadline.retryThroughOutage(() -> ReassignmentLister.inProgress(admin, held::contains)),
                held.size(),
                snapshot.cluster());
        if (deadline.isExpired()) {
            throw new CliFailure(
                    "REQUEST_TIMED_OUT",
                    "after " + deadline.limit().toSeconds() + " s " + Amount.present(held.size(), "partition")
                            + " still on the way from broker " + brokerId
                            + "; the moves continue, and partition reassign status shows the progress");
        }
    }

    /** The controller also moves the logs of deleted topics that are not uploaded yet, which no list of topics shows. */
    void awaitDeletedTopics() throws InterruptedException {
        while (true) {
            List<String> names = Deadline.retryThroughOutage(
                            () -> admin.storage().status(""))
                    .deletedTopics()
                    .stream()
                    .filter(topic -> topic.brokersWithLogs().contains(brokerId))
                    .map(StorageStatus.DeletedTopic::name)
                    .toList();
            if (names.isEmpty()) {
                return;
            }
            String blockedReason = "broker " + brokerId
                    + " still has logs of deleted topics, which \"topic purge\" would give up: " + Amount.some(names);
            if (reported.add(blockedReason)) {
                context.err().println("waiting: " + blockedReason);
            }
            checkedStatus();
            if (!deadline.sleep(DELETED_TOPICS_POLL_MS)) {
                throw new CliFailure("REQUEST_TIMED_OUT", blockedReason);
            }
        }
    }

    /** Returns the controller's balance status. Throws if the decommission was cancelled. */
    BalanceDescription checkedStatus() throws InterruptedException {
        BalanceDescription status = Deadline.retryThroughOutage(admin.balance()::status);
        // One poll is no proof: the controller may have unregistered the broker before the responding broker knows of
        // it.
        boolean seemsCancelled = !isRetiring(status)
                && find(Deadline.retryThroughOutage(admin::describeCluster), brokerId)
                        .isPresent();
        notRetiringPolls = seemsCancelled ? notRetiringPolls + 1 : 0;
        if (notRetiringPolls > NOT_RETIRING_POLLS_MAX) {
            throw new CliFailure("NO_REASSIGNMENT", "somebody has cancelled the order to empty broker " + brokerId);
        }
        return status;
    }

    private boolean isRetiring(BalanceDescription status) {
        return status.broker(brokerId)
                .filter(BalanceDescription.Broker::isRetiring)
                .isPresent();
    }

    /** Drains the broker if it is live. */
    void drain() throws InterruptedException {
        boolean isLive = find(Deadline.retryThroughOutage(admin::describeCluster), brokerId)
                .filter(broker -> !broker.isFenced())
                .isPresent();
        if (isLive) {
            Deadline.retryThroughOutage(() -> admin.drainBroker(brokerId));
        }
    }

    private Snapshot describe() throws InterruptedException {
        return new Snapshot(
                Deadline.retryThroughOutage(admin::describeCluster),
                Deadline.retryThroughOutage(() -> ReassignmentLister.topics(admin)));
    }

    private Set<TopicPartition> hostedPartitions(Snapshot snapshot) {
        return snapshot.topics().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .filter(partition -> partition.replicas().contains(brokerId))
                        .map(partition -> new TopicPartition(topic.name(), partition.number())))
                .collect(Collectors.toSet());
    }

    /** Throws if the moves are impossible, or would leave a partition with fewer replicas. */
    private void checkMoves(Snapshot snapshot, List<Integer> retiring) {
        ClientSideBalancePlanner.Decommission plan =
                ClientSideBalancePlanner.decommission(snapshot.cluster(), snapshot.topics(), retiring);
        List<TopicPartition> unplaced = plan.unplaced();
        if (!unplaced.isEmpty()) {
            List<BrokerId> candidates = plan.candidates();
            String none = candidates.isEmpty()
                    ? "no other broker is live and not draining, which leaves no place for "
                    : "of the other brokers, " + candidates
                            + " are live and not draining, and none of them is free for ";
            throw unsafe(none + Amount.of(unplaced.size(), "partition") + ", which would have fewer replicas: "
                    + ReassignStatusCommand.names(unplaced) + "; add a broker, or give them fewer replicas first");
        }
        List<TopicPartition> leaderless = plan.leaderless();
        if (!leaderless.isEmpty()) {
            throw unsafe(Amount.present(leaderless.size(), "partition")
                    + " without a leader that others could copy from: " + ReassignStatusCommand.names(leaderless)
                    + "; start the brokers of their ISRs first, as topic describe shows them");
        }
    }

    private CliFailure unsafe(String why) {
        return new CliFailure("UNSAFE_CHANGE", "broker " + brokerId + " stays as it is: " + why);
    }
}
