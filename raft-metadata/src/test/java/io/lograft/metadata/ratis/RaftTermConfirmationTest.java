package io.lograft.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.ratis.RaftTermConfirmation.Question;
import io.lograft.metadata.ratis.RaftTermConfirmation.Quorum;
import io.lograft.metadata.ratis.RaftTermConfirmation.Step;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class RaftTermConfirmationTest {
    private final RaftTermConfirmation<String> confirmation = new RaftTermConfirmation<>();
    private final Map<String, Question> open = new HashMap<>();
    private Quorum quorum = new Quorum("a", true, 7, Set.of("a", "b", "c"), Set.of());

    private Step<String> next() {
        Step<String> step = confirmation.next(quorum);
        step.questions()
                .forEach(question ->
                        assertThat(open.put(question.voter(), question)).isNull());
        return step;
    }

    private Step<String> begin(String barrier) {
        confirmation.begin(barrier, quorum.term());
        return next();
    }

    private List<String> confirmedBy(String voter) {
        confirmation.closed(open.remove(voter), true);
        return next().confirmed();
    }

    @Test
    void aSingleVoterConfirmsWithoutAsking() {
        quorum = new Quorum("a", true, 7, Set.of("a"), Set.of());
        assertThat(begin("first").confirmed()).containsExactly("first");
        assertThat(open).isEmpty();
    }

    @Test
    void barriersShareOnlyAQuestionThatWasSentAfterTheyBegan() {
        begin("first");
        begin("second");
        begin("third");
        assertThat(confirmedBy("b")).containsExactly("first");
        assertThat(confirmedBy("b")).containsExactly("second", "third");

        assertThat(begin("fourth").confirmed()).isEmpty();
        assertThat(confirmedBy("c")).as("a late answer").isEmpty();
        assertThat(confirmedBy("c")).containsExactly("fourth");
    }

    @Test
    void voterThatDoesNotConfirmIsAskedAgainWhileABarrierWaits() {
        begin("first");
        confirmation.closed(open.remove("b"), false);
        assertThat(next().confirmed()).isEmpty();

        confirmation.closed(open.remove("b"), false);
        confirmation.abandon("first");
        assertThat(next().questions()).isEmpty();
    }

    @Test
    void changeOfVotersNeedsBothMajorities() {
        quorum = new Quorum("a", true, 7, Set.of("a", "b", "c"), Set.of("a", "b"));
        begin("first");
        assertThat(confirmedBy("c")).isEmpty();
        assertThat(confirmedBy("b")).containsExactly("first");
    }

    @Test
    void leaderThatIsBeingRemovedDoesNotCountAmongTheNewVoters() {
        quorum = new Quorum("a", true, 7, Set.of("b", "c"), Set.of("a", "b", "c"));
        begin("first");
        assertThat(confirmedBy("b")).isEmpty();
        assertThat(confirmedBy("c")).containsExactly("first");
    }

    @Test
    void barrierFailsWithTheLeadershipInWhichItBegan() {
        begin("first");
        quorum = new Quorum("a", true, 9, quorum.voters(), Set.of());
        assertThat(begin("second").deposed()).containsExactly("first");
        assertThat(confirmedBy("b")).as("an answer about the earlier term").isEmpty();

        quorum = new Quorum("a", false, 9, quorum.voters(), Set.of());
        assertThat(next().deposed()).containsExactly("second");
    }
}
