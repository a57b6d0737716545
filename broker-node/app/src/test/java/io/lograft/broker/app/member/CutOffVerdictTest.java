package io.lograft.broker.app.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.model.BrokerId;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Brokers 1 to 3 vote. */
class CutOffVerdictTest {
    private static final long LATE_MS = CutOffVerdict.PATIENCE_MS;
    private static final CutOffVerdict.Survey ALONE = survey(List.of(1, 2, 3), Map.of(1, false));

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
        CutOffVerdict.Survey electing = survey(List.of(1, 2), Map.of(1, false, 2, false));
        assertThat(after(ALONE, electing, ALONE).isCutOff()).isFalse();
    }

    @Test
    void aSessionEndsTheVerdictAndOutdatesSurveys() {
        CutOffVerdict verdict = cutOff();
        verdict.connected(LATE_MS);
        assertThat(verdict.isCutOff()).isFalse();
        verdict.surveyed(ALONE, LATE_MS + 1);
        verdict.surveyed(ALONE, 2 * LATE_MS);
        assertThat(verdict.isCutOff()).isFalse();
    }

    static CutOffVerdict cutOff() {
        return after(ALONE, ALONE);
    }

    private static CutOffVerdict after(CutOffVerdict.Survey... surveys) {
        CutOffVerdict verdict = new CutOffVerdict();
        verdict.connected(0);
        Stream.of(surveys).forEach(survey -> verdict.surveyed(survey, LATE_MS));
        return verdict;
    }

    private static CutOffVerdict.Survey survey(List<Integer> servers, Map<Integer, Boolean> answers) {
        return new CutOffVerdict.Survey(
                Stream.of(1, 2, 3).map(BrokerId::new).toList(),
                servers.stream().map(BrokerId::new).toList(),
                answers.keySet().stream().collect(Collectors.toMap(BrokerId::new, answers::get)));
    }
}
