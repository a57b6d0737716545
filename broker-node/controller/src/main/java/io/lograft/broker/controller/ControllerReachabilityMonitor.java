package io.lograft.broker.controller;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.metadata.ratis.QuorumStatus;
import io.lograft.model.BrokerId;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Hands the controller role over when {@link UnreachableControllerDetector} says so. Owned by: controller loop. */
final class ControllerReachabilityMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(ControllerReachabilityMonitor.class);
    private static final long CHECK_MS = 250;

    private final BrokerId self;
    private final EventLoop loop;
    private final ControllerRuntime controller;
    private final UnreadHeartbeatBarrier heartbeats;
    private final UnreachableControllerDetector reach;

    ControllerReachabilityMonitor(
            BrokerId self,
            EventLoop loop,
            ControllerRuntime controller,
            UnreadHeartbeatBarrier heartbeats,
            long sessionTimeoutMs) {
        this.self = self;
        this.loop = loop;
        this.controller = controller;
        this.heartbeats = heartbeats;
        // Twice the time that a broker has to reach a new controller, since all may be late on a busy machine.
        this.reach = new UnreachableControllerDetector(sessionTimeoutMs * 2);
    }

    void start() {
        loop.scheduleEvery(CHECK_MS, this::resignIfUnreachable);
    }

    /** Transfers the controller role if other voters respond, but no broker reaches this controller. */
    private void resignIfUnreachable() {
        MetadataQuorumAccess voting = controller.quorum();
        boolean isActive = controller.isController() && voting != null;
        boolean isReached = !heartbeats.isHeldUp()
                && controller.sessions().brokers().stream().anyMatch(broker -> !broker.equals(self));
        List<BrokerId> successors = isActive && !isReached
                ? voting.status().successors().stream()
                        .map(QuorumStatus.VoterStatus::broker)
                        .toList()
                : List.of();
        if (reach.observe(
                isActive, isReached, !successors.isEmpty(), loop.clock().nowMs())) {
            LOG.warn(
                    "handing over as the controller: no other broker reaches {}, though voters {} answer on their Raft"
                            + " ports; {}",
                    controller.describeSelf(),
                    successors,
                    heartbeats.isHeldUp()
                            ? "a network thread of this broker is blocked, so check its disks"
                            : "check listeners and advertised.address of this broker");
            controller.handOver(voting);
        }
    }
}
