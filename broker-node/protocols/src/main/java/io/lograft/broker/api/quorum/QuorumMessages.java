package io.lograft.broker.api.quorum;

import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import io.lograft.broker.service.quorum.QuorumReader;
import io.lograft.broker.service.quorum.QuorumView;
import io.lograft.broker.service.quorum.QuorumView.VoterView;
import io.lograft.model.BrokerId;
import io.lograft.proto.v1.AdminServiceGrpc;
import io.lograft.proto.v1.BrokerClock;
import io.lograft.proto.v1.DescribeQuorumRequest;
import io.lograft.proto.v1.DescribeQuorumResponse;
import io.lograft.proto.v1.VoterState;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Descriptions of the metadata quorum as messages, which brokers exchange as well. Stateless; any thread. */
public final class QuorumMessages {
    private static final long LEADER_MS_MAX = 2_000;

    private QuorumMessages() {}

    static DescribeQuorumResponse toProto(QuorumView view) {
        DescribeQuorumResponse.Builder response = DescribeQuorumResponse.newBuilder()
                .setLeaderId(view.leader().map(BrokerId::value).orElse(-1))
                .setTerm(view.term())
                .setCommitIndex(view.commitIndex())
                .setAppliedIndex(view.appliedIndex())
                .setSnapshotIndex(view.snapshotIndex());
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
                wrongClocks);
    }

    /** Asks other brokers over these channels. */
    public static QuorumReader.LeaderCall over(Function<BrokerId, Optional<? extends Channel>> channels) {
        return leader -> channels.apply(leader).map(channel -> {
            CompletableFuture<QuorumView> view = new CompletableFuture<>();
            AdminServiceGrpc.newStub(channel)
                    .withDeadlineAfter(LEADER_MS_MAX, TimeUnit.MILLISECONDS)
                    .describeQuorum(
                            DescribeQuorumRequest.newBuilder()
                                    .setOwnViewOnly(true)
                                    .build(),
                            new Answer(view));
            return view;
        });
    }

    private record Answer(CompletableFuture<QuorumView> view) implements StreamObserver<DescribeQuorumResponse> {
        @Override
        public void onNext(DescribeQuorumResponse response) {
            view.complete(fromProto(response));
        }

        @Override
        public void onError(Throwable failure) {
            view.completeExceptionally(failure);
        }

        @Override
        public void onCompleted() {
            view.completeExceptionally(new IllegalStateException("the leader sent an empty response"));
        }
    }
}
