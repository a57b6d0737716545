package io.lograft.broker.mirror;

import static io.lograft.broker.mirror.ModelChangeOver.END;
import static io.lograft.broker.mirror.ModelChangeOver.MIRROR;
import static io.lograft.metadata.command.TopicLink.State.FAILED_OVER;
import static io.lograft.metadata.command.TopicLink.State.MIRRORING;
import static io.lograft.metadata.command.TopicLink.State.PROMOTED;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.fuzz.FuzzedBroker;
import io.lograft.broker.mirror.MirrorLocalOffsets.Group;
import io.lograft.broker.mirror.MirrorLocalOffsets.Offset;
import io.lograft.broker.mirror.ModelChangeOver.Action;
import io.lograft.broker.mirror.ModelChangeOver.Run;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.MirrorChange;
import io.lograft.metadata.command.MirrorHold;
import io.lograft.metadata.command.TopicLink;
import io.lograft.model.OffsetGaps;
import io.lograft.model.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class MirrorChangeOverTest {
    private static final Action WATCHING = Action.SOURCE_ENDS;

    private final ModelChangeOver model = new ModelChangeOver();

    @AfterEach
    void endRuns() {
        ModelChangeOver.endRuns();
    }

    @Test
    void aPromotionThatIsKilledAfterAnyStepIsWholeOrUndone() {
        killAfterEachStep(ModelChangeOver::promote, (killed, step) -> {
            assertThat(killed.progress().frozen().containsAll(killed.frozen)
                            || killed.states().contains(PROMOTED))
                    .as("the freeze is stored at " + step)
                    .isTrue();
            killed.recover();
            assertWholeOrUndone(killed, PROMOTED, step);
        });
    }

    @Test
    void aFailoverThatIsKilledAfterAnyStepIsWholeOrUndone() {
        killAfterEachStep(ModelChangeOver::failOver, (killed, step) -> {
            killed.recover();
            assertWholeOrUndone(killed, FAILED_OVER, step);
        });
    }

    @Test
    void aFailoverSkipsSchemaIdsBeforeItCompletesAndOffsetsWithIt() {
        ModelChangeOver lost = new ModelChangeOver();
        lost.isSourceDown = true;
        lost.sourceEnd = 3 * OffsetGaps.STEP;
        lost.change(new MirrorChange.CopyGaps(lost.link("b").topic(), List.of(OffsetGaps.NONE.after(9, 0, 1))));

        ModelChangeOver.Run run = lost.failOver().until(Action.COMPLETE);
        assertThat(lost.schemaJumpCount).as("one more than the source has made").isEqualTo(2);
        assertThat(floor(lost)).isZero();

        assertThat(run.notes()).anyMatch(note -> note.contains("these partitions reuse no offset of the source"));
        assertThat(floor(lost)).isEqualTo(5 * OffsetGaps.STEP);
    }

    @Test
    void nothingJumpsInAPromotion() {
        ModelChangeOver moved = new ModelChangeOver();
        moved.promote().notes();

        assertThat(moved.schemaJumpCount).isZero();
        assertThat(floor(moved)).isZero();
    }

    @Test
    void aPromotionWaitsAWhileForTheDeletionsThatWereHeld() {
        for (long start : List.of(0L, 5L)) {
            ModelChangeOver held = new ModelChangeOver();
            held.change(new MirrorChange.MoveHolds(
                    held.link("a").topic(), new TreeMap<>(Map.of(0, new MirrorHold(5, 5, List.of())))));
            Run run = held.promote().until(Action.LOCAL_STARTS);
            run.until(Action.SLEEP);
            held.start = start;

            assertThat(run.notes())
                    .isEqualTo(
                            start == 5
                                    ? List.of()
                                    : List.of("records that the source has deleted may still be here, in a-0"));
            assertThat(held.link("a").holds()).isEmpty();
        }
    }

    @Test
    void aPromotionDoesNotWaitForDeletionsThatArePaused() {
        ModelChangeOver held = new ModelChangeOver();
        held.change(new MirrorChange.MoveHolds(
                held.link("a").topic(), new TreeMap<>(Map.of(0, new MirrorHold(5, 5, List.of())))));
        held.pauseDeletions();
        Run run = held.promote().until(Action.LOCAL_STARTS);
        run.step();
        held.start = 5;

        assertThat(run.notes())
                .containsExactly(
                        "records that the source has deleted may still be here, in a-0, because deletions are paused");
    }

    @Test
    void aPromotionNamesTheGroupsWithAndWithoutTheSourcesOffsets() {
        model.copiedGroups = Set.of("billing");
        model.groups = Optional.of(new MirrorLocalOffsets(
                Stream.of("billing", "audit")
                        .map(name -> new Offset(new Group(name, false, false), new TopicPartition("a", 0), 1, 0, false))
                        .toList(),
                new TreeMap<>()));

        assertThat(model.promote().notes())
                .containsExactly(
                        "these groups continue at the source's offsets: billing",
                        "these groups continue at offsets that are not the source's: audit");
    }

    @Test
    void aFailoverSucceedsWithoutCoordinatorsAndSaysWhatItDoesNotKnow() {
        model.groups = Optional.empty();

        assertThat(model.failOver().notes()).anyMatch(note -> note.startsWith("it is NOT known"));
        assertThat(model.states()).containsOnly(FAILED_OVER);
        assertThat(model.failOver().notes()).anyMatch(note -> note.startsWith("it is NOT known"));
    }

    @Test
    void afterAFailoverAGroupWithoutAnOffsetStartsAtTheFirstRecordOfItsTopics() {
        model.failOver("a").notes();

        assertThat(model.image().earliestReset(ModelChangeOver.WALL_MS))
                .hasValueSatisfying(period -> assertThat(period.topics()).containsExactly("a"));
    }

    @Test
    void aPromotionLeavesTheStartToTheGroupsOnlyIfItHasCopiedAll() {
        ModelChangeOver partial = new ModelChangeOver(new Mirror.Selection(List.of(), List.of(), List.of("billing")));

        model.promote().notes();
        partial.promote().notes();

        assertThat(model.image().earliestReset(ModelChangeOver.WALL_MS)).isEmpty();
        assertThat(partial.image().earliestReset(ModelChangeOver.WALL_MS)).isPresent();
    }

    @Test
    void aFailoverRewindsTheGroupsAtRiskUnlessTheyHaveMovedHere() {
        TopicPartition input = new TopicPartition("a", 0);
        SortedMap<String, List<String>> atRisk = new TreeMap<>();
        Stream.of("ahead", "missing", "moved", "running").forEach(group -> atRisk.put(group, List.of("a")));
        model.change(new MirrorChange.NameGroupsAtRisk(ModelChangeOver.MIRROR, atRisk));
        model.runningGroups = Set.of("running");
        model.groups = Optional.of(new MirrorLocalOffsets(
                List.of(
                        new Offset(new Group("ahead", false, false), input, 6, 0, false),
                        new Offset(new Group("moved", false, false), input, 6, 0, true),
                        new Offset(new Group("copied", false, false), input, 6, 0, false)),
                new TreeMap<>(Map.of(input, 2L))));

        ModelChangeOver.Run failover = model.failOver().until(Action.REWIND);
        failover.stepWithLostAnswer();

        assertThat(failover.notes())
                .contains("group running is NOT rewound: it has members")
                .anyMatch(note -> note.startsWith("these groups have committed here") && note.endsWith(": moved"))
                .anyMatch(note -> note.startsWith("these groups start again") && note.endsWith(": ahead, missing"));
        assertThat(model.rewound).isEqualTo(Map.of("ahead", Map.of(input, 2L), "missing", Map.of(input, 2L)));
    }

    @Test
    void aGroupThatCommitsJustBeforeItsRewindIsNotReportedAsRewound() {
        TopicPartition input = new TopicPartition("a", 0);
        SortedMap<TopicPartition, Long> starts = new TreeMap<>(Map.of(input, 2L));
        model.change(new MirrorChange.NameGroupsAtRisk(
                ModelChangeOver.MIRROR, new TreeMap<>(Map.of("plain", List.of("a"), "transactional", List.of("a")))));
        model.groups = Optional.of(new MirrorLocalOffsets(List.of(), starts));

        ModelChangeOver.Run failover = model.failOver().until(Action.REWIND);
        model.groups = Optional.of(new MirrorLocalOffsets(
                List.of(new Offset(new Group("plain", false, false), input, 6, 0, true)), starts));
        model.groupsInTransactions = Set.of("transactional");

        assertThat(failover.notes())
                .noneMatch(note -> note.startsWith("these groups start again"))
                .anyMatch(note ->
                        note.startsWith("these groups have committed here") && note.endsWith(": plain, transactional"));
    }

    @Test
    void aRewindThatCannotBeReadBackIsNotReportedAsDone() {
        model.change(new MirrorChange.NameGroupsAtRisk(MIRROR, new TreeMap<>(Map.of("shipping", List.of("a")))));
        model.groups =
                Optional.of(new MirrorLocalOffsets(List.of(), new TreeMap<>(Map.of(new TopicPartition("a", 0), 2L))));

        Run failover = model.failOver().until(Action.REWIND);
        model.groups = Optional.empty();

        assertThat(failover.notes())
                .noneMatch(note -> note.startsWith("these groups start again"))
                .anyMatch(note -> note.startsWith("these groups may NOT be rewound") && note.endsWith(": shipping"));
    }

    @Test
    void theNextStepOfAFailoverDoesNotNameAGroupThatHasReadOnSinceItsRewind() {
        TopicPartition input = new TopicPartition("a", 0);
        model.change(new MirrorChange.NameGroupsAtRisk(
                ModelChangeOver.MIRROR, new TreeMap<>(Map.of("shipping", List.of("a")))));
        model.groups = Optional.of(new MirrorLocalOffsets(List.of(), new TreeMap<>(Map.of(input, 2L))));
        model.failOver("a").notes();
        model.groups = Optional.of(new MirrorLocalOffsets(
                List.of(new Offset(new Group("shipping", false, false), input, 6, 0, true)),
                new TreeMap<>(Map.of(input, 2L))));

        assertThat(model.failOver().notes()).noneMatch(note -> note.contains("shipping"));
    }

    @Test
    void aGroupAtRiskThatHasCommittedHereIsSafeOnlyAtTheFirstRecord() {
        TopicPartition input = new TopicPartition("a", 0);
        model.change(new MirrorChange.NameGroupsAtRisk(
                ModelChangeOver.MIRROR, new TreeMap<>(Map.of("stopped", List.of("a"), "reset", List.of("a")))));
        MirrorLocalOffsets here = new MirrorLocalOffsets(
                List.of(
                        new Offset(new Group("stopped", false, false), input, 6, 0, true),
                        new Offset(new Group("reset", false, false), input, 2, 0, true)),
                new TreeMap<>(Map.of(input, 2L)));

        assertThat(FailoverGroupRewind.plan(model.image(), ModelChangeOver.MIRROR, Set.of("a"), here)
                        .safeGroups())
                .containsExactly("reset");
    }

    private static long floor(ModelChangeOver of) {
        return of.image().topic("a").orElseThrow().growth().gapsOf(0).floor();
    }

    @Test
    @Tag("slow")
    void aFailingPromotionThatIsKilledAfterAnyStepIsUndone() {
        killAfterEachStep(
                stuck -> {
                    stuck.isTransactionOpen = true;
                    return stuck.promote();
                },
                (killed, step) -> {
                    killed.recover();
                    assertUndone(killed, step);
                });
    }

    @Test
    void anUndoThatIsKilledAfterAnyStepIsRepeated() {
        killAfterEachStep(
                abandoned -> {
                    abandoned.promote().until(Action.COMPLETE);
                    return abandoned.undo();
                },
                (killed, step) -> {
                    killed.recover();
                    assertUndone(killed, step);
                });
    }

    @Test
    void aPromotionCanBeRepeatedAfterAKillAtAnyStep() {
        killAfterEachStep(ModelChangeOver::promote, (killed, step) -> {
            killed.promote().notes();
            assertThat(killed.states()).as(step).containsOnly(PROMOTED);
            assertWholeOrUndone(killed, PROMOTED, step);
        });
    }

    @Test
    void aLostAnswerAtAnyStepIsAskedForAgain() {
        for (int lost = 1; ; lost++) {
            ModelChangeOver fresh = new ModelChangeOver();
            Run run = fresh.promote();
            for (int step = 1; step < lost && !run.isOver(); step++) {
                run.step();
            }
            if (run.isOver()) {
                return;
            }
            run.stepWithLostAnswer();

            assertThat(run.notes()).isEmpty();
            assertThat(fresh.states()).as("answer " + lost).containsOnly(PROMOTED);
        }
    }

    @Test
    void theNextPromotionRemovesTheFreezeOfOneThatWasKilledWhenItFailsToo() {
        model.isTransactionOpen = true;
        model.promote().until(WATCHING);
        assertThat(model.frozen).containsExactly("a", "b");

        assertThat(model.promote().failure())
                .hasMessageContaining("a transaction is open")
                .hasMessageNotContaining("read.only");
        assertUndone(model, "at the end");
    }

    @Test
    void aFreezeOfTheOperatorStaysAndIsMentioned() {
        model.frozen.add("a");
        model.isTransactionOpen = true;

        assertThat(model.promote().failure())
                .hasMessageContaining("read.only=true at the source already, and keep it: a");
        assertThat(model.frozen).containsExactly("a");
    }

    @Test
    void aFreezeThatCannotBeRemovedIsMentionedAndRemovedLater() {
        Run run = model.promote().until(WATCHING);
        model.isSourceDown = true;
        assertThat(run.failure()).hasMessageContaining("may still have read.only=true at the source: a, b");
        assertThat(model.states()).containsOnly(MIRRORING);
        assertThat(MirrorChangeOverUndo.isDueAt(FuzzedBroker.SELF, model.progress(), model.image()))
                .isTrue();
        assertThat(MirrorChangeOverUndo.isDueAt(FuzzedBroker.OTHER, model.progress(), model.image()))
                .isFalse();
        assertThat(model.change(new MirrorChange.Remove(MIRROR)).isOk()).isFalse();

        Run undo = model.undo().until(Action.SLEEP);
        model.isSourceDown = false;
        assertThat(undo.notes()).isEmpty();
        assertUndone(model, "at the end");
    }

    @Test
    void aBrokerWithoutTheQuorumLeavesTheSourceAloneAndSaysSo() {
        Run run = model.promote().until(WATCHING);
        model.isQuorumDown = true;

        assertThat(run.failure()).hasMessageContaining("may still have read.only=true at the source: a, b");
        assertThat(model.frozen).containsExactly("a", "b");
    }

    @Test
    void aCompletionWithoutAnAnswerLeavesTheSourceFrozen() {
        Run run = model.promote().until(Action.COMPLETE);
        model.isQuorumDown = true;

        assertThat(run.failure())
                .hasMessageContaining("it is not known whether")
                .hasMessageContaining("a, b");
        assertThat(model.frozen).containsExactly("a", "b");
    }

    @Test
    void aPausedBrokerCannotCompleteWhatWasUndone() {
        Run paused = model.promote().until(Action.COMPLETE);
        model.recover();

        assertThat(paused.failure()).hasMessageContaining("has taken over");
        assertUndone(model, "at the end");
    }

    @Test
    void aPausedBrokerRemovesTheFreezeThatItMakesTooLate() {
        Run paused = model.promote().until(Action.SET_READ_ONLY);
        model.recover();

        assertThat(paused.failure()).hasMessageContaining("has taken over");
        assertUndone(model, "at the end");
    }

    @Test
    void aReplacedPromotionDoesNotThawWhatItsSuccessorHasPromoted() {
        Run replaced = model.promote().until(WATCHING);
        assertThat(model.promote().notes()).isEmpty();

        assertThat(replaced.failure()).hasMessageContaining("has taken over");
        assertThat(model.frozen).containsExactly("a", "b");
    }

    @Test
    void aPromotionFailsIfTheSourceChangesWhileTheCopyStops() {
        Run written = model.promote().until(Action.COPY_OFFSETS);
        model.sourceEnd++;
        assertThat(written.failure()).hasMessageContaining("producers still write");
        assertUndone(model, "after a write");

        model.sourceEnd--;
        Run thawed = model.promote().until(Action.COPY_OFFSETS);
        model.frozen.remove("b");
        assertThat(thawed.failure()).hasMessageContaining("read.only was removed from b");
    }

    @Test
    void aResumeDuringAPromotionUndoesIt() {
        Run run = model.promote().until(Action.COMPLETE);
        model.change(new MirrorChange.Switch(MIRROR, Mirror.State.RUNNING));

        assertThat(run.failure()).hasMessageContaining("changed by another command");
        assertUndone(model, "at the end");
    }

    @Test
    void aFailoverNamesTheFreezeOfAnEarlierPromotion() {
        model.promote().until(WATCHING);
        model.isSourceDown = true;

        assertThat(model.failOver().notes())
                .anyMatch(note -> note.contains("read.only=true on these topics of the source: a, b"));
        assertThat(model.change(new MirrorChange.Remove(MIRROR)).isOk()).isTrue();
    }

    @Test
    void aTopicThatStaysMirroredIsThawedAfterAnotherIsPromoted() {
        model.promote().until(Action.COMPLETE);
        assertThat(model.promote("a").notes()).isEmpty();
        model.recover();

        assertThat(model.states()).containsExactly(PROMOTED, MIRRORING);
        assertThat(model.frozen).containsExactly("a");
    }

    @Test
    void aSourceThatRefusesTheFreezeIsNamedAndLeavesNothingToUndo() {
        model.mayAlter = false;
        model.isTransactionOpen = true;
        assertThat(model.promote().failure()).hasMessageNotContaining("read.only");
        assertUndone(model, "after the failure");

        model.isTransactionOpen = false;
        assertThat(model.promote().notes())
                .anyMatch(note -> note.startsWith("the source still accepts records for a, b"));
    }

    @Test
    void aPromotionDoesNotEndAMirrorThatLacksATopic() {
        model.copied.add("late");

        assertThat(model.promote().failure()).hasMessageContaining("not mirrored yet: late");
    }

    @Test
    void aTopicThatIsNoLongerMirroredIsNamedEvenIfItWasTheLast() {
        model.skipped.put("restored", "a topic of this name exists here");

        assertThat(model.promote("a", "b").notes())
                .anyMatch(note -> note.startsWith("topic restored was NOT promoted"));
        assertThat(model.promote().notes()).anyMatch(note -> note.startsWith("topic restored was NOT promoted"));
        assertThat(model.mirrorState()).isEqualTo(Mirror.State.ENDED);
    }

    /** The run dies when an action is carried out, and the procedure has not heard of it. */
    private static void killAfterEachStep(
            Function<ModelChangeOver, Run> start, BiConsumer<ModelChangeOver, String> check) {
        for (int last = 1; ; last++) {
            ModelChangeOver fresh = new ModelChangeOver();
            Run run = start.apply(fresh);
            for (int step = 1; step < last && !run.isOver(); step++) {
                run.step();
            }
            if (run.isOver()) {
                assertThat(last).isGreaterThan(3);
                return;
            }
            run.act();
            check.accept(fresh, "step " + last);
        }
    }

    private static void assertWholeOrUndone(ModelChangeOver model, TopicLink.State goal, String when) {
        if (!model.states().contains(goal)) {
            assertUndone(model, when);
            return;
        }
        assertThat(model.states()).as(when).containsOnly(goal);
        assertThat(model.link("b").endOffsets()).as(when).containsExactly(END);
        assertThat(model.mirrorState()).as(when).isEqualTo(Mirror.State.ENDED);
        assertThat(model.progress().attempt()).as(when).isEmpty();
        assertThat(model.frozen).as(when).hasSize(goal == PROMOTED ? 2 : 0);
    }

    private static void assertUndone(ModelChangeOver model, String when) {
        assertThat(model.states()).as(when).containsOnly(MIRRORING);
        assertThat(model.frozen).as(when).isEmpty();
        assertThat(model.progress().attempt()).as(when).isEmpty();
    }
}
