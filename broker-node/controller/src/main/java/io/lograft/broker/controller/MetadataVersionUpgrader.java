package io.lograft.broker.controller;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.metadata.setting.QuorumSettingTable;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.InternalTopic;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises the cluster's metadata version as soon as {@link MetadataUpgradeChecker} allows it. If a broker has {@code
 * metadata.upgrade.auto=false}, it waits for an operator's request. Owned by: controller loop.
 */
final class MetadataVersionUpgrader {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataVersionUpgrader.class);
    private static final long TICK_MS = 1_000;

    private final ControllerRuntime controller;
    private final Set<InternalTopic> takenNames = EnumSet.noneOf(InternalTopic.class);
    private boolean isOffered;

    MetadataVersionUpgrader(ControllerRuntime controller) {
        this.controller = controller;
    }

    void start(EventLoop loop) {
        loop.scheduleEvery(TICK_MS, this::raiseOrOffer);
    }

    /** Raises the version if all brokers support the latest one, or logs once which of them hold it back. */
    void raiseOrOffer() {
        warnOfTakenNames();
        int present = controller.image().metadataVersion();
        if (!controller.isController()
                || present >= MetadataVersion.LATEST
                || blockedReason(MetadataVersion.LATEST).isPresent()) {
            return;
        }
        List<BrokerId> holders = controller.versionHolders();
        if (holders.isEmpty()) {
            LOG.info("raising the metadata version from {} to {}", present, MetadataVersion.LATEST);
            controller.submitOrWarn(new MetadataCommand.RaiseMetadataVersion(MetadataVersion.LATEST));
        } else if (!isOffered) {
            isOffered = true;
            LOG.warn(
                    "all brokers know metadata version {}, but brokers {} keep the cluster at {} with {}=false. When you no"
                            + " longer need to roll back, run: lograft metadata upgrade",
                    MetadataVersion.LATEST,
                    holders,
                    present,
                    QuorumSettingTable.UPGRADE_AUTO.key());
        }
    }

    /** An older version let users create a topic under a name that is reserved now. Tells the operator once. */
    private void warnOfTakenNames() {
        for (InternalTopic topic : InternalTopic.values()) {
            boolean isTaken = controller
                    .image()
                    .topic(topic.topicName())
                    .filter(found -> found.internalTopic().isEmpty())
                    .isPresent();
            if (isTaken && takenNames.add(topic)) {
                LOG.warn("{}", topic.nameTaken());
            }
        }
    }

    /** Carries out an operator's request, or says why that is not possible. */
    CompletableFuture<MetadataCommandReply> raise(int version) {
        return blockedReason(version)
                .filter(why -> version > controller.image().metadataVersion())
                .map(why -> CompletableFuture.completedFuture(
                        MetadataCommandReply.refused(ErrorCode.UNSUPPORTED_VERSION, why)))
                .orElseGet(() -> controller.submit(new MetadataCommand.RaiseMetadataVersion(version)));
    }

    private Optional<String> blockedReason(int version) {
        return MetadataUpgradeChecker.blockedReason(
                version, controller.image(), controller.voters(), controller.knownVersions());
    }
}
