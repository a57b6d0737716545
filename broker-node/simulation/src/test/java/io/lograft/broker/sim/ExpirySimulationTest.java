package io.lograft.broker.sim;

import static org.assertj.core.api.Assertions.assertThatCode;

import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.state.AppendTimes;
import io.lograft.broker.log.state.SegmentInfo;
import io.lograft.broker.log.state.SourceLogState;
import io.lograft.broker.replica.ReplicaEffect;
import io.lograft.broker.replica.ReplicaEvent;
import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.sim.world.PlantedMistakes;
import io.lograft.broker.statemachine.StateMachineDriver;
import io.lograft.broker.statemachine.StateMachineInterceptor;
import io.lograft.testing.TestSeeds;
import io.lograft.testing.TestSize;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Old replicas and new copies expire the same records and producers. {@code -Dtests.seed=N} replays one seed. */
@Tag("simulation")
class ExpirySimulationTest {
    /** Mistakes that are planted between a replica and its log. */
    enum ExpiryMistake {
        NOTHING_INHERITED(Invariant.PRODUCERS_EXPIRE),
        PRODUCERS_NOT_LISTED(Invariant.PRODUCERS_KEPT),
        APPEND_TIMES_NOT_INHERITED(Invariant.EXPIRED_IN_TIME),
        APPEND_TIMES_TOO_EARLY(Invariant.KEPT_WITHIN_RETENTION),
        ONLY_WHOLE_SEGMENTS_EXPIRE(Invariant.EXPIRED_IN_TIME),
        NO_SEGMENT_REWRITTEN(Invariant.ERASED_IN_TIME);

        private final Invariant breaks;

        ExpiryMistake(Invariant breaks) {
            this.breaks = breaks;
        }
    }

    private record Mutant(ExpiryMistake mistake, PartitionLog log)
            implements StateMachineInterceptor<ReplicaEvent, ReplicaEffect> {
        @Override
        public ReplicaEvent deliver(ReplicaEvent event) {
            if (mistake == ExpiryMistake.ONLY_WHOLE_SEGMENTS_EXPIRE
                    && event instanceof ReplicaEvent.RetentionDue(long offset)) {
                return new ReplicaEvent.RetentionDue(segmentStart(offset));
            }
            return event;
        }

        private long segmentStart(long offset) {
            return log.segments().stream()
                    .mapToLong(SegmentInfo::baseOffset)
                    .filter(base -> base <= offset)
                    .max()
                    .orElse(0);
        }

        @Override
        public ReplicaEvent execute(ReplicaEffect effect, StateMachineDriver.Shell<ReplicaEvent, ReplicaEffect> shell) {
            return shell.execute(
                    effect instanceof ReplicaEffect.InheritLogState(SourceLogState state)
                            ? new ReplicaEffect.InheritLogState(distorted(state))
                            : effect);
        }

        private SourceLogState distorted(SourceLogState state) {
            List<AppendTimes.Mark> marks = switch (mistake) {
                case APPEND_TIMES_NOT_INHERITED -> List.of();
                case APPEND_TIMES_TOO_EARLY ->
                    state.appendTimes().stream()
                            .map(mark ->
                                    new AppendTimes.Mark(mark.leaderEpoch(), mark.endOffset(), mark.timeMs() - 10_000))
                            .toList();
                default -> state.appendTimes();
            };
            Map<Long, Long> producers =
                    mistake == ExpiryMistake.PRODUCERS_NOT_LISTED ? Map.of() : state.producerTimes();
            return mistake == ExpiryMistake.NOTHING_INHERITED
                    ? SourceLogState.UNKNOWN
                    : new SourceLogState(
                            marks, state.endOffset(), producers, state.cleanedTo(), state.tombstoneHorizonMs());
        }
    }

    @Test
    @Tag("seeded")
    void nothingExpiresTooEarlyOrTooLate() {
        TestSeeds.of(TestSize.of(6, 60)).stream()
                .forEach(seed -> assertThatCode(new ExpiryRun(seed, log -> StateMachineInterceptor.none())::run)
                        .as("seed " + seed)
                        .doesNotThrowAnyException());
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void aDeliberateMistakeIsFound(ExpiryMistake mistake) {
        PlantedMistakes.assertFound(mistake, mistake.breaks, 20, seed -> {
            ExpiryRun run = new ExpiryRun(seed, log -> new Mutant(mistake, log));
            if (mistake == ExpiryMistake.NO_SEGMENT_REWRITTEN) {
                run.forbidRewrites();
            }
            run.run();
        });
    }
}
