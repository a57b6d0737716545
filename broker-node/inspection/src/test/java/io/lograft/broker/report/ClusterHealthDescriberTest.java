package io.lograft.broker.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.ClusterDescription;
import io.lograft.client.ClusterDescription.Gaps;
import io.lograft.client.QuorumDescription;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.model.Problem;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ClusterHealthDescriberTest {
    private static final ClusterDescription.Examples NONE =
            new ClusterDescription.Examples(List.of(), List.of(), List.of());

    private static ClusterDescription cluster(
            int underReplicated, int offline, int belowMinimum, ClusterDescription.Examples examples) {
        return new ClusterDescription(
                "c",
                1,
                1,
                List.of(),
                1,
                9,
                List.of(1, 2, 3),
                1,
                30,
                underReplicated,
                offline,
                belowMinimum,
                examples,
                new Gaps(0, List.of(), List.of(), false, false));
    }

    private static QuorumDescription.Voter voter(int id, long silentMs) {
        return new QuorumDescription.Voter(id, "[::1]:" + id, 9, 0, silentMs, false, "0123456789ab", false);
    }

    private static Optional<QuorumDescription> quorum(long silentMs, QuorumDescription.Clock... clocks) {
        List<QuorumDescription.Voter> voters = List.of(voter(1, 0), voter(2, 90), voter(3, silentMs));
        return Optional.of(new QuorumDescription(
                1,
                1,
                9,
                9,
                -1,
                voters,
                List.of(clocks),
                new QuorumDescription.Conflicts(List.of(), List.of(), List.of())));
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
        assertThat(troubles(cluster(0, 0, 0, NONE), quorum(2_001)))
                .singleElement()
                .asString()
                .startsWith("voter 3 is silent although its broker is live");
    }

    private static ClusterDescription.Broker stopped(int id, boolean isVoter, int replicas, boolean isDrained) {
        return ClusterDescriptionFixture.broker(id, "b", 7400, true, 9, isVoter, false, replicas, 0, isDrained, 0, 0);
    }

    /** The metadata remember each broker that ever registered. */
    @Test
    void aBrokerThatWasTakenOutForGoodIsMissedNoMore() {
        ClusterDescription described = ClusterDescriptionFixture.cluster(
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
        assertThat(troubles(described, Optional.empty())).containsExactly("brokers 5, 6 and 7 are down");
    }

    @Test
    void aWrongClockIsATrouble() {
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

        assertThat(Snapshots.findings(cluster(2, 2, 2, NONE), Optional.empty(), ages)
                        .sentences())
                .contains("2 partitions are offline for 7 min", "2 partitions are under-replicated");
    }

    private static ClusterDescription with(
            List<Integer> voters, int offline, Gaps gaps, ClusterDescription.Broker... brokers) {
        return new ClusterDescription("c", 1, 1, List.of(brokers), 5, 9, voters, 1, 30, 0, offline, 0, NONE, gaps);
    }

    private static List<String> troubles(List<Integer> voters, int offline, Gaps gaps) {
        return troubles(with(voters, offline, gaps), Optional.empty());
    }

    @Test
    void oneDeadBrokerIsNamedAndNotCounted() {
        Gaps none = new Gaps(3, List.of(), List.of(), false, false);
        assertThat(troubles(with(List.of(1, 2, 3), 0, none, stopped(3, true, 1, false)), quorum(9_000)))
                .containsExactly("broker 3 is down", "voter 3 is silent");
    }

    @Test
    void aMissingVoterIsATrouble() {
        assertThat(troubles(List.of(1, 3), 0, new Gaps(3, List.of(2), List.of(), false, false)))
                .containsExactly("the metadata quorum has 2 of 3 voters: broker 2 does not vote"
                        + " (run \"lograft metadata add-voter 2\", or correct metadata.voters)");
        assertThat(troubles(List.of(1, 3), 0, new Gaps(3, List.of(), List.of(), false, false)))
                .singleElement()
                .asString()
                .startsWith("the metadata quorum has 2 of 3 voters, and survives no failure");
    }

    @Test
    void aMetadataVersionThatHasNotRisenIsNoted() {
        assertThat(notesAt(MetadataVersion.OLDEST_SERVED)).containsExactly(Problem.UPGRADE_UNFINISHED);
        assertThat(notesAt(MetadataVersion.LATEST)).isEmpty();
    }

    private static List<Problem> notesAt(int metadataVersion) {
        ClusterDescription cluster =
                ClusterDescriptionFixture.cluster("c", 1, 1, List.of(), metadataVersion, 9, List.of(1), 0, 0, 0, 0);
        return Snapshots.findings(cluster, Optional.empty(), Map.of()).notes().stream()
                .map(Finding::kind)
                .toList();
    }

    @Test
    void aSingleVoterThatIsConfiguredSoIsOnlyNoted() {
        ClusterDescription.Broker broker = stopped(4, false, 0, true);
        ClusterDescription three =
                with(List.of(1), 0, new Gaps(1, List.of(), List.of(), false, false), broker, broker, broker);
        assertThat(troubles(three, Optional.empty())).isEmpty();
        assertThat(Snapshots.findings(three, Optional.empty(), Map.of()).notes())
                .extracting(Finding::sentence)
                .singleElement()
                .asString()
                .startsWith("broker 1 is the only voter");
    }

    @Test
    void aLeaderThatKafkaClientsCannotReachIsATrouble() {
        assertThat(troubles(List.of(1), 0, new Gaps(1, List.of(), List.of(2), false, false)))
                .singleElement()
                .asString()
                .startsWith("Kafka clients cannot reach the partitions led by broker 2");
    }

    @Test
    void restoredMetadataAskForAResume() {
        assertThat(troubles(List.of(1), 75, new Gaps(1, List.of(), List.of(), true, false)))
                .singleElement()
                .asString()
                .startsWith("75 partitions are offline")
                .contains("lograft metadata resume");
    }

    @Test
    void pausedDeletionsAskForAResume() {
        assertThat(troubles(List.of(1), 0, new Gaps(1, List.of(), List.of(), false, true)))
                .singleElement()
                .asString()
                .contains("the disks fill", "lograft metadata resume-deletions");
    }

    @Test
    void aVoterWithANewDirectoryIsToBeReplaced() {
        QuorumDescription.Voter empty =
                new QuorumDescription.Voter(2, "b:7401", 9, 0, 9_000, false, "0123456789ab", true);
        assertThat(troubles(cluster(0, 0, 0, NONE), Optional.of(quorum(1, 1, 9, 9, -1, List.of(empty)))))
                .singleElement()
                .asString()
                .contains("voter 2 runs with a new metadata directory", "metadata replace-voter 2");
    }

    private static List<String> troubles(ClusterDescription cluster, Optional<QuorumDescription> quorum) {
        return Snapshots.findings(cluster, quorum, Map.of()).sentences();
    }

    /** Creates a description without wrong clocks. */
    private static QuorumDescription quorum(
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
