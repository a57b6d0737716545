package io.lograft.broker.console;

import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.access.Caller;
import io.lograft.broker.report.Json;
import io.lograft.broker.report.PartitionList;
import io.lograft.client.LograftException;
import io.lograft.client.group.GroupDescription;
import io.lograft.client.group.GroupListing;
import io.lograft.client.group.Groups;
import io.lograft.client.group.OffsetMove;
import io.lograft.client.group.OffsetTarget;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The JSON of the pages about groups, and the reset of their offsets. */
record GroupPages(Groups groups, Caller caller, Query query) {
    private static final Logger LOG = LoggerFactory.getLogger(GroupPages.class);

    /** Lag is asked for the groups of one page only. */
    Map<String, Object> list() {
        List<GroupListing> listed = groups.list().stream()
                .filter(group -> query.admits(group.groupId()))
                .toList();
        Map<String, OptionalLong> lags = groups.lags(
                query.onPage(listed).stream().map(GroupListing::groupId).toList());
        return query.page(
                listed,
                group -> Json.object(
                        "group", group.groupId(),
                        "state", group.state(),
                        "memberCount", group.memberCount(),
                        "coordinator", group.coordinator(),
                        "lag", orNull(lags.get(group.groupId()))));
    }

    Map<String, Object> group() {
        GroupDescription group = groups.describe(query.text("group"));
        Map<String, Object> page = query.page(
                group.partitions(),
                partition -> Json.object(
                        "topic", partition.topicPartition().topic(),
                        "partition", partition.topicPartition().partition(),
                        "committed", orNull(partition.committed()),
                        "logEnd", orNull(partition.logEnd()),
                        "lag", orNull(partition.lag()),
                        "lagSeconds",
                                partition.lagTime().map(Duration::toSeconds).orElse(null),
                        "memberId", partition.memberId().orElse(null)));
        page.put("state", group.state());
        page.put(
                "members",
                group.members().stream()
                        .map(member -> Json.object(
                                "memberId",
                                member.memberId(),
                                "host",
                                member.host(),
                                "partitionCount",
                                member.partitions().size()))
                        .toList());
        return page;
    }

    /** The planned changes, and the argument with which {@link #reset} makes exactly those. */
    Map<String, Object> resetPlan() {
        List<OffsetMove> moves = plan();
        return Json.object(
                "moves",
                json(moves),
                "offsets",
                PartitionList.write(
                        moves.stream().collect(Collectors.toMap(OffsetMove::topicPartition, OffsetMove::after))));
    }

    /** Answers with the former offsets, which are the way back. */
    Map<String, Object> reset() {
        String group = query.text("group");
        Map<TopicPartition, Long> offsets = PartitionList.parse(query.text("offsets"));
        // The SDK calls a topic unknown if the user may not see it.
        offsets.keySet().forEach(partition -> demandRead(partition.topic()));
        Map<TopicPartition, Long> former = new HashMap<>(groups.committed(group));
        former.keySet().retainAll(offsets.keySet());
        groups.alter(group, offsets);
        LOG.info(
                "the console has reset group {} from {} to {}",
                Json.write(group),
                PartitionList.write(former),
                PartitionList.write(offsets));
        return Json.object("former", PartitionList.write(former));
    }

    private void demandRead(String topic) {
        caller.refusal(Operation.READ, Resource.topic(topic)).ifPresent(why -> {
            throw new LograftException(why.code(), why.message());
        });
    }

    private List<OffsetMove> plan() {
        OffsetTarget target = switch (query.text("to")) {
            case "earliest" -> OffsetTarget.earliest();
            case "latest" -> OffsetTarget.latest();
            case "time" -> OffsetTarget.timestamp(Instant.ofEpochMilli(query.number("time")));
            case "offset" -> OffsetTarget.offset(query.number("number"));
            case "shift" -> OffsetTarget.shift(query.number("number"));
            default -> throw new IllegalArgumentException("to must be one of earliest, latest, time, offset, shift");
        };
        String topic = query.text("topic");
        List<TopicPartition> partitions = groups.committed(query.text("group")).keySet().stream()
                .filter(partition -> topic.isEmpty()
                        || topic.equals(partition.topic())
                        || topic.equals(partition.topic() + ":" + partition.partition()))
                .toList();
        if (partitions.isEmpty()) {
            throw new IllegalArgumentException(
                    "the group has committed nothing" + (topic.isEmpty() ? "" : " in " + topic));
        }
        return groups.plan(query.text("group"), target, partitions);
    }

    private static List<Map<String, Object>> json(List<OffsetMove> moves) {
        return moves.stream()
                .map(move -> Json.object(
                        "partition",
                        move.topicPartition().toString(),
                        "before",
                        orNull(move.before()),
                        "after",
                        move.after()))
                .toList();
    }

    private static Long orNull(OptionalLong number) {
        return number.isPresent() ? number.getAsLong() : null;
    }
}
