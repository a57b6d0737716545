package io.lograft.broker.kafka.group;

import io.lograft.broker.group.CommittedOffset;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupRequest;
import io.lograft.broker.group.GroupRequest.MemberRef;
import io.lograft.broker.group.GroupRequest.OffsetCommit;
import io.lograft.broker.kafka.connection.Call;
import io.lograft.broker.kafka.mapping.KafkaCluster;
import io.lograft.broker.kafka.mapping.KafkaErrors;
import io.lograft.broker.kafka.mapping.KafkaFields;
import io.lograft.broker.service.GroupCoordination;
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

/** Keeps how far groups got. */
public final class GroupOffsetHandlers {

    /** The first version of both requests that has ids of topics instead of names. */
    private static final int TOPIC_IDS = 10;

    private final KafkaCluster cluster;
    private final GroupCoordination groups;

    public GroupOffsetHandlers(KafkaCluster cluster, GroupCoordination groups) {
        this.cluster = cluster;
        this.groups = groups;
    }

    public void commit(Call call) {
        OffsetCommitRequestData request = call.request();
        OffsetCommitResponseData response = new OffsetCommitResponseData();
        List<OffsetCommit> offsets = new ArrayList<>();
        List<OffsetCommitResponsePartition> answers = new ArrayList<>();
        for (OffsetCommitRequestTopic topic : request.topics()) {
            OffsetCommitResponseTopic answer =
                    new OffsetCommitResponseTopic().setName(topic.name()).setTopicId(topic.topicId());
            response.topics().add(answer);
            Optional<TopicImage> known = cluster.topic(topic.name(), topic.topicId());
            for (OffsetCommitRequestPartition asked : topic.partitions()) {
                OffsetCommitResponsePartition partition =
                        new OffsetCommitResponsePartition().setPartitionIndex(asked.partitionIndex());
                answer.partitions().add(partition);
                if (known.isEmpty() || asked.partitionIndex() < 0) {
                    partition.setErrorCode(unknownTopic(call));
                    continue;
                }
                answers.add(partition);
                offsets.add(new OffsetCommit(
                        new PartitionId(known.get().id(), asked.partitionIndex()),
                        asked.committedOffset(),
                        asked.committedLeaderEpoch(),
                        KafkaFields.orEmpty(asked.committedMetadata())));
            }
        }
        MemberRef member = new MemberRef(
                request.memberId(),
                KafkaFields.orEmpty(request.groupInstanceId()),
                request.generationIdOrMemberEpoch());
        GroupRequest commit = new GroupRequest.CommitOffsets(
                request.groupId(), member, offsets, GroupRequest.CommitRules.ofKafka(request.retentionTimeMs()));
        call.answerWith(groups.handle(commit, call.over()).thenApply(reply -> {
            for (int i = 0; i < answers.size(); i++) {
                short code = reply instanceof GroupReply.Committed committed
                        ? KafkaErrors.code(call.api(), committed.results().get(i))
                        : KafkaErrors.code(call.api(), reply);
                answers.get(i).setErrorCode(code);
            }
            return response;
        }));
    }

    private static short unknownTopic(Call call) {
        return (call.version() >= TOPIC_IDS ? Errors.UNKNOWN_TOPIC_ID : Errors.UNKNOWN_TOPIC_OR_PARTITION).code();
    }

    public void fetch(Call call) {
        OffsetFetchRequestData request = call.request();
        if (call.version() < KafkaFields.SEVERAL_GROUPS) {
            fetchOfOne(call, request);
            return;
        }
        Set<String> askedForAll = new HashSet<>();
        List<CompletableFuture<OffsetFetchResponseGroup>> found = request.groups().stream()
                .filter(group -> group.topics() != null || askedForAll.add(group.groupId()))
                .map(group -> groups.fetchOffsets(new GroupRequest.FetchOffsets(group.groupId()), call.over())
                        .thenApply(reply -> group(call, group, reply)))
                .toList();
        call.answerWith(Call.all(found, all -> new OffsetFetchResponseData().setGroups(all)));
    }

    private OffsetFetchResponseGroup group(Call call, OffsetFetchRequestGroup asked, GroupReply reply) {
        OffsetFetchResponseGroup answer = new OffsetFetchResponseGroup()
                .setGroupId(asked.groupId())
                .setErrorCode(KafkaErrors.code(call.api(), reply));
        if (answer.errorCode() != 0) {
            return answer;
        }
        SortedMap<PartitionId, CommittedOffset> offsets = offsets(reply);
        if (asked.topics() == null) {
            byTopic(offsets)
                    .forEach((topic, partitions) -> answer.topics()
                            .add(new OffsetFetchResponseTopics()
                                    .setName(topic.name())
                                    .setTopicId(KafkaCluster.uuid(topic.id()))
                                    .setPartitions(partitions.keySet().stream()
                                            .map(partition -> answer(partition, partitions.get(partition)))
                                            .toList())));
            return answer;
        }
        for (OffsetFetchRequestTopics topic : asked.topics()) {
            Optional<TopicImage> known = cluster.topic(topic.name(), topic.topicId());
            answer.topics()
                    .add(new OffsetFetchResponseTopics()
                            .setName(topic.name())
                            .setTopicId(topic.topicId())
                            .setPartitions(topic.partitionIndexes().stream()
                                    .map(partition -> answer(partition, offset(offsets, known, partition))
                                            .setErrorCode(
                                                    known.isEmpty() && call.version() >= TOPIC_IDS
                                                            ? Errors.UNKNOWN_TOPIC_ID.code()
                                                            : 0))
                                    .toList()));
        }
        return answer;
    }

    private static OffsetFetchResponsePartitions answer(int partition, CommittedOffset offset) {
        return new OffsetFetchResponsePartitions()
                .setPartitionIndex(partition)
                .setCommittedOffset(offset.offset())
                .setCommittedLeaderEpoch(offset.leaderEpoch())
                .setMetadata(offset.metadata());
    }

    private void fetchOfOne(Call call, OffsetFetchRequestData request) {
        call.answerWith(groups.fetchOffsets(new GroupRequest.FetchOffsets(request.groupId()), call.over())
                .thenApply(reply -> {
                    OffsetFetchResponseData response = new OffsetFetchResponseData();
                    SortedMap<PartitionId, CommittedOffset> offsets = offsets(reply);
                    short code = KafkaErrors.code(call.api(), reply);
                    response.setErrorCode(code);
                    if (request.topics() == null) {
                        byTopic(offsets)
                                .forEach((topic, partitions) -> response.topics()
                                        .add(new OffsetFetchResponseTopic()
                                                .setName(topic.name())
                                                .setPartitions(partitions.keySet().stream()
                                                        .map(partition ->
                                                                answerOfOne(partition, partitions.get(partition), code))
                                                        .toList())));
                    } else {
                        request.topics()
                                .forEach(topic -> response.topics()
                                        .add(new OffsetFetchResponseTopic()
                                                .setName(topic.name())
                                                .setPartitions(topic.partitionIndexes().stream()
                                                        .map(partition -> answerOfOne(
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

    private static OffsetFetchResponsePartition answerOfOne(int partition, CommittedOffset offset, short code) {
        return new OffsetFetchResponsePartition()
                .setPartitionIndex(partition)
                .setCommittedOffset(offset.offset())
                .setCommittedLeaderEpoch(offset.leaderEpoch())
                .setMetadata(offset.metadata())
                .setErrorCode(code);
    }

    private static SortedMap<PartitionId, CommittedOffset> offsets(GroupReply reply) {
        return reply instanceof GroupReply.Offsets committed ? committed.offsets() : new TreeMap<>();
    }

    private static CommittedOffset offset(
            Map<PartitionId, CommittedOffset> offsets, Optional<TopicImage> topic, int partition) {
        return topic.filter(known -> partition >= 0)
                .map(known -> offsets.get(new PartitionId(known.id(), partition)))
                .orElse(new CommittedOffset(-1, -1, "", 0));
    }

    /** A topic as an answer names it. */
    private record Topic(String name, io.lograft.model.TopicId id) implements Comparable<Topic> {
        @Override
        public int compareTo(Topic other) {
            return name.compareTo(other.name);
        }
    }

    /** Offsets of topics that there are, in the order of their names. */
    private SortedMap<Topic, SortedMap<Integer, CommittedOffset>> byTopic(
            SortedMap<PartitionId, CommittedOffset> offsets) {
        SortedMap<Topic, SortedMap<Integer, CommittedOffset>> topics = new TreeMap<>();
        offsets.forEach((partition, offset) -> cluster.image()
                .topic(partition.topic())
                .ifPresent(topic -> topics.computeIfAbsent(new Topic(topic.name(), topic.id()), none -> new TreeMap<>())
                        .put(partition.partition(), offset)));
        return topics;
    }
}
