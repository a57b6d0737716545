package io.lograft.metadata.control;

import io.lograft.metadata.command.ReplicaAssignment;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;

/**
 * Validates the manual replica assignment that a client supplies for new partitions, and adds log directories to
 * assignments.
 */
final class ManualAssignmentValidator {
    private ManualAssignmentValidator() {}

    /** Returns a refusal if the assignment is invalid. Each partition lists its preferred leader first. */
    static Optional<MetadataCommandResult> check(ClusterImage image, List<List<BrokerId>> partitions) {
        if (partitions.isEmpty() || partitions.size() > TopicNameAndConfigValidator.PARTITIONS_MAX) {
            return refused(
                    ErrorCode.INVALID_PARTITION_COUNT,
                    "replicas of " + partitions.size() + " partitions, allowed are 1 to "
                            + TopicNameAndConfigValidator.PARTITIONS_MAX);
        }
        int replicationFactor = partitions.get(0).size();
        for (List<BrokerId> replicas : partitions) {
            if (replicas.isEmpty() || replicas.size() > TopicNameAndConfigValidator.REPLICAS_MAX) {
                return refused(
                        ErrorCode.INVALID_REPLICATION_FACTOR,
                        "a partition with " + replicas.size() + " replicas, allowed are 1 to "
                                + TopicNameAndConfigValidator.REPLICAS_MAX);
            }
            if (replicas.size() != replicationFactor) {
                return refused(
                        ErrorCode.INVALID_REQUEST,
                        "partitions with " + replicationFactor + " and with " + replicas.size()
                                + " replicas; all partitions of a topic must have the same number");
            }
            if (new HashSet<>(replicas).size() < replicas.size()) {
                return refused(ErrorCode.INVALID_REQUEST, "a broker is named twice in " + replicas);
            }
            for (BrokerId id : replicas) {
                Optional<BrokerImage> broker = image.broker(id);
                if (broker.isEmpty()) {
                    return refused(ErrorCode.UNKNOWN_BROKER, "no broker has registered as " + id);
                }
                if (image.isControllerOnly(id)) {
                    return refused(
                            ErrorCode.INELIGIBLE_REPLICA,
                            "broker " + id + " has process.roles=controller, and holds no replicas");
                }
                if (!broker.get().isAvailable()) {
                    return refused(
                            ErrorCode.INELIGIBLE_REPLICA,
                            "broker " + id + " is down or draining, so no replica can be created there");
                }
            }
        }
        return Optional.empty();
    }

    private static Optional<MetadataCommandResult> refused(ErrorCode code, String message) {
        return Optional.of(MetadataCommandResult.refused(code, message));
    }

    /** Adds to each broker id the log directory that the broker uses for new replicas. */
    static List<List<ReplicaAssignment>> place(ClusterImage image, List<List<BrokerId>> partitions) {
        return partitions.stream()
                .map(replicas -> replicas.stream()
                        .map(broker -> new ReplicaAssignment(
                                broker,
                                BrokerFencingHandler.directoryFor(
                                        image.broker(broker).orElseThrow())))
                        .toList())
                .toList();
    }
}
