package io.lograft.metadata.ratis;

import io.lograft.model.BrokerId;
import java.util.List;
import java.util.Optional;

/**
 * The voters of the metadata quorum as of one Raft configuration.
 *
 * @param index the log index of that configuration, or -1 before the first; the set with the higher index is newer
 * @param voters sorted by broker id, with only the first 12 digits of each directory id
 */
public record VoterSet(long index, List<Voter> voters) {
    /** The value before any voters are known. */
    public static final VoterSet UNKNOWN = new VoterSet(-1, List.of());

    public VoterSet {
        voters = Voter.sorted(voters);
    }

    /** Reads what {@link #texts} wrote; throws IllegalArgumentException for anything else. */
    public static VoterSet parse(long index, List<String> texts) {
        return new VoterSet(index, texts.stream().map(Voter::parse).toList());
    }

    /** The voters as text. */
    public List<String> texts() {
        return voters.stream().map(Voter::toString).toList();
    }

    /** Returns true if the set has a voter with the same broker id and directory id. */
    public boolean has(Voter voter) {
        return voters.stream().anyMatch(voter::isSameMember);
    }

    /** The broker's voter, whatever its directory. */
    public Optional<Voter> of(BrokerId broker) {
        return voters.stream()
                .filter(voter -> voter.address().broker().equals(broker))
                .findFirst();
    }

    /** Returns the voters' addresses. */
    public List<VoterAddress> addresses() {
        return voters.stream().map(Voter::address).toList();
    }
}
