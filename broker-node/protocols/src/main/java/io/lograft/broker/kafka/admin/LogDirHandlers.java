package io.lograft.broker.kafka.admin;

import io.lograft.broker.kafka.connection.KafkaRequestContext;
import io.lograft.broker.kafka.mapping.KafkaErrors;
import io.lograft.broker.kafka.mapping.KafkaMetadataView;
import io.lograft.broker.service.LogDirectoryAdminOperations;
import io.lograft.broker.service.LogDirectoryAdminOperations.Directory;
import io.lograft.broker.service.LogDirectoryAdminOperations.Move;
import io.lograft.broker.service.LogDirectoryAdminOperations.MoveState;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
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

/**
 * Handles Kafka's DescribeLogDirs and AlterReplicaLogDirs requests, which list this broker's log directories and move
 * replicas between them.
 */
public final class LogDirHandlers {
    private static final long LAG_UNKNOWN = -1;

    private final KafkaMetadataView cluster;
    private final LogDirectoryAdminOperations directories;

    public LogDirHandlers(KafkaMetadataView cluster, LogDirectoryAdminOperations directories) {
        this.cluster = cluster;
        this.directories = directories;
    }

    public void describe(KafkaRequestContext call) {
        DescribeLogDirsRequestData request = call.request();
        Predicate<TopicPartition> isWanted = partition -> {
            DescribableLogDirTopic topic =
                    request.topics() == null ? null : request.topics().find(partition.topic());
            return request.topics() == null
                    || (topic != null && topic.partitions().contains(partition.partition()));
        };
        call.respondWith(directories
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
            if (isRunning(move) && move.to().equals(directory.path()) && isWanted.test(move.partition())) {
                of(topics, move.partition())
                        .add(described(move.partition(), move.copiedBytes())
                                .setIsFutureKey(true)
                                .setOffsetLag(LAG_UNKNOWN));
            }
        }
        boolean isOffline = directory.state() == LogDirectoryAdminOperations.State.OFFLINE;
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

    public void move(KafkaRequestContext call) {
        AlterReplicaLogDirsRequestData request = call.request();
        call.respondWith(directories
                .directories()
                // In a broker that stops, no directory can be used.
                .handle((all, stopping) -> Optional.ofNullable(all))
                .thenCompose(all -> move(request, all)));
    }

    private CompletableFuture<AlterReplicaLogDirsResponseData> move(
            AlterReplicaLogDirsRequestData request, Optional<List<Directory>> all) {
        List<CompletableFuture<AlterReplicaLogDirTopicResult>> results = new ArrayList<>();
        for (AlterReplicaLogDir directory : request.dirs()) {
            for (AlterReplicaLogDirTopic topic : directory.topics()) {
                List<CompletableFuture<AlterReplicaLogDirPartitionResult>> moved = topic.partitions().stream()
                        .map(partition -> all.map(known -> move(topic.name(), partition, directory.path(), known))
                                .orElseGet(() -> CompletableFuture.completedFuture(Errors.KAFKA_STORAGE_ERROR))
                                .thenApply(error -> new AlterReplicaLogDirPartitionResult()
                                        .setPartitionIndex(partition)
                                        .setErrorCode(error.code())))
                        .toList();
                results.add(KafkaRequestContext.all(
                        moved,
                        partitions -> new AlterReplicaLogDirTopicResult()
                                .setTopicName(topic.name())
                                .setPartitions(partitions)));
            }
        }
        return KafkaRequestContext.all(results, topics -> new AlterReplicaLogDirsResponseData().setResults(topics));
    }

    private CompletableFuture<Errors> move(String topic, int partition, String path, List<Directory> all) {
        return resultWithoutMove(topic, partition, path, all)
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> directories
                        .move(new TopicPartition(topic, partition), path)
                        .handle((reply, stopping) -> stopping == null
                                ? KafkaErrors.of(ApiKeys.ALTER_REPLICA_LOG_DIRS, reply.error())
                                : Errors.KAFKA_STORAGE_ERROR));
    }

    /**
     * Returns the result if no move is to be started. Kafka's tools repeat their requests, and retry until a
     * reassignment has brought the replica here.
     */
    private Optional<Errors> resultWithoutMove(String topic, int partition, String path, List<Directory> all) {
        Optional<Directory> target =
                all.stream().filter(directory -> directory.path().equals(path)).findFirst();
        if (target.isEmpty()) {
            return Optional.of(Errors.LOG_DIR_NOT_FOUND);
        }
        if (target.get().state() == LogDirectoryAdminOperations.State.OFFLINE) {
            return Optional.of(Errors.KAFKA_STORAGE_ERROR);
        }
        if (partition < 0
                || cluster.image()
                        .topic(topic)
                        .flatMap(known -> known.partition(partition))
                        .isEmpty()) {
            return Optional.of(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        }
        Optional<Move> running = directories.moves().stream()
                .filter(move -> isRunning(move) && move.partition().equals(new TopicPartition(topic, partition)))
                .findFirst();
        if (running.isPresent()) {
            return running.filter(move -> move.to().equals(path)).map(same -> Errors.NONE);
        }
        PartitionId id = cluster.partition(topic, Uuid.ZERO_UUID, partition);
        if (target.get().replicaBytes().containsKey(id)) {
            return Optional.of(Errors.NONE);
        }
        boolean isHere =
                all.stream().anyMatch(directory -> directory.replicaBytes().containsKey(id));
        return isHere ? Optional.empty() : Optional.of(Errors.REPLICA_NOT_AVAILABLE);
    }

    private static boolean isRunning(Move move) {
        return move.state() == MoveState.WAITING || move.state() == MoveState.COPYING;
    }
}
