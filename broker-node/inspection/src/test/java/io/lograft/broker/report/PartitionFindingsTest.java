package io.lograft.broker.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.BrokerFencing;
import io.lograft.client.ClusterDescription;
import io.lograft.client.TopicDescription;
import io.lograft.client.TopicDescription.Partition;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.model.PartitionWaitReason;
import io.lograft.model.TopicId;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Partition 2 of a topic that needs two replicas in sync; its replicas are at brokers 1 to 3. */
class PartitionFindingsTest {
    private static final TopicDescription.Log LOG = TopicDescriptionFixture.log(0, 900, 1_000, 80_000_000);

    private int minimum = 2;
    private int fullDisks;
    private int offlineDisks;
    private boolean isThirdFenced;

    private static Partition partition(int leader, List<Integer> isr) {
        return partition(leader, isr, Optional.empty(), -1);
    }

    private static Partition partition(
            int leader, List<Integer> isr, Optional<TopicDescription.Reassignment> move, int lastUncleanEpoch) {
        return TopicDescriptionFixture.partition(
                2,
                leader,
                7,
                9,
                List.of(1, 2, 3),
                isr,
                List.of(),
                lastUncleanEpoch,
                Optional.of(LOG),
                move,
                List.of(new TopicDescription.Replica(3, 0, 400, 30_000_000)));
    }

    private List<String> explained(Partition partition) {
        TopicDescription topic = new TopicDescription(
                "orders", new TopicId(1, 2), List.of(partition), Map.of("min.insync.replicas", "" + minimum), false);
        List<ClusterDescription.Broker> brokers = List.of(broker(1, 0), broker(2, 0), broker(3, fullDisks));
        ClusterDescription cluster = ClusterDescriptionFixture.cluster(
                "c", 1, 1, brokers, MetadataVersion.LATEST, 9, List.of(1), 1, 1, 0, 0);
        List<BrokerFencing> fencing = List.of(fencing(1, false), fencing(2, false), fencing(3, isThirdFenced));
        return PartitionFindings.of(topic, partition, cluster, fencing).stream()
                .map(finding -> finding.explained(Snapshots.NOW))
                .map(finding -> finding.what() + (finding.next().isEmpty() ? "" : " -> " + finding.next()))
                .toList();
    }

    private ClusterDescription.Broker broker(int id, int fullDirectories) {
        return ClusterDescriptionFixture.broker(
                id,
                "host-" + id,
                7400,
                id == 3 && isThirdFenced,
                5,
                true,
                id == 1,
                1,
                1,
                false,
                offlineDisks,
                fullDirectories);
    }

    private static BrokerFencing fencing(int id, boolean isFenced) {
        return new BrokerFencing(
                id,
                "host-" + id + ":7400",
                5,
                isFenced,
                false,
                isFenced ? "its session ended" : "",
                isFenced ? Optional.of(Instant.parse("2026-01-02T03:04:05.678Z")) : Optional.empty(),
                1,
                1);
    }

    @Test
    void aSoundPartitionHasNoFindings() {
        assertThat(explained(partition(1, List.of(1, 2, 3)))).isEmpty();
    }

    @Test
    void aLeaderlessPartitionNamesTheBrokerWithAllRecords() {
        isThirdFenced = true;
        assertThat(explained(partition(-1, List.of(3))))
                .first()
                .asString()
                .contains("has no leader")
                .contains("it waits for broker 3, which had all acknowledged records -> start broker 3;")
                .contains("elect-leader orders:2 --unclean");
    }

    @Test
    void aRestartedReplicaWaitsForTheStoppedOnes() {
        isThirdFenced = true;

        assertThat(explained(offline(List.of(3), List.of(1))).getFirst())
                .isEqualTo(
                        "has no leader: broker 1 has restarted, and waits for broker 3 to lead or report its log, but"
                                + " only for leader.election.wait.ms if the reports so far suffice -> start broker 3; only if that"
                                + " is impossible, accept a possible loss: lograft topic elect-leader orders:2 --unclean");
        assertThat(explained(offline(List.of(), List.of(3))).getFirst()).contains("it waits for broker 3,");
        assertThat(explained(offline(List.of(), List.of(1))).getFirst()).doesNotContain("start broker");
    }

    @Test
    void aPartitionWithoutALeaderSaysWhatItWaitsForAndWhetherThatEnds() {
        Partition restarted = offline(List.of(3), List.of(1));
        assertThat(explained(waiting(restarted, PartitionWaitReason.WAITING_FOR_SPARE_REPORT))
                        .getFirst())
                .as("the other replica's broker runs, but its directory is offline")
                .endsWith("for one more replica to report its log (WAITING_FOR_SPARE_REPORT)");
        assertThat(explained(waiting(offline(List.of(), List.of()), PartitionWaitReason.WAITING_FOR_OPERATOR))
                        .getFirst())
                .contains("all acknowledged records (WAITING_FOR_OPERATOR) -> ", "--unclean");

        isThirdFenced = true;
        assertThat(explained(waiting(restarted, PartitionWaitReason.WAITING_FOR_SPARE_REPORT))
                        .getFirst())
                .contains("its log, but only for leader.election.wait.ms (WAITING_FOR_SPARE_REPORT) -> start broker 3");
        assertThat(explained(waiting(restarted, PartitionWaitReason.WAITING_FOR_MEMBER))
                        .getFirst())
                .contains("or report its log (WAITING_FOR_MEMBER) -> start broker 3");
    }

    @Test
    void aFollowerThatCannotJoinAloneNamesTheMissingOne() {
        minimum = 3;
        isThirdFenced = true;

        assertThat(explained(waiting(partition(1, List.of(1)), PartitionWaitReason.WAITING_FOR_MIN_ISR)))
                .contains("lacks its replica at broker 2, which joins the ISR only together with broker 3, because the"
                        + " leader was elected for its log after a restart (WAITING_FOR_MIN_ISR)");
    }

    @Test
    void aMissingLogIsLookedForBeforeAnyUncleanElection() {
        assertThat(explained(waiting(offline(List.of(), List.of()), PartitionWaitReason.WAITING_FOR_MISSING_LOG, 1, 2))
                        .getFirst())
                .containsSubsequence(
                        "the log at broker 1, 2 had all",
                        "(WAITING_FOR_MISSING_LOG) -> stop",
                        "log.dirs",
                        "only if",
                        "--unclean");

        isThirdFenced = true;
        assertThat(explained(waiting(offline(List.of(3), List.of()), PartitionWaitReason.WAITING_FOR_MEMBER, 1))
                        .getFirst())
                .containsSubsequence("-> start broker 3; or stop broker 1", "log.dirs", "only if", "--unclean");
    }

    private static Partition waiting(Partition of, PartitionWaitReason reason, Integer... missingLogs) {
        return new Partition(
                of.number(),
                of.leader(),
                of.leaderEpoch(),
                of.partitionEpoch(),
                of.replicas(),
                of.isr(),
                of.eligible(),
                of.doubtful(),
                of.lastUncleanEpoch(),
                of.log(),
                of.reassignment(),
                of.replicaStates(),
                Optional.of(reason),
                List.of(missingLogs),
                false);
    }

    private static Partition offline(List<Integer> eligible, List<Integer> doubtful) {
        return new Partition(
                2,
                -1,
                7,
                9,
                List.of(1, 2, 3),
                List.of(),
                eligible,
                doubtful,
                -1,
                Optional.empty(),
                Optional.empty(),
                List.of(),
                Optional.empty(),
                List.of(),
                false);
    }

    @Test
    void brokersThatRunAreNotToBeStarted() {
        for (List<Integer> isr : List.of(List.<Integer>of(), List.of(3))) {
            assertThat(explained(partition(-1, isr)).getFirst())
                    .contains("has no leader", "log repair", "--unclean")
                    .doesNotContain("waits", "start");
        }
    }

    @Test
    void refusedRecordsHaveTheirMissingReplicasAsReasons() {
        isThirdFenced = true;
        assertThat(explained(partition(1, List.of(1))))
                .containsExactly(
                        "refuses records with acks=all: 1 of its replicas is in sync, and min.insync.replicas is 2 ->"
                                + " bring one of the missing replicas back, see below",
                        "lacks its replica at broker 2, which has not caught up yet",
                        "lacks its replica at broker 3, which has been fenced since 2026-01-02T03:04:05Z: its session"
                                + " ended -> start that broker");
    }

    @Test
    void aSlowFollowerAndAFullDiskHaveDifferentFindings() {
        assertThat(explained(partition(1, List.of(1, 2))))
                .containsExactly("lacks its replica at broker 3, which is 600 records behind and catches up");
        fullDisks = 1;
        assertThat(explained(partition(1, List.of(1, 2))))
                .containsExactly("lacks its replica at broker 3, which has a full disk -> free space there");
    }

    @Test
    void anOfflineDirectoryPointsToLogDirs() {
        offlineDisks = 1;
        assertThat(explained(partition(1, List.of(1, 2))))
                .singleElement()
                .asString()
                .contains("see lograft broker log-dirs --broker 3;");
    }

    @Test
    void aMoveSaysWhatIsMissingAndWhatHoldsItBack() {
        TopicDescription.Reassignment move = new TopicDescription.Reassignment(List.of(1, 2), List.of(2, 3), 5_000_000);
        assertThat(explained(partition(1, List.of(1, 2), Optional.of(move), -1)))
                .containsExactly("is being reassigned to brokers 2, 3: 50 MB are missing, and 5 MB a second are"
                        + " allowed at most -> to speed it up, execute the same plan again with a higher --throttle");
    }

    @Test
    void aReplicaThatIsLeavingStillCountsAsMissing() {
        TopicDescription.Reassignment move = new TopicDescription.Reassignment(List.of(1, 2, 3), List.of(1, 2), 0);

        assertThat(explained(partition(1, List.of(1, 2), Optional.of(move), -1)).getFirst())
                .startsWith("lacks its replica at broker 3");
    }

    @Test
    void anUncleanLeaderIsReported() {
        assertThat(explained(partition(1, List.of(1, 2, 3), Optional.empty(), 7)))
                .singleElement()
                .asString()
                .contains("may lack acknowledged records");
    }
}
