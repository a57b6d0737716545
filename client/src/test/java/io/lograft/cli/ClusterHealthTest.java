package io.lograft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.ClusterDescription;
import io.lograft.client.QuorumDescription;
import io.lograft.model.Problem;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ClusterHealthTest {
    private static final ClusterDescription.Examples NONE =
            new ClusterDescription.Examples(List.of(), List.of(), List.of());

    private static ClusterDescription cluster(
            int underReplicated, int offline, int belowMinimum, ClusterDescription.Examples examples) {
        return new ClusterDescription(
                "c", 1, 1, List.of(), 1, 9, List.of(1, 2, 3), 1, 30, underReplicated, offline, belowMinimum, examples);
    }

    private static QuorumDescription.Voter voter(int id, long silentMs) {
        return new QuorumDescription.Voter(id, "[::1]:" + id, 9, 0, silentMs, false, "0123456789ab");
    }

    private static Optional<QuorumDescription> quorum(long silentMs, QuorumDescription.Clock... clocks) {
        List<QuorumDescription.Voter> voters = List.of(voter(1, 0), voter(2, 90), voter(3, silentMs));
        return Optional.of(new QuorumDescription(1, 1, 9, 9, -1, voters, List.of(clocks)));
    }

    @Test
    void aHealthyClusterHasNoTroubles() {
        assertThat(troubles(cluster(0, 0, 0, NONE), quorum(120))).isEmpty();
        assertThat(troubles(cluster(0, 0, 0, NONE), quorum(-1)))
                .as("a follower does not know who is silent")
                .isEmpty();
        assertThat(troubles(cluster(0, 0, 0, NONE), Optional.empty())).isEmpty();
    }

    /** One more failure, and the metadata can be changed no more. */
    @Test
    void aSilentVoterIsATrouble() {
        assertThat(troubles(cluster(0, 0, 0, NONE), quorum(2_001))).containsExactly("voter 3 is silent");
    }

    private static ClusterDescription.Broker stopped(int id, boolean isVoter, int replicas, boolean isDrained) {
        return new ClusterDescription.Broker(id, "b", 7400, true, 9, isVoter, false, replicas, 0, isDrained, 0, 0);
    }

    /** The metadata remember each broker that ever registered. */
    @Test
    void aBrokerThatWasTakenOutForGoodIsMissedNoMore() {
        ClusterDescription described = new ClusterDescription(
                "c",
                1,
                1,
                List.of(
                        stopped(4, false, 0, true),
                        stopped(5, false, 1, true),
                        stopped(6, true, 0, true),
                        stopped(7, false, 0, false)),
                1,
                9,
                List.of(6),
                1,
                30,
                0,
                0);
        assertThat(troubles(described, Optional.empty())).containsExactly("brokers not live: 5,6,7");
    }

    @Test
    void soIsAClockThatIsWrong() {
        assertThat(troubles(
                        cluster(0, 0, 0, NONE),
                        quorum(
                                0,
                                new QuorumDescription.Clock(2, Duration.ofHours(-2)),
                                new QuorumDescription.Clock(3, Duration.ofSeconds(90)))))
                .containsExactly("the clock of broker 2 is 2 h behind", "the clock of broker 3 is 90 s ahead");
    }

    @Test
    void partitionsAreNamedUpToAFew() {
        ClusterDescription.Examples some = new ClusterDescription.Examples(
                List.of("a-0", "a-1", "a-2", "a-3"), List.of("b-7"), List.of("strict-0", "strict-1"));
        assertThat(troubles(cluster(26, 1, 2, some), Optional.empty()))
                .containsExactly(
                        "1 partition is offline (b-7)",
                        "2 partitions are below their minimum of in-sync replicas and refuse records"
                                + " (strict-0, strict-1)",
                        "26 partitions are under-replicated (a-0, a-1, a-2, 23 more)");
    }

    /** A broker of an older build names none. */
    @Test
    void orCountedAlone() {
        assertThat(troubles(cluster(26, 0, 0, NONE), Optional.empty()))
                .containsExactly("26 partitions are under-replicated");
    }

    @Test
    void saysHowLongATroubleHasLasted() {
        Map<Problem, Duration> ages = Map.of(Problem.OFFLINE, Duration.ofMinutes(7));

        assertThat(ClusterHealth.troubles(cluster(2, 2, 2, NONE), Optional.empty(), ages))
                .contains("2 partitions are offline for 7 min", "2 partitions are under-replicated");
    }

    private static List<String> troubles(ClusterDescription cluster, Optional<QuorumDescription> quorum) {
        return ClusterHealth.troubles(cluster, quorum, Map.of());
    }
}
