package io.lograft.metadata.ratis;

import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The content of a voter's {@code meta.properties}.
 *
 * @param directoryId random, made when the directory was
 * @param formation the initial voters; empty until the voter belongs to a quorum
 * @param hasVoted a Raft server has run in this directory
 * @param group the id of the Raft group, if it cannot be derived from the initial voters
 */
record VoterIdentity(
        String directoryId,
        List<Voter> formation,
        boolean hasVoted,
        boolean isRemoved,
        Optional<UUID> group,
        VoterAddressOverrides places) {

    static VoterIdentity fresh() {
        UUID random = UUID.randomUUID();
        String id = HexFormat.of().toHexDigits(random.getMostSignificantBits())
                + HexFormat.of().toHexDigits(random.getLeastSignificantBits());
        return new VoterIdentity(id, List.of(), false, false, Optional.empty(), VoterAddressOverrides.UNKNOWN);
    }

    VoterIdentity formedOf(List<Voter> voters) {
        return new VoterIdentity(directoryId, voters, hasVoted, isRemoved, group, places);
    }

    VoterIdentity at(VoterAddressOverrides now) {
        return new VoterIdentity(directoryId, formation, hasVoted, isRemoved, group, now);
    }

    VoterIdentity voted() {
        return new VoterIdentity(directoryId, formation, true, isRemoved, group, places);
    }

    VoterIdentity removed() {
        return new VoterIdentity(directoryId, formation, hasVoted, true, group, places);
    }
}
