package io.lograft.broker.balance;

import static io.lograft.broker.balance.SimulatedCluster.MINUTE;
import static io.lograft.broker.balance.SimulatedCluster.id;
import static io.lograft.broker.balance.SimulatedCluster.ids;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.command.MetadataCommand;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Brokers 1 to 3 vote, each in a rack of its own. Broker 4 shares the rack of broker 1, and 5 that of 3. */
final class DeadVoterReplacementPlannerTest {
    private final SimulatedCluster cluster = new SimulatedCluster("abcac");

    DeadVoterReplacementPlannerTest() {
        cluster.voters.addAll(ids(1, 2, 3));
        cluster.kill(3);
    }

    @Test
    void aDeadVotersVoteStaysInItsRackAndComesBackUnderAnotherController() {
        assertVotersAfter(14, 1, 2, 3);
        assertVotersAfter(3, 1, 2, 5);
        assertThat(cluster.status().brokers())
                .extracting(BrokerHealingStatus::text)
                .contains("votes in place of broker 3");

        cluster.electController();
        cluster.start(3);
        assertVotersAfter(4, 1, 2, 5);
        assertVotersAfter(4, 1, 2, 3);
        assertNoStandIn();
    }

    @Test
    void theVoteComesBackThoughItsStandInHasDiedToo() {
        assertVotersAfter(20, 1, 2, 5);
        cluster.kill(5);
        assertVotersAfter(20, 1, 2, 4);
        cluster.start(5);
        assertVotersAfter(20, 1, 2, 4);
        cluster.start(3);
        assertVotersAfter(20, 1, 2, 3);
        assertNoStandIn();
    }

    @Test
    void noVoteMovesDuringMaintenanceOrUnlessTheClusterHeals() {
        cluster.submit(new MetadataCommand.SetMaintenance(id(3), cluster.nowMs() + 60 * MINUTE));
        assertVotersAfter(59, 1, 2, 3);
        cluster.mode(BalanceSettings.Mode.ADVISE);
        assertVotersAfter(60, 1, 2, 3);
    }

    @Test
    void aBrokerThatCannotVoteIsReportedAndPassedOver() {
        cluster.unableToVote.add(id(5));
        assertVotersAfter(17, 1, 2, 3);
        assertThat(cluster.status().notes()).anyMatch(note -> note.endsWith("broker 5 does not answer"));
        assertVotersAfter(3, 1, 2, 4);
        assertThat(cluster.status().notes()).isEmpty();
    }

    @Test
    void theSuccessorOfTheDeadBrokerGetsTheVote() {
        assertVotersAfter(20, 1, 2, 5);
        cluster.retire(3, Optional.of(id(4)));
        assertVotersAfter(3, 1, 2, 4);
        assertNoStandIn();
    }

    @Test
    void theStandInKeepsTheVoteOfAForgottenBroker() {
        assertVotersAfter(20, 1, 2, 5);
        cluster.submit(new MetadataCommand.ForgetBroker(cluster.broker(3).ref()));
        assertVotersAfter(20, 1, 2, 5);
        assertNoStandIn();
    }

    @Test
    void theStandInStepsDownIfAnOperatorAddsTheOwner() {
        assertVotersAfter(20, 1, 2, 5);
        cluster.start(3);
        cluster.voters.add(id(3));
        assertVotersAfter(10, 1, 2, 3);
        assertNoStandIn();
    }

    private void assertVotersAfter(int minutes, int... voters) {
        cluster.run(minutes * MINUTE);
        assertThat(cluster.voters).isEqualTo(ids(voters));
    }

    private void assertNoStandIn() {
        assertThat(cluster.image().brokers().values())
                .allMatch(broker -> broker.healing().standsInFor().isEmpty());
    }
}
