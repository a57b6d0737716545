package io.lograft.broker.vitals;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.host.LockedLogDirectories;
import io.lograft.broker.host.LockedLogDirectory;
import io.lograft.broker.log.io.DiskOperationTimer;
import io.lograft.proto.v1.BrokerVitals;
import java.util.List;

/**
 * Samples this broker's disk latencies, event loop stalls and unreachable peers, which its heartbeats report to the
 * controller. Owned by: metadata loop, except for {@link #latest}.
 */
public final class BrokerHealthSampler {
    private static final long SAMPLE_MS = 250;

    /** After a longer gap between two samples, the whole process has probably been paused. */
    private static final long GAP_MS_MAX = 1_500;

    private final EventLoop loop;
    private final LockedLogDirectories storages;
    private final List<EventLoopStallMonitor> loops;
    private final PeerReachabilityMonitor links;
    private long sampledMs;
    private long awakeSinceMs;
    private volatile BrokerVitals latest = BrokerVitals.getDefaultInstance();

    public BrokerHealthSampler(
            EventLoop loop, LockedLogDirectories storages, List<EventLoop> watched, PeerReachabilityMonitor links) {
        this.loop = loop;
        this.storages = storages;
        this.loops = watched.stream().map(EventLoopStallMonitor::new).toList();
        this.links = links;
        sampledMs = loop.clock().nowMs();
        awakeSinceMs = sampledMs;
    }

    public void start() {
        loop.scheduleEvery(SAMPLE_MS, this::sample);
        loop.scheduleEvery(PeerReachabilityMonitor.PROBE_MS, links::probeAll);
    }

    /** The last sample. Any thread. */
    public BrokerVitals latest() {
        return latest;
    }

    /**
     * Takes a sample. A pause of the whole process, such as a garbage collection, does not count as a disk or loop
     * stall.
     */
    public BrokerVitals sample() {
        long nowMs = loop.clock().nowMs();
        if (nowMs - sampledMs > GAP_MS_MAX) {
            awakeSinceMs = nowMs;
        }
        sampledMs = nowMs;
        long awakeMs = nowMs - awakeSinceMs;

        BrokerVitals.Builder vitals = BrokerVitals.newBuilder();
        for (LockedLogDirectory storage : storages.usable()) {
            DiskOperationTimer.Reading disk = storage.timing();
            vitals.addDisksBuilder()
                    .setDirectoryId(storage.directoryId().toString())
                    .setPath(storage.toString())
                    .setOldest(disk.oldest())
                    .setOldestMs(Math.min(awakeMs, disk.oldestMs()))
                    .setFsyncMs(disk.fsyncMs())
                    .setFlushedBytesPerSecond(disk.flushedBytesPerSecond());
        }
        long stalledMs =
                loops.stream().mapToLong(watch -> watch.stalledMs(nowMs)).max().orElse(0);
        links.unreachable().forEach(peer -> vitals.addUnreachable(peer.value()));
        latest = vitals.setStalledLoopMs(Math.min(awakeMs, stalledMs)).build();
        return latest;
    }
}
