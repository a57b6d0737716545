package io.lograft.metadata.ratis;

import java.io.IOException;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.util.ProtoUtils;

/**
 * Sends the requests with which a follower in the metadata quorum runs for leader before the election timeout: the
 * pre-votes, and the request that makes the Raft library (Ratis) start the election. A leader uses a pre-vote to learn
 * another voter's term. The calls block. Thread-safe.
 */
record RaftElectionClient(RaftServerView raft, RaftPeerId leader, long term) {

    /** All voters but this one and the leader. */
    List<RaftPeerId> otherFollowers() {
        return raft.voters().voters().stream()
                .map(RaftGroupMapper::peerId)
                .filter(voter -> !voter.equals(leader) && !voter.equals(self()))
                .toList();
    }

    TermIndexProto lastEntry() {
        return raft.lastEntry().toProto();
    }

    /** A pre-vote changes neither the term nor the vote of the voter that is asked. */
    RequestVoteReplyProto sendPreVote(RaftPeerId voter) throws IOException {
        return requestPreVote(voter, lastEntry());
    }

    /**
     * Asks a voter for its term and last entry, by a request for a pre-vote that is refused because it names an empty
     * log. The voter writes nothing for it.
     */
    RequestVoteReplyProto probe(RaftPeerId voter) throws IOException {
        return requestPreVote(voter, TermIndex.INITIAL_VALUE.toProto());
    }

    private RequestVoteReplyProto requestPreVote(RaftPeerId voter, TermIndexProto lastEntry) throws IOException {
        RequestVoteRequestProto request = RequestVoteRequestProto.newBuilder()
                .setServerRequest(header(self(), voter))
                .setCandidateTerm(term)
                .setCandidateLastEntry(lastEntry)
                .setPreVote(true)
                .build();
        try {
            return raft.server().getServerRpc().requestVote(request);
        } catch (StatusRuntimeException failed) {
            throw new IOException(failed);
        }
    }

    /**
     * Starts an election, using the request that a leader sends in a leadership transfer. Returns false if Ratis
     * refuses, because this voter has a later term or is already a candidate.
     */
    boolean startElection() throws IOException {
        return raft.server()
                .startLeaderElection(StartLeaderElectionRequestProto.newBuilder()
                        .setServerRequest(header(leader, self()))
                        .setLeaderLastEntry(lastEntry())
                        .build())
                .getServerReply()
                .getSuccess();
    }

    private RaftPeerId self() {
        return raft.server().getId();
    }

    private RaftRpcRequestProto header(RaftPeerId from, RaftPeerId to) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(from.toByteString())
                .setReplyId(to.toByteString())
                .setRaftGroupId(
                        ProtoUtils.toRaftGroupIdProtoBuilder(raft.group().getGroupId()))
                .build();
    }
}
