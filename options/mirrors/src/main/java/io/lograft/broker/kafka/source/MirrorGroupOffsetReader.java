package io.lograft.broker.kafka.source;

import io.lograft.broker.mirror.SourceClusterClient;
import io.lograft.broker.mirror.SourceClusterClient.GroupState.Kind;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.apache.kafka.common.requests.ListGroupsResponse;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;

/** Reads the groups, with their committed offsets, that one broker of a mirror's source cluster coordinates. */
record MirrorGroupOffsetReader(MirrorSourceConnections connections, Node broker) {
    private static final int FIRST_WITH_SEVERAL_GROUPS = 8;
    private static final int GROUPS_PER_REQUEST = 100;

    /** Includes the empty string, because brokers before Kafka 2.6 report no state. */
    private static final Set<String> STATES_WITHOUT_MEMBERS = Set.of("", "Empty", "Dead");

    CompletableFuture<Map<String, SourceClusterClient.GroupState>> read(Predicate<String> selected) {
        return connections
                .sendRequest(
                        broker, new ListGroupsRequest.Builder(new ListGroupsRequestData()), ListGroupsResponse.class)
                .thenCompose(listing -> {
                    KafkaMirrorSourceClient.check(listing.data().errorCode(), "the list of groups");
                    Map<String, SourceClusterClient.GroupState> found = new TreeMap<>();
                    List<ListedGroup> consumers = new ArrayList<>();
                    for (ListedGroup group : listing.data().groups()) {
                        if (!selected.test(group.groupId())) {
                            continue;
                        }
                        if (group.groupType().equalsIgnoreCase("share")) {
                            found.put(
                                    group.groupId(),
                                    new SourceClusterClient.GroupState(
                                            hasMembers(group), Map.of(), Kind.QUEUE, Map.of(), Set.of()));
                        } else {
                            consumers.add(group);
                        }
                    }
                    return offsetsOf(consumers, found);
                });
    }

    private CompletableFuture<Map<String, SourceClusterClient.GroupState>> offsetsOf(
            List<ListedGroup> groups, Map<String, SourceClusterClient.GroupState> found) {
        int step =
                connections.supports(broker, ApiKeys.OFFSET_FETCH, FIRST_WITH_SEVERAL_GROUPS) ? GROUPS_PER_REQUEST : 1;
        return KafkaMirrorSourceClient.inParts(groups, step, part -> {
                    OffsetFetchRequestData request = new OffsetFetchRequestData();
                    part.forEach(group -> request.groups()
                            .add(new OffsetFetchRequestData.OffsetFetchRequestGroup()
                                    .setGroupId(group.groupId())
                                    .setTopics(null)));
                    return connections
                            .sendRequest(
                                    broker,
                                    OffsetFetchRequest.Builder.forTopicNames(request, false),
                                    OffsetFetchResponse.class)
                            .thenAccept(response -> part.forEach(group ->
                                    found.put(group.groupId(), state(group, response.group(group.groupId())))));
                })
                .thenApply(done -> found);
    }

    static SourceClusterClient.GroupState state(ListedGroup listed, OffsetFetchResponseGroup response) {
        // A user who may describe the cluster is told of all groups.
        if (response.errorCode() == Errors.GROUP_AUTHORIZATION_FAILED.code()) {
            return new SourceClusterClient.GroupState(hasMembers(listed), Map.of(), Kind.FORBIDDEN, Map.of(), Set.of());
        }
        // A group may be deleted after it was listed.
        if (response.errorCode() != Errors.GROUP_ID_NOT_FOUND.code()) {
            KafkaMirrorSourceClient.check(
                    response.errorCode(),
                    "the offsets of group " + TopicNameAndConfigValidator.abbreviate(listed.groupId()));
        }
        Map<TopicPartition, SourceClusterClient.Position> offsets = new HashMap<>();
        response.topics()
                .forEach(topic -> topic.partitions().stream()
                        .filter(partition -> partition.errorCode() == Errors.NONE.code())
                        .forEach(partition -> offsets.put(
                                new TopicPartition(topic.name(), partition.partitionIndex()),
                                SourceClusterClient.Position.atOffset(
                                        partition.committedOffset(),
                                        Objects.requireNonNullElse(partition.metadata(), "")))));
        return new SourceClusterClient.GroupState(hasMembers(listed), offsets, Kind.CONSUMERS, Map.of(), Set.of());
    }

    private static boolean hasMembers(ListedGroup listed) {
        return !STATES_WITHOUT_MEMBERS.contains(listed.groupState());
    }
}
