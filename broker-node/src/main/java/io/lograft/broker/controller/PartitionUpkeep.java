package io.lograft.broker.controller;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.control.MissingReplicas;
import io.lograft.metadata.control.PreferredLeaders;

/**
 * Gives partitions their preferred leaders and their missing replicas once brokers are back. A command goes to the
 * quorum only where it would change something. Owned by: controller loop.
 */
final class PartitionUpkeep {
    private static final long MISSING_REPLICAS_LOOK_MS = 2_000;

    private final ControllerRuntime controller;
    private final ControllerSettings settings;

    PartitionUpkeep(ControllerRuntime controller, ControllerSettings settings) {
        this.controller = controller;
        this.settings = settings;
    }

    void start(EventLoop loop) {
        loop.scheduleEvery(settings.preferredLeadersPeriodMs(), this::returnLeadership);
        loop.scheduleEvery(MISSING_REPLICAS_LOOK_MS, this::addMissingReplicas);
    }

    private void returnLeadership() {
        if (controller.isController() && PreferredLeaders.count(controller.image()) > 0) {
            controller.submitOrWarn(new MetadataCommand.ElectPreferredLeaders(settings.preferredLeadersMax()));
        }
    }

    private void addMissingReplicas() {
        if (controller.isController() && MissingReplicas.isDue(controller.image())) {
            controller.submitOrWarn(new MetadataCommand.AddMissingReplicas());
        }
    }
}
