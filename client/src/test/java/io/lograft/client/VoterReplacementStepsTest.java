package io.lograft.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.client.QuorumDescription.Voter;
import io.lograft.client.fake.QuorumDescriptionFixture;
import io.lograft.model.ErrorCode;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Broker 1 leads the quorum, brokers 2 to 4 are live, and broker 5 is down. */
class VoterReplacementStepsTest {
    private static final Voter LEADER = voter(1, 9, 0);
    private static final Voter THIRD = voter(3, 9, 50);

    private static Voter voter(int id, long matchIndex, long silentMs) {
        return new Voter(id, "b:7401", matchIndex, 0, silentMs, false, "0123456789ab", false);
    }

    private static VoterReplacementSteps left(int brokerId, Voter... voters) {
        List<ClusterDescription.Broker> brokers = Stream.of(1, 2, 3, 4, 5)
                .map(id -> broker(id, "b", 7400, id == 5, 9, false, false, 0, 0, false, 0, 0))
                .toList();
        return VoterReplacementSteps.of(
                brokerId,
                cluster("c", 1, 1, brokers, 5, 9, List.of(), 0, 0, 0, 0),
                QuorumDescriptionFixture.quorum(1, 1, 9, 9, -1, List.of(voters)));
    }

    private static void assertRefused(ErrorCode code, int brokerId, Voter... voters) {
        assertThatThrownBy(() -> left(brokerId, voters))
                .isInstanceOfSatisfying(
                        LograftException.class,
                        refused -> assertThat(refused.code()).isEqualTo(code));
    }

    @Test
    void aReplacementResumesAtTheStepWhereItWasInterrupted() {
        assertThat(left(2, LEADER, voter(2, 9, 60_000), THIRD)).isEqualTo(VoterReplacementSteps.REMOVE_AND_ADD);
        assertThat(left(2, LEADER, THIRD)).isEqualTo(VoterReplacementSteps.ADD);
        assertThat(left(2, LEADER, voter(2, 9, 50), THIRD)).isEqualTo(VoterReplacementSteps.NOTHING);
    }

    @Test
    void nothingIsRemovedThatCouldNotBeAddedAgain() {
        assertRefused(ErrorCode.BROKER_FENCED, 5, LEADER, THIRD, voter(5, 9, 60_000));
        assertRefused(ErrorCode.UNKNOWN_BROKER, 9, LEADER, THIRD, voter(9, 9, 60_000));
    }

    @Test
    void aMistypedIdAddsNoVoter() {
        assertRefused(ErrorCode.UNKNOWN_VOTER, 4, LEADER, voter(2, 9, 60_000), THIRD);
    }

    @Test
    void onlyALeaderThatHasHeardItsVotersCanTell() {
        assertRefused(ErrorCode.CONTROLLER_UNAVAILABLE, 2, voter(1, -1, -1), voter(2, -1, -1), voter(3, 9, -1));
        assertRefused(ErrorCode.CONTROLLER_UNAVAILABLE, 2, LEADER, voter(2, -1, 50), THIRD);
    }

    /** Creates the description of a healthy broker without a rack. */
    private static ClusterDescription.Broker broker(
            int id,
            String host,
            int port,
            boolean isFenced,
            long epoch,
            boolean isVoter,
            boolean isController,
            int replicaCount,
            int leaderCount,
            boolean isDraining,
            int offlineDirectories,
            int fullDirectories) {
        return new ClusterDescription.Broker(
                id,
                host,
                port,
                isFenced,
                epoch,
                isVoter,
                isController,
                replicaCount,
                leaderCount,
                isDraining,
                offlineDirectories,
                fullDirectories,
                "",
                false,
                List.of());
    }

    /** Creates a description without partitions below their minimum ISR size, examples or gaps. */
    private static ClusterDescription cluster(
            String clusterId,
            int answeredBy,
            int controllerId,
            List<ClusterDescription.Broker> brokers,
            int metadataVersion,
            long metadataIndex,
            List<Integer> voters,
            int topicCount,
            int partitionCount,
            int underReplicatedPartitions,
            int offlinePartitions) {
        return new ClusterDescription(
                clusterId,
                answeredBy,
                controllerId,
                brokers,
                metadataVersion,
                metadataIndex,
                voters,
                topicCount,
                partitionCount,
                underReplicatedPartitions,
                offlinePartitions,
                0,
                new ClusterDescription.Examples(List.of(), List.of(), List.of()),
                new ClusterDescription.Gaps(0, List.of(), List.of(), false, false));
    }
}
