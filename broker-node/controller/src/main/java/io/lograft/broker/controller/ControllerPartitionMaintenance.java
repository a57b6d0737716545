package io.lograft.broker.controller;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.PartitionElectionKind;
import io.lograft.metadata.control.ElectionWaitTracker;
import io.lograft.metadata.control.PartitionWaitTracker;
import io.lograft.metadata.control.ReplicationFactorTopUpPlanner;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.Amount;
import io.lograft.model.PartitionId;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the controller's periodic tasks for partitions: ending the wait of elections, electing preferred leaders, and
 * adding missing replicas once brokers are back. It submits a command only if that would change something. Owned by: controller loop.
 */
final class ControllerPartitionMaintenance {
    private static final Logger LOG = LoggerFactory.getLogger(ControllerPartitionMaintenance.class);
    private static final long MISSING_REPLICAS_CHECK_MS = 2_000;
    private static final long ELECTION_CHECK_MS = 500;

    private final ControllerRuntime controller;
    private final ControllerSettings settings;

    ControllerPartitionMaintenance(ControllerRuntime controller, ControllerSettings settings) {
        this.controller = controller;
        this.settings = settings;
    }

    void start(EventLoop loop) {
        PreferredLeaderScheduler leaders = new PreferredLeaderScheduler(
                settings.leaderReturn(), loop.clock().nowMs());
        loop.scheduleEvery(
                PreferredLeaderScheduler.STEP_MS,
                () -> returnLeadership(leaders, loop.clock().nowMs()));
        loop.scheduleEvery(MISSING_REPLICAS_CHECK_MS, this::addMissingReplicas);
        ElectionWaitTracker elections = new ElectionWaitTracker(settings.electionWaitMs());
        PartitionWaitTracker waits = new PartitionWaitTracker();
        loop.scheduleEvery(ELECTION_CHECK_MS, () -> {
            logWaits(waits);
            endWaits(elections, loop.clock().nowMs());
        });
    }

    private void logWaits(PartitionWaitTracker waits) {
        if (!controller.isController()) {
            waits.reset();
            return;
        }
        ClusterImage image = controller.image();
        waits.newWaits(image)
                .forEach((reason, partitions) -> LOG.info(
                        "{} in {}, such as {}: {}",
                        reason,
                        Amount.of(partitions.size(), "partition"),
                        image.nameOf(partitions.getFirst()),
                        reason.description()));
    }

    private void endWaits(ElectionWaitTracker elections, long nowMs) {
        if (!controller.isController()) {
            elections.reset();
            return;
        }
        elections.dueElections(controller.image(), nowMs).ifPresent(command -> {
            LOG.warn(
                    "after leader.election.wait.ms, the longest log among the live replicas leads in {}, such as {}",
                    Amount.of(command.partitions().size(), "partition"),
                    controller.image().nameOf(command.partitions().getFirst()));
            controller.submitOrWarn(command);
        });
    }

    private void returnLeadership(PreferredLeaderScheduler leaders, long nowMs) {
        leaders.observe(controller.image(), nowMs);
        if (!controller.isController()) {
            return;
        }
        List<PartitionId> partitions = leaders.nextStep(controller.image(), nowMs);
        if (!partitions.isEmpty()) {
            controller.submitOrWarn(new MetadataCommand.ElectLeaders(partitions, PartitionElectionKind.PREFERRED));
        }
    }

    private void addMissingReplicas() {
        if (controller.isController() && ReplicationFactorTopUpPlanner.isDue(controller.image())) {
            controller.submitOrWarn(new MetadataCommand.AddMissingReplicas());
        }
    }
}
