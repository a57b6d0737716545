package io.lograft.broker.vitals;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.host.LockedLogDirectories;
import io.lograft.broker.host.LockedLogDirectory;
import io.lograft.broker.log.io.DiskOperationTimer;
import io.lograft.broker.replica.SlowCommitTally;
import io.lograft.broker.replica.runtime.PartitionLoopContext;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.HealthVerdict;
import io.lograft.metadata.control.SickBrokerDetectionSettings;
import io.lograft.model.BrokerId;
import io.lograft.proto.v1.BrokerVitals;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Samples what this broker's commits wait for, and the state of its disks, threads and links. Its heartbeats report that
 * to the controller. Owned by: metadata loop, except for {@link #latest}.
 */
public final class BrokerHealthSampler {
    private static final long SAMPLE_MS = 250;

    /** After a longer gap between two samples, the whole process has probably been paused. */
    private static final long GAP_MS_MAX = 1_500;

    /** A partition loop, with the state that each log directory has on it. */
    public record PartitionLoop(EventLoop loop, List<PartitionLoopContext> directories) {
        /** See {@link PartitionLoopContext#addCommitWaitsTo}. */
        boolean addCommitWaitsTo(SlowCommitTally tally) {
            boolean hasWaited = false;
            for (PartitionLoopContext directory : directories) {
                hasWaited |= directory.addCommitWaitsTo(tally);
            }
            return hasWaited;
        }
    }

    /** The parts of the broker that are measured. */
    public record Parts(
            LockedLogDirectories storages,
            Map<DirectoryId, DiskProbe> probes,
            List<PartitionLoop> loops,
            NetworkThreadInspector threads,
            PeerReachabilityMonitor links) {}

    private final EventLoop loop;
    private final Parts parts;
    private final Supplier<SickBrokerDetectionSettings> settings;
    private final Supplier<List<HealthVerdict>> ownVerdicts;
    private final BooleanSupplier areMostBrokersSick;
    private final List<CommitWaitSampler> commitWaits;
    private final NetworkThreadSampler threads;
    private final StalledThreadLogger stacks;
    private final RecentSum pausedMs = new RecentSum();
    private long tickedMs;
    private long sampledMs;
    private long awakeSinceMs;
    private volatile long slowMs;
    private volatile BrokerVitals latest = BrokerVitals.getDefaultInstance();

    public BrokerHealthSampler(
            BrokerId self,
            EventLoop loop,
            Parts parts,
            Supplier<SickBrokerDetectionSettings> settings,
            Supplier<List<HealthVerdict>> ownVerdicts,
            BooleanSupplier areMostBrokersSick) {
        this.loop = loop;
        this.parts = parts;
        this.settings = settings;
        this.ownVerdicts = ownVerdicts;
        this.areMostBrokersSick = areMostBrokersSick;
        commitWaits = parts.loops().stream()
                .map(watched -> new CommitWaitSampler(self, loop, watched, () -> slowMs))
                .toList();
        threads = new NetworkThreadSampler(
                parts.threads(), parts.loops().stream().map(PartitionLoop::loop).toList());
        stacks = new StalledThreadLogger(self, parts.threads());
        sampledMs = loop.clock().nowMs();
        awakeSinceMs = sampledMs;
    }

    public void start() {
        slowMs = settings.get().slowMs();
        tickedMs = loop.clock().nowMs();
        commitWaits.forEach(CommitWaitSampler::start);
        loop.scheduleEvery(SAMPLE_MS, this::tick);
        loop.scheduleEvery(PeerReachabilityMonitor.PROBE_MS, parts.links()::probeAll);
    }

    /** The last sample. Any thread. */
    public BrokerVitals latest() {
        return latest;
    }

    private void tick() {
        SickBrokerDetectionSettings limits = settings.get();
        slowMs = limits.slowMs();
        long nowMs = loop.clock().nowMs();
        long elapsedMs = nowMs - tickedMs;
        tickedMs = nowMs;
        if (elapsedMs - SAMPLE_MS >= limits.slowMs()) {
            pausedMs.add(elapsedMs - SAMPLE_MS, nowMs);
        }
        threads.sample(elapsedMs, awakeMs(nowMs), nowMs);
        stacks.review(ownVerdicts.get(), threads, limits.stallMs());
        probeDisks(nowMs);
        sample();
    }

    private void probeDisks(long nowMs) {
        if (areMostBrokersSick.getAsBoolean()) {
            parts.storages().usable().forEach(storage -> probeOf(storage).probeIfDue(nowMs));
        } else {
            parts.probes().values().forEach(DiskProbe::reset);
        }
    }

    private DiskProbe probeOf(LockedLogDirectory storage) {
        return parts.probes().get(storage.directoryId());
    }

    /** A pause of the whole process, such as a garbage collection, does not count as a stall of a disk or loop. */
    private long awakeMs(long nowMs) {
        if (nowMs - sampledMs > GAP_MS_MAX) {
            awakeSinceMs = nowMs;
        }
        sampledMs = nowMs;
        return nowMs - awakeSinceMs;
    }

    /** Takes a sample. */
    public BrokerVitals sample() {
        long nowMs = loop.clock().nowMs();
        long awakeMs = awakeMs(nowMs);
        BrokerVitals.Builder vitals = BrokerVitals.newBuilder().setPausedMs(pausedMs.at(nowMs));
        for (LockedLogDirectory storage : parts.storages().usable()) {
            DiskOperationTimer.Reading disk = storage.timing();
            vitals.addDisksBuilder()
                    .setDirectoryId(storage.directoryId().toString())
                    .setPath(storage.toString())
                    .setOldest(disk.oldest())
                    .setOldestMs(Math.min(awakeMs, disk.oldestMs()))
                    .setFsyncMs(disk.fsyncMs())
                    .setFlushedBytesPerSecond(disk.flushedBytesPerSecond())
                    .setAwaitsProbe(!probeOf(storage).hasPassed());
        }
        threads.addTo(vitals, awakeMs, nowMs);
        addCommitWaits(vitals, nowMs);
        parts.links().unreachable().forEach(peer -> vitals.addUnreachable(peer.value()));
        parts.links().roundTripsMs().forEach((peer, ms) -> vitals.putRoundTripMs(peer.value(), ms));
        latest = vitals.build();
        return latest;
    }

    /** Each figure is that of the worst loop. */
    private void addCommitWaits(BrokerVitals.Builder vitals, long nowMs) {
        Map<BrokerId, Long> waitedMs = new TreeMap<>();
        for (CommitWaitSampler each : commitWaits) {
            each.mergeWaitsInto(waitedMs, nowMs);
            vitals.setAllFollowersWaitMs(Math.max(vitals.getAllFollowersWaitMs(), each.allFollowersMs(nowMs)));
            vitals.setLateLoopMs(Math.max(vitals.getLateLoopMs(), each.lateMs(nowMs)));
        }
        waitedMs.forEach((broker, ms) -> vitals.putCommitWaitMs(broker.value(), ms));
    }
}
