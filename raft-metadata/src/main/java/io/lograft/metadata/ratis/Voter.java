package io.lograft.metadata.ratis;

import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A member of the metadata quorum: its address, and the random id of its metadata directory. The Raft id combines the
 * broker id and the directory id. So a broker that returns with an empty directory is a different member, and cannot
 * vote after forgetting its earlier votes.
 *
 * @param directoryId 32 hexadecimal digits, or only the first 12 if they come from the Raft configuration
 */
public record Voter(VoterAddress address, String directoryId) {
    private static final int RAFT_ID_DIGITS = 12;
    private static final Pattern DIRECTORY_ID = Pattern.compile("[0-9a-f]{12,32}");
    static final Comparator<Voter> ORDER =
            Comparator.comparing(voter -> voter.address().broker());

    public Voter {
        if (!DIRECTORY_ID.matcher(directoryId).matches()) {
            throw new IllegalArgumentException("voter " + address + " has directory id '" + directoryId
                    + "', which is not of 12 to 32 hexadecimal digits");
        }
    }

    /** Reads {@code address#directoryId}; throws IllegalArgumentException for anything else. */
    public static Voter parse(String text) {
        int hash = text.indexOf('#');
        if (hash < 0) {
            throw new IllegalArgumentException("voter '" + text + "' has no directory id");
        }
        return new Voter(VoterAddress.parse(text.substring(0, hash)), text.substring(hash + 1));
    }

    /** The broker id and the first 12 digits of the directory id: the voter's name in the Raft group. */
    public String raftId() {
        return address.broker() + "-" + directoryId.substring(0, RAFT_ID_DIGITS);
    }

    /** Returns true if both voters have the same Raft id, whatever their addresses. */
    public boolean isSameMember(Voter other) {
        return raftId().equals(other.raftId());
    }

    /** Returns true if the given id, in its long or short form, is this voter's directory id. */
    public boolean hasDirectory(String id) {
        return directoryId.regionMatches(0, id, 0, RAFT_ID_DIGITS);
    }

    static List<Voter> sorted(List<Voter> voters) {
        return voters.stream().sorted(ORDER).toList();
    }

    /** The form that {@link #parse} reads. */
    @Override
    public String toString() {
        return address + "#" + directoryId;
    }
}
