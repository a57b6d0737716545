package io.lograft.broker.console;

import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.access.Caller;
import io.lograft.broker.report.Explanations;
import io.lograft.broker.report.Finding;
import io.lograft.broker.report.Json;
import io.lograft.broker.report.QueueGroups;
import io.lograft.client.ClusterHistory;
import io.lograft.client.LograftException;
import io.lograft.client.group.GroupDescription;
import io.lograft.client.group.GroupListing;
import io.lograft.client.group.Groups;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/** The JSON of the pages about groups. */
record GroupPages(Visit visit) {

    /** Lag is asked for the groups of one page only. */
    Map<String, Object> list() {
        Groups groups = visit.admin().groups();
        Query query = visit.query();
        List<GroupListing> listed = QueueGroups.withoutQueues(groups.list()).stream()
                .filter(group -> query.admits(group.groupId()))
                .toList();
        List<String> shown =
                query.onPage(listed).stream().map(GroupListing::groupId).toList();
        Map<String, OptionalLong> lags = groups.lags(shown);
        Map<String, Long> lagSeconds = lagSeconds(shown);
        return query.page(
                listed,
                group -> Json.object(
                        "group",
                        group.groupId(),
                        "state",
                        group.state(),
                        "memberCount",
                        group.memberCount(),
                        "coordinator",
                        group.coordinator(),
                        "lag",
                        orNull(lags.get(group.groupId())),
                        "lagSeconds",
                        lagSeconds.get(group.groupId())));
    }

    /** From the coordinators' last samples, which cost no question to the leaders. */
    private Map<String, Long> lagSeconds(List<String> groups) {
        return groups.isEmpty()
                ? Map.of()
                : visit.admin().operations().lags("", groups).stream()
                        .collect(Collectors.toMap(
                                ClusterHistory.Lag::groupId, lag -> lag.age().toSeconds(), Math::max));
    }

    Map<String, Object> group(GroupSamples samples) {
        GroupDescription group = visit.admin().groups().describe(visit.query().text("group"));
        if (QueueGroups.isQueue(group.kind())) {
            throw QueueGroups.refusal(group.groupId(), "describe");
        }
        List<Finding> findings = explain(group, samples);
        Set<TopicPartition> troubled = findings.stream()
                .flatMap(finding -> finding.partitions().stream())
                .collect(Collectors.toSet());
        Map<String, Object> page = visit.query()
                .page(
                        group.partitions(),
                        partition -> Json.object(
                                "topic",
                                partition.topicPartition().topic(),
                                "partition",
                                partition.topicPartition().partition(),
                                "committed",
                                orNull(partition.committed()),
                                "logEnd",
                                orNull(partition.logEnd()),
                                "lag",
                                orNull(partition.lag()),
                                "lagSeconds",
                                partition.lagTime().map(Duration::toSeconds).orElse(null),
                                "memberId",
                                partition.memberId().orElse(null),
                                "hasFinding",
                                troubled.contains(partition.topicPartition())));
        Resource resource = Resource.group(group.groupId());
        page.put(
                "denials",
                Json.object(
                        "reset",
                        visit.denial(Operation.READ, resource),
                        "delete",
                        visit.denial(Operation.DELETE, resource)));
        page.put("findings", findings.stream().map(Finding::json).toList());
        page.put("state", group.state());
        page.put(
                "members",
                group.members().stream()
                        .map(member -> Json.object(
                                "memberId",
                                member.memberId(),
                                "host",
                                member.host(),
                                "clientId",
                                member.clientId(),
                                "partitionCount",
                                member.partitions().size()))
                        .toList());
        return page;
    }

    private List<Finding> explain(GroupDescription group, GroupSamples samples) {
        Caller caller = visit.caller();
        GroupSamples.Earlier before = samples.before(
                caller.identity().text(), group, caller.gatekeeper().clock().nowMs());
        try {
            return new Explanations(visit.admin()).ofGroup(before.group(), group, before.passed());
        } catch (LograftException failed) {
            // The rest of the page is needed most while the cluster is in trouble.
            return List.of(Finding.unexplained(failed.getMessage()));
        }
    }

    static Long orNull(OptionalLong number) {
        return number.isPresent() ? number.getAsLong() : null;
    }
}
