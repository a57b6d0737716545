package io.lograft.broker.kafka.admin;

import io.lograft.broker.kafka.connection.KafkaRequestContext;
import io.lograft.broker.kafka.mapping.KafkaErrors;
import io.lograft.broker.kafka.mapping.KafkaMetadataView;
import io.lograft.broker.kafka.mapping.RequestDuplicateKeyFinder;
import io.lograft.broker.service.TopicAdminService;
import io.lograft.broker.service.TopicCommandBatch;
import io.lograft.broker.service.policy.TopicPolicyGuard;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsAssignment;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreatePartitionsResponseData.CreatePartitionsTopicResult;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicConfigs;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Handles Kafka's CreateTopics, CreatePartitions and DeleteTopics requests. */
public final class TopicHandlers {
    /** The first version that names topics by id, too. */
    private static final int FIRST_VERSION_WITH_TOPIC_IDS = 6;

    private static final String NAMED_TWICE = "the request names the topic twice";

    private final KafkaMetadataView cluster;
    private final TopicAdminService topicChanges;
    private final MetadataCommandBatchFactory batches;
    private final DescribeConfigsHandler descriptions;

    public TopicHandlers(
            KafkaMetadataView cluster,
            TopicAdminService topicChanges,
            MetadataCommandBatchFactory batches,
            DescribeConfigsHandler descriptions) {
        this.cluster = cluster;
        this.topicChanges = topicChanges;
        this.batches = batches;
        this.descriptions = descriptions;
    }

    public void create(KafkaRequestContext call) {
        CreateTopicsRequestData request = call.request();
        Set<String> repeated = RequestDuplicateKeyFinder.in(request.topics(), CreatableTopic::name);
        List<CompletableFuture<CreatableTopicResult>> results = new ArrayList<>();
        TopicCommandBatch batch = batches.begin(request.timeoutMs());
        TopicAdminService changes = topicChanges.in(batch);
        for (CreatableTopic topic : request.topics()) {
            results.add(
                    repeated.contains(topic.name())
                            ? CompletableFuture.completedFuture(refused(topic, Errors.INVALID_REQUEST, NAMED_TWICE))
                            : create(changes, topic, request.validateOnly()));
        }
        batch.send();
        call.respondWith(KafkaRequestContext.all(results, all -> {
            CreateTopicsResponseData response = new CreateTopicsResponseData();
            all.forEach(result -> response.topics().add(result));
            return response;
        }));
    }

    private CompletableFuture<CreatableTopicResult> create(
            TopicAdminService changes, CreatableTopic topic, boolean validateOnly) {
        Map<String, String> settings = settingsOf(topic);
        if (!topic.assignments().isEmpty()) {
            return createAt(changes, topic, settings, validateOnly);
        }
        return changes.create(
                        topic.name(),
                        orDefault(topic.numPartitions()),
                        orDefault(topic.replicationFactor()),
                        settings,
                        validateOnly)
                .thenApply(reply -> created(topic, asKafkaReply(topic, reply)));
    }

    private CompletableFuture<CreatableTopicResult> createAt(
            TopicAdminService changes, CreatableTopic topic, Map<String, String> settings, boolean validateOnly) {
        SortedMap<Integer, List<Integer>> replicas = new TreeMap<>();
        topic.assignments().forEach(partition -> replicas.put(partition.partitionIndex(), partition.brokerIds()));
        boolean isWhole = replicas.firstKey() == 0 && replicas.lastKey() == replicas.size() - 1;
        if (topic.numPartitions() != -1 || topic.replicationFactor() != -1) {
            return CompletableFuture.completedFuture(refused(
                    topic,
                    Errors.INVALID_REQUEST,
                    "the number of partitions and replicas follows from the assignment; leave them out"));
        }
        return isWhole
                ? changes.create(topic.name(), List.copyOf(replicas.values()), settings, validateOnly)
                        .thenApply(reply -> asKafkaReply(topic, reply))
                        .thenApply(reply -> created(topic, reply).setErrorCode(placementCode(reply)))
                : CompletableFuture.completedFuture(refused(
                        topic,
                        Errors.INVALID_REPLICA_ASSIGNMENT,
                        "partitions " + replicas.keySet() + " are assigned; they are numbered from 0 without a gap"));
    }

    /** Reports a reserved name like a Kafka topic that is marked for deletion, so that Kafka Streams keeps trying. */
    private static MetadataCommandReply asKafkaReply(CreatableTopic topic, MetadataCommandReply reply) {
        return TopicPolicyGuard.isReservation(reply, topic.name())
                ? MetadataCommandReply.refused(ErrorCode.TOPIC_ALREADY_EXISTS, reply.message())
                : reply;
    }

    /** Returns Kafka's error code for a request with an explicit replica assignment. */
    static short placementCode(MetadataCommandReply reply) {
        return switch (reply.error()) {
            case INVALID_REQUEST, UNKNOWN_BROKER, INELIGIBLE_REPLICA -> Errors.INVALID_REPLICA_ASSIGNMENT.code();
            default -> KafkaErrors.code(ApiKeys.CREATE_TOPICS, reply.error());
        };
    }

    /** Returns Kafka's error code for added partitions, whose replication factor follows from their assignment. */
    private static short assignmentCode(MetadataCommandReply reply) {
        return reply.error() == ErrorCode.INVALID_REPLICATION_FACTOR
                ? Errors.INVALID_REPLICA_ASSIGNMENT.code()
                : placementCode(reply);
    }

    /** Maps Kafka's -1 for "default" to Lograft's 0. A requested 0 becomes -1, so that it is rejected as invalid. */
    private static int orDefault(int requested) {
        return requested == -1 ? 0 : requested == 0 ? -1 : requested;
    }

    private CreatableTopicResult created(CreatableTopic topic, MetadataCommandReply reply) {
        CreatableTopicResult result = new CreatableTopicResult()
                .setName(topic.name())
                .setErrorCode(KafkaErrors.code(ApiKeys.CREATE_TOPICS, reply.error()))
                .setErrorMessage(reply.isOk() ? null : reply.message());
        return reply.result() instanceof MetadataCommandReply.TopicOutcome outcome
                ? result.setTopicId(KafkaMetadataView.uuid(outcome.id()))
                        .setConfigs(settingsOf(topic, outcome))
                        .setNumPartitions(outcome.partitionCount())
                        .setReplicationFactor((short) outcome.replicationFactor())
                : result;
    }

    /** A setting without a value has its default. */
    private static Map<String, String> settingsOf(CreatableTopic topic) {
        Map<String, String> settings = new HashMap<>();
        topic.configs().stream()
                .filter(config -> config.value() != null)
                .forEach(config -> settings.put(config.name(), config.value()));
        return settings;
    }

    private List<CreatableTopicConfigs> settingsOf(
            CreatableTopic requested, MetadataCommandReply.TopicOutcome created) {
        return cluster
                .image()
                .topic(created.id())
                .map(descriptions::ofTopic)
                .orElseGet(() -> descriptions.ofNewTopic(topicChanges.stored(settingsOf(requested))))
                .stream()
                .map(setting -> new CreatableTopicConfigs()
                        .setName(setting.name())
                        .setValue(setting.value())
                        .setConfigSource(setting.configSource()))
                .toList();
    }

    private static CreatableTopicResult refused(CreatableTopic topic, Errors error, String message) {
        return new CreatableTopicResult()
                .setName(topic.name())
                .setErrorCode(error.code())
                .setErrorMessage(message);
    }

    public void delete(KafkaRequestContext call) {
        DeleteTopicsRequestData request = call.request();
        List<DeleteTopicState> topics = call.version() >= FIRST_VERSION_WITH_TOPIC_IDS
                ? request.topics()
                : request.topicNames().stream()
                        .map(name -> new DeleteTopicState().setName(name))
                        .toList();
        TopicCommandBatch batch = batches.begin(request.timeoutMs());
        TopicAdminService changes = topicChanges.in(batch);
        List<CompletableFuture<DeletableTopicResult>> results =
                topics.stream().map(topic -> delete(changes, topic)).toList();
        batch.send();
        call.respondWith(KafkaRequestContext.all(results, all -> {
            DeleteTopicsResponseData response = new DeleteTopicsResponseData();
            all.forEach(result -> response.responses().add(result));
            return response;
        }));
    }

    private CompletableFuture<DeletableTopicResult> delete(TopicAdminService changes, DeleteTopicState topic) {
        Optional<TopicImage> known = cluster.topic(topic.name(), topic.topicId());
        DeletableTopicResult result = new DeletableTopicResult()
                .setName(known.map(TopicImage::name).orElse(topic.name()))
                .setTopicId(
                        known.map(found -> KafkaMetadataView.uuid(found.id())).orElse(topic.topicId()));
        if (known.isEmpty() && !Uuid.ZERO_UUID.equals(topic.topicId())) {
            return CompletableFuture.completedFuture(result.setErrorCode(Errors.UNKNOWN_TOPIC_ID.code()));
        }
        Optional<TopicId> id = Uuid.ZERO_UUID.equals(topic.topicId()) ? Optional.empty() : known.map(TopicImage::id);
        return changes.delete(result.name(), id)
                .thenApply(reply -> result.setErrorCode(KafkaErrors.code(ApiKeys.DELETE_TOPICS, reply.error()))
                        .setErrorMessage(reply.isOk() ? null : reply.message()));
    }

    public void addPartitions(KafkaRequestContext call) {
        CreatePartitionsRequestData request = call.request();
        List<CompletableFuture<CreatePartitionsTopicResult>> results = new ArrayList<>();
        TopicCommandBatch batch = batches.begin(request.timeoutMs());
        TopicAdminService changes = topicChanges.in(batch);
        Set<String> repeated = RequestDuplicateKeyFinder.in(request.topics(), CreatePartitionsTopic::name);
        for (CreatePartitionsTopic topic : request.topics()) {
            if (repeated.contains(topic.name())) {
                results.add(CompletableFuture.completedFuture(new CreatePartitionsTopicResult()
                        .setName(topic.name())
                        .setErrorCode(Errors.INVALID_REQUEST.code())
                        .setErrorMessage(NAMED_TWICE)));
                continue;
            }
            results.add(addPartitions(changes, topic)
                    .thenApply(reply -> new CreatePartitionsTopicResult()
                            .setName(topic.name())
                            .setErrorCode(
                                    topic.assignments() == null
                                            ? KafkaErrors.code(ApiKeys.CREATE_PARTITIONS, reply.error())
                                            : assignmentCode(reply))
                            .setErrorMessage(reply.isOk() ? null : reply.message())));
        }
        if (request.validateOnly()) {
            batch.validateAdditions();
        } else {
            batch.send();
        }
        call.respondWith(KafkaRequestContext.all(results, all -> new CreatePartitionsResponseData().setResults(all)));
    }

    private CompletableFuture<MetadataCommandReply> addPartitions(
            TopicAdminService changes, CreatePartitionsTopic topic) {
        int now = cluster.image()
                .topic(topic.name())
                .map(known -> known.partitions().size())
                .orElse(0);
        if (now > 0 && topic.count() <= now) {
            return CompletableFuture.completedFuture(MetadataCommandReply.refused(
                    ErrorCode.INVALID_PARTITION_COUNT,
                    "topic " + topic.name() + " has " + now + " partitions, and the new count must be higher"));
        }
        return topic.assignments() == null
                ? changes.addPartitions(topic.name(), topic.count())
                : changes.addPartitions(
                        topic.name(),
                        topic.count(),
                        topic.assignments().stream()
                                .map(CreatePartitionsAssignment::brokerIds)
                                .toList());
    }
}
