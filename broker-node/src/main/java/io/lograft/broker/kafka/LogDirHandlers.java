package io.lograft.broker.kafka;

import io.lograft.broker.service.DirectoryOperations;
import io.lograft.broker.service.DirectoryOperations.Directory;
import io.lograft.broker.service.DirectoryOperations.Move;
import io.lograft.broker.service.DirectoryOperations.MoveState;
import io.lograft.metadata.command.CommandReply;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDir;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopic;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData.AlterReplicaLogDirPartitionResult;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData.AlterReplicaLogDirTopicResult;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopic;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsPartition;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Tells what is in this broker's log directories, and moves replicas between them. */
final class LogDirHandlers {
    private static final long LAG_UNKNOWN = -1;

    private final KafkaCluster cluster;
    private final DirectoryOperations directories;

    LogDirHandlers(KafkaCluster cluster, DirectoryOperations directories) {
        this.cluster = cluster;
        this.directories = directories;
    }

    void describe(Call call) {
        DescribeLogDirsRequestData request = call.request();
        Predicate<TopicPartition> isWanted = partition -> {
            DescribableLogDirTopic topic =
                    request.topics() == null ? null : request.topics().find(partition.topic());
            return request.topics() == null
                    || (topic != null && topic.partitions().contains(partition.partition()));
        };
        call.answerWith(directories
                .directories()
                .thenApply(all -> new DescribeLogDirsResponseData()
                        .setResults(all.stream()
                                .map(directory -> result(directory, isWanted))
                                .toList()))
                .exceptionally(
                        stopping -> new DescribeLogDirsResponseData().setErrorCode(Errors.KAFKA_STORAGE_ERROR.code())));
    }

    private DescribeLogDirsResult result(Directory directory, Predicate<TopicPartition> isWanted) {
        Map<String, DescribeLogDirsTopic> topics = new TreeMap<>();
        directory
                .replicaBytes()
                .forEach((id, bytes) -> cluster.image()
                        .topic(id.topic())
                        .map(TopicImage::name)
                        .map(name -> new TopicPartition(name, id.partition()))
                        .filter(isWanted)
                        .ifPresent(partition -> of(topics, partition).add(described(partition, bytes))));
        for (Move move : directories.moves()) {
            boolean isComing = move.state() == MoveState.WAITING || move.state() == MoveState.COPYING;
            if (isComing && move.to().equals(directory.path()) && isWanted.test(move.partition())) {
                of(topics, move.partition())
                        .add(described(move.partition(), move.copiedBytes())
                                .setIsFutureKey(true)
                                .setOffsetLag(LAG_UNKNOWN));
            }
        }
        boolean isOffline = directory.state() == DirectoryOperations.State.OFFLINE;
        return new DescribeLogDirsResult()
                .setLogDir(directory.path())
                .setErrorCode(isOffline ? Errors.KAFKA_STORAGE_ERROR.code() : 0)
                .setUsableBytes(directory.usableBytes())
                .setTotalBytes(directory.totalBytes())
                .setTopics(List.copyOf(topics.values()));
    }

    private static List<DescribeLogDirsPartition> of(
            Map<String, DescribeLogDirsTopic> topics, TopicPartition partition) {
        return topics.computeIfAbsent(partition.topic(), name -> new DescribeLogDirsTopic().setName(name))
                .partitions();
    }

    private static DescribeLogDirsPartition described(TopicPartition partition, long bytes) {
        return new DescribeLogDirsPartition()
                .setPartitionIndex(partition.partition())
                .setPartitionSize(bytes);
    }

    void move(Call call) {
        AlterReplicaLogDirsRequestData request = call.request();
        List<CompletableFuture<AlterReplicaLogDirTopicResult>> results = new ArrayList<>();
        for (AlterReplicaLogDir directory : request.dirs()) {
            for (AlterReplicaLogDirTopic topic : directory.topics()) {
                List<CompletableFuture<AlterReplicaLogDirPartitionResult>> moved = topic.partitions().stream()
                        .map(partition -> move(topic.name(), partition, directory.path())
                                .thenApply(reply -> new AlterReplicaLogDirPartitionResult()
                                        .setPartitionIndex(partition)
                                        .setErrorCode(KafkaErrors.code(ApiKeys.ALTER_REPLICA_LOG_DIRS, reply.error()))))
                        .toList();
                results.add(Call.all(
                        moved,
                        all -> new AlterReplicaLogDirTopicResult()
                                .setTopicName(topic.name())
                                .setPartitions(all)));
            }
        }
        call.answerWith(Call.all(results, all -> new AlterReplicaLogDirsResponseData().setResults(all)));
    }

    private CompletableFuture<CommandReply> move(String topic, int partition, String directory) {
        if (partition < 0) {
            return CompletableFuture.completedFuture(
                    CommandReply.refused(ErrorCode.UNKNOWN_PARTITION, "a partition is not negative"));
        }
        return directories
                .move(new TopicPartition(topic, partition), directory)
                .exceptionally(stopping -> CommandReply.refused(ErrorCode.STORAGE_ERROR, stopping.toString()));
    }
}
