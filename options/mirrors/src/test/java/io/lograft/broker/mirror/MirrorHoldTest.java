package io.lograft.broker.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.mirror.MirrorLocalOffsets.Group;
import io.lograft.broker.mirror.MirrorLocalOffsets.Offset;
import io.lograft.broker.mirror.MirrorOffsetBarrier.Snapshot;
import io.lograft.broker.mirror.SourceClusterClient.GroupState;
import io.lograft.broker.mirror.SourceClusterClient.Position;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MirrorChange;
import io.lograft.metadata.command.MirrorHold;
import io.lograft.metadata.command.TopicLink;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** A stage reads topic "a" of a mirror. The holds are stored by the real rules of the metadata. */
final class MirrorHoldTest {
    private static final long DELAY_MS = 12_000;
    private static final TopicPartition IN = new TopicPartition("a", 0);

    private final ModelChangeOver model = new ModelChangeOver();
    private final MirrorHoldPlanner planner = new MirrorHoldPlanner();
    private final PartitionId id = new PartitionId(model.link("a").topic(), 0);
    private long nowMs;

    @Test
    void aDeletionIsReleasedByTheOffsetsThatWereReadAfterIt() {
        assertThat(MirrorHoldPlanner.releasedStart(model.image(), id)).isZero();
        copy(snapshot(2, Map.of("stage", 4L)), Optional.of(snapshot(6, Map.of("stage", 6L))));
        assertThat(MirrorHoldPlanner.releasedStart(model.image(), id)).isEqualTo(2);

        assertThat(copy(snapshot(2, Map.of("stage", 5L)), Optional.empty()))
                .as("only offsets have moved")
                .isZero();
        copy(snapshot(6, Map.of("stage", 6L)), Optional.empty());
        assertThat(MirrorHoldPlanner.releasedStart(model.image(), id)).isEqualTo(6);
    }

    @Test
    void compactionIsHeldAtTheLowestOffsetAndAtOnceForANewGroup() {
        model.submit(new MetadataCommand.AlterTopic(
                "a", new TreeMap<>(Map.of("cleanup.policy", "compact")), new TreeSet<>(), false));
        Snapshot first = snapshot(1, Map.of("stage", 4L, "fast", 7L, "overtaken by retention", 0L));
        copy(first, Optional.empty());
        assertThat(hold().neededFromOffset()).isEqualTo(4);

        Snapshot second = snapshot(1, Map.of("stage", 5L));
        assertThat(copy(second, Optional.empty())).isZero();
        nowMs += DELAY_MS / 12;
        copy(second, Optional.empty());
        assertThat(hold().neededFromOffset()).isEqualTo(5);

        copy(second, Optional.of(snapshot(1, Map.of("stage", 6L, "new", 7L))));
        assertThat(hold().neededFromOffset()).isEqualTo(1);
    }

    @Test
    void offsetsWhoseInputTheCopyHasSkippedAreNeverUsed() {
        MirrorOffsetBarrier barrier = new MirrorOffsetBarrier();
        MirrorOffsetBarrier.Copies skippedBelowFive = MirrorOffsetBarrier.copies(
                model.image(),
                List.of(MirrorCopies.status(IN, MirrorCopies.MIRRORING)
                        .setEndOffset(7)
                        .setSourceEndOffset(7)
                        .setLagMs(0)
                        .setCompleteFromOffset(5)
                        .build()));

        barrier.add(snapshot(0, Map.of("stage", 2L)));
        assertThat(barrier.reached(skippedBelowFive)).isEmpty();
        assertThat(barrier.gaps()).containsExactly(IN);
        barrier.add(snapshot(5, Map.of("stage", 5L)));
        assertThat(barrier.reached(skippedBelowFive)).isPresent();
    }

    @Test
    void skippedRecordsThatNoGroupNeedsStopNoOffset() {
        MirrorOffsetBarrier barrier = new MirrorOffsetBarrier();
        MirrorOffsetBarrier.Copies skippedBelowFive = MirrorOffsetBarrier.copies(
                model.image(),
                List.of(MirrorCopies.status(IN, MirrorCopies.MIRRORING)
                        .setEndOffset(7)
                        .setSourceEndOffset(7)
                        .setLagMs(0)
                        .setCompleteFromOffset(5)
                        .build()));

        barrier.add(snapshot(2, Map.of("stage", 5L, "overtaken by retention", 1L)));

        assertThat(barrier.reached(skippedBelowFive)).isPresent();
    }

    @Test
    void aFailoverKeepsTheRecordsForAGroupThatIsYetToBeRewound() {
        copy(snapshot(1, Map.of("stage", 2L)), Optional.empty());
        putStageAtRisk();
        model.failOver().notes();

        follow(ModelChangeOver.END);

        assertThat(hold().neededFromOffset()).isEqualTo(1);
    }

    @Test
    void aQueueIsNotNamedForWhatItLostBeforeTheOffsetsWereCopied() {
        copy(snapshot(4, Map.of()), Optional.empty());
        MirrorLocalOffsets here = new MirrorLocalOffsets(
                List.of(new Offset(new Group("own", true, true), IN, 6, 3, false)), new TreeMap<>(Map.of(IN, 4L)));

        assertThat(here.losses(model.image(), ModelChangeOver.MIRROR, Set.of("a")))
                .isEmpty();
    }

    @Test
    void aFailoverKeepsTheHoldUntilTheGroupHasReadTheCopiedRecords() {
        copy(snapshot(1, Map.of("stage", 2L)), Optional.empty());
        model.failOver().notes();
        assertThat(hold().neededFromOffset()).isEqualTo(1);

        follow(3);
        assertThat(hold().neededFromOffset()).isEqualTo(3);
        assertThat(model.link("b").awaitsGroups()).isFalse();
        follow(ModelChangeOver.END);
        assertThat(model.link("a").awaitsGroups()).isFalse();

        model.change(new MirrorChange.MoveHolds(id.topic(), new TreeMap<>(Map.of(0, MirrorHold.ALL))));
        assertThat(hold().isReleased()).as("after a late command").isTrue();
    }

    @Test
    void aGroupIsNamedWithAllThatIsMissingAheadOfIt() {
        copy(snapshot(0, Map.of("stage", 1L)), Optional.empty());
        model.change(new MirrorChange.Skip(id, new TopicLink.Gap(3, 4)));
        model.change(new MirrorChange.Skip(id, new TopicLink.Gap(5, 6)));
        model.change(new MirrorChange.Skip(id, new TopicLink.Gap(5, 7)));
        model.change(
                new MirrorChange.NameGroupsAtRisk(ModelChangeOver.MIRROR, new TreeMap<>(Map.of("new", List.of("a")))));
        MirrorLocalOffsets here = new MirrorLocalOffsets(
                List.of(at("stage", 1), at("done", 7), new Offset(new Group("queue", true, false), IN, 4, 1, false)),
                new TreeMap<>(Map.of(IN, 2L)));

        SortedMap<String, MirrorLocalOffsets.Loss> losses =
                here.losses(model.image(), ModelChangeOver.MIRROR, Set.of("a"));

        assertThat(losses).containsOnlyKeys("stage", "queue", "new");
        assertThat(losses.get("stage").recordCount()).isEqualTo(1 + 3);
        assertThat(losses.get("stage").belowStart()).containsExactly(IN);
        assertThat(losses.get("queue").recordCount()).isEqualTo(1 + 2);
        assertThat(losses.get("new").recordCount()).isEqualTo(2 + 3);
        MirrorLocalOffsets rewound = new MirrorLocalOffsets(List.of(at("new", 2)), here.starts());
        assertThat(rewound.losses(model.image(), ModelChangeOver.MIRROR, Set.of("a")))
                .containsExactly(Map.entry("new", losses.get("new")));
    }

    @Test
    void aGroupAtRiskIsNamedWithAllDeletedRecordsIfNoOffsetsWereEverCopied() {
        putStageAtRisk();

        assertThat(lossesFromStart(5)).as("before its rewind").containsExactly(stageLoses(5));
        assertThat(lossesFromStart(5, at("stage", 5))).as("after its rewind").containsExactly(stageLoses(5));
        assertThat(lossesFromStart(0)).as("with nothing deleted").isEmpty();
    }

    @Test
    void aGroupAtRiskAlsoLacksTheDeletedRecordsBeforeItsCopiedOffset() {
        copy(snapshot(1, Map.of("stage", 3L)), Optional.empty());
        putStageAtRisk();

        assertThat(lossesFromStart(5, at("stage", 3))).containsExactly(stageLoses(4, IN));
        assertThat(lossesFromStart(5, at("stage", 0))).containsExactly(stageLoses(5, IN));
    }

    @Test
    void theGapsOfAHoldAreBoundedAndGoWhenTheOffsetsHavePassedThem() {
        for (long from = 10; from < 1_000; from += 10) {
            model.change(new MirrorChange.Skip(id, new TopicLink.Gap(from, from + 1)));
        }
        assertThat(hold().gaps()).hasSize(8).startsWith(new TopicLink.Gap(10, 921));

        assertThat(hold().movedTo(new MirrorHold(981, 981, List.of())).gaps())
                .containsExactly(new TopicLink.Gap(990, 991));
    }

    private void putStageAtRisk() {
        model.change(new MirrorChange.NameGroupsAtRisk(
                ModelChangeOver.MIRROR, new TreeMap<>(Map.of("stage", List.of("a")))));
    }

    private SortedMap<String, MirrorLocalOffsets.Loss> lossesFromStart(long logStart, Offset... offsets) {
        return new MirrorLocalOffsets(List.of(offsets), new TreeMap<>(Map.of(IN, logStart)))
                .losses(model.image(), ModelChangeOver.MIRROR, Set.of("a"));
    }

    private static Map.Entry<String, MirrorLocalOffsets.Loss> stageLoses(long count, TopicPartition... belowStart) {
        return Map.entry(
                "stage",
                new MirrorLocalOffsets.Loss(count, new TreeSet<>(Set.of("a")), new TreeSet<>(Set.of(belowStart))));
    }

    private void follow(long offset) {
        MirrorLocalOffsets here = new MirrorLocalOffsets(List.of(at("stage", offset)), new TreeMap<>(Map.of(IN, 1L)));
        MirrorHoldPlanner.afterFailover(
                        model.image(), ModelChangeOver.MIRROR, List.of(model.link("a"), model.link("b")), here)
                .forEach(model::change);
    }

    private static Offset at(String group, long offset) {
        return new Offset(new Group(group, false, false), IN, offset, 0, false);
    }

    /** Returns the number of commands. */
    private int copy(Snapshot copied, Optional<Snapshot> waiting) {
        List<MirrorChange.MoveHolds> moves = planner.afterCopy(model.image(), copied, waiting, DELAY_MS, nowMs);
        moves.forEach(model::change);
        return moves.size();
    }

    private MirrorHold hold() {
        return model.link("a").hold(0);
    }

    private Snapshot snapshot(long start, Map<String, Long> offsets) {
        SortedMap<String, GroupState> groups = new TreeMap<>();
        offsets.forEach((name, offset) -> groups.put(
                name,
                new GroupState(
                        true,
                        Map.of(IN, Position.atOffset(offset, "")),
                        GroupState.Kind.CONSUMERS,
                        Map.of(),
                        Set.of())));
        return new Snapshot(
                nowMs,
                groups,
                Map.of(IN, start),
                new TreeMap<>(Map.of(IN, ModelChangeOver.END)),
                Map.of("a", id.topic()));
    }
}
