package io.lograft.broker.console;

import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.access.Caller;
import io.lograft.broker.console.ConsoleQueryParameters.Paged;
import io.lograft.broker.report.ExplainFindingsCollector;
import io.lograft.broker.report.Finding;
import io.lograft.broker.report.Json;
import io.lograft.broker.report.ShareGroupAdminMisuseChecker;
import io.lograft.client.ClusterHistory;
import io.lograft.client.LograftException;
import io.lograft.client.group.GroupDescription;
import io.lograft.client.group.GroupListing;
import io.lograft.client.group.Groups;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/** Builds the JSON for the web console's consumer group pages. */
record ConsoleGroupPages(ConsoleRequest visit) {

    record GroupList(@Json.Flat Paged<ListedGroup> page) {}

    record ListedGroup(
            String group,
            String state,
            int memberCount,
            int coordinator,
            OptionalLong lag,
            Optional<Long> lagSeconds) {}

    record GroupPage(
            @Json.Flat Paged<GroupProgress> page,
            GroupDenials denials,
            List<Finding.Advice> findings,
            String state,
            List<GroupMember> members) {}

    record GroupProgress(
            @Json.Flat TopicPartition partition,
            OptionalLong committed,
            OptionalLong logEnd,
            OptionalLong lag,
            OptionalLong totalLag,
            Optional<Long> lagSeconds,
            Optional<String> memberId,
            boolean hasFinding) {}

    record GroupDenials(Optional<String> reset, Optional<String> delete) {}

    record GroupMember(String memberId, String host, String clientId, int partitionCount) {}

    /** Lists the groups, and fetches the lag only for those on the requested page. */
    GroupList list() {
        Groups groups = visit.admin().groups();
        ConsoleQueryParameters query = visit.query();
        List<GroupListing> listed = ShareGroupAdminMisuseChecker.withoutQueues(groups.list()).stream()
                .filter(group -> query.matchesFilter(group.groupId()))
                .toList();
        List<String> shown =
                query.onPage(listed).stream().map(GroupListing::groupId).toList();
        Map<String, OptionalLong> lags = groups.lags(shown);
        Map<String, Long> lagSeconds = lagSeconds(shown);
        return new GroupList(query.page(
                listed,
                group -> new ListedGroup(
                        group.groupId(),
                        group.state(),
                        group.memberCount(),
                        group.coordinator(),
                        lags.get(group.groupId()),
                        Optional.ofNullable(lagSeconds.get(group.groupId())))));
    }

    /** Returns each group's time lag from the coordinators' last samples, which needs no request to the leaders. */
    private Map<String, Long> lagSeconds(List<String> groups) {
        return groups.isEmpty()
                ? Map.of()
                : visit.admin().operations().lags("", groups).stream()
                        .collect(Collectors.toMap(
                                ClusterHistory.Lag::groupId, lag -> lag.age().toSeconds(), Math::max));
    }

    GroupPage group(GroupLagSampleCache samples) {
        GroupDescription group = visit.admin().groups().describe(visit.query().text("group"));
        if (ShareGroupAdminMisuseChecker.isQueue(group.kind())) {
            throw ShareGroupAdminMisuseChecker.refusal(group.groupId(), "describe");
        }
        List<Finding> findings = explain(group, samples);
        Set<TopicPartition> withFindings = findings.stream()
                .flatMap(finding -> finding.partitions().stream())
                .collect(Collectors.toSet());
        Resource resource = Resource.group(group.groupId());
        return new GroupPage(
                visit.query().page(group.partitions(), partition -> progress(partition, withFindings)),
                new GroupDenials(visit.denial(Operation.READ, resource), visit.denial(Operation.DELETE, resource)),
                Finding.json(findings),
                group.state(),
                group.members().stream().map(ConsoleGroupPages::member).toList());
    }

    private static GroupProgress progress(GroupDescription.Partition partition, Set<TopicPartition> withFindings) {
        return new GroupProgress(
                partition.topicPartition(),
                partition.committed(),
                partition.logEnd(),
                partition.lag(),
                partition.totalLag(),
                partition.lagTime().map(Duration::toSeconds),
                partition.memberId(),
                withFindings.contains(partition.topicPartition()));
    }

    private static GroupMember member(GroupDescription.Member member) {
        int partitionCount = member.partitions().size();
        return new GroupMember(member.memberId(), member.host(), member.clientId(), partitionCount);
    }

    private List<Finding> explain(GroupDescription group, GroupLagSampleCache samples) {
        Caller caller = visit.caller();
        GroupLagSampleCache.Earlier before = samples.before(
                caller.identity().text(), group, caller.authorizer().clock().nowMs());
        try {
            return new ExplainFindingsCollector(visit.admin(), visit.findingRules())
                    .ofGroup(before.group(), group, before.passed());
        } catch (LograftException failed) {
            // The rest of the page matters most while the cluster is unhealthy.
            return List.of(Finding.unexplained(failed.getMessage()));
        }
    }
}
