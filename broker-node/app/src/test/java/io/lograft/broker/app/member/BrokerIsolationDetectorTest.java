package io.lograft.broker.app.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.model.BrokerId;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Brokers 1 to 3 vote. */
class BrokerIsolationDetectorTest {
    private static final long LATE_MS = BrokerIsolationDetector.GRACE_MS;
    private static final BrokerIsolationDetector.PollResult ALONE = survey(List.of(1, 2, 3), Map.of(1, false));

    @Test
    void aBrokerIsCutOffIfAnotherHasAControllerOrMayHaveOne() {
        assertThat(after(ALONE, ALONE).isCutOff()).isTrue();
        assertThat(survey(List.of(1, 2, 3), Map.of(1, false, 2, true)).mayOthersServeBetter())
                .isTrue();
        assertThat(survey(List.of(1, 2, 3, 4, 5), Map.of(3, false, 4, false, 5, false))
                        .mayOthersServeBetter())
                .as("most brokers are on the side without most voters")
                .isTrue();
    }

    @Test
    void itKeepsItsClientsIfNoBrokerHasAController() {
        assertThat(survey(List.of(4, 5), Map.of(4, false, 5, false)).mayOthersServeBetter())
                .as("all dedicated controllers are down")
                .isFalse();
        assertThat(survey(List.of(1, 2, 3), Map.of(1, false, 2, false)).mayOthersServeBetter())
                .as("a long election")
                .isFalse();
    }

    @Test
    void aLostQuorumAndAFewDeadBrokersDoNotCloseAllOthers() {
        assertThat(survey(List.of(4, 5, 6), Map.of(4, false, 5, false)).mayOthersServeBetter())
                .as("all dedicated controllers and one broker are down")
                .isFalse();
        assertThat(survey(List.of(1, 2, 3, 4, 5, 6), Map.of(3, false, 4, false, 5, false, 6, false))
                        .mayOthersServeBetter())
                .as("two voters among six brokers are down")
                .isFalse();
    }

    @Test
    void theEndOfAnElectionCutsNoBrokerOff() {
        BrokerIsolationDetector.PollResult electing = survey(List.of(1, 2), Map.of(1, false, 2, false));
        assertThat(after(ALONE, electing, ALONE).isCutOff()).isFalse();
    }

    @Test
    void aSessionEndsTheVerdictAndOutdatesSurveys() {
        BrokerIsolationDetector verdict = cutOff();
        verdict.connected(LATE_MS);
        assertThat(verdict.isCutOff()).isFalse();
        verdict.recordPoll(ALONE, LATE_MS + 1);
        verdict.recordPoll(ALONE, 2 * LATE_MS);
        assertThat(verdict.isCutOff()).isFalse();
    }

    static BrokerIsolationDetector cutOff() {
        return after(ALONE, ALONE);
    }

    private static BrokerIsolationDetector after(BrokerIsolationDetector.PollResult... surveys) {
        BrokerIsolationDetector verdict = new BrokerIsolationDetector();
        verdict.connected(0);
        Stream.of(surveys).forEach(result -> verdict.recordPoll(result, LATE_MS));
        return verdict;
    }

    private static BrokerIsolationDetector.PollResult survey(List<Integer> servers, Map<Integer, Boolean> answers) {
        return new BrokerIsolationDetector.PollResult(
                Stream.of(1, 2, 3).map(BrokerId::new).toList(),
                servers.stream().map(BrokerId::new).toList(),
                answers.keySet().stream().collect(Collectors.toMap(BrokerId::new, answers::get)));
    }
}
