package io.lograft.broker.sim.slip;

import io.grpc.BindableService;
import io.lograft.broker.log.LogFolder;
import io.lograft.broker.log.io.AtomicFileIo;
import io.lograft.broker.replica.ProduceOutcome;
import io.lograft.broker.replica.RequiredAcks;
import io.lograft.broker.replica.runtime.ProduceBatchRequestFixture;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.sim.SimBatch;
import io.lograft.broker.sim.SimCluster;
import io.lograft.broker.sim.SimDisk;
import io.lograft.broker.sim.SimMachine;
import io.lograft.broker.sim.SimProcess;
import io.lograft.broker.sim.SimTenant;
import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.PartitionElectionKind;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.control.DurabilityDefaults;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.model.BrokerId;
import io.lograft.model.FlushMode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A cluster with three log directories for each broker, and topics with one to three replicas, which are written all the time. */
final class SlipCluster implements SimTenant {
    /** A topic's position here is one less than its number of replicas. */
    private static final List<String> TOPICS = List.of("single", "double", "triple");

    private static final int PARTITIONS = 2;
    private static final int DIRECTORIES = 3;

    private final SimWorld world;
    private final SimCluster machines;

    /** The values of the acknowledged records, by offset. */
    private final Map<PartitionId, NavigableMap<Long, String>> acknowledged = new TreeMap<>();

    private boolean isWriting = true;
    private boolean allowsUncleanElections;
    private int recordCount;
    private ClusterImage oldMetadata;

    /** The partitions that have had a leader since the slip. */
    private final Set<PartitionId> led = new TreeSet<>();

    SlipCluster(SimWorld world) {
        this.world = world;
        machines = new SimCluster(world, this);
        machines.machines().forEach(machine -> machine.configure(disksOf(machine)));
    }

    /** Returns the disks that belong into {@code log.dirs}. The machine has one more. */
    static List<SimDisk> disksOf(SimMachine machine) {
        return machine.storage().disks().subList(0, DIRECTORIES);
    }

    /** Starts the brokers, creates the topics, and begins to write. */
    void begin(FlushMode mode) {
        machines.start();
        for (int replicas = TOPICS.size(); replicas >= 1; replicas--) {
            if (replicas == 1) {
                saveMetadataWithFormerTopic(mode);
            }
            TopicId id = new TopicId(1, replicas);
            create(id, replicas, mode);
            for (int number = 0; number < PARTITIONS; number++) {
                acknowledged.put(new PartitionId(id, number), new TreeMap<>());
            }
        }
        write();
    }

    private void saveMetadataWithFormerTopic(FlushMode mode) {
        TopicId former = new TopicId(2, 1);
        create(former, 1, mode);
        world.runUntil(world.nowMs() + world.between(0, 500));
        oldMetadata = machines.quorum().image();
        machines.await(
                "the deletion",
                () -> administer(new MetadataCommand.DeleteTopic(TOPICS.getFirst(), Optional.of(former))));
    }

    ClusterImage oldMetadata() {
        return oldMetadata;
    }

    private void create(TopicId id, int replicas, FlushMode mode) {
        MetadataCommand create = new MetadataCommand.CreateTopic(
                id,
                TOPICS.get(replicas - 1),
                PARTITIONS,
                replicas,
                new TreeMap<>(Map.of(
                        "retention.ms", "-1", "retention.bytes", "-1", "flush.mode", DurabilityDefaults.text(mode))),
                new TopicDefaults(1, replicas, 2, mode),
                world.between(0, 1_000),
                false,
                false,
                false);
        machines.await("the topic", () -> administer(create));
    }

    private boolean administer(MetadataCommand command) {
        return machines.quorum()
                .administer(command)
                .filter(reply -> reply.isOk())
                .isPresent();
    }

    private void write() {
        world.after(world.between(20, 120), this::write);
        noteLeaders();
        PartitionId partition = anyOf(partitions());
        String value = valueOf(recordCount++);
        BatchBuilder builder = new BatchBuilder(1 << 10);
        builder.append(1_000, null, value.getBytes(StandardCharsets.UTF_8));
        ByteBuffer batch = ByteBuffer.wrap(builder.build(BatchOptions.plain(Compression.NONE)));
        machines.partitionImage(partition)
                .flatMap(known -> replica(known.leader(), partition))
                .filter(leader -> isWriting)
                .ifPresent(leader -> leader.produce(ProduceBatchRequestFixture.request(
                        batch,
                        BatchHeader.read(batch, 0),
                        RequiredAcks.ALL,
                        0,
                        5_000,
                        -1,
                        (outcome, appendTimeMs) -> {
                            if (outcome instanceof ProduceOutcome.Acknowledged done) {
                                acknowledged.get(partition).put(done.baseOffset(), value);
                            }
                        },
                        () -> {})));
    }

    private static String valueOf(int record) {
        return "record " + record + ";";
    }

    /** Returns the values of all records that were sent so far. */
    Set<String> written() {
        return IntStream.range(0, recordCount).mapToObj(SlipCluster::valueOf).collect(Collectors.toSet());
    }

    Set<String> acknowledgedValues() {
        return acknowledged.values().stream()
                .flatMap(records -> records.values().stream())
                .collect(Collectors.toSet());
    }

    void stopWriting() {
        isWriting = false;
    }

    /** Orders an unclean election for each partition without a leader. */
    void electUncleanly() {
        allowsUncleanElections = true;
        machines.await(
                "the elections",
                () -> administer(new MetadataCommand.ElectLeaders(partitions(), PartitionElectionKind.UNCLEAN)));
    }

    // ---- checks

    /** Describes a partition whose replicas are not all running and in sync, with the same end. */
    Optional<String> flaw() {
        return partitions().stream()
                .filter(partition -> !isWhole(partition))
                .map(partition -> nameOf(partition) + " is " + image(partition))
                .findFirst();
    }

    private boolean isWhole(PartitionId partition) {
        PartitionImage image = image(partition);
        List<ReplicaRuntime> running = image.isr().stream()
                .flatMap(broker -> replica(broker.value(), partition).stream())
                .toList();
        return image.hasLeader()
                && image.reports().isEmpty()
                && running.size() == image.replicas().size()
                && (isWriting
                        || running.stream()
                                        .map(replica -> replica.log().logEndOffset())
                                        .distinct()
                                        .count()
                                == 1);
    }

    /** Requires that the folder of each running replica has each acknowledged record at its offset. */
    void requireRecordsInAllReplicas() throws IOException {
        for (PartitionId partition : partitions()) {
            for (BrokerId broker : image(partition).replicaIds()) {
                requireRecords(partition, List.of(machines.machine(broker.value())), LogFolder.State.IN_USE::equals);
            }
        }
    }

    /** Requires that each acknowledged record is in a replica, or in a folder that only an operator deletes. */
    void requireRecordsOnSomeDisk() throws IOException {
        for (PartitionId partition : partitions()) {
            requireRecords(
                    partition,
                    machines.machines(),
                    state -> state == LogFolder.State.IN_USE || state == LogFolder.State.KEPT);
        }
    }

    private void requireRecords(PartitionId partition, List<SimMachine> where, Predicate<LogFolder.State> counts)
            throws IOException {
        Set<Map.Entry<Long, String>> lacking =
                new LinkedHashSet<>(acknowledged.get(partition).entrySet());
        for (SimDisk disk :
                where.stream().flatMap(each -> disksOf(each).stream()).toList()) {
            for (LogFolder folder : LogFolder.list(disk.files(), counts)) {
                for (String file : disk.files().list(folder.name())) {
                    if (file.endsWith(".log") && folder.partition().toString().equals(nameOf(partition))) {
                        SimBatch.decode(ByteBuffer.wrap(AtomicFileIo.read(disk.files(), folder.name() + "/" + file)))
                                .forEach(batch ->
                                        lacking.remove(Map.entry(batch.header().baseOffset(), batch.payload())));
                    }
                }
            }
        }
        if (!lacking.isEmpty()) {
            throw Invariant.SLIP_COSTS_NOTHING.broken(nameOf(partition) + " lacks " + lacking.size()
                    + " records from " + lacking.iterator().next() + " on, at the brokers "
                    + where.stream().map(SimMachine::id).toList());
        }
    }

    @Override
    public void metadataChanged(ClusterImage before, ClusterImage now) {
        for (PartitionId partition : partitions()) {
            Optional<PartitionImage> state = now.hostedPartition(partition);
            if (!allowsUncleanElections
                    && state.filter(known -> known.lastUncleanEpoch() >= 0).isPresent()) {
                throw Invariant.P6.broken(nameOf(partition) + " has an unclean leader without an operator");
            }
        }
    }

    /** Begins to record which partitions a replica leads. */
    void slipMade() {
        led.clear();
    }

    boolean wasLedSinceSlip(PartitionId partition) {
        return led.contains(partition);
    }

    boolean wasLedSinceSlip(String name) {
        return wasLedSinceSlip(idOf(name));
    }

    private void noteLeaders() {
        partitions().stream()
                .filter(partition -> machines.partitionImage(partition)
                        .flatMap(known -> replica(known.leader(), partition))
                        .isPresent())
                .forEach(led::add);
    }

    // ---- parts

    @Override
    public String clusterId() {
        return "slips";
    }

    @Override
    public int diskCount() {
        return DIRECTORIES + 1;
    }

    @Override
    public List<BindableService> start(SimProcess process) {
        return List.of();
    }

    @Override
    public void compacts(PartitionId partition, long end) {
        throw new IllegalStateException(partition + " is not compacted");
    }

    List<PartitionId> partitions() {
        return List.copyOf(acknowledged.keySet());
    }

    static String nameOf(PartitionId partition) {
        return TOPICS.get((int) partition.topic().low() - 1) + "-" + partition.partition();
    }

    /** Returns the name of the other partition of the same topic. */
    static String siblingOf(String partition) {
        return partition.substring(0, partition.length() - 1) + (partition.endsWith("0") ? 1 : 0);
    }

    /** Returns the name of another topic's partition with the same number. */
    static String cousinOf(String partition) {
        return (partition.startsWith("triple") ? "double" : "triple") + partition.substring(partition.indexOf('-'));
    }

    List<SimMachine> withoutReplicaOf(String name) {
        PartitionImage image = image(idOf(name));
        return machines.machines().stream()
                .filter(machine -> !image.isReplica(new BrokerId(machine.id())))
                .toList();
    }

    private PartitionId idOf(String name) {
        return partitions().stream()
                .filter(partition -> nameOf(partition).equals(name))
                .findFirst()
                .orElseThrow();
    }

    PartitionImage image(PartitionId partition) {
        return machines.partitionImage(partition).orElseThrow();
    }

    private Optional<ReplicaRuntime> replica(int broker, PartitionId partition) {
        return Optional.ofNullable(machines.process(broker))
                .flatMap(process -> process.member().registry().find(partition))
                .filter(replica -> !replica.hasFailed());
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
}
