package io.lograft.broker.service.quorum;

import io.lograft.metadata.ratis.MetadataConflicts;
import io.lograft.metadata.ratis.QuorumStatus;
import io.lograft.model.BrokerId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The state of the metadata quorum as its leader sees it or, if the leader's view is unavailable, as the queried broker
 * sees it.
 *
 * @param leader empty while none is known
 * @param snapshotIndex the log index of the newest metadata snapshot, -1 for none
 * @param wrongClocks brokers whose clocks are wrong, with the milliseconds that they are ahead; only the leader knows
 *     of any
 * @param conflicts only the leader knows of any
 */
public record QuorumView(
        Optional<BrokerId> leader,
        long term,
        long commitIndex,
        long appliedIndex,
        long snapshotIndex,
        List<VoterView> voters,
        SortedMap<BrokerId, Long> wrongClocks,
        MetadataConflicts conflicts) {

    /**
     * A voter.
     *
     * @param raftAddress host and port of its Raft server
     * @param matchIndex last log index known to be on its disk, -1 where that is not known
     * @param silentMs since the leader heard from it; 0 for the leader itself, -1 where that is not known
     * @param isStalled its copy of the log stands still though it answers
     * @param directoryId the first 12 digits of the id of its metadata directory
     */
    public record VoterView(
            BrokerId broker,
            String raftAddress,
            long matchIndex,
            long silentMs,
            boolean isStalled,
            String directoryId) {

        /** Committed entries that the voter lacks, -1 where that is not known. */
        public long lag(long commitIndex) {
            return matchIndex < 0 ? -1 : Math.max(0, commitIndex - matchIndex);
        }
    }

    static QuorumView of(
            QuorumStatus status, Set<BrokerId> stalled, Map<BrokerId, Long> wrongClocks, MetadataConflicts conflicts) {
        return new QuorumView(
                status.leader(),
                status.term(),
                status.commitIndex(),
                status.appliedIndex(),
                status.snapshotIndex(),
                status.voters().stream()
                        .map(voter -> new VoterView(
                                voter.broker(),
                                voter.raftAddress(),
                                voter.matchIndex(),
                                voter.silentMs(),
                                stalled.contains(voter.broker()),
                                voter.voter().directoryId()))
                        .toList(),
                new TreeMap<>(wrongClocks),
                conflicts);
    }
}
