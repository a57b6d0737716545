package io.lograft.metadata.ratis;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A broker's configuration of the Raft metadata quorum.
 *
 * @param self this broker, and the address that its Raft server has or would have as a voter
 * @param voters the configured voters, in any order; includes this broker if it is to be one of the initial voters
 * @param dir the value of {@code metadata.dir}
 * @param bindHost where the Raft server listens, {@code 0.0.0.0} for all interfaces
 */
public record QuorumConfig(
        VoterAddress self,
        List<VoterAddress> voters,
        Path dir,
        String bindHost,
        QuorumTimings timings,
        Limits limits,
        Optional<VoterTls> tls) {

    /**
     * The size limits of the quorum.
     *
     * @param snapshotEntries a checkpoint is created after this many commands
     * @param segmentBytesMax the size of one Raft log segment; only whole segments are purged
     * @param inFlightMax how many submitted commands may be pending; further ones get BUSY
     */
    public record Limits(int snapshotEntries, int segmentBytesMax, int inFlightMax) {
        /** The default limits. */
        public static final Limits STANDARD = new Limits(20_000, 4 << 20, 1_024);

        /** Returns a copy with another number of commands between checkpoints. */
        public Limits withSnapshotEntries(int count) {
            return new Limits(count, segmentBytesMax, inFlightMax);
        }
    }

    public QuorumConfig {
        voters = voters.stream()
                .sorted(Comparator.comparing(VoterAddress::broker))
                .toList();
    }

    /** Returns a copy that secures the Raft port with TLS. */
    public QuorumConfig securedBy(VoterTls guard) {
        return new QuorumConfig(self, voters, dir, bindHost, timings, limits, Optional.of(guard));
    }

    /** Returns a copy with another metadata directory. */
    public QuorumConfig withDir(Path otherDir) {
        return new QuorumConfig(self, voters, otherDir, bindHost, timings, limits, tls);
    }

    /** Returns true if the configuration names this broker as a voter. */
    public boolean isConfiguredVoter() {
        return voters.stream().anyMatch(voter -> voter.broker().equals(self.broker()));
    }
}
