package io.lograft.broker.controller;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.ratis.ImageDigest;
import io.lograft.metadata.ratis.MetadataConflicts;
import io.lograft.model.BrokerId;
import io.lograft.proto.v1.LogsReport;
import io.lograft.proto.v1.SessionRequest;
import io.lograft.proto.v1.VoterDigest;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link MetadataConflictTracker} on the brokers' heartbeats, and submits the changes that it decides. Owned by:
 * controller loop.
 */
final class MetadataConflictMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataConflictMonitor.class);

    private final ControllerRuntime controller;
    private final EventLoop loop;
    private final MetadataConflictTracker tracker = new MetadataConflictTracker();
    private volatile MetadataConflicts conflicts = MetadataConflicts.NONE;
    private boolean isSubmitting;
    /** If all voters differ from each other, they must not pass the role around for ever. */
    private boolean hasResigned;

    MetadataConflictMonitor(ControllerRuntime controller, EventLoop loop) {
        this.controller = controller;
        this.loop = loop;
    }

    /** Any thread. */
    MetadataConflicts conflicts() {
        return conflicts;
    }

    void deposed() {
        tracker.clear();
        conflicts = MetadataConflicts.NONE;
    }

    void heartbeat(BrokerId broker, SessionRequest.Heartbeat heartbeat) {
        if (!controller.isController()) {
            return;
        }
        if (heartbeat.hasVoter()) {
            VoterDigest digest = heartbeat.getVoter();
            tracker.voterCompared(
                    broker, controller.compare(new ImageDigest(digest.getTerm(), digest.getIndex(), digest.getHash())));
        }
        if (heartbeat.hasLogs()) {
            LogsReport logs = heartbeat.getLogs();
            tracker.logsReported(
                    broker,
                    new MetadataConflictTracker.LogsReport(
                            logs.getUnconfirmedIndex(), logs.getHasNewerMetadata(), logs.getHasUnknownLogs()));
        }
        Optional<MetadataCommand> change = tracker.next(
                controller.image(),
                controller.voters(),
                controller.sessions().knownVersions().keySet());
        publish(tracker.conflicts());
        change.filter(due -> !isSubmitting).ifPresent(this::submit);
        if (change.isEmpty() && !hasResigned && tracker.isOutvoted(controller.voters())) {
            hasResigned = true;
            controller.resign("the metadata of most voters differs from this one's");
        }
    }

    private void publish(MetadataConflicts now) {
        if (!conflicts.differingVoters().containsAll(now.differingVoters())) {
            LOG.error(
                    "the metadata of voters {} differs from the controller's, so deletions are paused; see lograft cluster health",
                    now.differingVoters());
        }
        conflicts = now;
    }

    private void submit(MetadataCommand command) {
        isSubmitting = true;
        controller
                .submit(command)
                .thenAccept(reply -> loop.execute(() -> {
                    isSubmitting = false;
                    if (!reply.isOk()) {
                        LOG.warn("{} was refused, and is tried again: {}", command, reply.message());
                    }
                }));
    }
}
