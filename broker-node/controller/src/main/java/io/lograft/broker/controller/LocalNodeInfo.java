package io.lograft.broker.controller;

import io.lograft.metadata.command.MetadataVersion;
import io.lograft.metadata.ratis.MetadataQuorum;
import io.lograft.metadata.ratis.QuorumConfig;
import io.lograft.metadata.ratis.QuorumDirectory;
import io.lograft.metadata.ratis.Voter;
import io.lograft.metadata.ratis.VoterSet;
import io.lograft.proto.v1.DescribeVoterResponse;
import java.util.List;
import java.util.Optional;

/** Describes this broker's part in the quorum to the controller's gRPC service. Thread-safe. */
final class LocalNodeInfo implements ControllerServiceApi.NodeInfo {
    private final QuorumConfig config;
    private final LocalBrokerInfo broker;
    private final LocalVoter voter;
    private final LocalVoterStatus status;
    private final BootstrapClusterSearch search;

    LocalNodeInfo(
            QuorumConfig config,
            LocalBrokerInfo broker,
            LocalVoter voter,
            LocalVoterStatus status,
            BootstrapClusterSearch search) {
        this.config = config;
        this.broker = broker;
        this.voter = voter;
        this.status = status;
        this.search = search;
    }

    @Override
    public LocalBrokerInfo broker() {
        return broker;
    }

    @Override
    public Optional<MetadataQuorumAdapter> quorum() {
        return voter.quorum().map(MetadataQuorumAdapter::new);
    }

    @Override
    public boolean mayBecomeController() {
        return voter.directory().isPresent() && !status.hasObstacle();
    }

    @Override
    public VoterSet voters() {
        VoterSet own = voter.quorum().map(MetadataQuorum::voters).orElseGet(search::found);
        VoterSet heard = broker.knownVoters();
        return own.index() >= heard.index() ? own : heard;
    }

    @Override
    public Optional<DescribeVoterResponse> describeVoter() {
        return voter.directory().map(this::describe);
    }

    private DescribeVoterResponse describe(QuorumDirectory directory) {
        List<Voter> voters =
                voter.quorum().map(running -> running.voters().voters()).orElse(List.of());
        return DescribeVoterResponse.newBuilder()
                .setSelf(new Voter(config.self(), directory.directoryId()).toString())
                .addAllFormation(VoterSetCodec.texts(directory.formation().orElse(List.of())))
                .addAllVoters(VoterSetCodec.texts(voters))
                .setMetadataVersion(MetadataVersion.LATEST)
                .build();
    }
}
