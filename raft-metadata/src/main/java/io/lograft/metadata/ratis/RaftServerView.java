package io.lograft.metadata.ratis;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.SnapshotInfo;

/**
 * Reads the state of the local Ratis server (role, term, voters and log positions) and converts it to Lograft's types.
 * It does not change the Raft state.
 */
record RaftServerView(
        RaftServer server, RaftGroup group, RaftRequestInterceptor requests, VoterAddressOverrides places) {

    private RaftServer.Division division() {
        try {
            return server.getDivision(group.getGroupId());
        } catch (IOException e) {
            throw new UncheckedIOException("the Raft server has no group " + group.getGroupId(), e);
        }
    }

    private Voter voterOf(RaftPeer peer) {
        return places.of(RaftGroupMapper.voterOf(peer));
    }

    private DivisionInfo info() {
        return division().getInfo();
    }

    boolean isLeader() {
        DivisionInfo info = info();
        return info.isAlive() && info.isLeader();
    }

    /** Leads, and has applied all that precedes its term. */
    boolean isLeaderReady() {
        DivisionInfo info = info();
        return info.isAlive() && info.isLeaderReady();
    }

    /**
     * Returns true if this server is a voter that follows the given leader in the given term, and knows of no voter
     * change in progress.
     */
    boolean isVotingFollowerOf(RaftPeerId leader, long term) {
        DivisionInfo info = info();
        return info.isAlive()
                && info.isFollower()
                && info.getCurrentTerm() == term
                && leader.equals(info.getLeaderId())
                && isMember()
                && division().getRaftConf().getPreviousPeers().isEmpty();
    }

    /** The last entry of the log, or of the checkpoint if the log is empty. */
    TermIndex lastEntry() {
        RaftServer.Division division = division();
        return Optional.ofNullable(division.getRaftLog().getLastEntryTermIndex())
                .or(() -> Optional.ofNullable(division.getStateMachine().getLatestSnapshot())
                        .map(SnapshotInfo::getTermIndex))
                .orElse(TermIndex.INITIAL_VALUE);
    }

    /** Returns the index of the first entry of the log, or -1 if that is empty. */
    long firstIndex() {
        return division().getRaftLog().getStartIndex();
    }

    /** Returns true if this server leads, and an entry of its term or an earlier one is certainly not in its log. */
    boolean lacksAsLeader(long term, long index) {
        long ownTerm = term();
        boolean leads = isLeader();
        boolean isAbsent = index > lastEntry().getIndex()
                || Optional.ofNullable(division().getRaftLog().getTermIndex(index))
                        .filter(own -> own.getTerm() != term)
                        .isPresent();
        return leads && term <= ownTerm && isAbsent && term() == ownTerm;
    }

    /** Returns true while the Raft log has entries that are not on this server's disk yet. */
    boolean isWriting() {
        RaftLog log = division().getRaftLog();
        return log.getFlushIndex() < log.getNextIndex() - 1;
    }

    long term() {
        return info().getCurrentTerm();
    }

    /** Returns the leader's id, or null if none is known. */
    RaftPeerId leaderId() {
        return info().getLeaderId();
    }

    /** The members as this server knows them. */
    VoterSet voters() {
        return voters(division().getRaftConf());
    }

    private VoterSet voters(RaftConfiguration conf) {
        return new VoterSet(
                conf.getLogEntryIndex(),
                conf.getCurrentPeers().stream().map(this::voterOf).toList());
    }

    /** Returns the role, the term and the voters by which barriers are judged. */
    RaftTermConfirmation.Quorum quorum() {
        RaftConfiguration conf = division().getRaftConf();
        return new RaftTermConfirmation.Quorum(
                server.getId().toString(),
                isLeader(),
                term(),
                idsOf(conf.getCurrentPeers()),
                idsOf(conf.getPreviousPeers()));
    }

    private static Set<String> idsOf(Collection<RaftPeer> peers) {
        return peers.stream().map(peer -> peer.getId().toString()).collect(Collectors.toSet());
    }

    /** Returns the voters, or empty while a voter change is uncommitted. */
    Optional<VoterSet> committedVoters() {
        RaftServer.Division division = division();
        RaftConfiguration conf = division.getRaftConf();
        boolean isSettled = conf.getPreviousPeers().isEmpty()
                && division.getRaftLog().getLastCommittedIndex() >= conf.getLogEntryIndex();
        return isSettled ? Optional.of(voters(conf)) : Optional.empty();
    }

    /** Returns true if this server is a voter, in either the old or the new configuration of an ongoing change. */
    boolean isMember() {
        RaftServer.Division division = division();
        RaftConfiguration conf = division.getRaftConf();
        return isAmong(division.getId(), conf.getCurrentPeers()) || isAmong(division.getId(), conf.getPreviousPeers());
    }

    private static boolean isAmong(RaftPeerId self, Collection<RaftPeer> peers) {
        return peers.stream().anyMatch(peer -> peer.getId().equals(self));
    }

    QuorumStatus status(long checkpointIndex) {
        RaftServer.Division division = division();
        DivisionInfo info = division.getInfo();
        Map<RaftPeerId, Long> matches = matchIndexes(division);
        Map<RaftPeerId, Long> commits = commitIndexes(division);
        Map<RaftPeerId, Long> silences = silencesMs(division);
        List<QuorumStatus.VoterStatus> voters = new ArrayList<>();
        for (RaftPeer peer : division.getRaftConf().getCurrentPeers()) {
            RaftPeerId id = peer.getId();
            voters.add(new QuorumStatus.VoterStatus(
                    voterOf(peer),
                    matches.getOrDefault(id, -1L),
                    commits.getOrDefault(id, -1L),
                    silences.getOrDefault(id, -1L)));
        }
        voters.sort(Comparator.comparing(QuorumStatus.VoterStatus::broker));
        return new QuorumStatus(
                Optional.ofNullable(info.getLeaderId()).map(RaftGroupMapper::brokerOf),
                info.getCurrentTerm(),
                division.getRaftLog().getLastCommittedIndex(),
                info.getLastAppliedIndex(),
                checkpointIndex,
                voters);
    }

    /**
     * Returns each voter's position in the Raft log. If this server leads, that is the index that the voter has
     * acknowledged; otherwise it is the voter's last known commit index.
     */
    private static Map<RaftPeerId, Long> matchIndexes(RaftServer.Division division) {
        Map<RaftPeerId, Long> matches = commitIndexes(division);
        DivisionInfo info = division.getInfo();
        List<ServerRpcProto> followers = followers(info);
        if (!followers.isEmpty()) {
            // None where leadership ended since the followers were asked for.
            long[] indexes = Optional.ofNullable(info.getFollowerMatchIndices()).orElse(new long[0]);
            for (int i = 0; i < Math.min(indexes.length, followers.size()); i++) {
                matches.put(idOf(followers.get(i)), indexes[i]);
            }
        }
        matches.put(division.getId(), division.getRaftLog().getFlushIndex());
        return matches;
    }

    private static Map<RaftPeerId, Long> commitIndexes(RaftServer.Division division) {
        Map<RaftPeerId, Long> commits = new HashMap<>();
        for (CommitInfoProto commit : division.getCommitInfos()) {
            commits.put(RaftPeerId.valueOf(commit.getServer().getId()), commit.getCommitIndex());
        }
        return commits;
    }

    /** Returns the time since each voter last responded. Only the leader knows this, so it is empty elsewhere. */
    private static Map<RaftPeerId, Long> silencesMs(RaftServer.Division division) {
        Map<RaftPeerId, Long> silences = new HashMap<>();
        DivisionInfo info = division.getInfo();
        if (info.isLeader()) {
            silences.put(division.getId(), 0L);
            followers(info).forEach(rpc -> silences.put(idOf(rpc), rpc.getLastRpcElapsedTimeMs()));
        }
        return silences;
    }

    /**
     * How long each other voter has been silent, of those that should be in contact: the leader expects all, and
     * without a leader all need each other.
     */
    Map<RaftPeerId, Long> silencesOfOthersMs(long leaderlessMs) {
        RaftServer.Division division = division();
        Map<RaftPeerId, Long> silences = silencesMs(division);
        if (leaderId() == null) {
            for (RaftPeer peer : division.getRaftConf().getCurrentPeers()) {
                silences.put(peer.getId(), requests.silenceMs(peer.getId(), leaderlessMs));
            }
        }
        silences.remove(division.getId());
        return silences;
    }

    /** Returns a voter's address, or empty if it is no longer a member. */
    Optional<VoterAddress> voter(RaftPeerId id) {
        return division().getRaftConf().getCurrentPeers().stream()
                .filter(peer -> peer.getId().equals(id))
                .map(peer -> voterOf(peer).address())
                .findFirst();
    }

    /** Drops the connection to another voter; the next request makes a new one. May block for some seconds. */
    void reconnect(RaftPeerId voter) {
        server.getServerRpc().handleException(voter, null, true);
    }

    private static List<ServerRpcProto> followers(DivisionInfo info) {
        RoleInfoProto role = info.getRoleInfoProto();
        return role.hasLeaderInfo() ? role.getLeaderInfo().getFollowerInfoList() : List.of();
    }

    private static RaftPeerId idOf(ServerRpcProto rpc) {
        return RaftPeerId.valueOf(rpc.getId().getId());
    }
}
