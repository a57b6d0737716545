package io.lograft.broker.sim;

import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.log.io.FaultyFileStore.Loss;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.broker.sim.world.SimulationFailure;
import io.lograft.model.FlushMode;
import io.lograft.model.PartitionId;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** A broker's machine: its disk, its clock, and the process that runs on it, if one does. */
public final class SimMachine {
    private static final long WALL_MS = 1_700_000_000_000L;
    private static final int FSYNC_MS_MAX = 8;

    private final SimCluster cluster;
    private final SimWorld world;
    private final int id;
    private final SimStorage storage;
    private final SimCpu cpu;

    private List<SimDisk> logDirectories;
    private boolean isKeptStopped;
    private SimProcess process;
    private int fsyncMaxMs = FSYNC_MS_MAX;
    private int fsyncMinMs = 1;
    private int writeMs;
    private boolean isDiskStuck;
    private boolean areWritesStuck;
    private long clockAheadMs;

    SimMachine(SimCluster cluster, int id, int disks) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.id = id;
        this.cpu = new SimCpu(this, world);

        this.storage = new SimStorage(
                world,
                IntStream.range(0, disks)
                        .mapToObj(disk ->
                                new SimDisk(world, cluster.mutation(), "disk " + id + "." + disk, this::ownWallMs))
                        .toList());
        this.logDirectories = storage.disks();
    }

    /** Sets {@code log.dirs} for the processes that start from now on. */
    public void configure(List<SimDisk> disks) {
        logDirectories = disks;
    }

    List<SimDisk> logDirectories() {
        return logDirectories;
    }

    public int id() {
        return id;
    }

    public SimStorage storage() {
        return storage;
    }

    SimCpu cpu() {
        return cpu;
    }

    void faultInjected() {
        cluster.cures().faultInjected();
    }

    /** Null while none runs. */
    public SimProcess process() {
        return process;
    }

    public boolean isRunning() {
        return process != null;
    }

    public Clock clock() {
        int bootMs = 1_000 * id;
        return new Clock() {
            @Override
            public long nowMs() {
                return bootMs + world.nowMs();
            }

            @Override
            public long wallMs() {
                return ownWallMs();
            }
        };
    }

    /** What its clock on the wall says. */
    public long ownWallMs() {
        return rightTimeMs(world) + clockAheadMs;
    }

    public static long rightTimeMs(SimWorld world) {
        return WALL_MS + world.nowMs();
    }

    // ---- life and death

    /** Lets no process start until {@link #allowStart}. */
    public void keepStopped() {
        isKeptStopped = true;
    }

    /** Ends {@link #keepStopped}, and starts a process. */
    public void allowStart() {
        isKeptStopped = false;
        start();
    }

    public void start() {
        if (process != null || isKeptStopped || cluster.isLost()) {
            return;
        }
        world.trace(() -> "broker " + id + " starts");
        try {
            if (cluster.isHealed() || world.chance(0.7)) {
                repairFailedDisks();
            }
            long marked =
                    storage.disks().stream().filter(SimDisk::isMarkedFailed).count();
            process = new SimProcess(cluster, this);
            if (process.storages().offlineCount() < marked) {
                throw new SimulationFailure("P1 broken: broker " + id + " uses a disk whose fsync has failed");
            }
        } catch (IOException refused) {
            world.trace(() -> "broker " + id + " does not start: " + refused.getMessage());
            cluster.restartLater(this);
        }
        if (storage.isPowerless()) {
            losePower();
        }
    }

    private void repairFailedDisks() throws IOException {
        for (SimDisk disk : storage.disks()) {
            if (disk.isMarkedFailed() && cluster.mayLosePower()) {
                losePower();
            } else if (disk.isMarkedFailed()) {
                disk.removeMarkOfFailure();
            }
        }
    }

    /** The broker has ended itself, as its last disk failed or the controller refused it. */
    void processFailed(Throwable cause) {
        world.trace(() -> "broker " + id + " ends: " + cause);
        crash();
        cluster.restartLater(this);
    }

    /** The process is killed. Its write buffers are lost, and the page cache stays. */
    public void crash() {
        if (process != null) {
            world.trace(() -> "broker " + id + " is killed");
            end(0);
            storage.processDied();
        }
    }

    private void end(int silentMs) {
        faultInjected();
        SimProcess gone = process;
        process = null;
        gone.kill(silentMs);
    }

    public void losePower() {
        losePower(() -> world.chance(0.3) ? Loss.ALL : Loss.SOME);
    }

    /** {@code loss} says for each disk how much it loses of what was not forced. */
    public void losePower(Supplier<Loss> loss) {
        if (process != null) {
            // Nobody sends a word: peers learn of it by silence, or when the machine answers again.
            end(world.between(0, 1_500));
        }
        world.trace(() -> "broker " + id + " loses power");
        storage.losePower(loss);
    }

    /** Whether its replica, if there is one, says so, and its broker knows no other setting. */
    boolean hasFlushMode(PartitionId partition, FlushMode mode) {
        SimLog log = storage.content(partition);
        return (log == null || log.flushMode() == mode)
                && Optional.ofNullable(process)
                        .map(running -> running.replica(partition))
                        .flatMap(replica -> replica.core().configuration())
                        .stream()
                        .allMatch(known -> known.flushMode() == mode);
    }

    // ---- the disk and the clock

    void slowDisk(int newFsyncMaxMs) {
        faultInjected();
        fsyncMaxMs = newFsyncMaxMs;
        fsyncMinMs = Math.min(fsyncMinMs, newFsyncMaxMs);
    }

    /** Every fsync takes this long. */
    public void slowDiskEvenly(int fsyncMs) {
        slowDisk(fsyncMs);
        fsyncMinMs = fsyncMs;
    }

    /** Each turn of a partition loop has a write that takes about this long. */
    void slowWrites(int ms) {
        faultInjected();
        writeMs = ms;
    }

    boolean areWritesSlow() {
        return writeMs > 0;
    }

    int writeMs() {
        return areWritesSlow() ? world.between(writeMs, writeMs + writeMs / 4) : 0;
    }

    /** Writes hang as well as fsyncs, which blocks the partitions' loops and the sockets of their threads. */
    void stickWrites() {
        stickDisk();
        areWritesStuck = true;
    }

    boolean areWritesStuck() {
        return areWritesStuck;
    }

    /** The network thread runs neither its loops nor its sockets. */
    boolean areSocketsUnread() {
        return areWritesStuck || cpu.isHeld();
    }

    public void stickDisk() {
        faultInjected();
        isDiskStuck = true;
    }

    boolean isDiskStuck() {
        return isDiskStuck;
    }

    public void healDisk() {
        fsyncMaxMs = FSYNC_MS_MAX;
        fsyncMinMs = 1;
        writeMs = 0;
        isDiskStuck = false;
        areWritesStuck = false;
        storage.disks().forEach(SimDisk::heal);
    }

    long fsyncMs() {
        // Slow enough for a power cut to find acknowledged records in page caches.
        return world.between(fsyncMinMs, Math.max(fsyncMaxMs, cluster.wantedMode() == FlushMode.OS ? 1_000 : 0));
    }

    void jumpClock(long byMs) {
        clockAheadMs += byMs;
        cluster.clockJumped(clockAheadMs);
    }
}
