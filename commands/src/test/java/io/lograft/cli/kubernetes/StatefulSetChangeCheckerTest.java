package io.lograft.cli.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.ClusterDescription.Broker;
import java.util.List;
import org.junit.jupiter.api.Test;

class StatefulSetChangeCheckerTest {
    private enum Life {
        LIVE,
        DRAINED,
        DOWN
    }

    @Test
    void aBrokerWithReplicasStaysEvenIfItIsDown() {
        assertThat(StatefulSetChangeChecker.scaleDownRisks(List.of(broker(3, Life.DOWN, 2, false)), 4, 3))
                .containsExactly("broker 3 holds 2 replicas (run \"lograft broker decommission 3\")");
    }

    @Test
    void anEmptyBrokerMustBeDrainedOrDown() {
        List<Broker> brokers = List.of(
                broker(3, Life.LIVE, 0, false), broker(4, Life.DRAINED, 0, false), broker(5, Life.DOWN, 0, false));
        assertThat(StatefulSetChangeChecker.scaleDownRisks(brokers, 6, 3))
                .singleElement()
                .asString()
                .startsWith("broker 3 may get replicas");
    }

    @Test
    void aVoterStays() {
        assertThat(StatefulSetChangeChecker.scaleDownRisks(List.of(broker(4, Life.DRAINED, 0, true)), 5, 4))
                .containsExactly("broker 4 is a voter (run \"lograft metadata remove-voter 4\")");
    }

    @Test
    void anEmptiedBrokerStaysOnlyIfItHasReplicasAgain() {
        List<Broker> brokers = List.of(
                broker(2, Life.LIVE, 9, true), broker(3, Life.LIVE, 1, false), broker(4, Life.DRAINED, 0, true));
        assertThat(StatefulSetChangeChecker.replicaLossRisks(brokers, 5, 3))
                .containsExactly("broker 3 holds 1 replica (run \"lograft broker decommission 3\")");
    }

    @Test
    void brokersThatStayOrRunElsewhereDoNotCount() {
        List<Broker> brokers = List.of(broker(2, Life.LIVE, 9, true), broker(100, Life.LIVE, 9, false));
        assertThat(StatefulSetChangeChecker.scaleDownRisks(brokers, 4, 3)).isEmpty();
    }

    @Test
    void noRestartBeginsAboveAPodThatIsDown() {
        assertThat(StatefulSetChangeChecker.restartRisks("shop", List.of(true, false, true)))
                .containsExactly("pod shop-1 is not ready, and a rolling restart would stop a second broker");
    }

    @Test
    void anOldClusterIsNotRestartedOnePodAtATime() {
        assertThat(StatefulSetChangeChecker.versionRisks("shop", 10)).isEmpty();
        assertThat(StatefulSetChangeChecker.versionRisks("shop", 9))
                .singleElement()
                .asString()
                .contains("metadata version 9", "0.8.0", "kubectl scale statefulset/shop --replicas=0");
    }

    @Test
    void aBadChangeCanBeUndone() {
        assertThat(StatefulSetChangeChecker.restartRisks("shop", List.of(true, true, false)))
                .isEmpty();
        assertThat(StatefulSetChangeChecker.restartRisks("shop", List.of(false, false, false)))
                .isEmpty();
        assertThat(StatefulSetChangeChecker.restartRisks("shop", List.of())).isEmpty();
    }

    private static Broker broker(int id, Life life, int replicas, boolean isVoter) {
        return new Broker(
                id,
                "host",
                7400,
                life == Life.DOWN,
                1,
                isVoter,
                false,
                replicas,
                0,
                life == Life.DRAINED,
                0,
                0,
                "",
                false,
                List.of());
    }
}
