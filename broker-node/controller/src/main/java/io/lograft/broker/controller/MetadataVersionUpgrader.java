package io.lograft.broker.controller;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.metadata.setting.QuorumSettingTable;
import io.lograft.model.ErrorCode;
import io.lograft.model.InternalTopic;
import java.util.EnumSet;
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
    private Optional<String> loggedReason = Optional.empty();

    MetadataVersionUpgrader(ControllerRuntime controller) {
        this.controller = controller;
    }

    void start(EventLoop loop) {
        loop.scheduleEvery(TICK_MS, this::raiseOrWait);
    }

    /** Raises the version if all brokers support the latest one, or logs what it waits for. */
    void raiseOrWait() {
        warnOfTakenNames();
        int present = controller.image().metadataVersion();
        if (!controller.isController() || present >= MetadataVersion.LATEST) {
            return;
        }
        Optional<String> reason = MetadataUpgradeChecker.reasonToWait(
                        MetadataVersion.LATEST,
                        controller.image(),
                        controller.voters(),
                        controller.sessions().knownVersions())
                .or(() -> controller
                        .sessions()
                        .versionHolder()
                        .map(broker -> "broker " + broker + " has " + QuorumSettingTable.UPGRADE_AUTO.key()
                                + "=false. When you no longer need to roll back, run: lograft metadata upgrade"));
        if (reason.isEmpty()) {
            LOG.info("raising the metadata version from {} to {}", present, MetadataVersion.LATEST);
            controller.submitOrWarn(new MetadataCommand.RaiseMetadataVersion(MetadataVersion.LATEST, false));
        } else if (!reason.equals(loggedReason)) {
            LOG.info("the metadata version stays at {}, because {}", present, reason.get());
        }
        loggedReason = reason;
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
                .orElseGet(() -> controller.submit(new MetadataCommand.RaiseMetadataVersion(version, false)));
    }

    private Optional<String> blockedReason(int version) {
        return MetadataUpgradeChecker.blockedReason(
                version,
                controller.image(),
                controller.voters(),
                controller.sessions().knownVersions());
    }
}
