package io.lograft.broker.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.mirror.ChangeOverActions.Problem;
import io.lograft.broker.mirror.ChangeOverActions.Problem.Effect;
import io.lograft.broker.mirror.ModelChangeOver.Action;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.MirrorChange;
import io.lograft.metadata.command.TopicLink;
import io.lograft.model.OffsetGaps;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a change-over does about serious findings. The mirror copies no schemas. */
final class ChangeOverFindingsTest {
    private static final Problem SCHEMAS =
            new Problem("schemas-not-copied", "the mirror copies no schemas", Effect.REFUSE, true);
    private static final Problem DENIALS = new Problem("denials-missing", "eve may read here", Effect.REFUSE, false);
    private static final Problem UNREAD = new Problem("not-compared", "no answer", Effect.CHECK_AGAIN, false);

    private final ModelChangeOver model = new ModelChangeOver(Mirror.Selection.ALL, "");

    @AfterEach
    void endRuns() {
        ModelChangeOver.endRuns();
    }

    @Test
    void aPromotionChecksTheFrozenSourceAndLeavesItAsItWasIfItRefuses() {
        model.problems = Optional.of(List.of(SCHEMAS, DENIALS));
        model.accepted = Set.of(SCHEMAS.kind());
        ModelChangeOver.Run run = model.promote().until(Action.CHECK);
        assertThat(model.frozen).containsExactly("a", "b");

        assertThat(run.failure())
                .hasMessageContainingAll("eve may read here", "--accept denials-missing")
                .hasMessageNotContaining("copies no schemas");
        assertThat(model.frozen).isEmpty();
        assertThat(model.states()).containsOnly(TopicLink.State.MIRRORING);
        assertThat(model.dueSchemaJumpCount).isZero();
    }

    @Test
    void acceptedSchemasPauseTheIdsBeforeTheTopicsAreWritable() {
        model.problems = Optional.of(List.of(SCHEMAS, DENIALS));
        model.accepted = Set.of(SCHEMAS.kind(), DENIALS.kind());
        ModelChangeOver.Run run = model.promote().until(Action.COMPLETE);

        assertThat(model.dueSchemaJumpCount).isOne();
        assertThat(run.notes()).anyMatch(note -> note.contains("lograft schema import"));
        assertThat(model.states()).containsOnly(TopicLink.State.PROMOTED);
    }

    @Test
    void aFailoverStopsForNothingAndPausesTheIdsUnlessTheSourceIsKnownToHaveNoSchemas() {
        assertThat(pausesIds(Optional.of(List.of(SCHEMAS)))).isTrue();
        assertThat(pausesIds(Optional.empty())).isTrue();
        assertThat(pausesIds(Optional.of(List.of(DENIALS)))).isFalse();
    }

    @Test
    void aFindingThatIsNotSeriousPausesTheIdsWithoutARefusal() {
        model.problems = Optional.of(List.of(new Problem("schemas-in-topic", "in _schemas", Effect.CONTINUE, true)));

        model.promote().notes();

        assertThat(model.dueSchemaJumpCount).isOne();
    }

    @Test
    void aFailoverPausesTheIdsThatItCannotSkipAndCountsTheJumpsOfTheSource() {
        ModelChangeOver lost = new ModelChangeOver();
        lost.isRegistryDown = true;
        lost.change(new MirrorChange.CopyGaps(lost.link("b").topic(), List.of(OffsetGaps.NONE.after(9, 0, 1))));

        assertThat(lost.failOver().notes()).anyMatch(note -> note.contains("--mode READWRITE"));
        assertThat(lost.states()).containsOnly(TopicLink.State.FAILED_OVER);
        assertThat(lost.dueSchemaJumpCount).isEqualTo(2);
    }

    @Test
    void theCheckKnowsWhichGroupsTheLastCopyHasLeftOut() {
        model.refusedGroups = Map.of("billing", "it has members here");

        model.promote().notes();

        assertThat(model.checkedRefusals).isEqualTo(model.refusedGroups);
    }

    @Test
    void anIncompleteComparisonIsRepeatedUntilTheDeadline() {
        model.problems = Optional.of(List.of(UNREAD));
        assertThat(model.promote().failure()).hasMessageContainingAll("no answer", "--accept not-compared");

        ModelChangeOver.Run run = model.promote().until(Action.CHECK).until(Action.SLEEP);
        model.problems = Optional.of(List.of());
        run.notes();

        assertThat(model.states()).containsOnly(TopicLink.State.PROMOTED);
    }

    private static boolean pausesIds(Optional<List<Problem>> problems) {
        ModelChangeOver lost = new ModelChangeOver(Mirror.Selection.ALL, "");
        lost.isSourceDown = true;
        lost.problems = problems;
        lost.failOver().notes();
        assertThat(lost.states()).containsOnly(TopicLink.State.FAILED_OVER);
        return lost.dueSchemaJumpCount > 0;
    }
}
