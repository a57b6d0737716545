package io.lograft.broker.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.BindableService;
import io.lograft.broker.app.member.BrokerReplicationStack;
import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.config.CleanupConfig;
import io.lograft.broker.log.config.CompactionConfig;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.config.RetentionConfig;
import io.lograft.broker.log.io.AtomicFileIo;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.retention.RetentionPolicy;
import io.lograft.broker.replica.ProduceOutcome;
import io.lograft.broker.replica.ReplicaEffect;
import io.lograft.broker.replica.ReplicaEvent;
import io.lograft.broker.replica.RequiredAcks;
import io.lograft.broker.replica.runtime.ProduceBatchRequest;
import io.lograft.broker.replica.runtime.ProduceBatchRequestFixture;
import io.lograft.broker.replica.runtime.ReplicaLogAdapter;
import io.lograft.broker.replica.runtime.ReplicaReadBounds;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.broker.sim.world.TracedLog;
import io.lograft.broker.statemachine.StateMachineInterceptor;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.PartitionTarget;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import io.lograft.testing.TestSeeds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * A slow partition lives through several retention times, while its replicas are moved, refilled and restarted. Each record
 * has a producer of its own. Old and new replicas are held to the same bounds, which count from when a record was written.
 * The seed draws the cleanup policy and the timestamps.
 */
final class ExpiryRun implements SimTenant {
    private static final PartitionId PARTITION = new PartitionId(new TopicId(1, 1), 0);
    private static final Pattern VALUE = Pattern.compile("<record (\\d+)>");
    private static final long RETENTION_MS = 80_000;
    private static final long SEGMENT_MS = 2_000;
    private static final long PRODUCER_EXPIRY_MS = 30_000;

    /** The simulator's longest interval between retention checks, and a tick before and after. */
    private static final long CHECK_MS = 7_000;

    /** The longest time for a restart or a change of the leader. */
    private static final long OUTAGE_MS = 7_000;

    private enum Timestamps {
        MISSING,
        RIGHT,
        WILD
    }

    private record Written(int number, long offset, long sentMs, long acknowledgedMs) {}

    private final SimWorld world;
    private final SimCluster cluster;
    private final Function<PartitionLog, StateMachineInterceptor<ReplicaEvent, ReplicaEffect>> mistake;
    private final Timestamps timestamps;
    private final boolean compacts;
    private final List<Written> written = new ArrayList<>();
    private int sentCount;

    ExpiryRun(long seed, Function<PartitionLog, StateMachineInterceptor<ReplicaEvent, ReplicaEffect>> mistake) {
        this.mistake = mistake;
        timestamps = Timestamps.values()[Math.floorMod(seed, 3)];
        compacts = seed % 2 == 0;
        world = new SimWorld(new SplittableRandom(seed).nextLong(), TestSeeds.isReplay());
        cluster = new SimCluster(world, this);
    }

    /** Keeps the cleaners from replacing any file. */
    void forbidRewrites() {
        world.after(500, () -> {
            if (cluster.partitionImage(PARTITION).isPresent()) {
                for (ReplicaRuntime replica : inSync()) {
                    var unused = replica.storage().holdFiles(true);
                }
            }
            forbidRewrites();
        });
    }

    void run() {
        assertThat(TracedLog.during(world, this::runThrough))
                .as("acknowledged records")
                .isGreaterThan(sentCount / 2);
    }

    private int runThrough() {
        cluster.start();
        cluster.await("the topic", () -> cluster.createTopic(PARTITION.topic(), "events", 1, false));
        for (int second = 1; world.nowMs() < 3 * RETENTION_MS; second++) {
            inSync().stream().filter(ExpiryRun::leads).forEach(this::write);
            world.runUntil(world.nowMs() + 1_000);
            inSync().forEach(this::check);
            if (second % 12 == 0
                    && partition().isr().size() == partition().replicas().size()) {
                disturb(cluster.machine(partition().leader()));
            }
        }
        return written.size();
    }

    private void write(ReplicaRuntime leader) {
        int number = ++sentCount;
        long sentMs = world.nowMs();
        BatchBuilder builder = new BatchBuilder(1_024);
        builder.append(
                timestampMs(),
                ("key " + number).getBytes(StandardCharsets.UTF_8),
                ("<record " + number + ">").getBytes(StandardCharsets.UTF_8));
        ByteBuffer batch =
                ByteBuffer.wrap(builder.build(BatchOptions.idempotent(Compression.NONE, number, (short) 0, 0)));
        ProduceBatchRequest.Reply reply = (outcome, timeMs) -> {
            if (outcome instanceof ProduceOutcome.Acknowledged done) {
                written.add(new Written(number, done.baseOffset(), sentMs, world.nowMs()));
            }
        };
        leader.produce(ProduceBatchRequestFixture.request(
                batch, BatchHeader.read(batch, 0), RequiredAcks.ALL, 0, 2_000, -1, reply, () -> {}));
    }

    private long timestampMs() {
        long nowMs = SimMachine.rightTimeMs(world);
        return switch (timestamps) {
            case MISSING -> -1;
            case RIGHT -> nowMs;
            case WILD -> nowMs + Duration.ofDays(world.between(-1_000, 1_000)).toMillis();
        };
    }

    private void disturb(SimMachine leader) {
        switch (world.between(0, 5)) {
            case 0 -> leader.process().stop(1_000);
            case 1 -> {
                leader.crash();
                leader.start();
            }
            case 2 -> {
                leader.crash();
                leader.storage().disks().forEach(SimDisk::wipe);
                leader.start();
            }
            default -> {
                int next = leader.id() % cluster.size() + 1;
                var target = new PartitionTarget(
                        PARTITION, List.of(new BrokerId(next), new BrokerId(next % cluster.size() + 1)));
                cluster.quorum().administer(new MetadataCommand.ReassignPartitions(List.of(target), 0, false));
            }
        }
    }

    private void check(ReplicaRuntime replica) {
        PartitionLog log = replica.log();
        Set<Integer> stored = recordsInFiles(replica);
        // The records after the newest one in the files may be in a write buffer.
        int bufferedAfter = diskOf(replica).isMarkedAsBuffered()
                ? stored.stream().max(Integer::compare).orElse(-1)
                : Integer.MAX_VALUE;
        // Unless its timestamp is right, a record goes by its append time, which may be an eighth late.
        long expiredMs = RETENTION_MS + (timestamps == Timestamps.RIGHT ? 0 : RETENTION_MS / 8) + OUTAGE_MS;
        long erasedMs = expiredMs + RetentionPolicy.eraseDelayMs(RETENTION_MS, SEGMENT_MS) + 2 * CHECK_MS;
        for (Written record : written) {
            long ageMsMin = world.nowMs() - record.acknowledgedMs();
            long ageMsMax = world.nowMs() - record.sentMs();
            boolean isServed = record.offset() >= log.logStartOffset();
            boolean isStored = stored.contains(record.number());
            boolean isKnown = log.lastOf(record.number()).isPresent();
            require(
                    Invariant.KEPT_WITHIN_RETENTION,
                    ageMsMax >= RETENTION_MS || (isServed && (isStored || record.number() > bufferedAfter)),
                    replica,
                    record);
            require(
                    Invariant.EXPIRED_IN_TIME,
                    ageMsMin <= expiredMs + SEGMENT_MS + CHECK_MS || !isServed || !leads(replica),
                    replica,
                    record);
            require(Invariant.ERASED_IN_TIME, ageMsMin <= erasedMs || !isStored, replica, record);
            require(Invariant.PRODUCERS_KEPT, ageMsMax >= PRODUCER_EXPIRY_MS || isKnown, replica, record);
            require(
                    Invariant.PRODUCERS_EXPIRE,
                    ageMsMin <= PRODUCER_EXPIRY_MS * 9 / 8 + OUTAGE_MS || !isKnown,
                    replica,
                    record);
        }
        require(
                Invariant.FEW_SEGMENTS,
                log.segments().size() <= erasedMs / SEGMENT_MS,
                replica,
                log.segments().size());
    }

    private void require(Invariant invariant, boolean holds, ReplicaRuntime replica, Object subject) {
        if (!holds) {
            throw invariant.broken(
                    subject + " on broker " + replica.broker() + " at " + world.nowMs() + " ms with " + timestamps
                            + " timestamps; the log starts at " + replica.log().logStartOffset() + " in "
                            + replica.log().segments().getFirst());
        }
    }

    private Set<Integer> recordsInFiles(ReplicaRuntime replica) {
        FileStore files = diskOf(replica).files();
        Set<Integer> numbers = new HashSet<>();
        try {
            for (String name : files.list(replica.name())) {
                String content =
                        new String(AtomicFileIo.read(files, replica.name() + "/" + name), StandardCharsets.ISO_8859_1);
                VALUE.matcher(content).results().forEach(value -> numbers.add(Integer.valueOf(value.group(1))));
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        return numbers;
    }

    private SimDisk diskOf(ReplicaRuntime replica) {
        return cluster.machine(replica.broker().value()).storage().disks().getFirst();
    }

    private PartitionImage partition() {
        return cluster.partitionImage(PARTITION).orElseThrow();
    }

    private List<ReplicaRuntime> inSync() {
        return partition().isr().stream()
                .map(id -> cluster.process(id.value()))
                .filter(Objects::nonNull)
                .flatMap(process -> process.member().registry().find(PARTITION).stream())
                .filter(replica -> !replica.isStopped())
                .toList();
    }

    private static boolean leads(ReplicaRuntime replica) {
        return replica.view().role() == ReplicaReadBounds.Role.LEADER;
    }

    @Override
    public LogConfig logDefaults(LogConfig usual) {
        return new LogConfig(
                1 << 20,
                Duration.ofMillis(SEGMENT_MS),
                usual.indexIntervalBytes(),
                usual.tail(),
                Duration.ofMillis(PRODUCER_EXPIRY_MS),
                usual.producerBudget(),
                usual.timestamps(),
                CleanupConfig.withoutHolds(
                        true,
                        compacts,
                        new RetentionConfig(RETENTION_MS, -1),
                        CompactionConfig.ofUserTopic(0.1, 0, Long.MAX_VALUE, 0)));
    }

    @Override
    public BrokerReplicationStack.Interceptors interceptors(BrokerId broker) {
        return new BrokerReplicationStack.Interceptors(
                StateMachineInterceptor.none(),
                name -> StateMachineInterceptor.none(),
                directory -> (log, replica) ->
                        new ReplicaRuntime.Parts(replica.apply(new ReplicaLogAdapter(log)), log, mistake.apply(log)));
    }

    @Override
    public String clusterId() {
        return "expiry";
    }

    @Override
    public List<BindableService> start(SimProcess process) {
        return List.of();
    }

    @Override
    public void metadataChanged(ClusterImage before, ClusterImage now) {}

    @Override
    public void compacts(PartitionId partition, long end) {}
}
