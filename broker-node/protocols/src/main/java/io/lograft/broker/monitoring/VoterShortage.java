package io.lograft.broker.monitoring;

import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import java.util.List;

/**
 * Reports the voters that the metadata quorum lacks, compared with {@code metadata.voters}. Pure.
 *
 * <p>Brokers read that setting only at startup, so it may name voters that an operator has removed on purpose. Such a
 * broker does not count as missing if another one votes in its place, or if the cluster has forgotten it. Two voters
 * are too few unless the setting lists two, because they tolerate no failure.
 *
 * @param wantedCount how many voters the quorum should have
 * @param missingCount how many of them it lacks
 * @param missing the brokers that should vote and do not; empty if no voter is lacking, or the setting names none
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
