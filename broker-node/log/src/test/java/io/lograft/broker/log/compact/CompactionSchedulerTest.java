package io.lograft.broker.log.compact;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.compact.CompactionPolicy.Plan;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which log is compacted next. In these logs an offset is a byte, and a run compacts ten of them. */
final class CompactionSchedulerTest {
    private static final String OFFSETS = "offsets";

    private final CompactionScheduler<String> scheduler = new CompactionScheduler<>();
    private final Map<String, Plan> plans = new HashMap<>();
    private long nowMs = 1_000;

    @ParameterizedTest
    @ValueSource(ints = {50, 500})
    void aSmallLogWaitsForOneRunOfALargeOne(int largeBytes) {
        plan("large", 0, largeBytes);
        run(1);
        plan("small", 5, 15);

        assertThat(run(3)).containsExactly("large", "small", "large");
    }

    @Test
    void aLogIsFinishedAlthoughItsRatioFalls() {
        plan("large", 0, 100);

        assertThat(run(20)).hasSize(10);
    }

    @Test
    void aBusyCoordinatorsLogGoesFirstButHoldsUpNoOther() {
        plan("a", 0, 100);
        plan("b", 0, 100);
        plan(OFFSETS, 10, 100);

        assertThat(run(6)).containsExactly(OFFSETS, "a", OFFSETS, "b", OFFSETS, "a");
    }

    @Test
    void anErasureGoesFirstUnlessItCannotRun() {
        plan(OFFSETS, 0, 100);
        scheduler.update("expired", Plan.ofErasure(new CompactionSegmentInfo(0, 10, 10, 0, 0), 5), false, nowMs);

        assertThat(scheduler.next(log -> true)).hasValue("expired");
        assertThat(scheduler.next(OFFSETS::equals)).hasValue(OFFSETS);
    }

    @Test
    void theBacklogShrinksWithEachRunAndKeepsItsAgeToTheEnd() {
        plan("large", 0, 100);
        run(7);
        scheduler.ran("large", -1);
        plan("large", 70, 100);
        assertThat(scheduler.backlog().dueBytes()).isEqualTo(30);
        assertThat(scheduler.backlog().dueSinceMs()).hasValue(1_000);

        run(3);

        assertThat(scheduler.backlog().dueBytes()).isZero();
        assertThat(scheduler.backlog().dueSinceMs()).isEmpty();
    }

    @Test
    void aLogThatIsDueAgainAfterEachRunIsNoOldBacklog() {
        plan("busy", 0, 10);
        scheduler.ran("busy", 10);
        nowMs = 5_000;
        plan("busy", 10, 30);

        assertThat(scheduler.backlog().dueSinceMs()).hasValue(5_000);
    }

    private void plan(String log, long cleanedTo, long end) {
        plans.put(log, new Plan(cleanedTo, end, cleanedTo, end - cleanedTo, 0, end > 2 * cleanedTo, 0));
        scheduler.update(log, plans.get(log), log.equals(OFFSETS), nowMs);
    }

    private List<String> run(int runsMax) {
        List<String> chosen = new ArrayList<>();
        while (chosen.size() < runsMax && scheduler.next(log -> true).isPresent()) {
            String next = scheduler.next(log -> true).orElseThrow();
            Plan plan = plans.get(next);
            long cleanedTo = Math.min(plan.end(), plan.dirtyFrom() + 10);
            nowMs += 100;
            scheduler.ran(next, cleanedTo);
            plan(next, cleanedTo, plan.end());
            chosen.add(next);
        }
        return chosen;
    }
}
