package io.lograft.client.fake;

import io.lograft.client.QuorumDescription;
import java.util.List;

/** Creates values of {@code QuorumDescription} for tests, with defaults for the parts that a test does not care about. */
public final class QuorumDescriptionFixture {
    private QuorumDescriptionFixture() {}

    /** Creates a description without wrong clocks or conflicts. */
    public static QuorumDescription quorum(
            int leaderId,
            long term,
            long commitIndex,
            long appliedIndex,
            long snapshotIndex,
            List<QuorumDescription.Voter> voters) {
        return new QuorumDescription(
                leaderId,
                term,
                commitIndex,
                appliedIndex,
                snapshotIndex,
                voters,
                List.of(),
                new QuorumDescription.Conflicts(List.of(), List.of(), List.of()));
    }
}
