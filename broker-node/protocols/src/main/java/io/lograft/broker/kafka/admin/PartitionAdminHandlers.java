package io.lograft.broker.kafka.admin;

import io.lograft.broker.kafka.connection.KafkaRequestContext;
import io.lograft.broker.kafka.mapping.KafkaErrors;
import io.lograft.broker.kafka.mapping.KafkaMetadataView;
import io.lograft.broker.service.PartitionAdminService;
import io.lograft.broker.service.TopicCommandBatch;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.PartitionElectionKind;
import io.lograft.metadata.command.Reassignment;
import io.lograft.metadata.control.DynamicSettings;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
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
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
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
            request.topicPartitions()
                    .forEach(topic -> wanted.computeIfAbsent(topic.topic(), name -> new ArrayList<>())
                            .addAll(topic.partitions()));
        }
        List<CompletableFuture<ReplicaElectionResult>> results = new ArrayList<>();
        TopicCommandBatch batch = batches.begin(request.timeoutMs());
        PartitionAdminService together = changes.in(batch);
        wanted.forEach((topic, numbers) -> {
            // An empty partition list means all partitions in the SDK's API, but none in Kafka's.
            if (isForAll || !numbers.isEmpty()) {
                results.add(together.elect(topic, numbers, election)
                        .thenApply(outcome -> elected(topic, numbers, outcome, isForAll)));
            }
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
            String topic, List<Integer> numbers, PartitionAdminService.Outcome outcome, boolean onlyChanged) {
        ReplicaElectionResult result = new ReplicaElectionResult().setTopic(topic);
        if (!outcome.whole().isOk()) {
            numbers.forEach(number -> result.partitionResult().add(elected(number, outcome.whole())));
        }
        outcome.partitions().forEach((partition, reply) -> {
            if (!onlyChanged || reply.error() != ErrorCode.ELECTION_NOT_NEEDED) {
                result.partitionResult().add(elected(partition.partition(), reply));
            }
        });
        return result;
    }

    private static PartitionResult elected(int partition, MetadataCommandReply reply) {
        return new PartitionResult()
                .setPartitionId(partition)
                .setErrorCode(KafkaErrors.code(ApiKeys.ELECT_LEADERS, reply.error()))
                .setErrorMessage(reply.isOk() ? null : reply.message());
    }

    // ---- replicas

    public void reassign(KafkaRequestContext call) {
        AlterPartitionReassignmentsRequestData request = call.request();
        Map<TopicPartition, MetadataCommandReply> refused = new LinkedHashMap<>();
        List<PartitionAdminService.Target> targets = new ArrayList<>();
        for (ReassignableTopic topic : request.topics()) {
            for (ReassignablePartition partition : topic.partitions()) {
                Optional<MetadataCommandReply> refusal =
                        refusal(topic.name(), partition, request.allowReplicationFactorChange());
                if (refusal.isPresent()) {
                    refused.put(new TopicPartition(topic.name(), partition.partitionIndex()), refusal.get());
                } else {
                    targets.add(new PartitionAdminService.Target(
                            topic.name(),
                            partition.partitionIndex(),
                            partition.replicas() == null ? List.of() : partition.replicas()));
                }
            }
        }
        List<CompletableFuture<PartitionAdminService.Outcome>> outcomes = new ArrayList<>();
        outcomes.add(
                CompletableFuture.completedFuture(new PartitionAdminService.Outcome(MetadataCommandReply.OK, refused)));
        for (int from = 0; from < targets.size(); from += PartitionAdminService.TARGETS_MAX) {
            int to = Math.min(from + PartitionAdminService.TARGETS_MAX, targets.size());
            outcomes.add(changes.reassign(
                    targets.subList(from, to), DynamicSettings.joiningBytesPerSecond(cluster.image()), false));
        }
        call.respondWith(KafkaRequestContext.all(outcomes, PartitionAdminHandlers::reassigned));
    }

    /**
     * Rejects, like Kafka, an empty replica list or a forbidden change of the replication factor. The SDK's API accepts
     * both, and there an empty list cancels a move.
     */
    private Optional<MetadataCommandReply> refusal(
            String topic, ReassignablePartition requested, boolean mayChangeCount) {
        List<Integer> replicas = requested.replicas();
        int number = requested.partitionIndex();
        if (replicas == null || number < 0) {
            return Optional.empty();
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

    private static AlterPartitionReassignmentsResponseData reassigned(List<PartitionAdminService.Outcome> outcomes) {
        AlterPartitionReassignmentsResponseData response = new AlterPartitionReassignmentsResponseData();
        Map<String, ReassignableTopicResponse> topics = new TreeMap<>();
        for (PartitionAdminService.Outcome outcome : outcomes) {
            if (!outcome.whole().isOk()) {
                response.setErrorCode(KafkaErrors.code(
                                ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
                                outcome.whole().error()))
                        .setErrorMessage(outcome.whole().message());
            }
            outcome.partitions()
                    .forEach((partition, reply) -> topics.computeIfAbsent(
                                    partition.topic(), name -> new ReassignableTopicResponse().setName(name))
                            .partitions()
                            .add(new ReassignablePartitionResponse()
                                    .setPartitionIndex(partition.partition())
                                    .setErrorCode(TopicHandlers.placementCode(reply))
                                    .setErrorMessage(reply.isOk() ? null : reply.message())));
        }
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
