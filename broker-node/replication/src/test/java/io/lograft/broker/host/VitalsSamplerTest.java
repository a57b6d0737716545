package io.lograft.broker.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.log.io.DiskOperationTimer;
import io.lograft.broker.sim.world.SimThreads;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.broker.transport.PeerChannels;
import io.lograft.broker.vitals.BrokerHealthSampler;
import io.lograft.broker.vitals.PeerReachabilityMonitor;
import io.lograft.model.BrokerId;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One disk, two idle loops and a peer that never answers, under virtual time. */
final class VitalsSamplerTest {
    private final SimWorld world = new SimWorld(1, false);
    private final Set<String> held = new HashSet<>();
    private final HostFixture.TestDisk disk = new HostFixture.TestDisk(1);
    private BrokerHealthSampler sampler;

    @BeforeEach
    void start() throws IOException {
        disk.timer = new DiskOperationTimer(world::nowMs);
        SimThreads threads = new SimThreads(world, held::contains);
        EventLoop loop = threads.loop("metadata", world.clock());
        PeerReachabilityMonitor links =
                new PeerReachabilityMonitor(loop, new PeerChannels(null, peer -> Optional.empty()));
        links.watch(Set.of(new BrokerId(2)));
        sampler = new BrokerHealthSampler(
                loop,
                LockedLogDirectories.open(HostFixture.SELF, List.of(disk)),
                List.of(threads.loop("first", world.clock()), threads.loop("second", world.clock())),
                links);
        sampler.start();
        pass(1_000);
    }

    private void pass(long ms) {
        world.runUntil(world.nowMs() + ms);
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
