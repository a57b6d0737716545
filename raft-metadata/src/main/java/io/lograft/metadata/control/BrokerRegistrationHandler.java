package io.lograft.metadata.control;

import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.BrokerDirectories;
import io.lograft.metadata.command.HealingState;
import io.lograft.metadata.command.MetadataCommand.RegisterBroker;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Handles the metadata command that registers a broker process. The broker gets a new broker epoch, and the health
 * problems that the controller had recorded for it are cleared. Its previous registration is fenced in the same step.
 */
final class BrokerRegistrationHandler {
    private static final int PORT_MAX = 65_535;

    private BrokerRegistrationHandler() {}

    static MetadataCommandResult decide(
            ClusterImage image, long index, RegisterBroker command, PartitionChangeBuilder.Factory drafts) {
        if (!command.clusterId().isEmpty() && !command.clusterId().equals(image.clusterId())) {
            return MetadataCommandResult.refused(
                    ErrorCode.CLUSTER_ID_MISMATCH,
                    "broker " + command.id() + " belongs to cluster '" + command.clusterId() + "', this is cluster '"
                            + image.clusterId() + "'");
        }
        BrokerAddress address = command.address();
        if (address.host().isEmpty() || address.port() < 1 || address.port() > PORT_MAX) {
            return MetadataCommandResult.refused(
                    ErrorCode.INVALID_REQUEST,
                    "broker " + command.id() + " has the address '" + address + "', which is not HOST:PORT");
        }
        Optional<BrokerImage> former = image.broker(command.id());
        if (former.isPresent() && holdsId(former.get(), command)) {
            return MetadataCommandResult.refused(
                    ErrorCode.DUPLICATE_BROKER_ID,
                    "broker id " + command.id() + " is held by a live process at "
                            + former.get().address() + "; refused to the one at " + address);
        }
        BrokerImage broker = new BrokerImage(
                command.id(),
                index,
                command.incarnation(),
                address,
                directoriesAfter(image, command),
                true,
                false,
                former.map(BrokerImage::lastUnfencedEpoch).orElse(-1L),
                List.of(),
                former.map(known ->
                                HealingCommandHandler.afterRestart(image, known).withVerdicts(List.of()))
                        .orElse(HealingState.NONE));
        MetadataCommandResult reconciled =
                BrokerFencingHandler.reconcilePartitions(image, index, List.of(broker), Map.of(), drafts);
        return new MetadataCommandResult(
                reconciled.records(), MetadataCommandReply.ok(new MetadataCommandReply.Registered(index)));
    }

    private static BrokerDirectories directoriesAfter(ClusterImage image, RegisterBroker command) {
        Optional<BrokerImage> former = image.broker(command.id());
        BrokerDirectories before = former.map(BrokerImage::directories).orElse(BrokerDirectories.of(List.of()));
        long lastUnfencedEpoch = former.map(BrokerImage::lastUnfencedEpoch).orElse(-1L);
        return before.afterRegistration(command.directories(), command.isComplete(), lastUnfencedEpoch);
    }

    private static boolean holdsId(BrokerImage former, RegisterBroker command) {
        return former.isLive()
                && !command.replaceLive()
                && !former.incarnation().equals(command.incarnation());
    }
}
