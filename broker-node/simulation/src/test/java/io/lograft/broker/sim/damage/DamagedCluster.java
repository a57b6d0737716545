package io.lograft.broker.sim.damage;

import io.grpc.BindableService;
import io.lograft.broker.app.member.BrokerReplicationStack;
import io.lograft.broker.host.scrub.ScrubConfig;
import io.lograft.broker.remote.store.MemoryStore;
import io.lograft.broker.replica.runtime.LocalReplicaRegistry;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.sim.SimCluster;
import io.lograft.broker.sim.SimProcess;
import io.lograft.broker.sim.SimTenant;
import io.lograft.broker.sim.SimWorkload;
import io.lograft.broker.sim.tiering.SimBucket;
import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.setting.RemoteStorageSettingTable;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.InternalTopic;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/** A cluster with one partition for users, whose disks are observed. */
final class DamagedCluster implements SimTenant {
    static final PartitionId EVENTS = new PartitionId(new TopicId(1, 1), 0);
    static final PartitionId COORDINATOR = new PartitionId(new TopicId(1, 2), 0);
    static final String EVENTS_NAME = "events-0";
    private static final ScrubConfig SCRUB = new ScrubConfig(16 << 20, 3_000);
    private static final long REQUEST_TIMEOUT_MS = 1_000;

    private final SimWorld world;
    private final SimWorkload workload;
    private final DamageMistake mistake;
    private final SimCluster machines;
    private final List<ObservedDisk> disks;
    private final Optional<SimBucket> bucket;
    private final CommittedRecords committed;
    private final Map<Integer, DamagedBroker> brokers = new HashMap<>();

    private long deletionAskedBelow;
    private long deletedBelow;

    DamagedCluster(SimWorld world, SimWorkload workload, DamageMistake mistake) {
        this.world = world;
        this.workload = workload;
        this.mistake = mistake;
        committed = new CommittedRecords(workload.compacts());
        bucket = workload.hasRemoteStorage()
                ? Optional.of(new SimBucket(world, new MemoryStore(), stored -> {}, deleted -> {}))
                : Optional.empty();
        machines = new SimCluster(world, this);
        machines.scrub(SCRUB);
        disks = machines.machines().stream().map(ObservedDisk::new).toList();
    }

    /** Starts the brokers, and creates the topics. */
    void begin() {
        machines.start();
        Map<String, String> settings = new HashMap<>(Map.of("retention.ms", "-1", "retention.bytes", "-1"));
        if (workload.compacts()) {
            settings.putAll(Map.of(
                    "cleanup.policy",
                    "compact",
                    "min.cleanable.dirty.ratio",
                    "0." + world.between(1, 5),
                    "delete.retention.ms",
                    world.chance(0.75) ? "2000" : "600000"));
        }
        if (workload.hasRemoteStorage()) {
            settings.putAll(Map.of(
                    RemoteStorageSettingTable.REMOTE_STORAGE.topicKey(),
                    "true",
                    RemoteStorageSettingTable.REMOTE_UPLOAD_INTERVAL.topicKey(),
                    "3000",
                    RemoteStorageSettingTable.RESTORE_HOLD.topicKey(),
                    "0",
                    RemoteStorageSettingTable.LOCAL_RETENTION_BYTES.topicKey(),
                    Integer.toString(world.between(4_000, 40_000))));
        }
        machines.await("the topic", () -> machines.createTopic(EVENTS.topic(), "events", 1, false, settings));
        if (workload.hasTransactions()) {
            machines.await(
                    "the coordinator's topic",
                    () -> machines.createTopic(COORDINATOR.topic(), InternalTopic.TRANSACTIONS.topicName(), 1, true));
        }
    }

    @Override
    public String clusterId() {
        return "damaged";
    }

    @Override
    public List<BindableService> start(SimProcess process) {
        DamagedBroker broker = new DamagedBroker(this, process, bucket);
        brokers.put(process.id(), broker);
        process.member().registry().watch(new LocalReplicaRegistry.Watcher() {
            @Override
            public void added(ReplicaRuntime replica) {
                if (replica.id().equals(EVENTS)) {
                    broker.observe(replica);
                    mistake.plantIn(DamagedCluster.this, process, replica);
                }
            }

            @Override
            public void removed(ReplicaRuntime replica) {}
        });
        return List.of(broker.transactions().peerService());
    }

    @Override
    public void metadataChanged(ClusterImage before, ClusterImage now) {
        if (now.hostedPartition(EVENTS)
                .filter(partition -> partition.lastUncleanEpoch() >= 0)
                .isPresent()) {
            throw Invariant.P6.broken("an unclean leader is elected without an operator");
        }
    }

    @Override
    public void compacts(PartitionId partition, long end) {
        if (partition.equals(EVENTS) && end > committed.end()) {
            throw Invariant.C4.broken("a replica compacts up to " + end);
        }
    }

    // ---- requests

    Optional<DamagedBroker> leader(PartitionId partition) {
        return Optional.ofNullable(brokers.get(image(partition).leader()))
                .filter(broker -> broker.process().isAlive());
    }

    /** Sends a request to a partition's leader. The answer comes once, and is null if there is none in time. */
    <R> void ask(PartitionId partition, Function<DamagedBroker, CompletableFuture<R>> request, Consumer<R> answer) {
        CompletableFuture<R> first = new CompletableFuture<>();
        leader(partition)
                .ifPresent(broker -> broker.process()
                        .serve(() -> request.apply(broker).whenComplete((reply, failure) -> {
                            if (failure != null) {
                                first.completeExceptionally(failure);
                            } else if (broker.process().isAlive()) {
                                first.complete(reply);
                            }
                        })));
        world.after(REQUEST_TIMEOUT_MS, () -> first.complete(null));
        // The answer is a step of its own, because the future would swallow a failed check.
        first.whenComplete((reply, failure) -> world.after(world.between(5, 60), () -> answer.accept(first.join())));
    }

    void deleteRecords(long beforeOffset) {
        deletionAskedBelow = beforeOffset;
        replica(new BrokerId(image(EVENTS).leader()), EVENTS).orElseThrow().deleteRecords(beforeOffset, 5_000, done -> {
            if (done.code() == ErrorCode.NONE) {
                deletedBelow = beforeOffset;
            }
        });
    }

    long deletionAskedBelow() {
        return deletionAskedBelow;
    }

    long deletedBelow() {
        return deletedBelow;
    }

    // ---- files

    void damage(ObservedDisk disk, FileDamage damage) {
        world.trace(() -> "DAMAGE on " + disk + ": " + damage
                + (damage.path().endsWith(".log")
                        ? disk.intactBatches(damage.path()).stream()
                                .filter(damage::hits)
                                .map(StoredBatch::baseOffset)
                                .toList()
                        : ""));
        disk.suffer(damage);
    }

    /** Returns the offsets that need no replica, because they are deleted or in the bucket. */
    BitSet offsetsBesideReplicas(String partition) {
        BitSet offsets = new BitSet();
        if (partition.equals(EVENTS_NAME)) {
            offsets.set(0, (int) Math.max(
                    deletedBelow,
                    machines.quorum().image().remote().log(EVENTS).extent().endOffset()));
        }
        return offsets;
    }

    // ---- parts

    List<PartitionId> partitions() {
        return workload.hasTransactions() ? List.of(EVENTS, COORDINATOR) : List.of(EVENTS);
    }

    List<String> partitionNames() {
        return partitions().stream().map(DamagedCluster::nameOf).toList();
    }

    static String nameOf(PartitionId partition) {
        return partition.equals(EVENTS) ? EVENTS_NAME : InternalTopic.TRANSACTIONS.topicName() + "-0";
    }

    PartitionImage image(PartitionId partition) {
        return machines.partitionImage(partition).orElseThrow();
    }

    Optional<ReplicaRuntime> replica(BrokerId broker, PartitionId partition) {
        return Optional.ofNullable(machines.process(broker.value())).stream()
                .flatMap(process -> process.member().registry().all().stream())
                .filter(replica -> replica.id().equals(partition) && !replica.hasFailed())
                .findFirst();
    }

    @Override
    public BrokerReplicationStack.Interceptors interceptors(BrokerId broker) {
        return AppendObserver.of(disk(broker));
    }

    ObservedDisk disk(BrokerId broker) {
        return disks.get(broker.value() - 1);
    }

    List<ObservedDisk> disks() {
        return disks;
    }

    /** Returns the disks with a replica of the users' partition. */
    List<ObservedDisk> replicaDisks() {
        return image(EVENTS).replicaIds().stream().map(this::disk).toList();
    }

    void pass(long ms) {
        world.runUntil(world.nowMs() + ms);
    }

    <T> T anyOf(List<T> choices) {
        return choices.get(world.between(0, choices.size() - 1));
    }

    SimWorld world() {
        return world;
    }

    SimCluster machines() {
        return machines;
    }

    CommittedRecords committed() {
        return committed;
    }

    DamageMistake mistake() {
        return mistake;
    }
}
