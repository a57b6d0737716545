package io.lograft.broker.sim.tiering;

import io.lograft.broker.cluster.BrokerSession;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.Pacer;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.remote.RemoteLogLimits;
import io.lograft.broker.remote.read.RemoteLogReader;
import io.lograft.broker.remote.runtime.RemoteLogScheduler;
import io.lograft.broker.remote.runtime.RemoteStorageContext;
import io.lograft.broker.remote.store.AsyncObjectStore;
import io.lograft.broker.remote.store.MemoryStore;
import io.lograft.broker.remote.store.RemoteTransferRateLimiter;
import io.lograft.broker.remote.task.ClusterTaskRunner;
import io.lograft.broker.service.read.FetchBatchSource;
import io.lograft.broker.sim.SimCluster;
import io.lograft.broker.sim.SimProcess;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.broker.sim.world.SimulationFailure;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.setting.RemoteStorageSettingTable;
import java.util.Map;
import java.util.Optional;

/** Remote storage in one run: its settings, the troubles of its store, and an operator who turns it off and on. */
public final class SimTiering {
    private static final String ENABLE = RemoteStorageSettingTable.REMOTE_STORAGE.topicKey();
    private static final String COPY_DISABLE = RemoteStorageSettingTable.REMOTE_COPY_DISABLED.topicKey();
    private static final String DELETE_ON_DISABLE = RemoteStorageSettingTable.REMOTE_DELETE_ON_DISABLE.topicKey();
    private static final Map<String, String> ON = Map.of(ENABLE, "true", COPY_DISABLE, "false");
    private static final long CACHE_BYTES = 4 << 20;

    private final SimCluster cluster;
    private final SimWorld world;
    private final TieringChecker checker;
    private final SimBucket bucket;
    private final RemoteLogScheduler.Settings settings;
    private final int uploadIntervalMs;
    private final int localBytes;

    /** Objects and pages are small, so that a run has many. */
    public SimTiering(SimCluster cluster) {
        this.cluster = cluster;
        this.world = cluster.world();
        MemoryStore objects = new MemoryStore();
        this.checker = new TieringChecker(cluster, objects);
        this.bucket = new SimBucket(world, objects, checker::stored, checker::deleted);
        this.settings = new RemoteLogScheduler.Settings(
                new RemoteLogLimits(
                        world.between(600, 4_000),
                        world.between(2, 6),
                        world.between(200, 3_000),
                        world.between(3_000, 10_000),
                        4),
                world.chance(0.2) ? world.between(20_000, 60_000) : Long.MAX_VALUE,
                world.between(0, 8_000),
                86_400_000);
        this.uploadIntervalMs = world.between(1_000, 3_000);
        this.localBytes = world.between(1, 6_000);
    }

    public TieringChecker checker() {
        return checker;
    }

    SimBucket bucket() {
        return bucket;
    }

    /** In runs that change settings, a topic may have records before its uploads begin. */
    public Map<String, String> topicSettings() {
        return Map.of(
                ENABLE,
                Boolean.toString(!cluster.changesSettings() || world.chance(0.5)),
                RemoteStorageSettingTable.REMOTE_UPLOAD_INTERVAL.topicKey(),
                Integer.toString(uploadIntervalMs),
                RemoteStorageSettingTable.LOCAL_RETENTION_BYTES.topicKey(),
                Integer.toString(localBytes),
                // These runs have no restore points, so each hold ends at its bound.
                RemoteStorageSettingTable.RESTORE_HOLD.topicKey(),
                Integer.toString(localBytes % 2 * uploadIntervalMs));
    }

    /** Starts the uploads of a process, and returns its source for readers. */
    public FetchBatchSource start(SimProcess process) {
        BrokerSession session = process.member().session();
        EventLoop loop = process.threads().taskLoop("remote", process.machine().clock());
        AsyncObjectStore calls = bucket.callsOf(process);
        RemoteStorageContext context = new RemoteStorageContext(
                () -> new BrokerRef(process.brokerId(), session.brokerEpoch()),
                session::image,
                session::submit,
                process.member().registry(),
                calls,
                loop,
                process.threads().workers("upload-read", 4),
                world::nextLong);
        RemoteLogScheduler uploads = new RemoteLogScheduler(
                context, settings, partition -> new TieringMistakes(cluster, process, partition));
        uploads.start(new ClusterTaskRunner(process.brokerId(), session::image, loop, BrokerMetrics.NONE));
        RemoteLogReader reader = new RemoteLogReader(
                calls,
                readerSizes(process, CACHE_BYTES),
                new RemoteTransferRateLimiter(Pacer.UNLIMITED),
                loop,
                uploads::reportLostObject);
        process.member().repairs().readBucketBy(reader.repairs()::read);
        return reader;
    }

    /** Simulated objects are all small, so every second broker reads them as it would read large ones. */
    public static RemoteLogReader.Sizes readerSizes(SimProcess process, long cacheBytes) {
        return process.brokerId().value() % 2 == 0
                ? new RemoteLogReader.Sizes(cacheBytes, 0, 0)
                : RemoteLogReader.Sizes.withUsualChunks(cacheBytes, 0);
    }

    // ---- faults

    public void begin() {
        troubleTheStore();
        if (cluster.changesSettings()) {
            world.after(world.between(100, 4_000), this::turnOffOrOn);
        }
    }

    private void troubleTheStore() {
        if (!cluster.isHealed()) {
            bucket.changeTrouble(cluster.size());
            world.after(world.between(100, world.chance(0.1) ? 15_000 : 2_500), this::troubleTheStore);
        }
    }

    /** Has the store refuse all calls until it heals. */
    public void refuseAllCalls() {
        bucket.troubleAll(SimBucket.Trouble.REFUSED);
    }

    private void turnOffOrOn() {
        if (cluster.isHealed()) {
            return;
        }
        boolean discards = world.chance(0.3);
        if (world.chance(0.5)) {
            cluster.alterTopic(ON);
        } else if (world.chance(0.3)) {
            cluster.alterTopic(Map.of(COPY_DISABLE, "true"));
        } else if (cluster.alterTopic(Map.of(ENABLE, "false", DELETE_ON_DISABLE, Boolean.toString(discards)))
                && discards) {
            cluster.userPartitions().forEach(checker::mayDiscard);
        }
        world.after(world.between(20, 4_000), this::turnOffOrOn);
    }

    // ---- the end

    public void heal() {
        bucket.heal();
    }

    /** False while there is no controller. */
    public boolean turnOn() {
        return cluster.alterTopic(ON);
    }

    /** What still has to be uploaded or deleted. */
    public Optional<SimulationFailure> unrest() {
        return bucket.hasLateCalls()
                ? Optional.of(new SimulationFailure("the store still has calls to carry out"))
                : checker.unrest(localBytes);
    }
}
