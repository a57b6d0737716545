package io.lograft.cli.reassign;

import io.lograft.broker.report.Move;
import io.lograft.cli.ByteRate;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.Patience;
import io.lograft.cli.Result;
import io.lograft.client.Admin;
import io.lograft.client.ClusterDescription;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.TopicDescription;
import io.lograft.client.reassign.ReassignmentOptions;
import io.lograft.client.reassign.ReassignmentOutcome;
import io.lograft.metadata.placement.DecommissionPlan;
import io.lograft.model.Amount;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code broker decommission}. */
@Command(
        name = "decommission",
        description = {
            "Move all replicas of a broker to the other brokers. The broker may be running or"
                    + " stopped. It is then drained, so that it gets no new replicas.",
            "The command changes nothing if a partition would have fewer replicas, or has no leader.",
            "If this command ends early, the moves continue. Run it again to wait for them and finish."
        },
        footer = {"", "Example:", "  lograft broker decommission 4 --throttle 50000000"})
public final class DecommissionCommand extends ReassignVerb {
    /** The most plans that are made; one is enough unless topics are created meanwhile or another broker fails. */
    private static final int ROUNDS_MAX = 20;

    @Parameters(paramLabel = "ID", description = "Id of the broker.")
    private int brokerId;

    @Option(
            names = "--throttle",
            converter = ByteRate.class,
            paramLabel = "BYTES_PER_SECOND",
            description = "The total rate at which each leader sends to new replicas. Default: no limit.")
    private Long throttle;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description = "How long to wait until all are moved. Default: as long as it takes.")
    private Integer timeoutSeconds;

    private int rounds;
    private final Set<TopicPartition> moved = new HashSet<>();
    private String lastRefusal = "new topics keep being created on it";

    @Override
    protected Result run(CliContext context, Lograft cluster) throws InterruptedException {
        ReassignmentOptions options = ReassignmentOptions.unlimited().withThrottle(throttle(throttle));
        if (timeoutSeconds != null && timeoutSeconds < 1) {
            throw wrongUsage("--timeout " + timeoutSeconds + " is not 1 second or more");
        }
        Admin admin = cluster.admin();
        leaving(admin.describeCluster()); // A cluster that cannot be reached at all is not waited for.
        moveAway(context, admin, options);
        if (!leaving(admin.describeCluster()).isFenced()) {
            Patience.throughOutage(() -> admin.drainBroker(brokerId));
            moveAway(context, admin, options); // Replicas may have been made on the broker before it drained.
        }
        return result(admin.describeCluster());
    }

    private ClusterDescription.Broker leaving(ClusterDescription cluster) {
        return cluster.brokers().stream()
                .filter(broker -> broker.id() == brokerId)
                .findFirst()
                .orElseThrow(() ->
                        new LograftException(ErrorCode.UNKNOWN_BROKER, "no broker has registered as " + brokerId));
    }

    private void moveAway(CliContext context, Admin admin, ReassignmentOptions options) throws InterruptedException {
        long startNs = System.nanoTime();
        try (MoveProgress progress = new MoveProgress("decommission broker " + brokerId, context.err())) {
            while (true) {
                ClusterDescription cluster = Patience.throughOutage(admin::describeCluster);
                List<TopicDescription> topics = Patience.throughOutage(() -> Moves.topics(admin));
                DecommissionPlan plan = checked(cluster, topics);
                if (!plan.targets().isEmpty()) {
                    begin(admin, plan, options);
                } else if (topics.stream().allMatch(this::hasNoReplicaOnBroker)) {
                    return;
                }
                List<Move> moves = Patience.throughOutage(
                        () -> Moves.underWay(admin, partition -> hasReplicaOnBroker(topics, partition)));
                progress.show(moves, cluster);
                checkTime(startNs, topics);
            }
        }
    }

    /** Throws where it cannot be done, or would leave a partition with fewer copies. */
    private DecommissionPlan checked(ClusterDescription cluster, List<TopicDescription> topics) {
        leaving(cluster);
        SortedSet<Integer> takers = new TreeSet<>();
        cluster.brokers().stream()
                .filter(broker -> !broker.isFenced()
                        && !broker.isDraining()
                        && !broker.isControllerOnly()
                        && broker.id() != brokerId)
                .forEach(broker -> takers.add(broker.id()));
        Map<Integer, String> racks = cluster.brokers().stream()
                .collect(Collectors.toMap(ClusterDescription.Broker::id, ClusterDescription.Broker::rack));
        List<DecommissionPlan.Part> parts = topics.stream()
                .flatMap(topic -> topic.partitions().stream()
                        .map(partition -> new DecommissionPlan.Part(
                                new TopicPartition(topic.name(), partition.number()),
                                partition.replicas(),
                                partition.settledReplicas(),
                                partition
                                        .reassignment()
                                        .map(TopicDescription.Reassignment::joiningReplicas)
                                        .orElse(List.of()))))
                .toList();
        DecommissionPlan plan = DecommissionPlan.of(parts, brokerId, takers, racks);
        if (!plan.unplaced().isEmpty()) {
            String none = takers.isEmpty()
                    ? "no other broker is live and not draining, which leaves no place for "
                    : "of the other brokers, " + takers + " are live and not draining, and none of them is free for ";
            throw unsafe(none + Amount.of(plan.unplaced().size(), "partition") + ", which would have fewer replicas: "
                    + StatusCommand.names(plan.unplaced()) + "; add a broker, or give them fewer replicas first");
        }
        List<TopicPartition> leaderless = leaderless(topics);
        if (!leaderless.isEmpty() && rounds == 0) {
            throw unsafe(
                    Amount.present(leaderless.size(), "partition") + " without a leader that others could copy from: "
                            + StatusCommand.names(leaderless)
                            + "; start the brokers of their ISRs first, as topic describe shows them");
        }
        return plan;
    }

    private CliFailure unsafe(String why) {
        String before = rounds == 0
                ? "broker " + brokerId + " stays as it is: "
                : "broker " + brokerId + " has handed over some of its partitions, but not all: ";
        return new CliFailure("UNSAFE_CHANGE", before + why);
    }

    /** Partitions of the broker that have no leader, as it is stopped and has the only copy, say. */
    private List<TopicPartition> leaderless(List<TopicDescription> topics) {
        List<TopicPartition> found = new ArrayList<>();
        for (TopicDescription topic : topics) {
            topic.partitions().stream()
                    .filter(partition -> partition.replicas().contains(brokerId) && partition.isOffline())
                    .forEach(partition -> found.add(new TopicPartition(topic.name(), partition.number())));
        }
        return found;
    }

    /**
     * Refusals end the command only before it has changed anything; the next rounds plan from the state at their time.
     */
    private void begin(Admin admin, DecommissionPlan plan, ReassignmentOptions options) {
        if (rounds == ROUNDS_MAX) {
            throw new CliFailure(
                    "REQUEST_TIMED_OUT",
                    "after " + rounds + " rounds "
                            + Amount.present(plan.targets().size(), "partition") + " still on broker " + brokerId + ": "
                            + lastRefusal);
        }
        if (rounds == 0) {
            List<ReassignmentOutcome> checked = admin.reassignPartitions(plan.targets(), options.validateOnly());
            refusal(checked).ifPresent(why -> {
                throw new CliFailure(why.code().name(), "broker " + brokerId + " stays as it is: " + why.reason());
            });
        }
        rounds++;
        List<ReassignmentOutcome> outcomes = admin.reassignPartitions(plan.targets(), options);
        outcomes.stream()
                .filter(ReassignmentOutcome::isAccepted)
                .forEach(outcome -> moved.add(outcome.topicPartition()));
        refusal(outcomes).ifPresent(why -> lastRefusal = why.getMessage());
    }

    /** The first; a topic that was deleted meanwhile needs nothing. */
    private static Optional<LograftException> refusal(List<ReassignmentOutcome> outcomes) {
        return outcomes.stream()
                .flatMap(outcome -> outcome.refusal().stream())
                .filter(why -> why.code() != ErrorCode.UNKNOWN_TOPIC)
                .findFirst();
    }

    private boolean hasNoReplicaOnBroker(TopicDescription topic) {
        return topic.partitions().stream()
                .noneMatch(partition -> partition.replicas().contains(brokerId));
    }

    private boolean hasReplicaOnBroker(List<TopicDescription> topics, TopicPartition asked) {
        return topics.stream()
                .filter(topic -> topic.name().equals(asked.topic()))
                .flatMap(topic -> topic.partitions().stream())
                .anyMatch(partition -> partition.number() == asked.partition()
                        && partition.replicas().contains(brokerId));
    }

    private void checkTime(long startNs, List<TopicDescription> topics) {
        if (timeoutSeconds != null && System.nanoTime() - startNs > TimeUnit.SECONDS.toNanos(timeoutSeconds)) {
            long left = topics.stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .filter(partition -> partition.replicas().contains(brokerId))
                    .count();
            throw new CliFailure(
                    "REQUEST_TIMED_OUT",
                    "after " + timeoutSeconds + " s " + Amount.present(left, "partition")
                            + " still on the way from broker " + brokerId
                            + "; the moves continue, and partition reassign status shows the progress");
        }
    }

    private Result result(ClusterDescription cluster) {
        ClusterDescription.Broker broker = leaving(cluster);
        List<String> steps = new ArrayList<>();
        if (broker.isVoter()) {
            steps.add("metadata remove-voter " + brokerId);
        }
        if (!broker.isFenced()) {
            steps.add("broker stop");
        }
        steps.add("broker forget " + brokerId);
        return Result.of(json(broker, steps), out -> {
            out.println("broker " + brokerId + " has no replicas any more; " + Amount.past(moved.size(), "partition")
                    + " moved");
            if (broker.isVoter()) {
                out.println("it still votes on the metadata: lograft metadata add-voter OTHER, if there is one, then"
                        + " lograft metadata remove-voter " + brokerId);
            }
            out.println(
                    broker.isFenced()
                            ? "it is stopped; to take it off the cluster's lists: lograft broker forget " + brokerId
                            : "then stop it, on its machine: lograft broker stop, and take it off the cluster's"
                                    + " lists: lograft broker forget " + brokerId);
        });
    }

    private record Decommissioned(
            int brokerId,
            int replicaCount,
            int partitionsMoved,
            boolean voter,
            boolean draining,
            boolean fenced,
            List<String> stepsLeft) {}

    private Decommissioned json(ClusterDescription.Broker broker, List<String> steps) {
        return new Decommissioned(
                brokerId,
                broker.replicaCount(),
                moved.size(),
                broker.isVoter(),
                broker.isDraining(),
                broker.isFenced(),
                steps);
    }
}
