package io.lograft.broker.controller;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.ratis.QuorumStatus;
import io.lograft.model.BrokerId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Probes and fences brokers as {@link BrokerLivenessTracker} decides. Owned by: controller loop. */
final class BrokerLivenessRuntime {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerLivenessRuntime.class);
    private static final long TICK_MS = 50;

    private final BrokerId self;
    private final EventLoop loop;
    private final ControllerRuntime controller;
    private final ControllerToBrokerProbe probe;
    private final UnreadHeartbeatBarrier heartbeats;
    private final BrokerLivenessTracker liveness;

    /** The last controller that this voter has followed. */
    private Optional<BrokerId> lastOtherLeader = Optional.empty();

    BrokerLivenessRuntime(
            BrokerId self,
            EventLoop loop,
            ControllerRuntime controller,
            ControllerToBrokerProbe probe,
            UnreadHeartbeatBarrier heartbeats,
            BrokerLivenessSettings settings) {
        this.self = self;
        this.loop = loop;
        this.controller = controller;
        this.probe = probe;
        this.heartbeats = heartbeats;
        this.liveness = new BrokerLivenessTracker(settings);
    }

    void start() {
        loop.scheduleEvery(TICK_MS, this::tick);
    }

    /** Begins to watch all brokers, because this voter has become the controller. */
    void beginTerm() {
        List<BrokerLivenessEffect> effects = new ArrayList<>();
        liveness.elected(controller.image(), lastOtherLeader, loop.clock().nowMs(), effects);
        execute(effects);
    }

    /** Follows records that the controller's image already contains. */
    void committed(List<MetadataRecord> records) {
        if (controller.isController() && records.stream().anyMatch(BrokerLivenessRuntime::isAboutABroker)) {
            liveness.changed(controller.image(), loop.clock().nowMs());
        }
    }

    private static boolean isAboutABroker(MetadataRecord record) {
        return record instanceof MetadataRecord.BrokerRecord || record instanceof MetadataRecord.RemoveBrokerRecord;
    }

    void sessionOpened(BrokerRef broker) {
        liveness.opened(broker, loop.clock().nowMs());
    }

    void messageReceived(BrokerRef broker) {
        liveness.messageReceived(broker, loop.clock().nowMs());
    }

    void sessionBroke(BrokerRef broker) {
        if (controller.isController()) {
            LOG.info("the session of broker {} broke", broker);
            List<BrokerLivenessEffect> effects = new ArrayList<>();
            liveness.streamBroke(broker, loop.clock().nowMs(), effects);
            execute(effects);
        }
    }

    BrokerLivenessTracker.Holder holder(BrokerId broker) {
        return liveness.holder(broker);
    }

    /** Returns how long a broker that has reconnected too often must still wait to be unfenced. */
    long unfenceDelayMs(BrokerId broker) {
        return liveness.unfenceDelayMs(broker, loop.clock().nowMs());
    }

    private void tick() {
        if (controller.isController()) {
            liveness.suspect()
                    .filter(this::hasVoterResponded)
                    .ifPresent(former ->
                            liveness.voterResponded(former, loop.clock().nowMs()));
            if (liveness.nextDeadlineMs() <= loop.clock().nowMs()) {
                heartbeats.afterAllArrived(this::fenceOverdue);
            }
            return;
        }
        MetadataQuorumAccess voting = controller.quorum();
        if (voting != null) {
            Optional<BrokerId> leader = voting.leader().filter(id -> !id.equals(self));
            if (leader.isPresent()) {
                lastOtherLeader = leader;
            }
        }
    }

    private boolean hasVoterResponded(BrokerId broker) {
        MetadataQuorumAccess voting = controller.quorum();
        return voting != null
                && voting.isController()
                && voting.status()
                        .of(broker)
                        .filter(QuorumStatus.VoterStatus::isResponsive)
                        .isPresent();
    }

    private void fenceOverdue(long heardUntilMs) {
        if (controller.isController()) {
            List<BrokerLivenessEffect> effects = new ArrayList<>();
            liveness.controllerStalled(heardUntilMs, loop.clock().nowMs());
            liveness.tick(heardUntilMs, effects);
            execute(effects);
        }
    }

    private void execute(List<BrokerLivenessEffect> effects) {
        for (BrokerLivenessEffect effect : effects) {
            switch (effect) {
                case BrokerLivenessEffect.Fence fence -> {
                    LOG.info("fencing {}", fence.brokers());
                    controller.submitOrWarn(new MetadataCommand.FenceBrokers(fence.brokers()));
                }
                case BrokerLivenessEffect.Probe wanted ->
                    probe.probe(wanted.broker().id(), result -> probed(wanted.broker(), result));
            }
        }
    }

    private void probed(BrokerRef broker, ControllerToBrokerProbe.Result result) {
        long nowMs = loop.clock().nowMs();
        switch (result) {
            case ControllerToBrokerProbe.Result.Responded responded ->
                liveness.probeSucceeded(broker, responded.response().getBrokerEpoch(), nowMs);
            case ControllerToBrokerProbe.Result.ConnectionRefused nobody -> liveness.probeRefused(broker, nowMs);
            case ControllerToBrokerProbe.Result.NoResponse noResponse ->
                loop.schedule(TICK_MS, () -> probeAgain(broker));
        }
        tick();
    }

    private void probeAgain(BrokerRef broker) {
        if (controller.isController()) {
            List<BrokerLivenessEffect> effects = new ArrayList<>();
            liveness.probeTimedOut(broker, effects);
            execute(effects);
        }
    }
}
