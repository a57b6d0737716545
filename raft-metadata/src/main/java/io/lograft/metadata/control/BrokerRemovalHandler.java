package io.lograft.metadata.control;

import io.lograft.metadata.command.MetadataCommand.ForgetBroker;
import io.lograft.metadata.command.MetadataRecord.RemoveBrokerRecord;
import io.lograft.metadata.command.MetadataRecord.RemoveSettingsRecord;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.Amount;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Handles the metadata command that unregisters a fenced broker without replicas. If the broker returns, it registers
 * as a new one.
 */
final class BrokerRemovalHandler {
    private static final int NAMED_MAX = 5;

    private BrokerRemovalHandler() {}

    static MetadataCommandResult decide(
            ClusterImage image, ForgetBroker command, PartitionChangeBuilder.Factory drafts) {

        Optional<MetadataCommandResult> refusal = BrokerFencingHandler.checkRegistration(image, command.broker());
        if (refusal.isPresent()) {
            return refusal.get();
        }
        BrokerId id = command.broker().id();
        if (!image.brokers().get(id).fenced()) {
            return MetadataCommandResult.refused(ErrorCode.UNSAFE_CHANGE, "broker " + id + " is live: stop it first");
        }
        List<String> held = replicasOf(image, id);
        if (!held.isEmpty()) {
            return MetadataCommandResult.refused(
                    ErrorCode.UNSAFE_CHANGE,
                    "broker " + id + " has replicas of " + Amount.of(held.size(), "partition")
                            + ", which would permanently lose a replica: "
                            + String.join(", ", held.subList(0, Math.min(NAMED_MAX, held.size())))
                            + (held.size() > NAMED_MAX ? ", ..." : "") + "; move them first (broker decommission " + id
                            + ")");
        }
        SettingsOwner settings = SettingsOwner.broker(id);
        // The files of the remaining brokers may agree on other defaults.
        return DurabilityDefaults.propagate(
                image,
                image.settings(settings).isEmpty()
                        ? List.of(new RemoveBrokerRecord(id))
                        : List.of(new RemoveBrokerRecord(id), new RemoveSettingsRecord(settings)),
                drafts);
    }

    static List<String> replicasOf(ClusterImage image, BrokerId broker) {
        List<String> held = new ArrayList<>();
        for (TopicImage topic : image.hostedTopics()) {
            for (PartitionImage partition : topic.partitions()) {
                if (partition.isReplica(broker)) {
                    held.add(topic.name() + "-" + partition.partition());
                }
            }
        }
        return held;
    }
}
