package io.lograft.broker.console;

import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.access.Caller;
import io.lograft.broker.report.Json;
import io.lograft.broker.report.PartitionOffsetsTextCodec;
import io.lograft.client.LograftException;
import io.lograft.client.group.Groups;
import io.lograft.client.group.OffsetMove;
import io.lograft.client.group.OffsetTarget;
import io.lograft.model.TopicPartition;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles the web console's requests that reset or delete a consumer group's offsets, or delete the group. */
record ConsoleGroupActions(Groups groups, Caller caller, ConsoleQueryParameters query) {
    private static final Logger LOG = LoggerFactory.getLogger(ConsoleGroupActions.class);

    /** The planned changes, and the argument with which {@link #reset} makes exactly those. */
    record ResetPlan(List<PlannedOffset> moves, String offsets) {}

    record PlannedOffset(String partition, OptionalLong before, long after) {}

    /** The offsets before a reset, with which it can be undone. */
    record FormerOffsets(String former) {}

    ConsoleGroupActions(ConsoleRequest request) {
        this(request.admin().groups(), request.caller(), request.query());
    }

    void delete() {
        groups.delete(query.required("group"));
    }

    void deleteOffsets() {
        query.required("topic");
        groups.deleteOffsets(query.required("group"), chosen());
    }

    ResetPlan resetPlan() {
        List<OffsetMove> moves = plan();
        return new ResetPlan(
                moves.stream()
                        .map(move -> new PlannedOffset(move.topicPartition().toString(), move.before(), move.after()))
                        .toList(),
                PartitionOffsetsTextCodec.write(
                        moves.stream().collect(Collectors.toMap(OffsetMove::topicPartition, OffsetMove::after))));
    }

    FormerOffsets reset() {
        String group = query.text("group");
        Map<TopicPartition, Long> offsets = PartitionOffsetsTextCodec.parse(query.text("offsets"));
        // The SDK calls a topic unknown if the user may not see it.
        offsets.keySet().forEach(partition -> authorizeRead(partition.topic()));
        Map<TopicPartition, Long> former = new HashMap<>(groups.committed(group));
        former.keySet().retainAll(offsets.keySet());
        groups.alter(group, offsets);
        LOG.info(
                "the console has reset group {} from {} to {}",
                Json.write(group),
                PartitionOffsetsTextCodec.write(former),
                PartitionOffsetsTextCodec.write(offsets));
        return new FormerOffsets(PartitionOffsetsTextCodec.write(former));
    }

    private void authorizeRead(String topic) {
        caller.authorize(Operation.READ, Resource.topic(topic)).ifPresent(why -> {
            throw new LograftException(why);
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
        return groups.plan(query.text("group"), target, chosen());
    }

    /** The partitions with a committed offset: all, or those that the parameter names as a topic or topic:partition. */
    private List<TopicPartition> chosen() {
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
        return partitions;
    }
}
