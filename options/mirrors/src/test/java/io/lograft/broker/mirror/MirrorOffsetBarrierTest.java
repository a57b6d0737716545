package io.lograft.broker.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.mirror.MirrorOffsetBarrier.Snapshot;
import io.lograft.broker.mirror.SourceClusterClient.GroupState;
import io.lograft.broker.mirror.SourceClusterClient.Position;
import io.lograft.model.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A stage writes one record to "out" for each that it reads from "in". */
final class MirrorOffsetBarrierTest {
    private static final TopicPartition IN = new TopicPartition("in", 0);
    private static final TopicPartition OUT = new TopicPartition("out", 0);

    private final MirrorOffsetBarrier barrier = new MirrorOffsetBarrier();

    @Test
    void anOffsetWaitsForTheOutputBeforeIt() {
        barrier.add(reading(30));

        assertThat(offsetWithOutput(29)).isEmpty();
        assertThat(barrier.waiting().orElseThrow().behind(copies(29))).containsExactly(OUT);
        assertThat(offsetWithOutput(30)).contains(30L);
        assertThat(barrier.waiting()).isEmpty();
    }

    @Test
    void anOutputTopicThatIsNotHereYetHoldsTheOffsetBack() {
        barrier.add(reading(30));

        assertThat(barrier.reached(snapshot -> Map.of(IN, 100L))).isEmpty();
    }

    @Test
    void aCopyThatAlwaysLagsStillGetsOffsets() {
        long offset = 0;
        for (long written = 10; written <= 90; written++) {
            barrier.add(reading(written));
            offset = offsetWithOutput(written - 10).orElse(0L);
            assertThat(offset).isLessThanOrEqualTo(written - 10);
        }
        assertThat(offset).isGreaterThanOrEqualTo(70);
    }

    @Test
    void aStuckPartitionLeavesTheLastOffsetsInEffect() {
        barrier.add(reading(10));
        assertThat(offsetWithOutput(10)).contains(10L);
        barrier.add(reading(20));
        barrier.add(reading(30));

        assertThat(offsetWithOutput(10)).contains(10L);
        assertThat(barrier.overtaken(copies(10))).isEmpty();
    }

    @Test
    void anOutputThatIsCopiedAgainFromItsStartPutsTheGroupAtRisk() {
        barrier.add(reading(10));
        assertThat(offsetWithOutput(10)).contains(10L);

        assertThat(offsetWithOutput(2)).isEmpty();
        FailoverGroupsAtRisk atRisk = new FailoverGroupsAtRisk();
        atRisk.add(barrier.overtaken(copies(2)).orElseThrow(), "stage", any -> true);
        assertThat(atRisk.byGroup()).isEqualTo(Map.of("stage", List.of("in")));
    }

    @Test
    void onlyThePartitionsAtRiskAreNamed() {
        TopicPartition second = new TopicPartition("in", 1);
        Position position = Position.atOffset(1, "");
        GroupState group = new GroupState(
                true, Map.of(IN, position, second, position), GroupState.Kind.CONSUMERS, Map.of(), Set.of());
        FailoverGroupsAtRisk atRisk = new FailoverGroupsAtRisk();

        atRisk.add(
                new Snapshot(
                        0,
                        new TreeMap<>(Map.of("stage", group)),
                        Map.of(),
                        new TreeMap<>(Map.of(IN, 1L, second, 1L)),
                        Map.of()),
                "stage",
                IN::equals);

        assertThat(atRisk.byGroup()).isEqualTo(Map.of("stage", List.of("in:0")));
    }

    private Optional<Long> offsetWithOutput(long copied) {
        return barrier.reached(copies(copied))
                .map(snapshot ->
                        snapshot.groups().get("stage").offsets().get(IN).offset());
    }

    private static MirrorOffsetBarrier.Copies copies(long output) {
        return snapshot -> Map.of(IN, 100L, OUT, output);
    }

    private static Snapshot reading(long done) {
        GroupState stage = new GroupState(
                true, Map.of(IN, Position.atOffset(done, "")), GroupState.Kind.CONSUMERS, Map.of(), Set.of());
        return new Snapshot(
                done,
                new TreeMap<>(Map.of("stage", stage)),
                Map.of(),
                new TreeMap<>(Map.of(IN, 100L, OUT, done)),
                Map.of());
    }
}
