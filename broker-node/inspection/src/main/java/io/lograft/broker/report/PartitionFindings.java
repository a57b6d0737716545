package io.lograft.broker.report;

import io.lograft.client.BrokerFencing;
import io.lograft.client.ClusterDescription;
import io.lograft.client.TopicDescription;
import io.lograft.client.TopicDescription.Partition;
import io.lograft.client.TopicDescription.Reassignment;
import io.lograft.metadata.setting.ReplicationSettingTable;
import io.lograft.metadata.setting.TopicSettingTable;
import io.lograft.model.Amount;
import io.lograft.model.PartitionWaitReason;
import io.lograft.model.Problem;
import io.lograft.model.ShellCommand;
import io.lograft.model.TopicPartition;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Diagnoses why a partition rejects writes, has no leader or lacks replicas. Pure. */
final class PartitionFindings {
    private final TopicDescription topic;
    private final Partition partition;
    private final ClusterDescription cluster;
    private final List<BrokerFencing> fencing;
    private final List<Finding> findings = new ArrayList<>();

    private PartitionFindings(
            TopicDescription topic, Partition partition, ClusterDescription cluster, List<BrokerFencing> fencing) {
        this.topic = topic;
        this.partition = partition;
        this.cluster = cluster;
        this.fencing = fencing;
    }

    /**
     * The partition's problems, the worst first.
     *
     * @param partition with the states of its replicas, if the findings are to say how far those are behind
     * @param fencing why brokers are fenced; may be empty
     */
    static List<Finding> of(
            TopicDescription topic, Partition partition, ClusterDescription cluster, List<BrokerFencing> fencing) {
        PartitionFindings findings = new PartitionFindings(topic, partition, cluster, fencing);
        if (partition.isOffline()) {
            findings.addOffline();
        } else {
            findings.addRefusal();
            partition.isr().forEach(findings::addIfSick);
        }
        partition.replicas().stream()
                .filter(broker -> partition.isUnderReplicated()
                        || partition.settledReplicas().contains(broker))
                .filter(broker -> !partition.isr().contains(broker))
                .filter(broker -> !partition
                        .reassignment()
                        .map(Reassignment::joiningReplicas)
                        .orElse(List.of())
                        .contains(broker))
                .forEach(findings::addMissing);
        partition.reassignment().ifPresent(findings::addMove);
        if (partition.lastUncleanEpoch() >= 0 && partition.lastUncleanEpoch() == partition.leaderEpoch()) {
            findings.add(
                    Problem.UNCLEAN_LEADER,
                    Finding.withoutAdvice(
                            "has a leader that may lack acknowledged records, after an unclean election or a loss of records at the leader"));
        }
        return findings.findings;
    }

    private void add(Problem kind, Finding explained) {
        findings.add(Finding.ofPartition(kind, new TopicPartition(topic.name(), partition.number()), explained));
    }

    /** Names the stopped brokers that could lead, or report their logs to the election. */
    private void addOffline() {
        List<Integer> awaited = fenced(partition.replicas().stream()
                .filter(id -> partition.isr().contains(id)
                        || partition.eligible().contains(id)
                        || partition.doubtful().contains(id)));
        List<Integer> restarted = partition.doubtful().stream()
                .filter(id -> !awaited.contains(id))
                .toList();
        String lastResort = "accept a possible loss: "
                + ShellCommand.lograft("topic elect-leader")
                        .argument(topic.name() + ":" + partition.number())
                        .flag("--unclean");
        Finding finding;
        if (!partition.missingLogs().isEmpty()) {
            finding = missingLog(awaited, lastResort);
        } else if (!awaited.isEmpty()) {
            String reason = restarted.isEmpty()
                    ? "it waits for broker " + Amount.some(awaited) + ", which had all acknowledged records"
                    : "broker " + Amount.some(restarted) + " has restarted, and waits for broker "
                            + Amount.some(awaited) + " to lead or report its log" + endOfWait();
            finding = new Finding(
                    reason, "start broker " + Amount.some(awaited) + "; only if that is impossible, " + lastResort);
        } else if (waitsFor(PartitionWaitReason.WAITING_FOR_SPARE_REPORT)) {
            finding = Finding.withoutAdvice(PartitionWaitReason.WAITING_FOR_SPARE_REPORT.description());
        } else {
            finding = new Finding(
                    "no replica that can lead is known to have all acknowledged records",
                    "look for a failed disk or a lost replica in the logs of its brokers; if a log does not open, stop its broker"
                            + " and run lograft log repair; then " + lastResort);
        }
        add(Problem.OFFLINE, new Finding("has no leader: " + finding.what() + nameOfWait(), finding.next()));
    }

    /** A missing log is most often intact, so each way to it comes before an election that gives its records up. */
    private Finding missingLog(List<Integer> awaited, String lastResort) {
        String brokers = "broker " + Amount.some(partition.missingLogs());
        return new Finding(
                "the log at " + brokers + " had all acknowledged records, but is missing or does not open",
                (awaited.isEmpty() ? "" : "start broker " + Amount.some(awaited) + "; or ")
                        + "stop " + brokers
                        + ", correct its log.dirs, mount its disk or move the folder back, and start it;"
                        + " for a log that does not open, run lograft log repair; only if the log is gone for good, "
                        + lastResort);
    }

    /** Without a reason from the controller, it is not known whether the reports suffice. */
    private String endOfWait() {
        String limit = ", but only for " + ReplicationSettingTable.ELECTION_WAIT.key();
        if (partition.waitReason().isPresent()) {
            return waitsFor(PartitionWaitReason.WAITING_FOR_SPARE_REPORT) ? limit : "";
        }
        return limit + " if the reports so far suffice";
    }

    private boolean waitsFor(PartitionWaitReason reason) {
        return partition.waitReason().equals(Optional.of(reason));
    }

    private String nameOfWait() {
        return partition.waitReason().map(reason -> " (" + reason + ")").orElse("");
    }

    private List<Integer> fenced(Stream<Integer> brokers) {
        return brokers.distinct()
                .filter(id -> broker(id).stream().allMatch(ClusterDescription.Broker::isFenced))
                .toList();
    }

    private void addRefusal() {
        if (topic.isBelowMinimum(partition)) {
            add(
                    Problem.BELOW_MINIMUM,
                    new Finding(
                            "refuses records with acks=all: " + partition.isr().size() + " of its replicas "
                                    + (partition.isr().size() == 1 ? "is" : "are")
                                    + " in sync, and min.insync.replicas is "
                                    + minimum(),
                            "bring one of the missing replicas back, see below"));
        }
        broker(partition.leader())
                .filter(leader -> leader.fullDirectories() > 0)
                .ifPresent(leader -> add(
                        Problem.DIRECTORY_FULL,
                        new Finding(
                                "is led by broker " + leader.id() + ", which has a full disk and may refuse records",
                                "free space there")));
    }

    private int minimum() {
        return Integer.parseInt(topic.configs().getOrDefault(TopicSettingTable.MIN_INSYNC_REPLICAS.topicKey(), "1"));
    }

    private void addIfSick(int id) {
        String role = id == partition.leader() ? "is led by broker " : "has an in-sync replica at broker ";
        broker(id)
                .flatMap(broker -> SickBrokerFindings.explain(role + id, broker))
                .ifPresent(sick -> add(Problem.BROKER_SICK, sick));
    }

    private void addMissing(int id) {
        add(partition.isUnderReplicated() ? Problem.UNDER_REPLICATED : Problem.MOVING, missingReplica(id));
    }

    private Finding missingReplica(int id) {
        String replica = "lacks its replica at broker " + id;
        ClusterDescription.Broker broker = broker(id).orElse(null);
        if (broker == null) {
            return new Finding(
                    replica + ", which has never registered or was forgotten",
                    "give it other replicas: "
                            + ShellCommand.lograft("partition reassign plan").option("--topic", topic.name()));
        }
        if (broker.isFenced()) {
            String why = fencing.stream()
                    .filter(state -> state.brokerId() == id && state.isFenced())
                    .findFirst()
                    .map(state -> since(state) + reason(state))
                    .orElse("");
            return new Finding(replica + ", which has been fenced" + why, "start that broker");
        }
        return broker.isDraining()
                ? Finding.withoutAdvice(replica + ", which is being stopped")
                : SickBrokerFindings.explain(replica, broker).orElseGet(() -> behind(id, replica));
    }

    private static String since(BrokerFencing broker) {
        return broker.since()
                .map(time -> " since " + time.truncatedTo(ChronoUnit.SECONDS))
                .orElse("");
    }

    private static String reason(BrokerFencing broker) {
        return broker.reason().isEmpty() ? "" : ": " + broker.reason();
    }

    /** Explains why the replica of a live broker is behind. */
    private Finding behind(int id, String replica) {
        Optional<ClusterDescription.Broker> broker = broker(id);
        if (broker.filter(own -> own.fullDirectories() > 0).isPresent()) {
            return new Finding(replica + ", which has a full disk", "free space there");
        }
        if (broker.filter(own -> own.offlineDirectories() > 0).isPresent()) {
            return new Finding(
                    replica + ", which cannot use one of its log directories",
                    "see lograft broker log-dirs --broker " + id + "; fix the disk, and restart the broker");
        }
        if (waitsFor(PartitionWaitReason.WAITING_FOR_MIN_ISR)) {
            return Finding.withoutAdvice(replica + ", which joins the ISR only together with " + companionsOf(id)
                    + ", because the leader was elected for its log after a restart" + nameOfWait());
        }
        return missingRecords(id)
                .map(records -> Finding.withoutAdvice(
                        replica + ", which is " + Amount.of(records, "record") + " behind and catches up"))
                .orElseGet(() -> Finding.withoutAdvice(replica + ", which has not caught up yet"));
    }

    /** Names the other followers that must catch up for an ISR of the minimum size. */
    private String companionsOf(int id) {
        List<Integer> others = partition.replicas().stream()
                .filter(other -> other != id && !partition.isr().contains(other))
                .toList();
        int needed = minimum() - partition.isr().size() - 1;
        return (needed < others.size() ? needed + " of the brokers " : "broker ") + Amount.some(others);
    }

    private Optional<Long> missingRecords(int id) {
        return missing(id, TopicDescription.Log::logEnd, TopicDescription.Replica::logEnd);
    }

    private Optional<Long> missing(
            int id, Function<TopicDescription.Log, Long> leaders, Function<TopicDescription.Replica, Long> own) {
        return partition
                .log()
                .flatMap(log -> partition.replicaStates().stream()
                        .filter(replica -> replica.brokerId() == id)
                        .findFirst()
                        .map(replica -> Math.max(0, leaders.apply(log) - own.apply(replica))));
    }

    private void addMove(Reassignment move) {
        long bytes = move.joiningReplicas().stream()
                .flatMap(id ->
                        missing(id, TopicDescription.Log::sizeBytes, TopicDescription.Replica::sizeBytes).stream())
                .mapToLong(Long::longValue)
                .sum();
        String what = "is being reassigned to brokers " + Amount.some(move.targetReplicas()) + ": " + megabytes(bytes)
                + " MB are missing";
        add(
                Problem.MOVING,
                move.throttleBytesPerSecond() == 0
                        ? Finding.withoutAdvice(what)
                        : new Finding(
                                what + ", and " + megabytes(move.throttleBytesPerSecond())
                                        + " MB a second are allowed at most",
                                "to speed it up, execute the same plan again with a higher --throttle"));
    }

    private static String megabytes(long bytes) {
        return Long.toString((bytes + 999_999) / 1_000_000);
    }

    private Optional<ClusterDescription.Broker> broker(int id) {
        return cluster.brokers().stream().filter(broker -> broker.id() == id).findFirst();
    }
}
