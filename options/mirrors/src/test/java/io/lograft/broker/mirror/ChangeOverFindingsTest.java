package io.lograft.broker.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.mirror.ChangeOverActions.SyncedTopics;
import io.lograft.broker.mirror.ModelChangeOver.Action;
import io.lograft.client.MirrorFinding;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.MirrorChange;
import io.lograft.metadata.command.TopicLink;
import io.lograft.model.OffsetGaps;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a change-over does about serious findings. The mirror copies no schemas. */
final class ChangeOverFindingsTest {
    private static final MirrorFinding SCHEMAS =
            FindingKind.SCHEMAS_NOT_COPIED.finding(List.of(), "the mirror copies no schemas", "fix it");
    private static final MirrorFinding DENIALS =
            FindingKind.DENIALS_MISSING.finding(List.of(), "eve may read here", "fix it");
    private static final MirrorFinding UNREAD = FindingKind.NOT_COMPARED.finding(List.of(), "no answer", "fix it");

    private final ModelChangeOver model = new ModelChangeOver(Mirror.Selection.ALL, "");

    @AfterEach
    void endRuns() {
        ModelChangeOver.endRuns();
    }

    @Test
    void aPromotionChecksTheFrozenSourceAndLeavesItAsItWasIfItRefuses() {
        model.findings = Optional.of(List.of(SCHEMAS, DENIALS));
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
    void aRefusalAdvisesOnlyKindsThatCanBeAccepted() {
        model.findings = Optional.of(
                List.of(DENIALS, FindingKind.TOPIC_DELETED.finding(List.of("a"), "a is gone", "fail a over")));

        assertThat(model.promote().failure())
                .hasMessageContainingAll("topic-deleted cannot be accepted: fail a over", "--accept denials-missing")
                .hasMessageNotContaining(",topic-deleted");
    }

    @Test
    void acceptedSchemasPauseTheIdsBeforeTheTopicsAreWritable() {
        model.findings = Optional.of(List.of(SCHEMAS, DENIALS));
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
        model.findings = Optional.of(List.of(FindingKind.SCHEMAS_IN_TOPIC.finding(List.of(), "in _schemas", "fix it")));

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
        model.findings = Optional.of(List.of(UNREAD));
        assertThat(model.promote().failure()).hasMessageContainingAll("no answer", "--accept not-compared");

        ModelChangeOver.Run run = model.promote().until(Action.CHECK).until(Action.SLEEP);
        model.findings = Optional.of(List.of());
        run.notes();

        assertThat(model.states()).containsOnly(TopicLink.State.PROMOTED);
    }

    @Test
    void aDryRunPassesATopicThatIsOnlyNewButNotOneThatCannotBeCreated() {
        List<String> copied = List.of("a", "b", "c");
        MirrorFinding missing = FindingKind.TOPIC_NOT_COPIED.finding(List.of("c"), "c is not here", "fix it");
        var onlyNew = new SyncedTopics(copied, new TreeMap<>(), List.of(), List.of());
        var refused = new SyncedTopics(copied, new TreeMap<>(Map.of("c", "too few brokers")), List.of(), List.of());

        assertThat(dryRun(Set.of()).refusal(Optional.of(onlyNew), List.of(missing)))
                .isEmpty();
        assertThat(dryRun(Set.of())
                        .refusal(Optional.of(onlyNew), List.of(missing, DENIALS))
                        .orElseThrow())
                .endsWith("--accept denials-missing");
        assertThat(dryRun(Set.of(missing.kind()))
                        .refusal(Optional.of(refused), List.of(missing))
                        .orElseThrow())
                .contains("not mirrored yet: c");
    }

    @Test
    void aDryRunNeedsTheSourceWhateverItAcceptsUnlessTheTopicsAreWritable() {
        assertThat(dryRun(Set.of(UNREAD.kind())).refusal(Optional.empty(), List.of(UNREAD)))
                .isPresent();

        model.promote().notes();

        assertThat(dryRun(Set.of()).refusal(Optional.empty(), List.of(UNREAD))).isEmpty();
    }

    private PromotionForecast dryRun(Set<String> accepted) {
        return new PromotionForecast(
                model.image(),
                model.image().mirrors().named(ModelChangeOver.MIRROR).orElseThrow(),
                new ChangeOverRequest(ModelChangeOver.MIRROR, List.of(), false, accepted, 0));
    }

    private static boolean pausesIds(Optional<List<MirrorFinding>> findings) {
        ModelChangeOver lost = new ModelChangeOver(Mirror.Selection.ALL, "");
        lost.isSourceDown = true;
        lost.findings = findings;
        lost.failOver().notes();
        assertThat(lost.states()).containsOnly(TopicLink.State.FAILED_OVER);
        return lost.dueSchemaJumpCount > 0;
    }
}
