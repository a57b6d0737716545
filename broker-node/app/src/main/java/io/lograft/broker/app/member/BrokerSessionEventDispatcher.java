package io.lograft.broker.app.member;

import io.lograft.broker.cluster.BrokerSessionListener;
import io.lograft.broker.cluster.OutdatedMetadataException;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.ClusterAgreedClock;
import io.lograft.metadata.ratis.VoterSet;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.wire.RemoteError;
import java.time.Instant;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Dispatches the events of the broker's controller session to {@link BrokerStartup}, the readiness state, the clock
 * skew check, and a listener for the quorum's voters. {@link BrokerStartup} is attached later, because it is created
 * after the session. Owned by: metadata loop.
 */
final class BrokerSessionEventDispatcher implements BrokerSessionListener {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerSessionEventDispatcher.class);

    private final BrokerReadiness readiness;
    private final ClusterAgreedClock clocks;
    private final BiConsumer<VoterSet, Set<BrokerId>> votersListener;
    private final Consumer<Throwable> fatal;
    private boolean isClockSound;
    private volatile BrokerStartup startup;

    BrokerSessionEventDispatcher(
            BrokerReadiness readiness,
            ClusterAgreedClock clocks,
            BiConsumer<VoterSet, Set<BrokerId>> votersListener,
            Consumer<Throwable> fatal) {
        this.votersListener = votersListener;
        this.readiness = readiness;
        this.clocks = clocks;
        this.fatal = fatal;
    }

    /** To be called before the session starts. */
    void attach(BrokerStartup target) {
        startup = target;
    }

    @Override
    public void votersKnown(VoterSet voters, Set<BrokerId> stalled) {
        votersListener.accept(voters, stalled);
    }

    @Override
    public void clockReceived(long controllerWallMs, long agreedWallMs) {
        boolean wasSound = isClockSound;
        clocks.recordControllerTime(controllerWallMs, agreedWallMs);
        isClockSound = clocks.isTrusted();
        if (wasSound && !isClockSound) {
            LOG.warn(
                    "this broker's clock says {}, {}: it jumped, or clocks of brokers differ by more than a minute."
                            + " Time-based retention is paused",
                    Instant.ofEpochMilli(Clock.SYSTEM.wallMs()),
                    agreedWallMs > 0
                            ? "those of most brokers " + Instant.ofEpochMilli(agreedWallMs)
                            : "the controller's " + Instant.ofEpochMilli(controllerWallMs));
        }
    }

    @Override
    public void registered(long brokerEpoch, boolean resumed) {
        startup.registered(brokerEpoch, resumed);
    }

    @Override
    public void disconnected() {
        readiness.notReady("no session with the controller");
    }

    @Override
    public void proposalRefused(PartitionId partition, ErrorCode error, String message) {
        LOG.info("{}: the proposed ISR was refused: {}: {}", startup.nameOf(partition), error, message);
    }

    @Override
    public void diverged(OutdatedMetadataException cause) {
        readiness.broken(cause.getMessage());
        fatal.accept(cause);
    }

    @Override
    public void refused(RemoteError error) {
        LOG.error("the controller refuses this broker: {}: {}", error.code(), error.message());
        readiness.broken(error.code() + ": " + error.message());
        fatal.accept(new RegistrationRefusedException(error.code(), error.message()));
    }
}
