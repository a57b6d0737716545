package io.lograft.broker.service;

import io.lograft.broker.service.policy.TopicPolicyGuard;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.PartitionElectionKind;
import io.lograft.metadata.command.PartitionTarget;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves admin requests to elect leaders, reassign partitions and unregister brokers. Errors are returned in the reply,
 * never thrown. Thread-safe.
 */
public final class PartitionAdminService {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionAdminService.class);

    /** More in one reassignment are refused. */
    public static final int TARGETS_MAX = 1_000;

    private final ClusterState state;
    private final MetadataCommandSubmitter controller;
    private final TopicPolicyGuard policies;

    /**
     * The desired replicas of a partition.
     *
     * @param replicas broker ids, preferred leader first; empty to cancel a running reassignment
     */
    public record Target(String topic, int partition, List<Integer> replicas) {}

    /**
     * The outcome of a request.
     *
     * @param whole a refusal of all of it, or OK
     * @param partitions the outcome for each partition, in the order asked
     */
    public record Outcome(MetadataCommandReply whole, Map<TopicPartition, MetadataCommandReply> partitions) {
        public Outcome {
            partitions = Collections.unmodifiableMap(new LinkedHashMap<>(partitions));
        }

        private static Outcome refused(ErrorCode code, String message) {
            return new Outcome(MetadataCommandReply.refused(code, message), Map.of());
        }
    }

    /** Hands changes to the controller; names become ids by this broker's own image. */
    public PartitionAdminService(ClusterState state, MetadataCommandSubmitter controller) {
        this(state, controller, TopicPolicyGuard.unconfigured());
    }

    public PartitionAdminService(ClusterState state, MetadataCommandSubmitter controller, TopicPolicyGuard policies) {
        this.policies = policies;
        this.state = state;
        this.controller = controller;
    }

    /** Returns a copy that adds its elections to the batch. Their replies complete after the batch has ended. */
    public PartitionAdminService in(TopicCommandBatch batch) {
        return new PartitionAdminService(state, batch, policies);
    }

    // ---- elections

    /** Elects leaders for these partitions of a topic, or for all if {@code numbers} is empty. */
    public CompletableFuture<Outcome> elect(String topicName, List<Integer> numbers, PartitionElectionKind election) {
        Optional<TopicImage> topic = state.image().hostedTopic(topicName);
        if (topic.isEmpty()) {
            return CompletableFuture.completedFuture(Outcome.refused(ErrorCode.UNKNOWN_TOPIC, unknown(topicName)));
        }
        Optional<String> fault = fault(numbers);
        if (fault.isPresent()) {
            return CompletableFuture.completedFuture(Outcome.refused(ErrorCode.INVALID_REQUEST, fault.get()));
        }
        List<Integer> wanted = numbers.isEmpty()
                ? IntStream.range(0, topic.get().partitions().size()).boxed().toList()
                : numbers;
        if (election == PartitionElectionKind.UNCLEAN) {
            LOG.warn("an operator asks for unclean leaders of topic {}, partitions {}", topicName, wanted);
        }
        List<PartitionId> ids = wanted.stream()
                .map(number -> new PartitionId(topic.get().id(), number))
                .toList();
        return controller
                .submit(new MetadataCommand.ElectLeaders(ids, election))
                .thenApply(reply -> {
                    Map<TopicPartition, Optional<MetadataCommandReply>> requested = new LinkedHashMap<>();
                    wanted.forEach(number -> requested.put(new TopicPartition(topicName, number), Optional.empty()));
                    return outcome(requested, reply);
                });
    }

    private static Optional<String> fault(List<Integer> numbers) {
        if (numbers.size() > TopicNameAndConfigValidator.PARTITIONS_MAX) {
            return Optional.of(numbers.size() + " partitions in one request, at most "
                    + TopicNameAndConfigValidator.PARTITIONS_MAX + " are allowed");
        }
        if (numbers.stream().anyMatch(number -> number < 0)) {
            return Optional.of("a partition must not be negative");
        }
        return new HashSet<>(numbers).size() < numbers.size()
                ? Optional.of("a partition is named twice")
                : Optional.empty();
    }

    // ---- replicas

    /**
     * Reassigns partitions. {@code throttleBytesPerSecond} limits what a leader sends to added replicas; 0 means no
     * limit.
     */
    public CompletableFuture<Outcome> reassign(
            List<Target> targets, long throttleBytesPerSecond, boolean validateOnly) {
        Optional<String> fault = fault(targets, throttleBytesPerSecond);
        if (fault.isPresent()) {
            return CompletableFuture.completedFuture(Outcome.refused(ErrorCode.INVALID_REQUEST, fault.get()));
        }
        Map<TopicPartition, Optional<MetadataCommandReply>> requested = new LinkedHashMap<>();
        List<PartitionTarget> known = new ArrayList<>();
        ClusterImage image = state.image();
        for (Target target : targets) {
            Optional<TopicImage> topic = image.topic(target.topic());
            Optional<MetadataCommandReply> refusal = topic.isPresent()
                    ? policies.refusalToReassign(
                            image,
                            topic.get(),
                            target.partition(),
                            target.replicas().size())
                    : Optional.of(MetadataCommandReply.refused(ErrorCode.UNKNOWN_TOPIC, unknown(target.topic())));
            requested.put(new TopicPartition(target.topic(), target.partition()), refusal);
            if (refusal.isEmpty()) {
                known.add(target(topic.get(), target));
            }
        }
        if (!validateOnly) {
            LOG.info(
                    "an operator asks for other replicas of {} partitions, with at most {} bytes per second (0: no limit)",
                    targets.size(),
                    throttleBytesPerSecond);
        }
        return controller
                .submit(new MetadataCommand.ReassignPartitions(known, throttleBytesPerSecond, validateOnly))
                .thenApply(reply -> outcome(requested, reply));
    }

    private static PartitionTarget target(TopicImage topic, Target target) {
        return new PartitionTarget(
                new PartitionId(topic.id(), target.partition()), new RequestedReplicas(target.replicas()).ids());
    }

    /** Removes the registration of a broker that is gone, and has neither replicas nor a vote. */
    public CompletableFuture<MetadataCommandReply> forgetBroker(int id) {
        Optional<BrokerImage> broker = id < 0 ? Optional.empty() : state.image().broker(new BrokerId(id));
        MetadataCommandReply refusal;
        if (broker.isEmpty()) {
            refusal = MetadataCommandReply.refused(ErrorCode.UNKNOWN_BROKER, "no broker has registered as " + id);
        } else if (state.voters().contains(broker.get().id())) {
            refusal = MetadataCommandReply.refused(
                    ErrorCode.UNSAFE_CHANGE,
                    "broker " + id + " votes in the metadata quorum: remove it there first (metadata remove-voter " + id
                            + ")");
        } else {
            LOG.info(
                    "forgetting broker {} at an operator's request",
                    broker.get().ref());
            return controller.submit(
                    new MetadataCommand.ForgetBroker(broker.get().ref()));
        }
        return CompletableFuture.completedFuture(refusal);
    }

    /** Why the request as a whole is invalid, if it is. */
    private static Optional<String> fault(List<Target> targets, long throttleBytesPerSecond) {
        if (targets.isEmpty() || targets.size() > TARGETS_MAX) {
            return Optional.of(targets.size() + " partitions in one request, allowed are 1 to " + TARGETS_MAX);
        }
        if (throttleBytesPerSecond < 0) {
            return Optional.of("throttle_bytes_per_second is " + throttleBytesPerSecond + ", must not be negative");
        }
        Set<TopicPartition> seen = new HashSet<>();
        for (Target target : targets) {
            String name = TopicNameAndConfigValidator.abbreviate(target.topic()) + "-" + target.partition();
            if (target.partition() < 0) {
                return Optional.of(name + ": a partition must not be negative");
            }
            if (!seen.add(new TopicPartition(target.topic(), target.partition()))) {
                return Optional.of("partition " + name + " is named twice");
            }
            Optional<String> ofReplicas = new RequestedReplicas(target.replicas()).fault();
            if (ofReplicas.isPresent()) {
                return ofReplicas.map(fault -> name + ": " + fault);
            }
        }
        return Optional.empty();
    }

    // ---- replies

    private static String unknown(String topic) {
        return "no topic has the name '" + TopicNameAndConfigValidator.abbreviate(topic) + "'";
    }

    /** Merges the controller's replies with the refusals that were decided locally. */
    private static Outcome outcome(
            Map<TopicPartition, Optional<MetadataCommandReply>> requested, MetadataCommandReply reply) {
        if (!reply.isOk() || !(reply.result() instanceof MetadataCommandReply.Parts parts)) {
            return new Outcome(reply, Map.of());
        }
        Iterator<MetadataCommandReply> rest = parts.replies().iterator();
        Map<TopicPartition, MetadataCommandReply> replies = new LinkedHashMap<>();
        requested.forEach((partition, known) -> replies.put(partition, known.orElseGet(rest::next)));
        return new Outcome(MetadataCommandReply.OK, replies);
    }
}
