package io.lograft.broker.kafka.admin;

import io.lograft.broker.kafka.connection.KafkaRequestContext;
import io.lograft.broker.kafka.mapping.KafkaErrors;
import io.lograft.broker.kafka.mapping.KafkaMetadataView;
import io.lograft.broker.service.PartitionAdminService;
import io.lograft.broker.service.RequestedReplicas;
import io.lograft.broker.service.TopicCommandBatch;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.PartitionElectionKind;
import io.lograft.metadata.command.Reassignment;
import io.lograft.metadata.control.DynamicSettings;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignablePartitionResponse;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignableTopicResponse;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.ElectLeadersResponseData.PartitionResult;
import org.apache.kafka.common.message.ElectLeadersResponseData.ReplicaElectionResult;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingPartitionReassignment;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingTopicReassignment;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Handles Kafka's ElectLeaders, AlterPartitionReassignments and ListPartitionReassignments requests. */
public final class PartitionAdminHandlers {
    private static final byte PREFERRED = 0;
    private static final byte UNCLEAN = 1;

    private final KafkaMetadataView cluster;
    private final PartitionAdminService changes;
    private final MetadataCommandBatchFactory batches;

    public PartitionAdminHandlers(
            KafkaMetadataView cluster, PartitionAdminService changes, MetadataCommandBatchFactory batches) {
        this.batches = batches;
        this.cluster = cluster;
        this.changes = changes;
    }

    // ---- elections

    public void elect(KafkaRequestContext call) {
        ElectLeadersRequestData request = call.request();
        PartitionElectionKind election =
                request.electionType() == UNCLEAN ? PartitionElectionKind.UNCLEAN : PartitionElectionKind.PREFERRED;
        if (request.electionType() != PREFERRED && request.electionType() != UNCLEAN) {
            call.respond(new ElectLeadersResponseData().setErrorCode(Errors.INVALID_REQUEST.code()));
            return;
        }
        boolean isForAll = request.topicPartitions() == null;
        Map<String, List<Integer>> wanted = new TreeMap<>();
        if (isForAll) {
            cluster.image().topics().forEach(topic -> wanted.put(topic.name(), List.of()));
        } else {
            request.topicPartitions().stream()
                    .filter(topic -> !topic.partitions().isEmpty())
                    .forEach(topic -> wanted.computeIfAbsent(topic.topic(), name -> new ArrayList<>())
                            .addAll(topic.partitions()));
        }
        List<CompletableFuture<ReplicaElectionResult>> results = new ArrayList<>();
        TopicCommandBatch batch = batches.begin(request.timeoutMs());
        PartitionAdminService together = changes.in(batch);
        wanted.forEach((topic, numbers) -> {
            // An empty partition list means all partitions in the SDK's API, but none in Kafka's.
            List<Integer> possible =
                    numbers.stream().filter(number -> number >= 0).distinct().toList();
            CompletableFuture<PartitionAdminService.Outcome> outcome = isForAll || !possible.isEmpty()
                    ? together.elect(topic, possible, election)
                    : CompletableFuture.completedFuture(
                            new PartitionAdminService.Outcome(MetadataCommandReply.OK, Map.of()));
            results.add(outcome.thenApply(done -> elected(topic, numbers, done, election, isForAll)));
        });
        batch.send();
        call.respondWith(
                KafkaRequestContext.all(results, all -> new ElectLeadersResponseData().setReplicaElectionResults(all)));
    }

    /**
     * Builds a topic's election results. {@code onlyChanged} omits partitions that needed no election, for a request
     * about all partitions.
     */
    private static ReplicaElectionResult elected(
            String topic,
            List<Integer> numbers,
            PartitionAdminService.Outcome outcome,
            PartitionElectionKind election,
            boolean onlyChanged) {
        Map<Integer, MetadataCommandReply> replies = new LinkedHashMap<>();
        numbers.forEach(number -> replies.put(number, number < 0 ? noSuchPartition(number) : outcome.whole()));
        outcome.partitions().forEach((partition, reply) -> replies.put(partition.partition(), reply));
        replies.values().removeIf(reply -> onlyChanged && reply.error() == ErrorCode.ELECTION_NOT_NEEDED);
        ReplicaElectionResult result = new ReplicaElectionResult().setTopic(topic);
        replies.forEach((number, reply) -> result.partitionResult().add(elected(number, reply, election)));
        return result;
    }

    private static PartitionResult elected(int partition, MetadataCommandReply reply, PartitionElectionKind election) {
        boolean lacksPreferred =
                election == PartitionElectionKind.PREFERRED && reply.error() == ErrorCode.NO_ELIGIBLE_LEADER;
        return new PartitionResult()
                .setPartitionId(partition)
                .setErrorCode(
                        lacksPreferred
                                ? Errors.PREFERRED_LEADER_NOT_AVAILABLE.code()
                                : KafkaErrors.code(ApiKeys.ELECT_LEADERS, reply.error()))
                .setErrorMessage(reply.isOk() ? null : reply.message());
    }

    private static MetadataCommandReply noSuchPartition(int number) {
        return MetadataCommandReply.refused(ErrorCode.UNKNOWN_PARTITION, "there is no partition " + number);
    }

    // ---- replicas

    public void reassign(KafkaRequestContext call) {
        AlterPartitionReassignmentsRequestData request = call.request();
        Map<Item, ReassignablePartition> requested = new LinkedHashMap<>();
        // As in Kafka, the last entry for a partition counts.
        request.topics()
                .forEach(topic -> topic.partitions()
                        .forEach(partition ->
                                requested.put(new Item(topic.name(), partition.partitionIndex()), partition)));
        Map<Item, MetadataCommandReply> refused = new LinkedHashMap<>();
        List<PartitionAdminService.Target> targets = new ArrayList<>();
        requested.forEach((item, partition) -> refusal(item.topic(), partition, request.allowReplicationFactorChange())
                .ifPresentOrElse(
                        refusal -> refused.put(item, refusal),
                        () -> targets.add(new PartitionAdminService.Target(
                                item.topic(),
                                item.partition(),
                                partition.replicas() == null ? List.of() : partition.replicas()))));
        List<CompletableFuture<PartitionAdminService.Outcome>> outcomes = new ArrayList<>();
        for (int from = 0; from < targets.size(); from += PartitionAdminService.TARGETS_MAX) {
            int to = Math.min(from + PartitionAdminService.TARGETS_MAX, targets.size());
            outcomes.add(changes.reassign(
                    targets.subList(from, to), DynamicSettings.joiningBytesPerSecond(cluster.image()), false));
        }
        call.respondWith(KafkaRequestContext.all(outcomes, all -> reassigned(refused, all)));
    }

    /** A partition as a request names it, perhaps with a negative number. */
    private record Item(String topic, int partition) {}

    /**
     * Refuses one partition where the service would refuse the whole request. Also refuses, like Kafka, an empty replica
     * list or a forbidden change of the replication factor. The SDK's API accepts both, and there an empty list cancels
     * a move.
     */
    private Optional<MetadataCommandReply> refusal(
            String topic, ReassignablePartition requested, boolean mayChangeCount) {
        List<Integer> replicas = requested.replicas();
        int number = requested.partitionIndex();
        if (number < 0) {
            return Optional.of(noSuchPartition(number));
        }
        if (replicas == null) {
            return Optional.empty();
        }
        Optional<String> fault = new RequestedReplicas(replicas).fault();
        if (fault.isPresent()) {
            return Optional.of(MetadataCommandReply.refused(ErrorCode.INVALID_REQUEST, fault.get()));
        }
        if (replicas.isEmpty()) {
            return Optional.of(MetadataCommandReply.refused(
                    ErrorCode.INVALID_REPLICATION_FACTOR, "a partition needs at least one replica"));
        }
        return cluster.image()
                .topic(topic)
                .filter(known -> !mayChangeCount && number < known.partitions().size())
                .map(known -> known.partitions().get(number).wantedReplicaCount())
                .filter(count -> count != replicas.size())
                .map(count -> MetadataCommandReply.refused(
                        ErrorCode.INVALID_REPLICATION_FACTOR,
                        "the partition has " + count + " replicas, and the request does not allow changing that"));
    }

    private static AlterPartitionReassignmentsResponseData reassigned(
            Map<Item, MetadataCommandReply> refused, List<PartitionAdminService.Outcome> outcomes) {
        AlterPartitionReassignmentsResponseData response = new AlterPartitionReassignmentsResponseData();
        Map<Item, MetadataCommandReply> replies = new LinkedHashMap<>(refused);
        for (PartitionAdminService.Outcome outcome : outcomes) {
            if (!outcome.whole().isOk()) {
                response.setErrorCode(KafkaErrors.code(
                                ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
                                outcome.whole().error()))
                        .setErrorMessage(outcome.whole().message());
            }
            outcome.partitions()
                    .forEach((partition, reply) ->
                            replies.put(new Item(partition.topic(), partition.partition()), reply));
        }
        Map<String, ReassignableTopicResponse> topics = new TreeMap<>();
        replies.forEach((item, reply) -> topics.computeIfAbsent(
                        item.topic(), name -> new ReassignableTopicResponse().setName(name))
                .partitions()
                .add(new ReassignablePartitionResponse()
                        .setPartitionIndex(item.partition())
                        .setErrorCode(TopicHandlers.placementCode(reply))
                        .setErrorMessage(reply.isOk() ? null : reply.message())));
        return response.setResponses(List.copyOf(topics.values()));
    }

    /** Lists the reassignments in progress. */
    public void listMoves(KafkaRequestContext call) {
        ListPartitionReassignmentsRequestData request = call.request();
        ListPartitionReassignmentsResponseData response = new ListPartitionReassignmentsResponseData();
        Map<String, Set<Integer>> wanted = new HashMap<>();
        if (request.topics() != null) {
            request.topics()
                    .forEach(topic -> wanted.computeIfAbsent(topic.name(), name -> new HashSet<>())
                            .addAll(topic.partitionIndexes()));
        }
        for (TopicImage topic : cluster.image().topics()) {
            List<OngoingPartitionReassignment> moves = topic.partitions().stream()
                    .filter(partition -> request.topics() == null
                            || wanted.getOrDefault(topic.name(), Set.of()).contains(partition.partition()))
                    .flatMap(partition -> partition.reassignment().map(change -> move(partition, change)).stream())
                    .toList();
            if (!moves.isEmpty()) {
                response.topics()
                        .add(new OngoingTopicReassignment()
                                .setName(topic.name())
                                .setPartitions(moves));
            }
        }
        call.respond(response);
    }

    private static OngoingPartitionReassignment move(PartitionImage partition, Reassignment change) {
        return new OngoingPartitionReassignment()
                .setPartitionIndex(partition.partition())
                .setReplicas(ids(partition.replicaIds()))
                .setAddingReplicas(ids(change.added()))
                .setRemovingReplicas(ids(partition.replicaIds().stream()
                        .filter(replica -> !change.target().contains(replica))
                        .toList()));
    }

    private static List<Integer> ids(List<BrokerId> brokers) {
        return brokers.stream().map(BrokerId::value).toList();
    }
}
