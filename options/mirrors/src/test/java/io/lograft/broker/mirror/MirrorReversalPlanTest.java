package io.lograft.broker.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.mirror.MirrorLocalOffsets.Group;
import io.lograft.broker.mirror.MirrorLocalOffsets.Offset;
import io.lograft.broker.mirror.SourceClusterClient.GroupState;
import io.lograft.broker.mirror.SourceClusterClient.Position;
import io.lograft.model.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The topic "latest" is deleted for the way back, and the source has it from offset 50 on. The topic "jobs" stays. */
final class MirrorReversalPlanTest {
    private static final TopicPartition JOBS = new TopicPartition("jobs", 0);
    private static final TopicPartition LATEST = new TopicPartition("latest", 0);
    private static final Offset SLOW = new Offset(new Group("slow", false, false), LATEST, 10, 0, false);
    private static final Offset CACHE = new Offset(new Group("cache", false, false), LATEST, 90, 0, false);
    private static final Offset MAIL = new Offset(new Group("mail", true, true), JOBS, 70, 0, false);
    private static final Offset BILLING = new Offset(new Group("billing", false, false), JOBS, 80, 0, false);

    @Test
    void aGroupThatGoesForwardOverDeletedRecordsIsCounted() {
        MirrorReversalPlan plan = plan(true);

        assertThat(plan.restarts()).isEqualTo(Map.of(SLOW, 50L, CACHE, 50L));
        assertThat(plan.skippedCounts()).isEqualTo(Map.of(SLOW, 40L));
        assertThat(plan.moves()).containsOnlyKeys(MAIL.group(), BILLING.group());
        assertThat(plan.runningGroups()).containsExactly("mail");
    }

    @Test
    void copyingATopicAgainRewindsNoGroupThatTheSourceLacks() {
        MirrorReversalPlan plan = plan(false);

        assertThat(plan.restarts()).isEqualTo(Map.of(SLOW, 50L, CACHE, 90L));
        assertThat(plan.skippedCounts()).isEqualTo(Map.of(SLOW, 40L));
        assertThat(plan.moves()).isEqualTo(Map.of(BILLING.group(), Map.of(JOBS, 0L)));
        assertThat(plan.runningGroups()).isEmpty();
    }

    @Test
    void aRedriveThatTheSourceHasNotSeenGoesWithTheStateOfItsQueue() {
        Offset redriven = new Offset(new Group("mail.redrive", false, false), LATEST, 3, 0, false);
        MirrorLocalOffsets here = new MirrorLocalOffsets(
                List.of(new Offset(new Group("mail", true, false), JOBS, 5, 0, false), redriven),
                new TreeMap<>(Map.of(JOBS, 0L, LATEST, 0L)));
        GroupState mail = new GroupState(
                false, Map.of(JOBS, Position.atOffset(70, "")), GroupState.Kind.QUEUE, Map.of(), Set.of());

        MirrorReversalPlan plan = MirrorReversalPlan.of(
                new MirrorReversalPlan.Here(here, Set.of(), false),
                new MirrorReversalPlan.Source(new TreeMap<>(Map.of("mail", mail)), here.starts(), Map.of()));

        assertThat(plan.replacedQueues()).containsExactly("mail");
        assertThat(plan.moves())
                .isEqualTo(
                        Map.of(redriven.group(), Map.of(LATEST, 0L), new Group("mail", true, false), Map.of(JOBS, 5L)));
    }

    private static MirrorReversalPlan plan(boolean givesUpRecords) {
        MirrorLocalOffsets here = new MirrorLocalOffsets(
                List.of(SLOW, CACHE, MAIL, BILLING), new TreeMap<>(Map.of(JOBS, 0L, LATEST, 0L)));
        GroupState billing = new GroupState(
                true, Map.of(JOBS, Position.atOffset(85, "")), GroupState.Kind.CONSUMERS, Map.of(), Set.of());
        return MirrorReversalPlan.of(
                new MirrorReversalPlan.Here(here, Set.of(LATEST.topic()), givesUpRecords),
                new MirrorReversalPlan.Source(
                        new TreeMap<>(Map.of("billing", billing)), Map.of(JOBS, 0L, LATEST, 50L), Map.of()));
    }
}
