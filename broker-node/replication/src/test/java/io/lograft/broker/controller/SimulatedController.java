package io.lograft.broker.controller;

import io.grpc.BindableService;
import io.lograft.broker.cluster.BrokerSession;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.transport.PeerChannels;
import io.lograft.metadata.control.SickBrokerDetectionSettings;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.ratis.MetadataCommitListener;
import io.lograft.metadata.ratis.VoterSet;
import io.lograft.model.BrokerId;
import io.lograft.proto.v1.BrokerVitals;
import io.lograft.proto.v1.DescribeVoterResponse;
import io.lograft.proto.v1.ProbeResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/** Opens this package to the simulator: a broker's controller and its service, over another quorum than Raft's. */
public final class SimulatedController implements ControllerServiceApi.NodeInfo, LocalBrokerInfo {
    private final Optional<MetadataQuorumAccess> quorum;
    private final BrokerSession session;
    private final ControllerRuntime runtime;
    private final ControllerServiceApi service;

    /**
     * The quorum is empty for a broker that does not vote. {@code afterArrived} is as for
     * {@link UnreadHeartbeatBarrier}.
     */
    public SimulatedController(
            BrokerSession session,
            EventLoop loop,
            Executor afterArrived,
            PeerChannels peers,
            Optional<MetadataQuorumAccess> quorum,
            long electionWaitMs) {
        ControllerSettings settings = ControllerSettings.of(
                BrokerLivenessSettings.of(3_000, 300), new PreferredLeaderSettings(true, 2_000, 1_500), electionWaitMs);
        this.quorum = quorum;
        this.session = session;
        BrokerId self = session.registration().id();
        ControllerToBrokerProbe probe = new ControllerToBrokerProbe(loop, peers, settings.probeTimeoutMs());
        MetadataQuorumClient commands = command -> quorum.orElseThrow().submit(command);
        runtime = new ControllerRuntime(
                self, loop, settings, probe, new UnreadHeartbeatBarrier(loop, afterArrived), commands);
        quorum.ifPresent(runtime::quorumStarted);
        service = new ControllerServiceApi(
                self, loop, runtime, new BrokerSessionRegistrar(runtime, loop, probe, commands), this);
    }

    public void judgeHealth(
            Supplier<BrokerVitals> ownVitals, Function<ClusterImage, SickBrokerDetectionSettings> settings) {
        runtime.health().start(ownVitals, settings);
    }

    public BindableService service() {
        return service;
    }

    public MetadataCommitListener changes() {
        return runtime;
    }

    public void elected(long term) {
        runtime.becameController(term);
    }

    public void deposed() {
        runtime.lostController();
    }

    @Override
    public LocalBrokerInfo broker() {
        return this;
    }

    @Override
    public Optional<MetadataQuorumAccess> quorum() {
        return quorum;
    }

    @Override
    public boolean mayBecomeController() {
        return quorum.isPresent();
    }

    @Override
    public VoterSet voters() {
        return VoterSet.UNKNOWN;
    }

    @Override
    public VoterSet knownVoters() {
        return VoterSet.UNKNOWN;
    }

    @Override
    public Optional<DescribeVoterResponse> describeVoter() {
        return Optional.empty();
    }

    @Override
    public CompletableFuture<Void> whenCaughtUp(long index) {
        return session.whenCaughtUp(index);
    }

    @Override
    public ProbeResponse identity() {
        return session.identity().build();
    }
}
