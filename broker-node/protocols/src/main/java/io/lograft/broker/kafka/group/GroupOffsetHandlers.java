package io.lograft.broker.kafka.group;

import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupRequest;
import io.lograft.broker.group.GroupRequest.MemberRef;
import io.lograft.broker.group.GroupRequest.OffsetCommit;
import io.lograft.broker.group.service.GroupCoordinatorService;
import io.lograft.broker.kafka.connection.KafkaRequestContext;
import io.lograft.broker.kafka.mapping.KafkaErrors;
import io.lograft.broker.kafka.mapping.KafkaMetadataView;
import io.lograft.broker.kafka.mapping.KafkaProtocolConstants;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponsePartition;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponseTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartition;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.Errors;

/** Handles Kafka's OffsetCommit and OffsetFetch requests. */
public final class GroupOffsetHandlers {

    /** The first version of both requests that has ids of topics instead of names. */
    private static final int FIRST_VERSION_WITH_TOPIC_IDS = 10;

    private final KafkaMetadataView cluster;
    private final GroupCoordinatorService groups;

    public GroupOffsetHandlers(KafkaMetadataView cluster, GroupCoordinatorService groups) {
        this.cluster = cluster;
        this.groups = groups;
    }

    public void commit(KafkaRequestContext call) {
        OffsetCommitRequestData request = call.request();
        OffsetCommitResponseData response = new OffsetCommitResponseData();
        List<OffsetCommit> offsets = new ArrayList<>();
        List<OffsetCommitResponsePartition> partitionResults = new ArrayList<>();
        for (OffsetCommitRequestTopic topic : request.topics()) {
            OffsetCommitResponseTopic result =
                    new OffsetCommitResponseTopic().setName(topic.name()).setTopicId(topic.topicId());
            response.topics().add(result);
            Optional<TopicImage> known = cluster.topic(topic.name(), topic.topicId());
            for (OffsetCommitRequestPartition requested : topic.partitions()) {
                OffsetCommitResponsePartition partition =
                        new OffsetCommitResponsePartition().setPartitionIndex(requested.partitionIndex());
                result.partitions().add(partition);
                if (known.isEmpty() || requested.partitionIndex() < 0) {
                    partition.setErrorCode(unknownTopic(call));
                    continue;
                }
                partitionResults.add(partition);
                offsets.add(new OffsetCommit(
                        new PartitionId(known.get().id(), requested.partitionIndex()),
                        requested.committedOffset(),
                        requested.committedLeaderEpoch(),
                        KafkaProtocolConstants.orEmpty(requested.committedMetadata())));
            }
        }
        MemberRef member = new MemberRef(
                request.memberId(),
                KafkaProtocolConstants.orEmpty(request.groupInstanceId()),
                request.generationIdOrMemberEpoch());
        GroupRequest commit = new GroupRequest.CommitOffsets(
                request.groupId(), member, offsets, GroupRequest.CommitRules.ofKafka(request.retentionTimeMs()));
        call.respondWith(groups.handle(commit, call.finished()).thenApply(reply -> {
            for (int i = 0; i < partitionResults.size(); i++) {
                partitionResults.get(i).setErrorCode(KafkaErrors.ofCommit(call.api(), reply, i));
            }
            return response;
        }));
    }

    private static short unknownTopic(KafkaRequestContext call) {
        return (call.version() >= FIRST_VERSION_WITH_TOPIC_IDS
                        ? KafkaErrors.ofUnknownTopicId(call.request())
                        : Errors.UNKNOWN_TOPIC_OR_PARTITION)
                .code();
    }

    public void fetch(KafkaRequestContext call) {
        OffsetFetchRequestData request = call.request();
        if (call.version() < KafkaProtocolConstants.BATCHED_OFFSET_FETCH_VERSION) {
            fetchSingleGroup(call, request);
            return;
        }
        Set<String> askedForAll = new HashSet<>();
        List<CompletableFuture<OffsetFetchResponseGroup>> found = request.groups().stream()
                .filter(group -> group.topics() != null || askedForAll.add(group.groupId()))
                .map(group -> queryCoordinator(
                                call,
                                group.groupId(),
                                member(group),
                                group.topics() == null
                                        ? null
                                        : group.topics().stream()
                                                .flatMap(topic -> partitions(
                                                        topic.name(), topic.topicId(), topic.partitionIndexes())))
                        .thenApply(reply -> group(call, group, reply)))
                .toList();
        call.respondWith(KafkaRequestContext.all(found, all -> new OffsetFetchResponseData().setGroups(all)));
    }

    /** A consumer that has not joined yet, or has left, names its id without an epoch. It asks as no member. */
    private static MemberRef member(OffsetFetchRequestGroup group) {
        return group.memberEpoch() <= GroupRequest.ConsumerHeartbeat.JOINING
                ? MemberRef.OUTSIDER
                : new MemberRef(KafkaProtocolConstants.orEmpty(group.memberId()), "", group.memberEpoch());
    }

    /** Fetches a group's offsets from the coordinator. Null partitions mean all. */
    private CompletableFuture<GroupReply> queryCoordinator(
            KafkaRequestContext call, String groupId, MemberRef member, Stream<PartitionId> partitions) {
        boolean mustBeStable = call.<OffsetFetchRequestData>request().requireStable();
        Set<PartitionId> named = partitions == null ? Set.of() : partitions.collect(Collectors.toSet());
        Supplier<CompletableFuture<GroupReply>> query = mustBeStable && (partitions == null || !named.isEmpty())
                ? () -> groups.fetchStableOffsets(
                        new GroupRequest.FetchStableOffsets(groupId, named, member), call.finished())
                : () -> groups.fetchOffsets(new GroupRequest.FetchOffsets(groupId, member), call.finished());
        return new StartingCoordinatorWait(
                        query,
                        () -> !call.finished().isDone() && groups.isCoordinatedBy(cluster.self(), groupId),
                        StartingCoordinatorWait.AFTER_PAUSE)
                .reply()
                .thenCompose(reply -> groups.withFirstRecords(reply, named));
    }

    private Stream<PartitionId> partitions(String topic, Uuid topicId, List<Integer> numbers) {
        return numbers.stream().map(number -> cluster.partition(topic, topicId, number));
    }

    private OffsetFetchResponseGroup group(
            KafkaRequestContext call, OffsetFetchRequestGroup requested, GroupReply reply) {
        OffsetFetchResponseGroup result = new OffsetFetchResponseGroup()
                .setGroupId(requested.groupId())
                .setErrorCode(KafkaErrors.code(call.api(), reply));
        if (result.errorCode() != 0) {
            return result;
        }
        SortedMap<PartitionId, ShownOffset> offsets = offsets(reply);
        if (requested.topics() == null) {
            byTopic(offsets)
                    .forEach((topic, partitions) -> result.topics()
                            .add(new OffsetFetchResponseTopics()
                                    .setName(topic.name())
                                    .setTopicId(KafkaMetadataView.uuid(topic.id()))
                                    .setPartitions(partitions.keySet().stream()
                                            .map(partition -> partitionResult(partition, partitions.get(partition)))
                                            .toList())));
            return result;
        }
        for (OffsetFetchRequestTopics topic : requested.topics()) {
            Optional<TopicImage> known = cluster.topic(topic.name(), topic.topicId());
            result.topics()
                    .add(new OffsetFetchResponseTopics()
                            .setName(topic.name())
                            .setTopicId(topic.topicId())
                            .setPartitions(topic.partitionIndexes().stream()
                                    .map(partition -> partitionResult(
                                            partition,
                                            known.isEmpty() && call.version() >= FIRST_VERSION_WITH_TOPIC_IDS
                                                    ? ShownOffset.none(Errors.UNKNOWN_TOPIC_ID)
                                                    : offset(offsets, known, partition)))
                                    .toList()));
        }
        return result;
    }

    private static OffsetFetchResponsePartitions partitionResult(int partition, ShownOffset offset) {
        return new OffsetFetchResponsePartitions()
                .setPartitionIndex(partition)
                .setCommittedOffset(offset.offset())
                .setCommittedLeaderEpoch(offset.leaderEpoch())
                .setMetadata(offset.metadata())
                .setErrorCode(offset.error().code());
    }

    private void fetchSingleGroup(KafkaRequestContext call, OffsetFetchRequestData request) {
        Stream<PartitionId> named = request.topics() == null
                ? null
                : request.topics().stream()
                        .flatMap(topic -> partitions(topic.name(), Uuid.ZERO_UUID, topic.partitionIndexes()));
        call.respondWith(queryCoordinator(call, request.groupId(), MemberRef.OUTSIDER, named)
                .thenApply(reply -> {
                    OffsetFetchResponseData response = new OffsetFetchResponseData();
                    SortedMap<PartitionId, ShownOffset> offsets = offsets(reply);
                    short code = KafkaErrors.code(call.api(), reply);
                    response.setErrorCode(code);
                    if (request.topics() == null) {
                        byTopic(offsets)
                                .forEach((topic, partitions) -> response.topics()
                                        .add(new OffsetFetchResponseTopic()
                                                .setName(topic.name())
                                                .setPartitions(partitions.keySet().stream()
                                                        .map(partition -> singleGroupResult(
                                                                partition, partitions.get(partition), code))
                                                        .toList())));
                    } else {
                        request.topics()
                                .forEach(topic -> response.topics()
                                        .add(new OffsetFetchResponseTopic()
                                                .setName(topic.name())
                                                .setPartitions(topic.partitionIndexes().stream()
                                                        .map(partition -> singleGroupResult(
                                                                partition,
                                                                offset(
                                                                        offsets,
                                                                        cluster.topic(topic.name(), Uuid.ZERO_UUID),
                                                                        partition),
                                                                code))
                                                        .toList())));
                    }
                    return response;
                }));
    }

    private static OffsetFetchResponsePartition singleGroupResult(int partition, ShownOffset offset, short code) {
        return new OffsetFetchResponsePartition()
                .setPartitionIndex(partition)
                .setCommittedOffset(offset.offset())
                .setCommittedLeaderEpoch(offset.leaderEpoch())
                .setMetadata(offset.metadata())
                .setErrorCode(code == 0 ? offset.error().code() : code);
    }

    /** One partition's entry in an OffsetFetch response. */
    private record ShownOffset(long offset, int leaderEpoch, String metadata, Errors error) {
        static ShownOffset none(Errors error) {
            return new ShownOffset(-1, -1, "", error);
        }
    }

    private static SortedMap<PartitionId, ShownOffset> offsets(GroupReply reply) {
        SortedMap<PartitionId, ShownOffset> shown = new TreeMap<>();
        if (reply instanceof GroupReply.Offsets found) {
            found.offsets()
                    .forEach((partition, offset) -> shown.put(
                            partition,
                            new ShownOffset(
                                    offset.offset(), offset.shownLeaderEpoch(), offset.metadata(), Errors.NONE)));
            found.firstRecords()
                    .forEach((partition, offset) -> shown.put(partition, new ShownOffset(offset, -1, "", Errors.NONE)));
            // A transaction may still replace these, so the client asks again.
            found.unstable()
                    .forEach(partition -> shown.put(partition, ShownOffset.none(Errors.UNSTABLE_OFFSET_COMMIT)));
        }
        return shown;
    }

    private static ShownOffset offset(
            Map<PartitionId, ShownOffset> offsets, Optional<TopicImage> topic, int partition) {
        return topic.filter(known -> partition >= 0)
                .map(known -> offsets.get(new PartitionId(known.id(), partition)))
                .orElse(ShownOffset.none(Errors.NONE));
    }

    /** The name and id of a topic in a response. */
    private record Topic(String name, io.lograft.model.TopicId id) implements Comparable<Topic> {
        @Override
        public int compareTo(Topic other) {
            return name.compareTo(other.name);
        }
    }

    /** Groups the offsets by topic, sorted by name, and omits topics that no longer exist. */
    private SortedMap<Topic, SortedMap<Integer, ShownOffset>> byTopic(SortedMap<PartitionId, ShownOffset> offsets) {
        SortedMap<Topic, SortedMap<Integer, ShownOffset>> topics = new TreeMap<>();
        offsets.forEach((partition, offset) -> cluster.image()
                .topic(partition.topic())
                .ifPresent(topic -> topics.computeIfAbsent(new Topic(topic.name(), topic.id()), none -> new TreeMap<>())
                        .put(partition.partition(), offset)));
        return topics;
    }
}
