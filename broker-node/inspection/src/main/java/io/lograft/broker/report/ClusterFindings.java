package io.lograft.broker.report;

import io.lograft.client.ClusterHealth;
import io.lograft.client.TopicDescription;
import io.lograft.model.ProbeTopicNames;
import io.lograft.model.Problem;
import io.lograft.model.TopicPartition;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * The one list of what is wrong with a cluster. {@link #of} derives it from a snapshot. {@code cluster health}, the {@code
 * explain} commands, {@code topic describe}, the console, the events and the gauge of findings only filter it. Pure.
 *
 * <p>Findings are judged where they are shown. So {@code topic describe} judges the very rows that it prints.
 */
public final class ClusterFindings {
    /** The problems that may affect every partition that their broker leads. */
    private static final Set<Problem> OF_WHOLE_BROKER = EnumSet.of(
            Problem.BROKER_SILENT,
            Problem.LEADER_UNREACHABLE,
            Problem.REQUESTS_FAILING,
            Problem.PRODUCERS_REFUSED,
            Problem.LIMIT_REFUSING);

    private final HealthSnapshot snapshot;
    private final List<Finding> ofCluster = new ArrayList<>();
    private final Map<TopicPartition, List<Finding>> byPartition = new LinkedHashMap<>();

    private ClusterFindings(HealthSnapshot snapshot, List<Finding> all) {
        this.snapshot = snapshot;
        all.forEach(finding -> finding.partition()
                .map(partition -> byPartition.computeIfAbsent(partition, first -> new ArrayList<>()))
                .orElse(ofCluster)
                .add(finding));
    }

    /** Derives all findings of the core and of these options, the worst first. */
    public static ClusterFindings of(HealthSnapshot snapshot, List<FindingRules> options) {
        ClusterHealth health = snapshot.health();
        List<Finding> all = new ArrayList<>(ClusterHealthDescriber.findings(health));
        all.addAll(DamagedReplicaFindings.of(health, snapshot.topics()));
        for (TopicDescription topic : snapshot.topics()) {
            if (ProbeTopicNames.matches(topic.name())) {
                continue;
            }
            topic.partitions()
                    .forEach(partition ->
                            all.addAll(PartitionFindings.of(topic, partition, health.cluster(), snapshot.fencing())));
        }
        all.addAll(new ObservationFindings(options).of(health.observations(), snapshot.now()));
        all.addAll(OperatorWaitFindings.of(health.observations()));
        options.forEach(option -> all.addAll(option.ofCluster(health, snapshot.now())));
        all.addAll(snapshot.causes());
        snapshot.balance().map(BalanceFindings::of).ifPresent(all::addAll);
        all.addAll(ClusterHealthDescriber.neverMatching(snapshot.acls()));
        return new ClusterFindings(snapshot, all);
    }

    /** Returns the state that the findings were derived from. */
    public ClusterHealth health() {
        return snapshot.health();
    }

    /** Returns what makes the cluster unhealthy. */
    public List<Finding> problems() {
        return ofCluster.stream().filter(finding -> !finding.kind().isNote()).toList();
    }

    /** Returns one sentence for each problem, with how long it has lasted. */
    public List<String> sentences() {
        return problems().stream()
                .map(finding -> finding.sentence(snapshot.now()))
                .toList();
    }

    /** Returns when each kind of problem began, if that is known. */
    public Map<Problem, Instant> since() {
        Map<Problem, Instant> byKind = new EnumMap<>(Problem.class);
        for (Finding finding : problems()) {
            finding.since()
                    .or(() -> Optional.ofNullable(health().since().get(finding.kind())))
                    .ifPresent(time ->
                            byKind.merge(finding.kind(), time, BinaryOperator.minBy(Comparator.naturalOrder())));
        }
        return byKind;
    }

    /** Returns what is worth knowing about a cluster that may be healthy. */
    public List<Finding> notes() {
        return ofCluster.stream().filter(finding -> finding.kind().isNote()).toList();
    }

    /** Returns the findings about one partition. Those that follow from its metadata need its topic in the snapshot. */
    public List<Finding> ofPartition(TopicPartition partition) {
        return byPartition.getOrDefault(partition, List.of());
    }

    public List<Finding> ofPartition(TopicDescription topic, TopicDescription.Partition partition) {
        return ofPartition(new TopicPartition(topic.name(), partition.number()));
    }

    /** Returns the findings about a partition, and the problems of its leader and of the controller. */
    public List<Finding> affecting(TopicPartition partition, int leader) {
        return Stream.concat(
                        ofPartition(partition).stream(),
                        ofCluster.stream()
                                .filter(finding -> finding.kind() == Problem.NO_CONTROLLER
                                        || (OF_WHOLE_BROKER.contains(finding.kind())
                                                && finding.brokers().contains(leader))))
                .toList();
    }

    /** Returns the time of the snapshot. */
    public Instant now() {
        return snapshot.now();
    }
}
