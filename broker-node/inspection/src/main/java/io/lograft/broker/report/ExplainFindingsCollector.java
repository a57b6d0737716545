package io.lograft.broker.report;

import io.lograft.client.Admin;
import io.lograft.client.TopicDescription;
import io.lograft.client.TopicListing;
import io.lograft.client.group.GroupDescription;
import io.lograft.metadata.setting.StreamsChangelogs;
import io.lograft.model.Problem;
import io.lograft.model.ShellCommand;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Diagnoses a consumer group or a partition, for the {@code explain} commands and the web console. It takes from the
 * {@link ClusterFindings} those that affect the subject, and adds what is up to the application. Its calls block.
 */
public record ExplainFindingsCollector(Admin admin, List<FindingRules> options) {
    private static final Set<Problem> OF_READERS =
            EnumSet.of(Problem.DAMAGED, Problem.REMOTE_OBJECT_LOST, Problem.LEADER_NOT_SERVING, Problem.READS_FAILING);

    /** Compares two samples of a group, between which {@code passed} has gone by. */
    public List<Finding> ofGroup(GroupDescription before, GroupDescription now, Duration passed) {
        List<Finding> findings =
                new ArrayList<>(now.waitsForRelease() ? List.of(ofWaitingGroup(now.groupId())) : List.of());
        findings.addAll(new TransactionFindingsCollector(admin).aboutGroup(now, passed));
        ClusterFindings ofCluster = new ClusterFindingsCollector(admin, options).ofTopics(List.of());
        findings.addAll(atCoordinator(ofCluster, now.coordinator().brokerId()));
        for (GroupDescription.Partition partition : now.partitions()) {
            findings.addAll(ofReader(
                    ofCluster, partition.topicPartition(), partition.committed().orElse(0), Set.of()));
        }
        findings.addAll(GroupFindings.of(before, now, passed, starts(now)));
        return findings;
    }

    /** Says why a Kafka Streams application with this id cannot join, if it cannot. Its group need not exist. */
    public List<Finding> ofStreams(String application) {
        List<String> changelogs = admin.listTopics().stream()
                .map(TopicListing::name)
                .filter(topic -> StreamsChangelogs.mayBelongTo(topic, application))
                .filter(topic -> StreamsChangelogs.isUnconfirmed(
                        admin.describeTopic(topic).configs()))
                .toList();
        return changelogs.isEmpty() ? List.of() : List.of(ofWait(application, changelogs));
    }

    private Finding ofWaitingGroup(String group) {
        return ofStreams(group).stream()
                .findFirst()
                .orElseGet(() -> ofWait(group, List.of("changelogs whose settings you may not see")));
    }

    private static Finding ofWait(String application, List<String> changelogs) {
        return new Finding(
                StreamsChangelogs.reason(changelogs),
                "if it is a Kafka Streams application, " + StreamsChangelogs.cure(application));
    }

    /** Returns the findings that affect the groups of this coordinator. */
    public static List<Finding> atCoordinator(ClusterFindings ofCluster, int coordinator) {
        return ofCluster.problems().stream()
                .filter(finding -> finding.kind() == Problem.GROUPS_FAILING
                        && finding.brokers().contains(coordinator))
                .map(finding -> explained(finding, ofCluster))
                .toList();
    }

    /**
     * Returns the findings of a partition that a reader at this offset has not passed yet.
     *
     * @param ownKinds what holds up this reader, beside what holds up all readers
     */
    public static List<Finding> ofReader(
            ClusterFindings ofCluster, TopicPartition partition, long offset, Set<Problem> ownKinds) {
        return ofCluster.ofPartition(partition).stream()
                .filter(finding -> OF_READERS.contains(finding.kind()) || ownKinds.contains(finding.kind()))
                .filter(finding -> offset < finding.endOffset())
                .map(finding -> new Finding(
                        "reads " + partition + ", which "
                                + explained(finding, ofCluster).what(),
                        ShellCommand.lograft("partition explain")
                                .argument(partition)
                                .toString(),
                        List.of(partition)))
                .toList();
    }

    private static Finding explained(Finding finding, ClusterFindings ofCluster) {
        Finding plain = finding.explained(ofCluster.now());
        return finding.partition().isPresent() ? plain : new Finding("may be affected: " + plain.what(), plain.next());
    }

    /** Returns the log start offsets of the partitions whose leaders respond. The others get a separate finding. */
    private Map<TopicPartition, Long> starts(GroupDescription group) {
        List<TopicPartition> led = group.partitions().stream()
                .filter(partition -> partition.logEnd().isPresent())
                .map(GroupDescription.Partition::topicPartition)
                .toList();
        return led.isEmpty() ? Map.of() : admin.beginningOffsets(led);
    }

    /** The findings by the numbers of the partitions, which come from {@link Admin#describeReplicas}. */
    public Map<Integer, List<Finding>> ofPartitions(
            TopicDescription topic, List<TopicDescription.Partition> partitions) {
        ClusterFindings ofCluster = new ClusterFindingsCollector(admin, options).ofTopicWithCauses(topic);
        Map<Integer, List<Finding>> byNumber = new LinkedHashMap<>();
        for (TopicDescription.Partition partition : partitions) {
            List<Finding> findings = new ArrayList<>();
            ofCluster
                    .affecting(new TopicPartition(topic.name(), partition.number()), partition.leader())
                    .forEach(finding -> findings.add(explained(finding, ofCluster)));
            findings.addAll(new TransactionFindingsCollector(admin).aboutPartition(topic.name(), partition));
            partition.log().stream()
                    .flatMap(log -> log.holds().stream())
                    .forEach(hold -> findings.add(Finding.withoutAdvice(hold.description())));
            byNumber.put(partition.number(), findings);
        }
        return byNumber;
    }
}
