package io.lograft.broker.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.lograft.broker.host.LogDirectoryRepairer;
import io.lograft.broker.host.LogDirectoryScrubber;
import io.lograft.broker.host.RepairService;
import io.lograft.broker.host.scrub.ScrubConfig;
import io.lograft.broker.host.scrub.ScrubProgress;
import io.lograft.broker.log.config.RetentionConfig;
import io.lograft.broker.log.io.AtomicFileIo;
import io.lograft.broker.log.io.FaultyFileStore;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.model.FlushMode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.testing.TestSeeds;
import io.lograft.testing.TestSize;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Old segments rot in a simulated cluster under load. Every story ends with a comparison of all replicas' files. */
@Tag("simulation")
@Tag("slow")
class ScrubScenarioTest {
    private static final ScrubConfig FAST = new ScrubConfig(16 << 20, 1_000);
    private static final String FIRST = "events-0/00000000000000000000.log";

    private SimCluster cluster;

    private void tell(ScrubConfig config, ThrowingCallable story) {
        cluster = LongStream.iterate(1, seed -> seed + 1)
                .mapToObj(seed -> new SimCluster(seed, SimWorkload.PLAIN, Mutation.NONE, false))
                .filter(drawn -> drawn.size() == 3 && drawn.minimum() == 2 && drawn.wantedMode() == FlushMode.COMMIT)
                .filter(drawn -> drawn.retention().equals(new RetentionConfig(-1, -1))
                        && drawn.machine(1).storage().disks().size() == 1
                        && !drawn.holdsGroups(new PartitionId(new TopicId(1, 1), 0)))
                .findFirst()
                .orElseThrow();
        cluster.scrub(config);
        cluster.run(() -> {
            pass(5_000);
            assertThat(partition().isr()).hasSize(3);
            assertThatCode(story).doesNotThrowAnyException();
        });
    }

    @Test
    void replicasThatAreAllDamagedHealEachOtherAndStayInSync() {
        tell(FAST, () -> {
            byte[] sound = AtomicFileIo.read(files(1), FIRST);
            int epoch = partition().partitionEpoch();
            files(1).flipBit(FIRST, 0, 0);
            files(2).flipBit(FIRST, 0, 0);
            files(2).flipBit(FIRST, sound.length / 2, 3);
            files(3).cut(FIRST, sound.length / 2);
            pass(4_000);

            for (int broker = 1; broker <= 3; broker++) {
                assertThat(AtomicFileIo.read(files(broker), FIRST)).isEqualTo(sound);
                assertThat(repairer(broker).patches()).isPositive();
                assertThat(repairer(broker).damagedCount()).isZero();
            }
            assertThat(partition().partitionEpoch()).isEqualTo(epoch);
        });
    }

    @Test
    @Tag("long")
    void theScrubPausesAndResumesWithItsRate() {
        tell(FAST, () -> {
            RepairService repairs = cluster.process(1).member().repairs();
            for (long slowRate : List.of(0L, 1L)) {
                repairs.reconfigure(new ScrubConfig(slowRate, FAST.intervalMs()));
                pass(3_000);
                long verified = scrub(1).verifiedBytes();
                pass(3_000);
                assertThat(scrub(1).verifiedBytes()).isEqualTo(verified);

                repairs.reconfigure(FAST);
                pass(3_000);
                assertThat(scrub(1).verifiedBytes()).isGreaterThan(verified);
            }
        });
    }

    @Test
    @Tag("long")
    void withoutAGoodCopyNoReplicaIsGivenUpUntilOneAppears() {
        tell(FAST, () -> {
            int epoch = partition().partitionEpoch();
            for (int broker = 1; broker <= 3; broker++) {
                files(broker).flipBit(FIRST, 30, 0);
            }
            pass(4_000);
            assertThat(List.of(1, 2, 3)).allMatch(broker -> repairer(broker).damagedCount() == 1);

            files(1).flipBit(FIRST, 30, 0);
            cluster.await(
                    "the repairs", () -> repairer(2).patches() + repairer(3).patches() == 2);
            assertThat(partition().partitionEpoch()).isEqualTo(epoch);
        });
    }

    @Test
    @Tag("long")
    void anUnreadableSegmentIsReplacedWhileItsFollowerStaysInSync() {
        tell(FAST, () -> {
            int follower = partition().leader() % 3 + 1;
            int epoch = partition().partitionEpoch();
            files(follower).failReads(FIRST);
            cluster.await("the repair", () -> repairer(follower).patches() == 1);
            assertThat(repairer(follower).damagedCount()).isZero();
            assertThat(repairer(follower).findings()).isOne();
            assertThat(partition().partitionEpoch()).isEqualTo(epoch);
        });
    }

    @Test
    @Tag("long")
    void aPassKeepsItsRateAndContinuesAfterAKill() {
        // Each of the small segments takes two seconds.
        tell(new ScrubConfig(32 << 10, 4_000), () -> {
            pass(28_000);
            assertThat(scrub(1).verifiedBytes()).isBetween(10_000L, 17 * 2_048L);
            // The progress is stored every 30 seconds, and so many records of one replica take more than twice as long.
            for (int seconds = 0;
                    scrub(1).progress()
                            .pass()
                            .filter(point -> point.offset() > 1_700)
                            .isEmpty();
                    seconds++) {
                assertThat(seconds).as("the wait for a long pass").isLessThan(300);
                pass(1_000);
            }
            ScrubProgress before = scrub(1).progress();
            cluster.machine(1).crash();
            cluster.machine(1).start();
            pass(1_000);

            assertThat(scrub(1).progress().beganMs()).isEqualTo(before.beganMs());
            assertThat(scrub(1).progress().pass().orElseThrow().offset())
                    .isGreaterThan(before.pass().orElseThrow().offset() / 2);
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"PLAIN", "COMPACTED", "TIERED"})
    @Tag("seeded")
    @Tag("long")
    void truncationsCompactionsAndFaultsAreNotTakenForDamage(SimWorkload workload) {
        int scrubbedRuns = 0;
        for (long seed : TestSeeds.atLeast(TestSize.of(2, 6)).toArray()) {
            cluster = new SimCluster(seed, workload, Mutation.NONE, false);
            cluster.scrub(FAST);
            Set<RepairService> services = new HashSet<>();
            collect(services);
            cluster.run();

            assertThat(services)
                    .as("seed %d", seed)
                    .flatMap(RepairService::repairers)
                    .allMatch(repairer -> repairer.findings() == 0);

            if (services.stream()
                    .flatMap(service -> service.scrubs().stream())
                    .anyMatch(scrub -> scrub.verifiedBytes() > 0)) {
                scrubbedRuns++;
            } else {
                // The faults may leave no time for a pass before the topic is replaced by an empty one.
                assertThat(cluster.userPartitions())
                        .as("seed %d", seed)
                        .allMatch(partition -> cluster.checker().committedEnd(partition)
                                == cluster.checker().logStart(partition));
            }
        }
        assertThat(scrubbedRuns).isGreaterThan(TestSize.of(0, 3));
    }

    private void collect(Set<RepairService> services) {
        cluster.machines().stream()
                .filter(SimMachine::isRunning)
                .forEach(machine -> services.add(machine.process().member().repairs()));
        cluster.world().after(500, () -> collect(services));
    }

    private PartitionImage partition() {
        return cluster.partitionImage(cluster.userPartitions().getFirst()).orElseThrow();
    }

    private FaultyFileStore files(int broker) {
        return cluster.machine(broker).storage().disks().getFirst().files();
    }

    private LogDirectoryScrubber scrub(int broker) {
        return cluster.process(broker).member().repairs().scrubs().getFirst();
    }

    private LogDirectoryRepairer repairer(int broker) {
        return cluster.process(broker).member().repairs().repairers().getFirst();
    }

    private void pass(long ms) {
        cluster.world().runUntil(cluster.world().nowMs() + ms);
    }
}
