package io.lograft.broker.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.log.io.DiskOperationTimer;
import io.lograft.broker.sim.world.SimThreads;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.broker.transport.PeerChannels;
import io.lograft.broker.vitals.BrokerHealthSampler;
import io.lograft.broker.vitals.DiskProbe;
import io.lograft.broker.vitals.NetworkThreadInspector;
import io.lograft.broker.vitals.NetworkThreadInspector.State;
import io.lograft.broker.vitals.PeerReachabilityMonitor;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.HealthVerdict;
import io.lograft.metadata.control.SickBrokerDetectionSettings;
import io.lograft.model.BrokerId;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One disk, two idle loops and a peer that never answers, under virtual time. */
final class VitalsSamplerTest {
    private final SimWorld world = new SimWorld(1, false);
    private final Set<String> held = new HashSet<>();
    private final HostFixture.TestDisk disk = new HostFixture.TestDisk(1);
    private final Queue<Runnable> flushes = new ArrayDeque<>();
    private BrokerHealthSampler sampler;
    private State stateIfHeld = State.BLOCKED;
    private List<HealthVerdict> verdicts = List.of();
    private int stackCount;
    private LockedLogDirectory storage;
    private boolean areMostBrokersSick;

    private final class HeldThread implements NetworkThreadInspector {
        @Override
        public List<State> states() {
            return List.of(held.contains("second") ? stateIfHeld : State.IDLE);
        }

        @Override
        public String stalledStacks() {
            stackCount++;
            return "";
        }

        @Override
        public long processCpuMs() {
            return world.nowMs() / 4;
        }
    }

    @BeforeEach
    void start() throws IOException {
        disk.timer = new DiskOperationTimer(world::nowMs);
        SimThreads threads = new SimThreads(world, held::contains);
        EventLoop loop = threads.loop("metadata", world.clock());
        PeerReachabilityMonitor links =
                new PeerReachabilityMonitor(loop, new PeerChannels(null, peer -> Optional.empty()));
        links.watch(Set.of(new BrokerId(2)));
        List<BrokerHealthSampler.PartitionLoop> loops = Stream.of("first", "second")
                .map(name -> new BrokerHealthSampler.PartitionLoop(threads.loop(name, world.clock()), List.of()))
                .toList();
        LockedLogDirectories storages = LockedLogDirectories.open(HostFixture.SELF, List.of(disk));
        storage = storages.usable().getFirst();
        DiskProbe probe = new DiskProbe(storage.directory().store(), flushes::add, loop);
        sampler = new BrokerHealthSampler(
                HostFixture.SELF,
                loop,
                new BrokerHealthSampler.Parts(
                        storages, Map.of(storage.directoryId(), probe), loops, new HeldThread(), links),
                () -> new SickBrokerDetectionSettings(true, 3_000, 100, 15_000),
                () -> verdicts,
                () -> areMostBrokersSick);
        sampler.start();
        pass(1_000);
    }

    private void pass(long ms) {
        world.runUntil(world.nowMs() + ms);
    }

    @Test
    void aDiskIsProbedOnlyWhileMostBrokersAreSickAndOneProbeAtATime() throws IOException {
        List<String> files = storage.directory().store().list("");
        assertThat(flushes).isEmpty();

        areMostBrokersSick = true;
        pass(5_000);
        assertThat(flushes).hasSize(1);
        assertThat(sampler.sample().getDisks(0).getAwaitsProbe()).isTrue();

        flushes.remove().run();
        pass(1_000);
        assertThat(sampler.sample().getDisks(0).getAwaitsProbe()).isFalse();
        assertThat(storage.directory().store().list("")).isEqualTo(files);

        areMostBrokersSick = false;
        flushes.remove().run();
        pass(5_000);
        assertThat(flushes).isEmpty();
        assertThat(sampler.sample().getDisks(0).getAwaitsProbe()).isTrue();
    }

    @Test
    void aBlockedLoopIsStalledAndAnIdleOneIsNot() {
        held.add("second");
        pass(4_000);
        assertThat(sampler.latest().getStalledLoopMs()).isBetween(3_500L, 4_000L);
        held.clear();
        pass(4_000);
        assertThat(sampler.latest().getStalledLoopMs()).isZero();
    }

    @Test
    void aRunnableThreadIsSlowAndNotBlocked() {
        stateIfHeld = State.RUNNABLE;
        held.add("second");
        pass(12_000);
        assertThat(sampler.latest().getStalledLoopMs()).isZero();
        assertThat(sampler.latest().getLoopStandstillMs()).isGreaterThan(11_000);
        assertThat(sampler.latest().getRunnablePercent()).isEqualTo(100);
        assertThat(sampler.latest().getCpuMsPerSecond()).isEqualTo(250);
        assertThat(stackCount).isOne();
    }

    @Test
    void theStackOfABlockedThreadIsLoggedOnceWithItsVerdict() {
        held.add("second");
        pass(4_000);
        assertThat(stackCount).isZero();
        verdicts = List.of(new HealthVerdict(
                DirectoryId.UNASSIGNED,
                HealthVerdict.Kind.STALLED_LOOP,
                "blocked",
                HealthVerdict.Stage.EXCLUDED,
                0,
                0));
        pass(4_000);
        assertThat(stackCount).isOne();
    }

    @Test
    void aLateLoopWithoutCommitsHoldsUpNone() {
        held.add("second");
        pass(2_000);
        held.clear();
        pass(1_000);
        assertThat(sampler.latest().getLateLoopMs()).isBetween(2_000L, 2_200L);
        assertThat(sampler.latest().getCommitWaitMsMap()).isEmpty();
        pass(10_000);
        assertThat(sampler.latest().getLateLoopMs()).isZero();
    }

    @Test
    void aHungFsyncAndASilentPeerAreReported() {
        disk.timer.begin(DiskOperationTimer.Kind.FSYNC, 0);
        pass(6_000);
        assertThat(sampler.sample().getDisks(0).getOldestMs()).isEqualTo(6_000);
        assertThat(sampler.latest().getUnreachableList()).containsExactly(2);
    }

    @Test
    void aPauseOfTheProcessAccusesNothing() {
        disk.timer.begin(DiskOperationTimer.Kind.FSYNC, 0);
        held.add("second");
        pass(500);
        held.add("metadata");
        pass(20_000);
        held.remove("metadata");
        pass(1_000);

        assertThat(sampler.latest().getDisks(0).getOldestMs()).isBetween(600L, 1_000L);
        assertThat(sampler.latest().getStalledLoopMs()).isBetween(600L, 1_000L);
        assertThat(sampler.latest().getUnreachableList()).isEmpty();
    }
}
