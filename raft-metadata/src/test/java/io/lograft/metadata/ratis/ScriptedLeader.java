package io.lograft.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;

/** Sends what a leader of the quorum would send to voter 3, one request after the other. */
final class ScriptedLeader implements AutoCloseable, StreamObserver<AppendEntriesReplyProto> {
    private final MetadataQuorum follower;
    private final ManagedChannel channel;
    private final StreamObserver<AppendEntriesRequestProto> requests;
    private final BlockingQueue<Object> replies = new LinkedBlockingQueue<>();
    private long calls;

    ScriptedLeader(TestVoters voters) {
        this.follower = voters.voter(3);
        this.channel = NettyChannelBuilder.forAddress(
                        "127.0.0.1", voters.config(3).self().raftPort())
                .usePlaintext()
                .build();
        this.requests = RaftServerProtocolServiceGrpc.newStub(channel).appendEntries(this);
    }

    AppendEntriesReplyProto send(int leader, long term, long commitIndex, LogEntryProto... entries) throws Exception {
        Object reply = sendFor(follower.self(), leader, term, commitIndex, entries);
        assertThat(reply).isInstanceOf(AppendEntriesReplyProto.class);
        return (AppendEntriesReplyProto) reply;
    }

    /** Names any voter as the recipient, and returns the reply or the stream's failure. */
    Object sendFor(Voter recipient, int leader, long term, long commitIndex, LogEntryProto... entries)
            throws Exception {
        List<Voter> formation = follower.formation();
        requests.onNext(AppendEntriesRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(RaftGroupMapper.peerId(formation.get(leader - 1))
                                .toByteString())
                        .setReplyId(RaftGroupMapper.peerId(recipient).toByteString())
                        .setRaftGroupId(RaftGroupIdProto.newBuilder()
                                .setId(RaftGroupId.valueOf(RaftGroupMapper.uuidOf(formation))
                                        .toByteString()))
                        .setCallId(calls++))
                .setLeaderTerm(term)
                .setLeaderCommit(commitIndex)
                .addAllEntries(Arrays.asList(entries))
                .build());
        return replies.poll(60, TimeUnit.SECONDS);
    }

    /** What every leader of a new quorum writes first. */
    LogEntryProto entry(long term, long index) {
        return LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setConfigurationEntry(RaftConfigurationProto.newBuilder()
                        .addAllPeers(follower.formation().stream()
                                .map(RaftGroupMapper::peer)
                                .map(RaftPeer::getRaftPeerProto)
                                .toList()))
                .build();
    }

    @Override
    public void onNext(AppendEntriesReplyProto reply) {
        replies.add(reply);
    }

    @Override
    public void onError(Throwable failure) {
        replies.add(failure);
    }

    @Override
    public void onCompleted() {
        replies.add("completed");
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
