package io.lograft.broker.coordinator;

import io.lograft.broker.service.MetadataCommandSubmitter;
import io.lograft.broker.transport.LeaderLookupResult;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.control.ConfiguredTopicDefaults;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.placement.TopicPlacement;
import io.lograft.metadata.setting.RetentionSettingTable;
import io.lograft.metadata.setting.StorageSettingTable;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.InternalTopic;
import io.lograft.model.TopicId;
import java.security.SecureRandom;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntUnaryOperator;
import java.util.function.Supplier;

/**
 * Creates a coordinator's internal topic on first use, and finds the coordinator of a key, as FindCoordinator does.
 *
 * <p>The topic gets the configured number of replicas if the cluster has that many brokers. If some brokers are down,
 * the missing replicas are added later. The topic is never created with fewer replicas than a write needs. Thread-safe.
 */
public final class CoordinatorTopic {
    /** The error message of a starting broker. The client may try again. */
    public static final String NOT_JOINED = "this broker is starting, and has no metadata yet";

    private final InternalTopic topic;
    private final Supplier<ClusterImage> image;
    private final MetadataCommandSubmitter controller;
    private final Settings settings;
    private final SecureRandom random = new SecureRandom();

    /**
     * The settings with which the topic is created.
     *
     * @param replicationFactor lowered to the number of brokers that the cluster has
     */
    public record Settings(
            int partitionCount, int replicationFactor, int segmentBytes, ConfiguredTopicDefaults defaults) {}

    /** Uses {@code controller} to submit commands, and {@code image} to read this broker's latest metadata. */
    public CoordinatorTopic(
            InternalTopic topic, Supplier<ClusterImage> image, MetadataCommandSubmitter controller, Settings settings) {
        this.topic = topic;
        this.image = image;
        this.controller = controller;
        this.settings = settings;
    }

    /** The partition that a key belongs to, as Kafka computes it. */
    public static int partitionOf(String key, int partitionCount) {
        return (key.hashCode() & Integer.MAX_VALUE) % partitionCount;
    }

    /** How many partitions the topic has, or will have once it is created. */
    public int partitionCount() {
        return in(image.get(), topic).map(found -> found.partitions().size()).orElseGet(settings::partitionCount);
    }

    /** The topic in this image; empty also if a user's topic has its name. */
    static Optional<TopicImage> in(ClusterImage image, InternalTopic topic) {
        return image.topic(topic.topicName())
                .filter(found -> found.internalTopic().isPresent());
    }

    /** Finds the coordinator of a key, and creates the topic first if needed. Never completes exceptionally. */
    public CompletableFuture<LeaderLookupResult> find(String key) {
        return createIfAbsent().thenApply(refusal -> refusal.orElseGet(() -> locate(key)));
    }

    /** Creates the topic if it is missing, and returns the error if that fails. Never completes exceptionally. */
    public CompletableFuture<Optional<LeaderLookupResult>> createIfAbsent() {
        ClusterImage now = image.get();
        if (now.topic(topic.topicName()).isPresent() || now.clusterId().isEmpty()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        String notYet = topic.contents() + " cannot be stored yet: ";
        return create().thenApply(reply -> reply.isOk()
                        ? Optional.<LeaderLookupResult>empty()
                        : Optional.of(unavailable(notYet + topic.topicName() + " cannot be created (" + reply.error()
                                + "): " + reply.message())))
                .exceptionally(failure -> Optional.of(unavailable(notYet + failure.getMessage())));
    }

    /** Returns the coordinator of a key according to local metadata. Does not create the topic. */
    public LeaderLookupResult locate(String key) {
        return leader(count -> partitionOf(key, count), topic.keyName() + " '" + key + "'");
    }

    /** Returns the coordinator of a partition according to local metadata. Does not create the topic. */
    public LeaderLookupResult leaderOf(int partition) {
        return leader(count -> partition, "number " + partition);
    }

    private LeaderLookupResult leader(IntUnaryOperator partitionByCount, String subject) {
        ClusterImage now = image.get();
        Optional<TopicImage> found = in(now, topic);
        if (now.clusterId().isEmpty()) {
            return unavailable(NOT_JOINED);
        }
        // Asking again does not help, so clients get an error that they show instead of retrying.
        if (found.isEmpty() && now.topic(topic.topicName()).isPresent()) {
            return new LeaderLookupResult.Missing(ErrorCode.INVALID_REQUEST, topic.nameTaken());
        }
        return found.flatMap(stored -> stored.partition(
                        partitionByCount.applyAsInt(stored.partitions().size())))
                .filter(PartitionImage::hasLeader)
                .<LeaderLookupResult>map(partition -> new LeaderLookupResult.Found(new BrokerId(partition.leader())))
                .orElseGet(() ->
                        unavailable("the partition of " + topic.topicName() + " of " + subject + " has no leader now"));
    }

    private static LeaderLookupResult unavailable(String message) {
        return new LeaderLookupResult.Missing(ErrorCode.COORDINATOR_NOT_AVAILABLE, message);
    }

    private CompletableFuture<MetadataCommandReply> create() {
        ClusterImage now = image.get();
        TopicDefaults usual = settings.defaults().resolve(now);
        int wanted = Math.clamp(now.replicaBrokers().size(), 1, settings.replicationFactor());
        int live = TopicPlacement.candidates(now).size();
        // A topic with the default number of replicas grows to that number.
        boolean grows = live < wanted && live >= Math.max(2, usual.minInsyncReplicas());
        MetadataCommand.CreateTopic command = MetadataCommand.CreateTopic.ofInternalTopic(
                new TopicId(random.nextLong(), random.nextLong()),
                topic.topicName(),
                settings.partitionCount(),
                grows ? 0 : wanted,
                new TreeMap<>(Map.of(
                        RetentionSettingTable.CLEANUP_POLICY.topicKey(),
                        RetentionSettingTable.COMPACT,
                        StorageSettingTable.SEGMENT_BYTES.topicKey(),
                        Integer.toString(settings.segmentBytes()))),
                grows
                        ? new TopicDefaults(
                                usual.partitionCount(), wanted, usual.minInsyncReplicas(), usual.flushMode())
                        : usual,
                random.nextLong());
        // Two brokers may race to create the topic, so "already exists" is a success.
        return controller
                .submit(command)
                .thenApply(reply -> reply.error() == ErrorCode.TOPIC_ALREADY_EXISTS ? MetadataCommandReply.OK : reply);
    }
}
