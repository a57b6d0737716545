package io.lograft.broker.kafka.source;

import io.lograft.broker.kafka.share.UnfinishedQueueRecordsTag;
import io.lograft.broker.mirror.MirroredQueueSyncPlan;
import io.lograft.broker.mirror.SourceClusterClient;
import io.lograft.broker.mirror.SourceClusterClient.GroupState;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.model.TopicPartition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.apache.kafka.common.requests.DescribeShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.DescribeShareGroupOffsetsResponse;

/** Reads the settings and start offsets of the queues that one broker of a mirror's source cluster coordinates. */
record MirrorShareGroupReader(MirrorSourceConnections connections, Node broker) {
    private static final int QUEUES_PER_REQUEST = 20;

    /**
     * Reads the listed queues. One that the source does not describe is marked as forbidden, and blocks no other group.
     */
    CompletableFuture<Map<String, GroupState>> read(Map<String, GroupState> listed) {
        Map<String, GroupState> found = new TreeMap<>();
        listed.forEach((name, queue) -> found.put(
                name, new GroupState(queue.hasMembers(), Map.of(), GroupState.Kind.FORBIDDEN, Map.of(), Set.of())));
        List<String> names = connections.supports(broker, ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS, 0)
                ? List.copyOf(listed.keySet())
                : List.of();
        return KafkaMirrorSourceClient.inParts(
                        names,
                        QUEUES_PER_REQUEST,
                        part -> settings(part).thenAcceptBoth(starts(part), (settings, starts) -> {
                            for (String name : part) {
                                if (settings.containsKey(name) && starts.containsKey(name)) {
                                    found.put(
                                            name,
                                            new GroupState(
                                                    listed.get(name).hasMembers(),
                                                    startsOf(starts.get(name)),
                                                    GroupState.Kind.QUEUE,
                                                    settings.get(name),
                                                    drainedOf(starts.get(name))));
                                }
                            }
                        }))
                .thenApply(done -> found);
    }

    private CompletableFuture<Map<String, Map<String, String>>> settings(List<String> queues) {
        return connections
                .sendRequest(
                        broker,
                        KafkaMirrorSourceClient.describing(ConfigResource.Type.GROUP.id(), queues),
                        DescribeConfigsResponse.class)
                .thenApply(response -> {
                    Map<String, Map<String, String>> found = new HashMap<>();
                    for (DescribeConfigsResult result : response.data().results()) {
                        if (isSuccess(result.errorCode(), result.resourceName())) {
                            SourceClusterClient.Settings settings = KafkaMirrorSourceClient.settingsOf(result);
                            settings.values().keySet().removeAll(settings.defaults());
                            found.put(result.resourceName(), settings.values());
                        }
                    }
                    return found;
                });
    }

    private CompletableFuture<Map<String, DescribeShareGroupOffsetsResponseGroup>> starts(List<String> queues) {
        DescribeShareGroupOffsetsRequestData request = new DescribeShareGroupOffsetsRequestData();
        queues.forEach(queue -> request.groups()
                .add(new DescribeShareGroupOffsetsRequestGroup()
                        .setGroupId(queue)
                        .setTopics(null)));
        return connections
                .sendRequest(
                        broker,
                        new DescribeShareGroupOffsetsRequest.Builder(request),
                        DescribeShareGroupOffsetsResponse.class)
                .thenApply(response -> response.data().groups().stream()
                        .filter(queue -> isSuccess(queue.errorCode(), queue.groupId()))
                        .collect(Collectors.toMap(DescribeShareGroupOffsetsResponseGroup::groupId, queue -> queue)));
    }

    private static Map<TopicPartition, SourceClusterClient.Position> startsOf(
            DescribeShareGroupOffsetsResponseGroup queue) {
        Map<TopicPartition, SourceClusterClient.Position> starts = new TreeMap<>();
        queue.topics()
                .forEach(topic -> topic.partitions()
                        .forEach(partition -> starts.put(
                                new TopicPartition(topic.topicName(), partition.partitionIndex()),
                                new SourceClusterClient.Position(
                                        partition.errorCode() == Errors.NONE.code()
                                                ? UnfinishedQueueRecordsTag.read(partition)
                                                : MirroredQueueSyncPlan.UNKNOWN,
                                        ""))));
        return starts;
    }

    /** A source that does not tell the lag sends -1. */
    private static Set<TopicPartition> drainedOf(DescribeShareGroupOffsetsResponseGroup queue) {
        return queue.topics().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .filter(partition -> partition.errorCode() == Errors.NONE.code() && partition.lag() == 0)
                        .map(partition -> new TopicPartition(topic.topicName(), partition.partitionIndex())))
                .collect(Collectors.toSet());
    }

    /** Returns whether there is no error. Throws for a retriable one. */
    private static boolean isSuccess(short errorCode, String queue) {
        if (Errors.forCode(errorCode).exception() instanceof RetriableException) {
            KafkaMirrorSourceClient.check(errorCode, "queue " + TopicNameAndConfigValidator.abbreviate(queue));
        }
        return errorCode == Errors.NONE.code();
    }
}
