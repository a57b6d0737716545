package io.lograft.broker.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.Founding;
import io.lograft.broker.IsrProposalFixture;
import io.lograft.broker.MetadataCommandFixture;
import io.lograft.broker.balance.BalanceSettings.Mode;
import io.lograft.metadata.codec.MetadataCommandCodec;
import io.lograft.metadata.codec.MetadataRecordCodec;
import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.DirectoryAssignment;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.PartitionTarget;
import io.lograft.metadata.command.PlannedMove;
import io.lograft.metadata.command.ReplicaAssignment;
import io.lograft.metadata.command.Retirement;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.control.MetadataCommandDispatcher;
import io.lograft.metadata.control.MetadataCommandResult;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A cluster in virtual time, with the real {@link ClusterBalancer} and the real rules of the metadata. Brokers only
 * have disks, copy at the default rate, and report. Every command is checked:
 *
 * <ul>
 *   <li>No move begins that takes a disk past its limit.
 *   <li>No move begins or ends with fewer replicas in sync than there were.
 *   <li>A partition with a replica on a broker that is down is moving, or the status says why not.
 * </ul>
 */
final class SimulatedCluster {
    static final long GB = 1_000_000_000;
    static final long MINUTE = 60_000;
    static final long HOUR = 60 * MINUTE;
    private static final long TICK_MS = 30_000;
    private static final long COPY_RATE = 50_000_000;

    final List<BrokerId> voters = new ArrayList<>();

    /** The brokers whose Raft ports cannot be reached. */
    final Set<BrokerId> unableToVote = new HashSet<>();

    private final BalanceMistake mistake;
    private final Random random;
    private final Map<BrokerId, SimulatedDisks> disks = new TreeMap<>();
    private final Map<PartitionId, Long> sizes = new TreeMap<>();
    private final Map<PartitionId, Double> rates = new TreeMap<>();
    private final List<PlannedMove> moves = new ArrayList<>();
    private ClusterImage image = ClusterImage.empty();
    private BalanceSettings settings = new BalanceSettings(Mode.HEAL, 15 * MINUTE, 80, COPY_RATE);
    private long nowMs = 1_800_000_000_000L;
    private long reportPeriodMs = TICK_MS;
    private double lossShare;
    private ClusterBalancer balancer;
    private BalanceStatus status;

    /** Has a broker with one disk of 1,000 GB for each letter, which names its rack. A dash is no rack. */
    SimulatedCluster(String racks, BalanceMistake mistake, long seed) {
        this.mistake = mistake;
        this.random = new Random(seed);
        Founding.commands("simulated").forEach(this::submit);
        racks.chars().forEach(rack -> add((char) rack, 1_000 * GB));
        electController();
    }

    SimulatedCluster(String racks) {
        this(racks, BalanceMistake.NONE, 1);
    }

    // ---- what operators and machines do

    /** Starts a new broker with disks of these sizes, and returns its id. */
    int add(char rack, long... diskBytes) {
        int id = disks.size() + 1;
        disks.put(id(id), new SimulatedDisks(id, diskBytes));
        start(id);
        if (rack != '-') {
            submit(new MetadataCommand.AlterSettings(
                    SettingsOwner.broker(id(id)),
                    new TreeMap<>(Map.of("broker.rack", "" + rack)),
                    new TreeSet<>(),
                    false));
        }
        return id;
    }

    void start(int id) {
        register(id);
        submit(new MetadataCommand.UnfenceBroker(broker(id).ref(), List.of()));
    }

    /** The first half of a start. The broker is still fenced. */
    void register(int id) {
        submit(MetadataCommandFixture.registerBroker(
                id(id),
                new UUID(id, image.index()),
                "",
                new BrokerAddress("host-" + id, 7400, ""),
                disks(id).ids(),
                true));
    }

    void kill(int... ids) {
        submit(new MetadataCommand.FenceBrokers(
                Arrays.stream(ids).mapToObj(id -> broker(id).ref()).toList()));
    }

    void stop(int id) {
        submit(MetadataCommand.DrainBroker.forShutdown(broker(id).ref()));
        kill(id);
    }

    void electController() {
        balancer = new ClusterBalancer(
                mistake == BalanceMistake.NEW_CONTROLLER_DOES_NOT_LISTEN ? nowMs - 2 * MINUTE : nowMs);
    }

    /** Time passes without a controller. */
    void skip(long ms) {
        nowMs += ms;
    }

    void mode(Mode mode) {
        settings = settings.withMode(mode);
    }

    void limitDisksTo(int percent) {
        settings = new BalanceSettings(settings.mode(), settings.deadAfterMs(), percent, COPY_RATE);
    }

    /** Brokers report only this often; 0 for never. */
    void reportEvery(long periodMs) {
        reportPeriodMs = periodMs;
    }

    /** This share of the controller's effects is lost. */
    void loseEffects(double share) {
        lossShare = share;
    }

    MetadataCommandReply retire(int id, Optional<BrokerId> successor) {
        return submit(new MetadataCommand.RetireBroker(
                id(id), Optional.of(new Retirement(successor, successor.isPresent(), 0))));
    }

    /** Creates a topic whose partitions have this size and this write rate each, and returns the first of them. */
    PartitionId topic(int partitions, int replicas, long bytes, double rate) {
        TopicId topic = new TopicId(1, image.index());
        assertThat(submit(new MetadataCommand.CreateTopic(
                                topic,
                                "t" + image.topicCount(),
                                partitions,
                                replicas,
                                new TreeMap<>(),
                                TopicDefaults.STANDARD,
                                random.nextLong(),
                                false,
                                false,
                                false))
                        .message())
                .isEmpty();
        for (int number = 0; number < partitions; number++) {
            PartitionId id = new PartitionId(topic, number);
            sizes.put(id, bytes);
            rates.put(id, rate);
            for (BrokerId broker : partition(id).replicaIds()) {
                disks.get(broker).put(directory(id, broker), id, bytes);
            }
        }
        return new PartitionId(topic, 0);
    }

    void writeAt(PartitionId partition, double rate) {
        rates.put(partition, rate);
    }

    void reassign(PartitionId partition, int... brokers) {
        submit(new MetadataCommand.ReassignPartitions(List.of(new PartitionTarget(partition, ids(brokers))), 0, false));
    }

    void rebalance() {
        report();
        ClusterBalancer.commands(balancer.rebalance(image, settings, 0, nowMs)).forEach(this::submit);
    }

    MetadataCommandReply submit(MetadataCommand command) {
        ClusterImage before = image;
        MetadataCommandResult decision = MetadataCommandDispatcher.decide(
                image, image.index() + 1, MetadataCommandCodec.fromBytes(MetadataCommandCodec.toBytes(command)));
        image = image.apply(
                image.index() + 1,
                decision.records().stream()
                        .map(record -> MetadataRecordCodec.fromBytes(MetadataRecordCodec.toBytes(record)))
                        .toList());
        if (command instanceof MetadataCommand.MoveReplicas || command instanceof MetadataCommand.AlterIsr) {
            decision.records().forEach(record -> checkIsr(before, (MetadataRecord.PartitionRecord) record));
        }
        if (command instanceof MetadataCommand.MoveReplicas planned) {
            moves.addAll(planned.moves());
            planned.moves().forEach(move -> checkDisks(before, move));
        }
        return decision.reply();
    }

    // ---- time

    void run(long ms) {
        for (long endMs = nowMs + ms; nowMs < endMs; ) {
            nowMs += TICK_MS;
            live().forEach(this::copy);
            if (reportPeriodMs > 0 && nowMs % reportPeriodMs == 0) {
                report();
            }
            if (mistake != BalanceMistake.WAITS_FOR_ALL_REPORTS || reportPeriodMs > 0) {
                round();
            }
        }
    }

    /** The broker deletes the replicas that it no longer has, and shares its rate among those that are behind. */
    private void copy(BrokerId broker) {
        SimulatedDisks own = disks.get(broker);
        own.deleteUnless(id -> partition(id).isReplica(broker));
        List<PartitionId> behind = partitions(
                one -> one.isReplica(broker) && one.hasLeader() && !one.isr().contains(broker));
        for (PartitionId id : behind) {
            DirectoryId directory = directory(id, broker);
            if (image.brokers().get(broker).hasDirectory(directory)) {
                own.put(
                        directory,
                        id,
                        Math.min(sizes.get(id), own.bytes(id) + COPY_RATE * TICK_MS / 1_000 / behind.size()));
                if (own.bytes(id) == sizes.get(id)) {
                    join(id, broker);
                }
            }
        }
    }

    private DirectoryId directory(PartitionId id, BrokerId broker) {
        DirectoryId named = partition(id).replica(broker).orElseThrow().directory();
        return named.isAssigned() ? named : assign(id, broker, disks.get(broker).withFewestReplicaBytes());
    }

    private DirectoryId assign(PartitionId id, BrokerId broker, DirectoryId directory) {
        submit(new MetadataCommand.AssignDirectories(
                image.brokers().get(broker).ref(), List.of(new DirectoryAssignment(id, directory))));
        return partition(id).replica(broker).orElseThrow().directory();
    }

    private void join(PartitionId id, BrokerId broker) {
        PartitionImage partition = partition(id);
        List<BrokerRef> members = Stream.concat(partition.isr().stream(), Stream.of(broker))
                .map(member -> image.brokers().get(member).ref())
                .toList();
        submit(new MetadataCommand.AlterIsr(List.of(IsrProposalFixture.proposal(
                id, broker(partition.leader()).ref(), partition.leaderEpoch(), partition.partitionEpoch(), members))));
    }

    private void report() {
        for (BrokerId broker : live()) {
            Map<PartitionId, BrokerLoadReport.Rates> led = new HashMap<>();
            // Rates wander by a fifth in both directions.
            partitions(one -> one.isLedBy(broker))
                    .forEach(id -> led.put(
                            id,
                            new BrokerLoadReport.Rates(rates.get(id) * random.nextDouble(0.8, 1.2), rates.get(id))));
            balancer.reported(
                    broker,
                    new BrokerLoadReport(
                            disks.get(broker).report().stream().map(this::shown).toList(), led, false),
                    nowMs);
        }
    }

    private BrokerLoadReport.Disk shown(BrokerLoadReport.Disk disk) {
        if (mistake == BalanceMistake.TWO_PLANNERS && nowMs % MINUTE == 0) {
            return new BrokerLoadReport.Disk(disk.id(), disk.totalBytes(), disk.totalBytes(), disk.replicaBytes());
        }
        if (mistake == BalanceMistake.MOVES_UNDER_WAY_ARE_NOT_COUNTED
                && disk.replicaBytes().isEmpty()) {
            return new BrokerLoadReport.Disk(disk.id(), disk.totalBytes(), disk.usableBytes(), sizes);
        }
        return disk;
    }

    private void round() {
        ClusterBalancer.Round round = balancer.decide(mistake.shown(image), List.copyOf(voters), settings, nowMs);
        status = round.status();
        checkExplained(round.effects());
        if (mistake == BalanceMistake.MAINTENANCE_STOPS_EVERYTHING
                && image.brokers().values().stream()
                        .anyMatch(broker -> broker.healing().maintenanceUntilMs() > nowMs)) {
            return;
        }
        round.effects().stream()
                .filter(effect -> random.nextDouble() >= lossShare)
                .forEach(this::execute);
    }

    private void execute(BalanceEffect effect) {
        switch (effect) {
            case BalanceEffect.Submit(MetadataCommand.MoveReplicas(List<PlannedMove> planned)) ->
                submit(new MetadataCommand.MoveReplicas(
                        planned.stream().flatMap(move -> planted(move).stream()).toList()));
            case BalanceEffect.Submit(MetadataCommand command) -> {
                if (mistake != BalanceMistake.FAILURES_ARE_NOT_STORED) {
                    submit(command);
                }
            }
            case BalanceEffect.MoveToDisk move -> {
                PartitionId id = new PartitionId(
                        image.topic(move.partition().topic()).orElseThrow().id(),
                        move.partition().partition());
                disks.get(move.broker()).put(assign(id, move.broker(), move.directory()), id, sizes.get(id));
            }
            case BalanceEffect.MoveVote move -> moveVote(move);
            case BalanceEffect.AddVoter add -> voters.add(add.broker());
            case BalanceEffect.RemoveVoter remove -> voters.remove(remove.broker());
        }
    }

    private void moveVote(BalanceEffect.MoveVote move) {
        assertThat(voters).contains(move.from()).doesNotContain(move.to());
        if (unableToVote.contains(move.to())) {
            balancer.votersChanged(Optional.of("broker " + move.to() + " does not answer"));
        } else {
            voters.set(voters.indexOf(move.from()), move.to());
            balancer.votersChanged(Optional.empty());
        }
    }

    private Optional<PlannedMove> planted(PlannedMove move) {
        return switch (mistake) {
            case MOVES_ARE_NEVER_REDIRECTED ->
                Optional.of(move)
                        .filter(one -> partition(one.partition()).reassignment().isEmpty());
            case ONE_THRESHOLD ->
                Optional.of(move)
                        .filter(one -> disks.values().stream().anyMatch(own -> own.share(0) > settings.fullShare()));
            case DIRECTORIES_ARE_NOT_NAMED ->
                Optional.of(new PlannedMove(
                        move.partition(),
                        move.partitionEpoch(),
                        move.targetIds().stream()
                                .map(id -> new ReplicaAssignment(id, DirectoryId.UNASSIGNED))
                                .toList(),
                        move.reason(),
                        0));
            default -> Optional.of(move);
        };
    }

    // ---- checks

    private static void checkIsr(ClusterImage before, MetadataRecord.PartitionRecord after) {
        PartitionImage former = before.partition(after.id()).orElseThrow();
        assertThat(after.isr().size())
                .as("replicas in sync after %s became %s", former, after)
                .isGreaterThanOrEqualTo(Math.min(former.isr().size(), former.formerReplicaCount()));
    }

    private void checkDisks(ClusterImage before, PlannedMove move) {
        for (BrokerId broker : move.targetIds()) {
            if (!before.partition(move.partition()).orElseThrow().isReplica(broker)
                    && partition(move.partition()).isReplica(broker)) {
                SimulatedDisks own = disks.get(broker);
                DirectoryId disk = directory(move.partition(), broker);
                long comingBytes =
                        partitions(one -> one.replicas().contains(new ReplicaAssignment(broker, disk))).stream()
                                .mapToLong(id -> sizes.get(id) - own.bytes(id))
                                .sum();
                double usualShareMax = move.reason().isOptional() ? 0.75 : 0.9;
                assertThat((double) (own.usedBytes(disk) + comingBytes) / own.totalBytes(disk))
                        .as("the disk of broker %s after %s", broker, move)
                        .isLessThanOrEqualTo(settings.diskPercent() == 100 ? 1 : usualShareMax);
            }
        }
    }

    private void checkExplained(List<BalanceEffect> effects) {
        Set<String> told = new HashSet<>();
        // What a partition needs after its move is cancelled is planned in the next round.
        for (BalanceEffect effect : effects) {
            if (effect instanceof BalanceEffect.Submit(MetadataCommand.MoveReplicas(List<PlannedMove> planned))) {
                planned.stream()
                        .filter(move -> move.target().isEmpty())
                        .forEach(move -> told.add(image.nameOf(move.partition())));
            }
        }
        status.moves().forEach(move -> told.add(move.partition().toString()));
        if (mistake != BalanceMistake.HOLDUPS_ARE_NOT_TOLD) {
            status.blocked().values().forEach(names -> names.forEach(name -> told.add(name.toString())));
        }
        List<BrokerId> live = live();
        assertThat(partitions(one -> !live.containsAll(one.formerReplicas().stream()
                                .map(ReplicaAssignment::broker)
                                .toList()))
                        .stream()
                        .map(image::nameOf)
                        .filter(name -> !told.contains(name)))
                .as("partitions that lack a replica without an explanation")
                .isEmpty();
    }

    /** Fails unless every partition has all its replicas in sync, and none is moving. */
    void assertWhole() {
        assertThat(partitions(one -> one.isUnderReplicated()
                        || !one.hasLeader()
                        || one.reassignment().isPresent()))
                .as("partitions that are not whole, with %s", status)
                .isEmpty();
    }

    // ---- what can be seen

    /** The moves that were asked for since the last call. */
    List<PlannedMove> takeMoves() {
        List<PlannedMove> taken = List.copyOf(moves);
        moves.clear();
        return taken;
    }

    ClusterImage image() {
        return image;
    }

    BalanceStatus status() {
        return status;
    }

    long nowMs() {
        return nowMs;
    }

    SimulatedDisks disks(int broker) {
        return disks.get(id(broker));
    }

    BrokerImage broker(int id) {
        return image.brokers().get(id(id));
    }

    PartitionImage partition(PartitionId id) {
        return image.partition(id).orElseThrow();
    }

    List<PartitionId> partitions(Predicate<PartitionImage> condition) {
        return sizes.keySet().stream()
                .filter(id -> condition.test(partition(id)))
                .toList();
    }

    int replicaCount(int broker) {
        return partitions(one -> one.isReplica(id(broker))).size();
    }

    int preferredCount(int broker) {
        return partitions(one -> one.replicaIds().getFirst().equals(id(broker))).size();
    }

    /** The most replicas that any partition has in one rack. */
    long mostInOneRack() {
        return sizes.keySet().stream()
                .flatMap(id -> partition(id).replicaIds().stream()
                        .collect(Collectors.groupingBy(image::rack, Collectors.counting()))
                        .values()
                        .stream())
                .reduce(0L, Math::max);
    }

    private List<BrokerId> live() {
        return image.brokers().values().stream()
                .filter(BrokerImage::isLive)
                .map(BrokerImage::id)
                .toList();
    }

    static BrokerId id(int value) {
        return new BrokerId(value);
    }

    static List<BrokerId> ids(int... values) {
        return Arrays.stream(values).mapToObj(BrokerId::new).toList();
    }
}
