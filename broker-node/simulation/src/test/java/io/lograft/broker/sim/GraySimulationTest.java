package io.lograft.broker.sim;

import static org.assertj.core.api.Assertions.assertThatCode;

import io.lograft.broker.sim.GrayRun.Ailment;
import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.sim.world.PlantedMistakes;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.HealthVerdict;
import io.lograft.metadata.command.HealthVerdict.Kind;
import io.lograft.metadata.command.HealthVerdict.Stage;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.testing.TestSeeds;
import io.lograft.testing.TestSize;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Sick disks, threads and links, and brokers that are only busy. {@code -Dtests.seed=N} replays one seed with its last events. */
@Tag("simulation")
@Tag("slow")
class GraySimulationTest {
    /** Mistakes of the controller, planted by changing its verdicts on their way into the metadata. */
    enum GrayMistake {
        SLOW_DISKS_IGNORED(Ailment.SLOW_DISK, Invariant.PROGRESS),
        STALLS_IGNORED(Ailment.HUNG_WRITES, Invariant.PROGRESS),
        LINKS_IGNORED(Ailment.ONE_WAY_LINK, Invariant.PROGRESS),
        SLOW_BROKERS_IGNORED(Ailment.PAUSES, Invariant.PROGRESS),
        VERDICT_WITHOUT_A_FAULT(Ailment.NONE, Invariant.NO_CURE_WITHOUT_FAULT),
        NO_BRAKE(Ailment.ALL_DISKS_HUNG, Invariant.FEW_MOVES),
        NO_PROBATION(Ailment.FLAPPING_DISK, Invariant.FEW_MOVES),
        NO_RETURN(Ailment.HUNG_FSYNCS, Invariant.VERDICTS_END);

        private final Ailment ailment;
        private final Invariant breaks;

        GrayMistake(Ailment ailment, Invariant breaks) {
            this.ailment = ailment;
            this.breaks = breaks;
        }

        MetadataCommand distort(MetadataCommand command) {
            if (this == VERDICT_WITHOUT_A_FAULT && command instanceof MetadataCommand.UnfenceBroker unfence) {
                return new MetadataCommand.JudgeBroker(
                        unfence.broker(),
                        List.of(new HealthVerdict(
                                DirectoryId.UNASSIGNED, Kind.STALLED_LOOP, "planted", Stage.EXCLUDED, 0, 0)));
            }
            if (!(command instanceof MetadataCommand.JudgeBroker judge)) {
                return command;
            }
            Stream<HealthVerdict> all = judge.verdicts().stream();
            Function<Stream<HealthVerdict>, MetadataCommand> only =
                    some -> new MetadataCommand.JudgeBroker(judge.broker(), some.toList());
            return switch (this) {
                case SLOW_DISKS_IGNORED -> only.apply(all.filter(verdict -> verdict.kind() != Kind.SLOW_DISK));
                case STALLS_IGNORED ->
                    only.apply(all.filter(verdict -> !verdict.kind().isStall()));
                case LINKS_IGNORED -> only.apply(all.filter(verdict -> verdict.kind() != Kind.BROKEN_LINK));
                case SLOW_BROKERS_IGNORED -> only.apply(all.filter(verdict -> verdict.kind() != Kind.SLOW_BROKER));
                case VERDICT_WITHOUT_A_FAULT -> command;
                case NO_BRAKE -> only.apply(all.map(verdict -> verdict.withStage(Stage.EXCLUDED)));
                case NO_PROBATION -> only.apply(all.filter(verdict -> verdict.stage() != Stage.PROBATION));
                case NO_RETURN -> judge.verdicts().isEmpty() ? new MetadataCommand.NoOp() : command;
            };
        }
    }

    static Stream<Ailment> ailments() {
        Stream<Ailment> oneOfEachKind =
                Stream.of(Ailment.HUNG_WRITES, Ailment.PAUSES, Ailment.ONE_WAY_LINK, Ailment.NONE);
        return TestSize.of(oneOfEachKind, Stream.of(Ailment.values()));
    }

    @ParameterizedTest
    @MethodSource("ailments")
    @Tag("seeded")
    void clientsKeepWorkingAndFewReplicasMove(Ailment ailment) {
        LongStream seeds = TestSeeds.of(TestSize.of(1, 8)).stream();
        seeds.forEach(seed -> assertThatCode(new GrayRun(ailment, seed, UnaryOperator.identity())::run)
                .as("seed " + seed)
                .doesNotThrowAnyException());
    }

    /** The controller's disk hangs first, and the broker that it would hand over to is blocked next. */
    @Test
    @Tag("long")
    void twoSickVotersDoNotHandTheControllerRoleBackAndForth() {
        new GrayRun(Ailment.SECOND_HUNG_DISK, 3, UnaryOperator.identity()).run();
    }

    /** All disks hang, and a follower that has been writing has nothing more to flush. */
    @Test
    @Tag("long")
    void anIdleFollowerWithAHungDiskGetsNoLeaderships() {
        new GrayRun(Ailment.ALL_DISKS_HUNG, 2, UnaryOperator.identity()).run();
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void aDeliberateMistakeIsFound(GrayMistake mistake) {
        PlantedMistakes.assertFound(
                mistake, mistake.breaks, 40, seed -> new GrayRun(mistake.ailment, seed, mistake::distort).run());
    }
}
