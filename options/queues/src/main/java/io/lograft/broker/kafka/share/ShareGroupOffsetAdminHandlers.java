package io.lograft.broker.kafka.share;

import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.kafka.connection.KafkaRequestContext;
import io.lograft.broker.kafka.mapping.KafkaErrors;
import io.lograft.broker.kafka.mapping.KafkaMetadataView;
import io.lograft.broker.queue.QueueAdminResult;
import io.lograft.broker.queue.QueuePartitionAdminOperation;
import io.lograft.broker.queue.QueueReports;
import io.lograft.broker.queue.service.QueueOperations;
import io.lograft.broker.queue.service.QueueOperations.QueueTopics;
import io.lograft.broker.queue.service.ShareGroupService;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.QueuePartitionReport;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData.DeleteShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles the Kafka requests that describe, alter and delete the start offsets of share groups. Such a request arrives
 * at the group's coordinator, which forwards the operation for each partition to that partition's leader.
 */
final class ShareGroupOffsetAdminHandlers {
    /** The first version whose descriptions have the lag (KIP-1226). */
    private static final int FIRST_VERSION_WITH_LAG = 1;

    private final KafkaMetadataView cluster;
    private final ShareGroupService groups;
    private final QueueOperations queues;

    ShareGroupOffsetAdminHandlers(KafkaMetadataView cluster, ShareGroupService groups) {
        this.cluster = cluster;
        this.groups = groups;
        this.queues = groups.queues();
    }

    void describe(KafkaRequestContext call) {
        DescribeShareGroupOffsetsRequestData request = call.request();
        List<CompletableFuture<DescribeShareGroupOffsetsResponseGroup>> described = request.groups().stream()
                .map(requested ->
                        groups.describe(requested.groupId()).thenCompose(reply -> describe(call, requested, reply)))
                .toList();
        call.respondWith(
                KafkaRequestContext.all(described, all -> new DescribeShareGroupOffsetsResponseData().setGroups(all)));
    }

    /** As in Kafka, a group that does not exist has no offsets, which is no error. */
    private CompletableFuture<DescribeShareGroupOffsetsResponseGroup> describe(
            KafkaRequestContext call, DescribeShareGroupOffsetsRequestGroup requested, GroupReply group) {
        String queue = requested.groupId();
        var response = new DescribeShareGroupOffsetsResponseGroup().setGroupId(queue);
        if (group instanceof GroupReply.Refused refused && refused.code() != ErrorCode.UNKNOWN_GROUP) {
            return CompletableFuture.completedFuture(
                    response.setErrorCode(KafkaErrors.code(call.api(), refused)).setErrorMessage(refused.message()));
        }
        if (requested.topics() != null) {
            return KafkaRequestContext.all(
                    requested.topics().stream()
                            .map(topic -> describe(call, queue, topic.topicName(), topic.partitions()))
                            .toList(),
                    response::setTopics);
        }
        if (group instanceof GroupReply.Refused) {
            return CompletableFuture.completedFuture(response);
        }
        return queues.topics(queue).thenCompose(known -> {
            response.setErrorCode(KafkaErrors.code(call.api(), known.error())).setErrorMessage(orNull(known.message()));
            return KafkaRequestContext.all(
                    known.topics().stream()
                            .filter(call.caller()::maySee)
                            .flatMap(name -> cluster.image().topic(name).stream())
                            .map(topic -> describe(
                                    call,
                                    queue,
                                    topic.name(),
                                    IntStream.range(0, topic.partitions().size())
                                            .boxed()
                                            .toList()))
                            .toList(),
                    response::setTopics);
        });
    }

    private CompletableFuture<DescribeShareGroupOffsetsResponseTopic> describe(
            KafkaRequestContext call, String queue, String topic, List<Integer> partitions) {
        Optional<Failure> denial = call.caller().authorize(Operation.DESCRIBE, Resource.topic(topic));
        List<CompletableFuture<DescribeShareGroupOffsetsResponsePartition>> described = partitions.stream()
                .distinct()
                .map(number -> command(queue, topic, number, denial, new QueuePartitionAdminOperation.ListUnfinished())
                        .thenApply(report -> described(call, topic, number, report)))
                .toList();
        return KafkaRequestContext.all(
                described,
                all -> new DescribeShareGroupOffsetsResponseTopic()
                        .setTopicName(topic)
                        .setTopicId(idOf(topic, denial))
                        .setPartitions(all));
    }

    private DescribeShareGroupOffsetsResponsePartition described(
            KafkaRequestContext call, String topic, int number, QueueAdminResult report) {
        QueuePartitionReport status = report.status();
        // Kafka's admin client expects -1 for a partition that does not exist.
        ErrorCode error = report.error() == ErrorCode.UNKNOWN_PARTITION ? ErrorCode.NONE : report.error();
        int leaderEpoch = cluster.image()
                .partition(cluster.partition(topic, Uuid.ZERO_UUID, number))
                .filter(partition -> QueueReports.isStarted(status))
                .map(PartitionImage::leaderEpoch)
                .orElse(-1);
        var described = new DescribeShareGroupOffsetsResponsePartition();
        UnfinishedQueueRecordsTag.add(described, report.unfinished());
        return described
                .setPartitionIndex(number)
                .setStartOffset(status.getStartOffset())
                .setLeaderEpoch(leaderEpoch)
                .setLag(
                        QueueReports.isStarted(status) && call.version() >= FIRST_VERSION_WITH_LAG
                                ? QueueReports.lag(status)
                                : -1)
                .setErrorCode(KafkaErrors.code(call.api(), error))
                .setErrorMessage(error == ErrorCode.NONE ? null : report.message());
    }

    /** Creates the group if it is missing, so that a queue can be given its start before its first member. */
    void alter(KafkaRequestContext call) {
        AlterShareGroupOffsetsRequestData request = call.request();
        String queue = request.groupId();
        Function<GroupReply.Refused, AlterShareGroupOffsetsResponseData> refusal =
                refused -> new AlterShareGroupOffsetsResponseData()
                        .setErrorCode(KafkaErrors.code(call.api(), refused))
                        .setErrorMessage(refused.message());
        call.respondWith(groups.create(queue)
                .thenCompose(created -> created instanceof GroupReply.Refused refused
                        ? CompletableFuture.completedFuture(refusal.apply(refused))
                        : groups.whileEmpty(queue, () -> alter(call, request), refusal)));
    }

    private CompletableFuture<AlterShareGroupOffsetsResponseData> alter(
            KafkaRequestContext call, AlterShareGroupOffsetsRequestData request) {
        return KafkaRequestContext.all(
                request.topics().stream()
                        .map(topic -> alter(call, request.groupId(), topic))
                        .toList(),
                all -> {
                    var response = new AlterShareGroupOffsetsResponseData();
                    all.forEach(altered -> response.responses().add(altered));
                    return response;
                });
    }

    private CompletableFuture<AlterShareGroupOffsetsResponseTopic> alter(
            KafkaRequestContext call, String queue, AlterShareGroupOffsetsRequestTopic requested) {
        String topic = requested.topicName();
        Optional<Failure> denial = call.caller().authorize(Operation.READ, Resource.topic(topic));
        List<CompletableFuture<AlterShareGroupOffsetsResponsePartition>> altered = requested.partitions().stream()
                .map(partition -> command(
                                queue,
                                topic,
                                partition.partitionIndex(),
                                denial,
                                QueuePartitionAdminOperation.Reset.toOffset(partition.startOffset()))
                        .thenApply(report -> new AlterShareGroupOffsetsResponsePartition()
                                .setPartitionIndex(partition.partitionIndex())
                                .setErrorCode(KafkaErrors.code(call.api(), report.error()))
                                .setErrorMessage(orNull(report.message()))))
                .toList();
        return KafkaRequestContext.all(
                altered,
                all -> new AlterShareGroupOffsetsResponseTopic()
                        .setTopicName(topic)
                        .setTopicId(idOf(topic, denial))
                        .setPartitions(all));
    }

    void delete(KafkaRequestContext call) {
        DeleteShareGroupOffsetsRequestData request = call.request();
        Map<String, Optional<Failure>> denials = new LinkedHashMap<>();
        request.topics()
                .forEach(topic -> denials.computeIfAbsent(
                        topic.topicName(), name -> call.caller().authorize(Operation.READ, Resource.topic(name))));
        List<String> allowed = denials.keySet().stream()
                .filter(name -> denials.get(name).isEmpty())
                .toList();
        call.respondWith(groups.whileEmpty(
                        request.groupId(),
                        () -> queues.delete(request.groupId(), Optional.of(allowed)),
                        refused -> new QueueTopics(refused.code(), refused.message(), List.of()))
                .thenApply(outcome -> deleted(call, denials, outcome)));
    }

    private DeleteShareGroupOffsetsResponseData deleted(
            KafkaRequestContext call, Map<String, Optional<Failure>> denials, QueueTopics outcome) {
        var response = new DeleteShareGroupOffsetsResponseData();
        if (outcome.error() != ErrorCode.NONE) {
            response.setErrorCode(KafkaErrors.code(call.api(), outcome.error())).setErrorMessage(outcome.message());
        }
        denials.forEach((topic, denial) -> {
            var result = new DeleteShareGroupOffsetsResponseTopic()
                    .setTopicName(topic)
                    .setTopicId(idOf(topic, denial));
            if (denial.isPresent()) {
                result.setErrorCode(KafkaErrors.code(call.api(), denial.get().code()))
                        .setErrorMessage(denial.get().message());
            } else if (outcome.error() == ErrorCode.NONE && !outcome.topics().contains(topic)) {
                result.setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code())
                        .setErrorMessage("the share group has no offsets of this topic");
            }
            response.responses().add(result);
        });
        return response;
    }

    private CompletableFuture<QueueAdminResult> command(
            String queue, String topic, int number, Optional<Failure> denial, QueuePartitionAdminOperation command) {
        if (denial.isPresent()) {
            return CompletableFuture.completedFuture(
                    QueueAdminResult.refused(denial.get().code(), denial.get().message()));
        }
        PartitionId partition = cluster.partition(topic, Uuid.ZERO_UUID, number);
        return cluster.image().partition(partition).isPresent()
                ? queues.command(queue, partition, command)
                : CompletableFuture.completedFuture(
                        QueueAdminResult.refused(ErrorCode.UNKNOWN_PARTITION, "there is no such topic or partition"));
    }

    /** A denied caller does not learn whether the topic exists. */
    private Uuid idOf(String topic, Optional<Failure> denial) {
        return cluster.image()
                .topic(topic)
                .filter(known -> denial.isEmpty())
                .map(known -> KafkaMetadataView.uuid(known.id()))
                .orElse(Uuid.ZERO_UUID);
    }

    private static String orNull(String message) {
        return message.isEmpty() ? null : message;
    }
}
