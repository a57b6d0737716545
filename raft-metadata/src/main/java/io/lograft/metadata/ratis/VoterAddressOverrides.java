package io.lograft.metadata.ratis;

import java.util.List;

/**
 * Lets an operator change the addresses of the metadata quorum's voters by editing the setting {@code metadata.voters}.
 * The Raft log keeps the address with which each voter joined, and changing it there needs a majority, which may be
 * unreachable at the old addresses.
 *
 * <p>So an address that was edited in the setting since the last start overrides the one in the Raft log, on this
 * broker and also at later starts. An unedited address creates no override, because it may belong to a voter that has
 * since been replaced. Does no I/O.
 *
 * @param configured {@code metadata.voters} at the last start; empty if unknown
 * @param overrides the addresses that replace those in the Raft log
 */
record VoterAddressOverrides(List<VoterAddress> configured, List<Voter> overrides) {
    static final VoterAddressOverrides UNKNOWN = new VoterAddressOverrides(List.of(), List.of());

    /**
     * Returns the overrides for a start with this configuration. Throws IllegalArgumentException if two voters would
     * share an address, because one server's responses would then count twice.
     *
     * @param members the voters according to the Raft log
     */
    VoterAddressOverrides after(QuorumConfig config, List<Voter> members, List<Voter> founders) {
        List<VoterAddress> before = configured.isEmpty() ? presumed(config, members, founders) : configured;
        List<Voter> placed = members.stream()
                .map(member -> config.voters().stream()
                        .filter(entry -> entry.broker().equals(member.address().broker()) && !before.contains(entry))
                        .map(entry -> new Voter(entry, member.directoryId()))
                        .findFirst()
                        .orElse(of(member)))
                .toList();
        if (placed.stream().map(voter -> voter.address().raft()).distinct().count() < placed.size()) {
            throw new IllegalArgumentException("metadata.voters gives a voter the address of another; correct all of "
                    + placed.stream().map(Voter::address).toList());
        }
        // An override stays even if the newest members agree with it, since Ratis reads the older ones too.
        return new VoterAddressOverrides(
                config.voters(),
                placed.stream()
                        .filter(voter ->
                                !members.contains(voter) || overrides.stream().anyMatch(voter::isSameMember))
                        .toList());
    }

    /** Versions up to 0.4.0 kept only the founders' entries. The others count as edited if this voter itself has moved. */
    private static List<VoterAddress> presumed(QuorumConfig config, List<Voter> members, List<Voter> founders) {
        boolean hasMoved = members.stream()
                .noneMatch(
                        member -> member.address().raft().equals(config.self().raft()));
        return members.stream()
                .flatMap(member -> hasMoved || founders.stream().anyMatch(member::isSameMember)
                        ? founders.stream()
                                .map(Voter::address)
                                .filter(entry ->
                                        entry.broker().equals(member.address().broker()))
                        : config.voters().stream()
                                .filter(entry ->
                                        entry.broker().equals(member.address().broker())))
                .toList();
    }

    /** Returns the member with its overridden address, if it has one. */
    Voter of(Voter member) {
        return overrides.stream()
                .filter(member::isSameMember)
                .map(moved -> new Voter(moved.address(), member.directoryId()))
                .findFirst()
                .orElse(member);
    }
}
