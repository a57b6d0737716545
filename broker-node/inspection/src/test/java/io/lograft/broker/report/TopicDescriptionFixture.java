package io.lograft.broker.report;

import io.lograft.client.TopicDescription;
import io.lograft.model.OffsetGaps;
import java.util.List;
import java.util.Optional;

/** Creates values of {@code TopicDescription} for tests, with defaults for the parts that a test does not care about. */
public final class TopicDescriptionFixture {
    private TopicDescriptionFixture() {}

    /** Creates a partition without doubtful replicas. */
    public static TopicDescription.Partition partition(
            int number,
            int leader,
            int leaderEpoch,
            int partitionEpoch,
            List<Integer> replicas,
            List<Integer> isr,
            List<Integer> eligible,
            int lastUncleanEpoch,
            Optional<TopicDescription.Log> log,
            Optional<TopicDescription.Reassignment> reassignment,
            List<TopicDescription.Replica> replicaStates) {
        return new TopicDescription.Partition(
                number,
                leader,
                leaderEpoch,
                partitionEpoch,
                replicas,
                isr,
                eligible,
                List.of(),
                lastUncleanEpoch,
                log,
                reassignment,
                replicaStates,
                Optional.empty(),
                List.of(),
                false);
    }

    /** Creates the state of a log without an open transaction. */
    public static TopicDescription.Log log(long logStart, long highWatermark, long logEnd, long sizeBytes) {
        return new TopicDescription.Log(
                logStart,
                highWatermark,
                logEnd,
                sizeBytes,
                highWatermark,
                Optional.empty(),
                OffsetGaps.NONE,
                List.of(),
                Optional.empty());
    }
}
