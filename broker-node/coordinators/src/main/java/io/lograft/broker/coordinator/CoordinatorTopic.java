package io.lograft.broker.coordinator;

import io.lograft.broker.service.CommandSubmitter;
import io.lograft.broker.transport.Destination;
import io.lograft.metadata.command.CommandReply;
import io.lograft.metadata.command.Feature;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.TopicDefaults;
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
 * An internal topic as clients of its coordinators see it. It is created when the first client asks for a coordinator,
 * with as many replicas as configured if the cluster has that many brokers. If some of them are down, it gets
 * the missing replicas later. It is not created with fewer than a write needs. Safe for use by several threads.
 */
public final class CoordinatorTopic {
    /** A broker that starts does not know the cluster's metadata version, so it must not blame that. */
    public static final String NOT_JOINED = "this broker is starting, and has no metadata yet";

    private final InternalTopic topic;
    private final Supplier<ClusterImage> image;
    private final CommandSubmitter controller;
    private final Settings settings;
    private final SecureRandom random = new SecureRandom();

    /**
     * How it is made.
     *
     * @param replicationFactor lowered to the number of brokers that the cluster has
     */
    public record Settings(int partitionCount, int replicationFactor, int segmentBytes, TopicDefaults defaults) {}

    /** {@code controller} takes commands, {@code image} tells the newest metadata here. */
    public CoordinatorTopic(
            InternalTopic topic, Supplier<ClusterImage> image, CommandSubmitter controller, Settings settings) {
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
    public CompletableFuture<Destination> find(String key) {
        return createIfAbsent().thenApply(refusal -> refusal.orElseGet(() -> locate(key)));
    }

    /** Yields why no coordinator can be found, if the topic could not be created. Never completes exceptionally. */
    public CompletableFuture<Optional<Destination>> createIfAbsent() {
        ClusterImage now = image.get();
        if (now.topic(topic.topicName()).isPresent() || !topic.isReservedIn(now.metadataVersion())) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        String notYet = topic.contents() + " cannot be stored yet: ";
        return create().thenApply(reply -> reply.isOk()
                        ? Optional.<Destination>empty()
                        : Optional.of(unavailable(notYet + topic.topicName() + " cannot be created (" + reply.error()
                                + "): " + reply.message())))
                .exceptionally(failure -> Optional.of(unavailable(notYet + failure.getMessage())));
    }

    /** The coordinator of a key by the metadata here; creates nothing. */
    public Destination locate(String key) {
        return leader(count -> partitionOf(key, count), topic.keyName() + " '" + key + "'");
    }

    /** The coordinator of the keys of one partition by the metadata here; creates nothing. */
    public Destination leaderOf(int partition) {
        return leader(count -> partition, "number " + partition);
    }

    private Destination leader(IntUnaryOperator partitionByCount, String subject) {
        ClusterImage now = image.get();
        Optional<TopicImage> found = in(now, topic);
        if (now.clusterId().isEmpty()) {
            return unavailable(NOT_JOINED);
        }
        // Asking again helps in neither case, so clients get an error that they show instead of retrying.
        if (!topic.isReservedIn(now.metadataVersion())) {
            return new Destination.Missing(ErrorCode.INVALID_REQUEST, topic.refusalBeforeUpgrade());
        }
        if (found.isEmpty() && now.topic(topic.topicName()).isPresent()) {
            return new Destination.Missing(ErrorCode.INVALID_REQUEST, topic.nameTaken());
        }
        return found.flatMap(stored -> stored.partition(
                        partitionByCount.applyAsInt(stored.partitions().size())))
                .filter(PartitionImage::hasLeader)
                .<Destination>map(partition -> new Destination.Found(new BrokerId(partition.leader())))
                .orElseGet(() ->
                        unavailable("the partition of " + topic.topicName() + " of " + subject + " has no leader now"));
    }

    private static Destination unavailable(String message) {
        return new Destination.Missing(ErrorCode.COORDINATOR_NOT_AVAILABLE, message);
    }

    private CompletableFuture<CommandReply> create() {
        ClusterImage now = image.get();
        TopicDefaults usual = settings.defaults();
        int wanted = Math.clamp(now.replicaBrokers().size(), 1, settings.replicationFactor());
        int live = TopicPlacement.candidates(now).size();
        // A topic with the default number of replicas grows to that number.
        boolean grows =
                live < wanted && live >= Math.max(2, usual.minInsyncReplicas()) && now.supports(Feature.TOPIC_GROWTH);
        MetadataCommand.CreateTopic command = new MetadataCommand.CreateTopic(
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
                random.nextLong(),
                true,
                false);
        // Two brokers may make it at once; for the second one it is there.
        return controller
                .submit(command)
                .thenApply(reply -> reply.error() == ErrorCode.TOPIC_ALREADY_EXISTS ? CommandReply.OK : reply);
    }
}
