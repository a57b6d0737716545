package io.lograft.broker.api.access;

import static io.lograft.access.Operation.DESCRIBE;
import static io.lograft.access.Operation.DESCRIBE_CONFIGS;

import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.access.Caller;
import io.lograft.proto.v1.DescribeAccessResponse;
import io.lograft.proto.v1.DescribeClusterResponse;
import io.lograft.proto.v1.DescribeGroupsResponse;
import io.lograft.proto.v1.DescribeHealthResponse;
import io.lograft.proto.v1.DescribeLoadResponse;
import io.lograft.proto.v1.DescribeTopicsResponse;
import io.lograft.proto.v1.GroupDescription;
import io.lograft.proto.v1.ListGroupsResponse;
import io.lograft.proto.v1.ListPolicyViolationsResponse;
import io.lograft.proto.v1.ListTopicsResponse;
import io.lograft.proto.v1.MemberDescription;
import io.lograft.proto.v1.OwnedPartition;
import io.lograft.proto.v1.TopicDescription;
import io.lograft.proto.v1.TopicPartitions;
import io.lograft.proto.v1.WatchMetadataResponse;
import io.lograft.wire.WireBytes;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Removes from gRPC responses the topics, groups and settings that the caller's ACLs do not let it see. */
final class ResponseAclFilters {
    private ResponseAclFilters() {}

    /** Hides topic names. The brokers and the cluster's health are visible to every client. */
    static DescribeClusterResponse cluster(Caller caller, DescribeClusterResponse all) {
        return caller.may(DESCRIBE, Resource.CLUSTER)
                ? all
                : all.toBuilder()
                        .clearUnderReplicatedExamples()
                        .clearOfflineExamples()
                        .clearBelowMinimumExamples()
                        .build();
    }

    static ListTopicsResponse topicList(Caller caller, ListTopicsResponse all) {
        return all.toBuilder()
                .clearTopics()
                .addAllTopics(only(all.getTopicsList(), topic -> caller.maySee(topic.getName())))
                .build();
    }

    static DescribeTopicsResponse topics(Caller caller, DescribeTopicsResponse all) {
        return all.toBuilder()
                .clearTopics()
                .addAllTopics(described(caller, all.getTopicsList()))
                .build();
    }

    static WatchMetadataResponse metadataUpdate(Caller caller, WatchMetadataResponse all) {
        List<TopicDescription> shown = described(caller, all.getTopicsList());
        Set<String> names = shown.stream().map(TopicDescription::getName).collect(Collectors.toSet());
        List<TopicDescription> hidden =
                only(all.getTopicsList(), topic -> all.getFull() && !names.contains(topic.getName()));
        return all.toBuilder()
                .addAllHiddenTopicMarks(hidden.stream()
                        .map(topic -> WireBytes.topicId(topic.getTopicId()).mark())
                        .toList())
                .clearTopics()
                .addAllTopics(shown)
                .clearRemovedTopics()
                .addAllRemovedTopics(only(all.getRemovedTopicsList(), caller::maySee))
                .build();
    }

    /** Filters topic descriptions. Failures are kept, because they contain only names that the caller sent. */
    private static List<TopicDescription> described(Caller caller, List<TopicDescription> topics) {
        return topics.stream()
                .filter(topic -> topic.hasFailure() || caller.maySee(topic.getName()))
                .map(topic -> caller.may(DESCRIBE_CONFIGS, Resource.topic(topic.getName()))
                        ? topic
                        : topic.toBuilder().clearConfigs().build())
                .toList();
    }

    static DescribeLoadResponse load(Caller caller, DescribeLoadResponse all) {
        return all.toBuilder()
                .clearPartitions()
                .addAllPartitions(only(all.getPartitionsList(), load -> caller.maySee(load.getTopic())))
                .clearDamagedReplicas()
                .addAllDamagedReplicas(only(all.getDamagedReplicasList(), replica -> caller.maySee(replica.getTopic())))
                .clearProcesses()
                .addAllProcesses(
                        only(all.getProcessesList(), process -> caller.may(Operation.DESCRIBE, Resource.CLUSTER)))
                .build();
    }

    /** Subjects and causes may name queues, mirrors and objects, so they need the permission on the cluster. */
    static DescribeHealthResponse health(Caller caller, DescribeHealthResponse all) {
        if (caller.may(DESCRIBE, Resource.CLUSTER)) {
            return all;
        }
        return DescribeHealthResponse.newBuilder()
                .setCluster(cluster(caller, all.getCluster()))
                .addAllDamagedReplicas(only(all.getDamagedReplicasList(), replica -> caller.maySee(replica.getTopic())))
                .addAllObservations(all.getObservationsList().stream()
                        .filter(one -> !one.getTopic().isEmpty() && caller.maySee(one.getTopic()))
                        .map(one -> one.toBuilder().clearSubject().clearCause().build())
                        .toList())
                .build();
    }

    static ListPolicyViolationsResponse violations(Caller caller, ListPolicyViolationsResponse all) {
        return all.toBuilder()
                .clearViolations()
                .addAllViolations(only(
                        all.getViolationsList(), one -> caller.may(DESCRIBE_CONFIGS, Resource.topic(one.getTopic()))))
                .build();
    }

    static ListGroupsResponse groupList(Caller caller, ListGroupsResponse all) {
        return all.toBuilder()
                .clearGroups()
                .addAllGroups(only(all.getGroupsList(), group -> caller.maySeeGroup(group.getGroupId())))
                .build();
    }

    static DescribeGroupsResponse groups(Caller caller, DescribeGroupsResponse all) {
        DescribeGroupsResponse.Builder shown = all.toBuilder();
        for (GroupDescription.Builder group : shown.getGroupsBuilderList()) {
            for (MemberDescription.Builder member : group.getMembersBuilderList()) {
                List<OwnedPartition> seen =
                        only(member.getOwnedList(), owned -> caller.maySee(WireBytes.topicId(owned.getTopicId())));
                member.clearOwned().addAllOwned(seen);
            }
            group.getPendingBuilderList().forEach(pending -> {
                List<TopicPartitions> seen = partitions(caller, pending.getPartitionsList());
                pending.clearPartitions().addAllPartitions(seen);
            });
        }
        return shown.build();
    }

    static List<TopicPartitions> partitions(Caller caller, List<TopicPartitions> all) {
        return only(all, topic -> caller.maySee(WireBytes.topicId(topic.getTopicId())));
    }

    static DescribeAccessResponse access(Caller caller, DescribeAccessResponse all) {
        return all.toBuilder()
                .clearItems()
                .addAllItems(only(
                        all.getItemsList(), item -> !item.hasQuota() || caller.may(DESCRIBE_CONFIGS, Resource.CLUSTER)))
                .build();
    }

    private static <T> List<T> only(List<T> all, Predicate<T> isSeen) {
        return all.stream().filter(isSeen).toList();
    }
}
