package io.lograft.broker.kafka;

import io.lograft.broker.fuzz.FuzzedBroker;
import io.lograft.broker.service.quorum.QuorumDescriber;
import io.lograft.metadata.ratis.MetadataConflicts;
import io.lograft.metadata.ratis.QuorumStatus;
import io.lograft.metadata.ratis.Voter;
import io.lograft.model.BrokerId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A metadata quorum of one voter, this broker, whose log has 9 entries. */
final class LoneVoter implements QuorumDescriber.LocalState {
    @Override
    public BrokerId self() {
        return FuzzedBroker.SELF;
    }

    @Override
    public Optional<BrokerId> controller() {
        return Optional.of(self());
    }

    @Override
    public Optional<QuorumStatus> status() {
        Voter voter = Voter.parse(self() + "@localhost:7401/7400#0123456789ab");
        return Optional.of(
                new QuorumStatus(controller(), 4, 8, 8, -1, List.of(new QuorumStatus.VoterStatus(voter, 8, 8, 0))));
    }

    @Override
    public Set<BrokerId> stalled() {
        return Set.of();
    }

    @Override
    public MetadataConflicts conflicts() {
        return MetadataConflicts.NONE;
    }

    @Override
    public Map<BrokerId, Long> wrongClocks() {
        return Map.of();
    }
}
