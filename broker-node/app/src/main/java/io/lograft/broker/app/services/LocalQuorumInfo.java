package io.lograft.broker.app.services;

import io.lograft.broker.service.quorum.QuorumDescriber;
import io.lograft.metadata.ratis.MetadataConflicts;
import io.lograft.metadata.ratis.MetadataQuorum;
import io.lograft.metadata.ratis.QuorumStatus;
import io.lograft.model.BrokerId;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** This broker's view of the metadata quorum. Safe for use by several threads. */
record LocalQuorumInfo(GrpcServiceFactory.Parts parts) implements QuorumDescriber.LocalState {
    @Override
    public BrokerId self() {
        return parts.config().brokerId();
    }

    @Override
    public Optional<BrokerId> controller() {
        return parts.session().controller();
    }

    @Override
    public Optional<QuorumStatus> status() {
        return parts.controller().quorum().map(MetadataQuorum::status);
    }

    @Override
    public Set<BrokerId> stalled() {
        return parts.controller().stalledVoters();
    }

    @Override
    public Map<BrokerId, Long> wrongClocks() {
        return parts.controller().wrongClocks();
    }

    @Override
    public MetadataConflicts conflicts() {
        return parts.controller().conflicts();
    }
}
