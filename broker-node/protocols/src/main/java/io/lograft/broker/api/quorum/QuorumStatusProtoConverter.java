package io.lograft.broker.api.quorum;

import io.lograft.broker.service.quorum.QuorumDescriber;
import io.lograft.broker.service.quorum.QuorumView;
import io.lograft.broker.service.quorum.QuorumView.VoterView;
import io.lograft.broker.transport.PeerCalls;
import io.lograft.metadata.ratis.MetadataConflicts;
import io.lograft.model.BrokerId;
import io.lograft.proto.v1.AdminServiceGrpc;
import io.lograft.proto.v1.BrokerClock;
import io.lograft.proto.v1.DescribeQuorumRequest;
import io.lograft.proto.v1.DescribeQuorumResponse;
import io.lograft.proto.v1.VoterState;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Converts the state of the metadata quorum to and from gRPC messages, for clients and other brokers. Stateless and
 * thread-safe.
 */
public final class QuorumStatusProtoConverter {
    private static final long LEADER_MS_MAX = 2_000;

    private QuorumStatusProtoConverter() {}

    static DescribeQuorumResponse toProto(QuorumView view) {
        DescribeQuorumResponse.Builder response = DescribeQuorumResponse.newBuilder()
                .setLeaderId(view.leader().map(BrokerId::value).orElse(-1))
                .setTerm(view.term())
                .setCommitIndex(view.commitIndex())
                .setAppliedIndex(view.appliedIndex())
                .setSnapshotIndex(view.snapshotIndex())
                .addAllDifferingVoters(numbers(view.conflicts().differingVoters()))
                .addAllBrokersWithNewerMetadata(numbers(view.conflicts().withNewerMetadata()))
                .addAllBrokersWithUnknownLogs(numbers(view.conflicts().withUnknownLogs()));
        for (VoterView voter : view.voters()) {
            response.addVoters(VoterState.newBuilder()
                    .setBrokerId(voter.broker().value())
                    .setAddress(voter.raftAddress())
                    .setMatchIndex(voter.matchIndex())
                    .setLag(voter.lag(view.commitIndex()))
                    .setSilentMs(voter.silentMs())
                    .setStalled(voter.isStalled())
                    .setDirectoryId(voter.directoryId()));
        }
        view.wrongClocks()
                .forEach((broker, aheadMs) -> response.addWrongClocks(
                        BrokerClock.newBuilder().setBrokerId(broker.value()).setAheadMs(aheadMs)));
        return response.build();
    }

    private static QuorumView fromProto(DescribeQuorumResponse response) {
        TreeMap<BrokerId, Long> wrongClocks = new TreeMap<>();
        response.getWrongClocksList()
                .forEach(clock -> wrongClocks.put(new BrokerId(clock.getBrokerId()), clock.getAheadMs()));
        return new QuorumView(
                response.getLeaderId() < 0 ? Optional.empty() : Optional.of(new BrokerId(response.getLeaderId())),
                response.getTerm(),
                response.getCommitIndex(),
                response.getAppliedIndex(),
                response.getSnapshotIndex(),
                response.getVotersList().stream()
                        .map(voter -> new VoterView(
                                new BrokerId(voter.getBrokerId()),
                                voter.getAddress(),
                                voter.getMatchIndex(),
                                voter.getSilentMs(),
                                voter.getStalled(),
                                voter.getDirectoryId()))
                        .toList(),
                wrongClocks,
                new MetadataConflicts(
                        ids(response.getDifferingVotersList()),
                        ids(response.getBrokersWithNewerMetadataList()),
                        ids(response.getBrokersWithUnknownLogsList())));
    }

    private static List<Integer> numbers(List<BrokerId> ids) {
        return ids.stream().map(BrokerId::value).toList();
    }

    private static List<BrokerId> ids(List<Integer> numbers) {
        return numbers.stream().map(BrokerId::new).toList();
    }

    /** Returns a call that fetches another broker's local view of the quorum. */
    public static QuorumDescriber.LeaderCall leaderCall(PeerCalls peers) {
        DescribeQuorumRequest request =
                DescribeQuorumRequest.newBuilder().setOwnViewOnly(true).build();
        return leader -> peers.call(leader, AdminServiceGrpc.getDescribeQuorumMethod(), request, LEADER_MS_MAX)
                .thenApply(QuorumStatusProtoConverter::fromProto);
    }
}
