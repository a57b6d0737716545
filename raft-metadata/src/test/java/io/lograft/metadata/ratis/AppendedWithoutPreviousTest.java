package io.lograft.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A voter hears from leaders, played here, that do not name the entry before what they send. */
@Timeout(120)
@Tag("slow")
final class AppendedWithoutPreviousTest {
    private static final QuorumConfig.Limits LIMITS = new QuorumConfig.Limits(20_000, 4 << 20, 256);

    @TempDir
    private Path dir;

    /** Sends what a leader of the quorum would send to voter 3, one request after the other. */
    private static final class Leader implements AutoCloseable, StreamObserver<AppendEntriesReplyProto> {
        private final MetadataQuorum follower;
        private final ManagedChannel channel;
        private final StreamObserver<AppendEntriesRequestProto> requests;
        private final BlockingQueue<Object> replies = new LinkedBlockingQueue<>();
        private long calls;

        Leader(TestVoters voters) {
            this.follower = voters.voter(3);
            this.channel = NettyChannelBuilder.forAddress(
                            "127.0.0.1", voters.config(3).self().raftPort())
                    .usePlaintext()
                    .build();
            this.requests = RaftServerProtocolServiceGrpc.newStub(channel).appendEntries(this);
        }

        AppendEntriesReplyProto send(int leader, long term, long commitIndex, LogEntryProto... entries)
                throws Exception {
            List<Voter> formation = follower.formation();
            requests.onNext(AppendEntriesRequestProto.newBuilder()
                    .setServerRequest(RaftRpcRequestProto.newBuilder()
                            .setRequestorId(QuorumGroup.peerId(formation.get(leader - 1))
                                    .toByteString())
                            .setReplyId(QuorumGroup.peerId(follower.self()).toByteString())
                            .setRaftGroupId(RaftGroupIdProto.newBuilder()
                                    .setId(RaftGroupId.valueOf(QuorumGroup.uuidOf(formation))
                                            .toByteString()))
                            .setCallId(calls++))
                    .setLeaderTerm(term)
                    .setLeaderCommit(commitIndex)
                    .addAllEntries(Arrays.asList(entries))
                    .build());
            Object reply = replies.poll(60, TimeUnit.SECONDS);
            assertThat(reply).isInstanceOf(AppendEntriesReplyProto.class);
            return (AppendEntriesReplyProto) reply;
        }

        /** What every leader of a new quorum writes first. */
        LogEntryProto entry(long term, long index) {
            return LogEntryProto.newBuilder()
                    .setTerm(term)
                    .setIndex(index)
                    .setConfigurationEntry(RaftConfigurationProto.newBuilder()
                            .addAllPeers(follower.formation().stream()
                                    .map(QuorumGroup::peer)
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

    private TestVoters voter3() throws Exception {
        TestVoters voters = new TestVoters(dir, 3, QuorumTimings.several(), LIMITS);
        voters.start(3);
        return voters;
    }

    @Test
    void voterWithTheFirstEntryOfALeaderThatFailedTakesThatOfTheNextOne() throws Exception {
        try (TestVoters voters = voter3();
                Leader leader = new Leader(voters)) {
            assertThat(leader.send(2, 4, -1, leader.entry(4, 0)).getResult()).isEqualTo(AppendResult.SUCCESS);
            // A leader that has appends under way leaves the entry before out of its heartbeats.
            AppendEntriesReplyProto heartbeat = leader.send(1, 5, 1);
            assertThat(heartbeat.getResult()).isEqualTo(AppendResult.SUCCESS);
            assertThat(heartbeat.getFollowerCommit()).isEqualTo(-1);

            AppendEntriesReplyProto reply = leader.send(1, 5, 1, leader.entry(3, 0), leader.entry(5, 1));
            assertThat(reply.getResult()).isEqualTo(AppendResult.SUCCESS);
            assertThat(reply.getMatchIndex()).isEqualTo(1);
            assertThat(reply.getFollowerCommit()).isEqualTo(1);
        }
    }

    @Test
    void entryBehindThoseSentDoesNotCountAsCommitted() throws Exception {
        try (TestVoters voters = voter3();
                Leader leader = new Leader(voters)) {
            leader.send(2, 4, -1, leader.entry(4, 0), leader.entry(4, 1), leader.entry(4, 2));
            AppendEntriesReplyProto reply = leader.send(1, 5, 2, leader.entry(4, 0), leader.entry(4, 1));
            assertThat(reply.getResult()).isEqualTo(AppendResult.SUCCESS);
            assertThat(reply.getFollowerCommit()).isEqualTo(1);
        }
    }

    /** Made by a voter that stood still as in the first test: a checkpoint of the entry that it held on to. */
    @Test
    void checkpointOfTheFirstEntryAloneIsPassedOver() throws Exception {
        try (TestVoters voters = voter3();
                Leader leader = new Leader(voters)) {
            leader.send(2, 4, -1, leader.entry(4, 0));
            voters.stop(3);
            Path stateMachineDir;
            try (Stream<Path> groups = Files.list(dir.resolve("voter-3/raft"))) {
                stateMachineDir = groups.filter(group -> Files.isDirectory(group.resolve("current")))
                        .findFirst()
                        .orElseThrow()
                        .resolve("sm");
            }
            try (MetadataStore store = MetadataStore.open(dir.resolve("voter-3/store"))) {
                store.write(new MetadataStore.Position(4, 0, 0), List.of());
                store.checkpoint(stateMachineDir.resolve("ckpt.4_0"));
            }
            voters.start(3);
            try (Leader next = new Leader(voters)) {
                AppendEntriesReplyProto reply = next.send(1, 5, 1, next.entry(3, 0), next.entry(5, 1));
                assertThat(reply.getResult()).isEqualTo(AppendResult.SUCCESS);
                assertThat(reply.getFollowerCommit()).isEqualTo(1);
            }
        }
    }
}
