package io.lograft.broker.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.ratis.QuorumStatus;
import io.lograft.metadata.ratis.QuorumStatus.VoterStatus;
import io.lograft.metadata.ratis.Voter;
import io.lograft.metadata.ratis.VoterAddress;
import io.lograft.model.BrokerId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class VoterReadinessCheckerTest {
    private static final BrokerId ONE = new BrokerId(1);
    private static final BrokerId THREE = new BrokerId(3);

    /** As voter 1 sees it, which has {@code own} committed. */
    private static QuorumStatus status(long own, long second, long third) {
        return new QuorumStatus(
                Optional.of(new BrokerId(2)),
                1,
                own,
                own,
                -1,
                List.of(voter(1, own), voter(2, second), voter(3, third)));
    }

    private static VoterStatus voter(int id, long index) {
        return new VoterStatus(
                new Voter(VoterAddress.parse(id + "@h:7401"), "00000000000" + id), index + 50, index, -1);
    }

    @Test
    void newQuorumWaitsForAllItsVoters() {
        VoterReadinessChecker start = new VoterReadinessChecker(ONE, true);
        assertThat(start.awaited(status(9, 9, 0), 9)).containsExactly(THREE);
        // What is committed meanwhile does not have to be waited for.
        assertThat(start.awaited(status(20, 20, 8), 20)).containsExactly(THREE);
        assertThat(start.awaited(status(20, 20, 9), 20)).isEmpty();
    }

    @Test
    void voterThatComesBackWaitsForItselfAlone() {
        VoterReadinessChecker start = new VoterReadinessChecker(ONE, false);
        assertThat(start.awaited(status(7, 9, -1), 9)).containsExactly(ONE);
        assertThat(start.awaited(status(9, 9, -1), 9)).isEmpty();
    }

    @Test
    void voterThatIsLostLaterIsNotWaitedFor() {
        VoterReadinessChecker start = new VoterReadinessChecker(ONE, true);
        assertThat(start.awaited(status(9, 9, 9), 9)).isEmpty();
        assertThat(start.awaited(status(30, 30, 9), 30)).isEmpty();
    }
}
