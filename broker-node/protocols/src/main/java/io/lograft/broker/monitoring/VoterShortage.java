package io.lograft.broker.monitoring;

import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import java.util.List;

/**
 * The voters that the metadata quorum lacks, compared with the setting {@code metadata.voters}. Does no I/O.
 *
 * <p>Brokers read that setting only at startup, so it may still list a voter that an operator has removed on purpose. A
 * listed broker is therefore ignored if another broker votes in its place, or if it has been unregistered.
 *
 * <p>A quorum of two tolerates no failure, so it counts as complete only if the setting lists exactly two voters.
 *
 * @param wantedCount how many voters the quorum should have
 * @param missingCount how many voters the quorum lacks
 * @param missing the listed brokers that should vote and do not; empty if the quorum is complete, or the setting lists
 *     no such broker
 */
public record VoterShortage(int wantedCount, int missingCount, List<BrokerId> missing) {
    /**
     * The shortage now.
     *
     * @param configured the entries of {@code metadata.voters}
     * @param voters the brokers that vote
     */
    public static VoterShortage of(List<BrokerId> configured, List<BrokerId> voters, ClusterImage image) {
        List<BrokerId> expected = configured.stream()
                .filter(id -> voters.contains(id) || image.broker(id).isPresent())
                .toList();
        int fewestCount = voters.size() == 2 && configured.size() != 2 ? 3 : voters.size();
        int wantedCount = Math.max(expected.size(), fewestCount);
        int missingCount = wantedCount - voters.size();
        List<BrokerId> missing = expected.stream()
                .filter(id -> missingCount > 0 && !voters.contains(id))
                .toList();
        return new VoterShortage(wantedCount, missingCount, missing);
    }
}
