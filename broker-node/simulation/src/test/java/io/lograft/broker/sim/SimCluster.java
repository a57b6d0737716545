package io.lograft.broker.sim;

import io.lograft.broker.group.sim.SimGroupClients;
import io.lograft.broker.host.scrub.ScrubConfig;
import io.lograft.broker.log.config.CleanupConfig;
import io.lograft.broker.log.config.CompactionConfig;
import io.lograft.broker.log.config.RetentionConfig;
import io.lograft.broker.sim.queue.SimQueues;
import io.lograft.broker.sim.tiering.SimTiering;
import io.lograft.broker.sim.tiering.TieringChecker;
import io.lograft.broker.sim.transaction.SimTransactions;
import io.lograft.broker.sim.transaction.TransactionChecker;
import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.broker.sim.world.SimulationFailure;
import io.lograft.broker.sim.world.TracedLog;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.setting.ReplicationSettingTable;
import io.lograft.metadata.setting.RetentionSettingTable;
import io.lograft.metadata.setting.Setting;
import io.lograft.model.FlushMode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import io.lograft.testing.TestSeeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** One run: brokers, quorum, clients and faults, all from one seed. */
public final class SimCluster {
    private static final String TOPIC = "events";
    private static final long START_LIMIT_MS = 20_000;
    private static final long REST_LIMIT_MS = 90_000;
    /** Groups take longer: sessions expire, and members wait for each other. */
    private static final long GROUPS_REST_LIMIT_MS = 210_000;
    /** Of so many runs without a mistake one has groups. */
    private static final int RUNS_PER_GROUPS = 4;

    private static final int RUNS_PER_CHANGES = 3;
    /** In one run of so many there are producers with names; not where what was committed may be lost. */
    private static final int RUNS_PER_NAMES = 3;
    /** Of so many one loses the power of any machines under {@code flush.mode=os}, and so what was committed. */
    private static final int RUNS_PER_TAIL_LOSSES = 6;

    /** Of so many runs without a mistake and without such losses, two use {@code flush.mode=quorum}. */
    private static final int RUNS_PER_TWO_QUORUMS = 7;

    /** Of so many runs without a mistake one gives its partitions other replicas all the time. */
    private static final int RUNS_PER_REASSIGNMENTS = 5;

    /** Remote storage matters most to unclean leaders, so more of its runs have them. */
    private static final int REMOTE_RUNS_PER_TAIL_LOSSES = 3;

    /** Of so many runs without a mistake one has no journal. */
    private static final int RUNS_PER_NO_JOURNAL = 7;

    /** The number of a run that has none of the specialities above. */
    private static final int ORDINARY_RUN = 6;

    private static final int REPLICAS = 3;
    private static final long SHORT_ELECTION_WAIT_MS = 1_000;

    private final SimWorld world;
    private final SimNetwork network;
    private final SimChecker checker;
    private final NeedlessCureChecker cures;
    private final UnservedClientChecker unserved;
    private final CompactionChecker compactions = new CompactionChecker(this);
    private final TransactionChecker transactionChecker = new TransactionChecker();
    private final SimWorkload workload;
    private final Mutation mutation;
    private final Optional<SimTenant> tenant;
    private FlushMode wantedMode;
    private int minimum;
    private final boolean changesSettings;
    private final boolean losesTails;
    private final boolean usesQuorum;
    private final boolean reassigns;
    private boolean hasJournals;
    /** The least number of replicas that a partition ever gets. */
    private final int replicasMin;

    private final RetentionConfig retention;
    private final CleanupConfig cleanup;
    private final List<SimMachine> machines = new ArrayList<>();
    private final SimQuorum quorum;
    private final List<PartitionId> partitions = new ArrayList<>();
    private final List<SimProducer> producers = new ArrayList<>();
    private final List<SimConsumer> consumers = new ArrayList<>();
    private final List<SimNamedProducer> namedProducers = new ArrayList<>();
    private final boolean hasNames;
    private final boolean hasGroups;
    private Optional<SimBrokerGroups> groups = Optional.empty();
    private final Optional<SimTransactions> transactions;
    private final Optional<SimQueues> queues;
    private final Optional<SimTiering> tiering;
    private Optional<SimOperator> operator = Optional.empty();
    private ScrubConfig scrub = ScrubConfig.OFF;
    private long topics;
    private int nextClient = SimNetwork.FIRST_CLIENT;
    private boolean isHealed;
    /** Present from {@link #steadyClients} until {@link #heal}. */
    private OptionalLong steadySinceMs = OptionalLong.empty();

    private boolean isLost;
    private long followerBatches;
    private long clockAheadMsMin;
    private long clockAheadMsMax;

    SimCluster(long seed, Mutation mutation, boolean traced) {
        this(seed, mutation.workload(), mutation, traced);
    }

    public SimCluster(long seed, SimWorkload workload, Mutation mutation, boolean traced) {
        // Scrambled, as the first draws of neighbouring seeds are nearly the same.
        this(seed, new SimWorld(new SplittableRandom(seed).nextLong(), traced), workload, mutation, Optional.empty());
    }

    /** A cluster with three replicas and journals, which changes no setting and no assignment. */
    static SimCluster withSafeDefaults(long seed, SimWorkload workload) {
        SimWorld world = new SimWorld(new SplittableRandom(seed).nextLong(), TestSeeds.isReplay());
        SimCluster cluster = new SimCluster(ORDINARY_RUN, world, workload, Mutation.NONE, Optional.empty());
        cluster.wantedMode = FlushMode.COMMIT;
        return cluster;
    }

    /** Lets one replica commit alone. To be called before the run. */
    void allowSingleReplica() {
        minimum = 1;
    }

    /** A cluster with the safe defaults and one disk for each broker. It may share its world with other clusters. */
    public SimCluster(SimWorld world, SimTenant tenant) {
        this(0, world, SimWorkload.OF_A_TENANT, Mutation.NONE, Optional.of(tenant));
    }

    private SimCluster(long seed, SimWorld world, SimWorkload workload, Mutation mutation, Optional<SimTenant> tenant) {
        this.workload = workload;
        this.world = world;
        this.tenant = tenant;
        this.cures = new NeedlessCureChecker(world);
        this.network = new SimNetwork(world, cures);
        this.checker = new SimChecker(this);
        this.unserved = new UnservedClientChecker(this);
        this.mutation = mutation;
        FlushMode drawn = tenant.isPresent() || world.chance(0.75) ? FlushMode.COMMIT : FlushMode.OS;
        boolean isPlain = mutation == Mutation.NONE && workload == SimWorkload.PLAIN;
        boolean isRunOfTails = workload.hasRemoteStorage()
                ? seed % REMOTE_RUNS_PER_TAIL_LOSSES == 2
                : !compacts() && seed % RUNS_PER_TAIL_LOSSES == 5;
        this.losesTails = mutation == Mutation.NONE ? isRunOfTails : mutation.concernsTails();
        this.usesQuorum = mutation == Mutation.NONE
                ? !losesTails && (seed % RUNS_PER_TWO_QUORUMS == 2 || seed % RUNS_PER_TWO_QUORUMS == 3)
                : mutation.concernsQuorum();
        this.wantedMode = losesTails ? FlushMode.OS : usesQuorum ? FlushMode.QUORUM : drawn;
        this.minimum = tenant.isPresent() || world.chance(0.85) ? 2 : 1;
        this.retention = new RetentionConfig(
                world.chance(0.3) ? world.between(500, 10_000) : -1,
                world.chance(0.3) ? world.between(1_000, 20_000) : -1);
        int drawnBrokers = world.chance(0.7) ? 3 : world.between(4, 5);
        this.reassigns =
                mutation == Mutation.NONE ? seed % RUNS_PER_REASSIGNMENTS == 3 : mutation.concernsReassignments();
        this.replicasMin = !reassigns ? REPLICAS : world.chance(0.6) ? 2 : 1;
        int brokers = reassigns ? Math.max(drawnBrokers, world.between(3, 5)) : drawnBrokers;
        boolean hasSeveralDisks = mutation == Mutation.NONE
                ? tenant.isEmpty() && world.chance(0.3)
                : mutation == Mutation.MOVED_COPY_DROPPED;
        for (int id = 1; id <= brokers; id++) {
            machines.add(new SimMachine(
                    this,
                    id,
                    hasSeveralDisks
                            ? world.between(2, 3)
                            : tenant.map(SimTenant::diskCount).orElse(1)));
        }
        this.hasJournals = mutation == Mutation.NONE
                ? seed % RUNS_PER_NO_JOURNAL != 4
                : mutation.ofJournal().isPresent() || usesQuorum;
        this.quorum = new SimQuorum(this);
        this.changesSettings = mutation == Mutation.NONE
                ? seed % RUNS_PER_CHANGES == 1 && !workload.hasCoordinators()
                : mutation.concernsSettings();
        this.hasNames = isPlain ? seed % RUNS_PER_NAMES == 2 && !losesTails : mutation.concernsNames();
        this.hasGroups = isPlain ? seed % RUNS_PER_GROUPS == 0 : mutation.concernsGroups();
        this.cleanup = compacts()
                ? CleanupConfig.withoutHolds(world.chance(0.3), true, retention, eagerCompaction())
                : CleanupConfig.withoutHolds(true, false, retention, CompactionConfig.DEFAULTS);
        this.transactions = hasTransactions() ? Optional.of(new SimTransactions(this)) : Optional.empty();
        this.queues = workload.hasQueue() ? Optional.of(new SimQueues(this)) : Optional.empty();
        this.tiering = workload.hasRemoteStorage() ? Optional.of(new SimTiering(this)) : Optional.empty();
    }

    /** Tombstones expire sooner than most faults end, so followers miss them. */
    private CompactionConfig eagerCompaction() {
        return CompactionConfig.ofUserTopic(world.between(0, 5) / 10.0, 0, Long.MAX_VALUE, world.between(0, 2_000));
    }

    /** Runs to the end; throws a {@link SimulationFailure} where something is broken. Returns what was done. */
    SimReport run() {
        return run(this::sufferFaults);
    }

    /**
     * Runs the simulation to its end with the test's own faults, which begin once the clients have started. Throws
     * {@link SimulationFailure} if a check fails.
     */
    public SimReport run(Runnable faults) {
        return TracedLog.during(world, () -> runThrough(faults));
    }

    private SimReport runThrough(Runnable faults) {
        start();
        transactions.ifPresent(this::prepare);
        queues.ifPresent(some -> await("the queue to be created", some::create));
        await("the topic to be made", this::makeTopic);
        queues.ifPresent(SimQueues::supervise);
        transactions.ifPresent(SimTransactions::begin);
        transactions.ifPresent(some -> unserved.watch("a transactional id", partitions(), () -> steadyPauseMs(some)));
        faults.run();
        heal();
        tiering.ifPresent(some -> await("the uploads to be turned on", some::turnOn));
        awaitRest();
        tiering.ifPresent(some -> readFromTheStart());
        groups.ifPresent(this::requireProgress);
        transactions.ifPresent(this::requireProgress);
        queues.ifPresent(this::drain);
        machines.forEach(machine -> machine.process().replicas().forEach(ReplicaWatch::verify));
        long commits = groups.map(some -> some.clients().acknowledgedCommits()).orElse(0L);
        return new SimReport(world.nowMs(), world.steps(), checker.acknowledgedBatches(), commits, world.digest());
    }

    /** Returns when all brokers are live. */
    public void start() {
        machines.forEach(SimMachine::start);
        await("the brokers to start", () -> liveBrokers() == machines.size());
    }

    /** Faults strike from now on. What they have broken stays so until it is mended. */
    public void strikeUntil(long endMs) {
        new SimFaults(this, endMs).begin();
    }

    /** All machines lose their power, and never start again. */
    public void lose() {
        isLost = true;
        machines.forEach(SimMachine::losePower);
    }

    public boolean isLost() {
        return isLost;
    }

    private void sufferFaults() {
        long faultsEndMs = world.nowMs() + world.between(8_000, 30_000);
        if (hasGroups) {
            beginGroups(faultsEndMs - world.nowMs());
        }
        strikeUntil(faultsEndMs);
        tiering.ifPresent(SimTiering::begin);
        if (reassigns) {
            SimOperator fresh = new SimOperator(this, faultsEndMs, replicasMin);
            operator = Optional.of(fresh);
            fresh.begin();
        }
        world.runUntil(faultsEndMs);
    }

    public interface Condition {
        boolean holds();
    }

    public void await(String what, Condition condition) {
        long limitMs = world.nowMs() + START_LIMIT_MS;
        while (!condition.holds()) {
            if (world.nowMs() > limitMs) {
                throw new SimulationFailure("waited in vain for " + what);
            }
            world.runUntil(world.nowMs() + 100);
        }
    }

    private long liveBrokers() {
        return quorum.image().brokers().values().stream()
                .filter(broker -> broker.isLive())
                .count();
    }

    // ---- topics and clients

    /** Makes the topic and its clients, where there is a controller and enough brokers live. */
    private boolean makeTopic() {
        TopicId id = new TopicId(1, topics + 1);
        int partitionCount = world.between(1, 3) + (hasGroups ? 1 : 0);
        Map<String, String> settings = tiering.map(SimTiering::topicSettings).orElse(Map.of());
        if (!createTopic(id, TOPIC, partitionCount, false, settings)) {
            return false;
        }
        topics++;
        for (int number = 0; number < partitionCount; number++) {
            PartitionId partition = new PartitionId(id, number);
            partitions.add(partition);
            // Transactions share the first partition with other clients, and have the others to themselves.
            if (holdsGroups(partition) || (hasTransactions() && (number > 0 || world.chance(0.6)))) {
                continue;
            }
            for (int count = world.between(1, 2); count > 0; count--) {
                producers.add(new SimProducer(this, nextClient++, partition));
            }
            consumers.add(new SimConsumer(this, nextClient++, partition));
            if (hasNames) {
                namedProducers.add(new SimNamedProducer(this, nextClient++, partition));
            }
        }
        if (isHealed) {
            producers.forEach(SimProducer::stop);
            namedProducers.forEach(SimNamedProducer::stop);
        }
        return true;
    }

    /** Returns false if there is no controller, or too few brokers live. */
    public boolean createTopic(TopicId id, String name, int partitionCount, boolean isInternal) {
        Map<String, String> settings = isInternal
                ? Map.of(RetentionSettingTable.CLEANUP_POLICY.topicKey(), RetentionSettingTable.COMPACT)
                : Map.of();
        return createTopic(id, name, partitionCount, isInternal, settings);
    }

    public boolean createTopic(
            TopicId id, String name, int partitionCount, boolean isInternal, Map<String, String> settings) {
        return quorum.administer(new MetadataCommand.CreateTopic(
                        id,
                        name,
                        partitionCount,
                        reassigns ? world.between(replicasMin, REPLICAS) : REPLICAS,
                        new TreeMap<>(settings),
                        new TopicDefaults(1, REPLICAS, minimum, wantedMode),
                        world.between(0, 1_000),
                        isInternal,
                        false,
                        false))
                .filter(reply -> reply.isOk())
                .isPresent();
    }

    /** Deletes the topic and makes it anew under the same name, as soon as that is possible; not where it has groups. */
    public void makeTopicAnew() {
        if (partitions.isEmpty()
                || hasGroups
                || quorum.administer(new MetadataCommand.DeleteTopic(TOPIC, Optional.empty()))
                        .filter(reply -> reply.isOk())
                        .isEmpty()) {
            return;
        }
        producers.forEach(SimProducer::leave);
        namedProducers.forEach(SimNamedProducer::leave);
        namedProducers.clear();
        consumers.forEach(SimConsumer::leave);
        producers.clear();
        consumers.clear();
        partitions.clear();
        world.after(world.between(0, 300), this::makeTopicOrTryLater);
    }

    private void makeTopicOrTryLater() {
        if (!makeTopic()) {
            world.after(200, this::makeTopicOrTryLater);
        }
    }

    // ---- groups

    private void beginGroups(long faultsMs) {
        SimGroupClients clients = new SimGroupClients(world, faultsMs);
        SimBrokerGroups coordination = new SimBrokerGroups(this, partitions.getFirst(), nextClient++, clients);
        groups = Optional.of(coordination);
        for (SimMachine machine : machines) {
            if (machine.isRunning()) {
                machine.process().replicas().forEach(this::replicaAdded);
            }
        }
        clients.begin(coordination);
    }

    /** Groups are kept in the first partition, where there are some. */
    boolean holdsGroups(PartitionId partition) {
        return hasGroups && partition.partition() == 0;
    }

    Optional<SimBrokerGroups> groups() {
        return groups;
    }

    /** A process runs another replica. */
    void replicaAdded(ReplicaWatch replica) {
        groups.filter(some -> holdsGroups(replica.partition())).ifPresent(some -> some.added(replica));
    }

    private void requireProgress(SimBrokerGroups some) {
        List<Long> before = some.clients().committed();
        world.runUntil(world.nowMs() + 15_000);
        awaitRest();
        List<Long> after = some.clients().committed();
        for (int i = 0; i < before.size(); i++) {
            if (after.get(i) <= before.get(i)) {
                throw new SimulationFailure("nobody goes on with a partition: " + before + ", later " + after);
            }
        }
    }

    // ---- transactions

    private void prepare(SimTransactions some) {
        await("the internal topics to be made", some::createTopics);
        if (world.chance(0.4)) {
            some.ageFirstId();
        }
    }

    private void requireProgress(SimTransactions some) {
        some.prove();
        awaitRest();
        transactionChecker.verifyAtRest(partitions);
    }

    /** Until they are steady, the transactional producers lose their requests themselves. */
    private long steadyPauseMs(SimTransactions some) {
        return Math.min(some.longestPauseMs(), world.nowMs() - steadySinceMs.orElse(world.nowMs()));
    }

    boolean hasTransactions() {
        return workload.hasTransactions();
    }

    Optional<SimTransactions> transactions() {
        return transactions;
    }

    public TransactionChecker transactionChecker() {
        return transactionChecker;
    }

    /** True if coordinators write to the partition, and clients do not. */
    boolean isOfCoordinators(PartitionId partition) {
        return holdsGroups(partition) || internalPartitions().contains(partition);
    }

    private List<PartitionId> internalPartitions() {
        return transactions
                .map(SimTransactions::partitions)
                .or(() -> queues.map(SimQueues::partitions))
                .orElse(List.of());
    }

    // ---- queues

    private void drain(SimQueues some) {
        some.fixKey();
        awaitRest();
        some.verifyAtRest();
    }

    public Optional<SimQueues> queues() {
        return queues;
    }

    // ---- remote storage

    private void readFromTheStart() {
        consumers.forEach(SimConsumer::rewind);
        transactions.ifPresent(SimTransactions::rewindReaders);
        awaitRest();
        // Now the cache has all chunks, so one read joins those of several objects.
        transactions.ifPresent(some -> {
            some.rewindReaders();
            awaitRest();
        });
    }

    /** The consumers read their partitions again, and never stay away from now on. */
    void rereadWithoutPauses() {
        consumers.forEach(SimConsumer::rereadWithoutPauses);
    }

    public Optional<SimTiering> tiering() {
        return tiering;
    }

    /** The checker of a partition that uses remote storage. */
    Optional<TieringChecker> tierOf(PartitionId partition) {
        return tiering.filter(some -> !isOfCoordinators(partition)).map(SimTiering::checker);
    }

    // ---- clocks

    void clockJumped(long aheadMs) {
        clockAheadMsMin = Math.min(clockAheadMsMin, aheadMs);
        clockAheadMsMax = Math.max(clockAheadMsMax, aheadMs);
    }

    /** A lost cluster has left the times of its clocks in the bucket, so {@link #heal} catches up with those too. */
    public void succeed(SimCluster lost) {
        clockJumped(lost.clockAheadMsMax);
    }

    /** The time of a clock that is as far behind as any has been. */
    public long earliestWallMs() {
        return SimMachine.rightTimeMs(world) + clockAheadMsMin;
    }

    /** No clock has shown a later time than this. */
    public long latestWallMs() {
        return SimMachine.rightTimeMs(world) + clockAheadMsMax;
    }

    // ---- the end

    public void restartLater(SimMachine machine) {
        world.after(world.between(50, 6_000), machine::start);
    }

    /** The clients go on, but lose and delay no more requests, so that their progress depends on the brokers alone. */
    void steadyClients() {
        steadySinceMs = OptionalLong.of(world.nowMs());
        isHealed = true;
    }

    /** The longest time for which a plain producer has been waiting for an acknowledgement. */
    long longestWaitMs() {
        return producers.stream().mapToLong(SimProducer::waitMs).max().orElse(0);
    }

    public void heal() {
        world.trace(() -> "HEALED");
        steadySinceMs = OptionalLong.empty();
        isHealed = true;
        network.healAll();
        producers.forEach(SimProducer::stop);
        namedProducers.forEach(SimNamedProducer::stop);
        groups.ifPresent(some -> some.clients().heal());
        transactions.ifPresent(SimTransactions::stop);
        if (queues.isPresent() || tenant.isPresent()) {
            // Due times were set by clocks that may have run ahead, so all clocks catch up with the fastest.
            long latestMs = latestWallMs();
            machines.forEach(machine -> machine.jumpClock(latestMs - machine.ownWallMs()));
        }
        tiering.ifPresent(SimTiering::heal);
        operator.ifPresent(SimOperator::end);
        for (SimMachine machine : machines) {
            machine.healDisk();
            machine.cpu().heal();
            machine.start();
            if (machine.isRunning()) {
                machine.process().pauseUntil(world.nowMs());
            }
        }
    }

    private void awaitRest() {
        long restMs = hasGroups ? GROUPS_REST_LIMIT_MS : REST_LIMIT_MS;
        long limitMs = world.nowMs() + restMs;
        while (true) {
            world.runUntil(world.nowMs() + 500);
            String unrest = unrest();
            Optional<SimulationFailure> hanging = unrest == null ? hanging() : Optional.empty();
            if (unrest == null && hanging.isEmpty()) {
                return;
            }
            if (world.nowMs() >= limitMs) {
                throw hanging.orElseGet(
                        () -> new SimulationFailure("no rest within " + restMs + " ms after the faults: " + unrest));
            }
            mend();
        }
    }

    /** A fault may have left a broker stopping, or running without one of its disks. */
    public void mend() {
        machines.stream()
                .filter(machine ->
                        machine.isRunning() && !machine.process().storages().isComplete())
                .forEach(SimMachine::crash);
        machines.forEach(SimMachine::start);
        machines.forEach(SimMachine::healDisk);
        network.healAll();
    }

    private Optional<SimulationFailure> hanging() {
        return transactions
                .flatMap(SimTransactions::unrest)
                .map(Invariant.NOTHING_HANGS::broken)
                .or(() -> queues.flatMap(SimQueues::unrest))
                .or(() -> tiering.flatMap(SimTiering::unrest));
    }

    private String unrest() {
        if (partitions.isEmpty()) {
            return "the topic is not made yet";
        }
        for (SimMachine machine : machines) {
            if (!machine.isRunning() || !machine.process().isSettled()) {
                return "broker " + machine.id() + " does not take part yet";
            }
        }
        for (int i = 0; i < producers.size(); i++) {
            if (!producers.get(i).isDone()) {
                return "producer " + i + " waits for acknowledgements";
            }
        }
        for (int i = 0; i < namedProducers.size(); i++) {
            if (!namedProducers.get(i).isDone()) {
                return "named producer " + i + " waits for acknowledgements";
            }
        }
        String unrest = checker.unrest();
        if (unrest != null) {
            return unrest;
        }
        for (int i = 0; i < consumers.size(); i++) {
            if (!consumers.get(i).isDone()) {
                return "consumer " + i + " has not read everything";
            }
        }
        return groups.flatMap(some -> some.clients().unrest()).orElse(null);
    }

    // ---- parts

    public SimWorld world() {
        return world;
    }

    SimNetwork network() {
        return network;
    }

    NeedlessCureChecker cures() {
        return cures;
    }

    public SimQuorum quorum() {
        return quorum;
    }

    public SimChecker checker() {
        return checker;
    }

    public UnservedClientChecker unserved() {
        return unserved;
    }

    public SimWorkload workload() {
        return workload;
    }

    Optional<SimTenant> tenant() {
        return tenant;
    }

    public Mutation mutation() {
        return mutation;
    }

    /** Returns true if committed records survive a power cut of all machines, and will go on doing so. */
    private boolean survivesPowerCuts() {
        if (!changesSettings) {
            return wantedMode != FlushMode.OS;
        }
        // A sealed topic keeps the setting that it was deleted with.
        return wantedMode != FlushMode.OS
                && sealedTopics().allMatch(topic -> topic.flushMode() != FlushMode.OS)
                && Stream.concat(partitions.stream(), partitionsOf(sealedTopics()))
                        .allMatch(partition -> machines.stream()
                                .allMatch(machine -> machine.hasFlushMode(partition, FlushMode.COMMIT)));
    }

    /** For the processes that start from now on. */
    public void scrub(ScrubConfig config) {
        scrub = config;
    }

    /** For the processes that start from now on. */
    public void turnOffJournals() {
        hasJournals = false;
    }

    ScrubConfig scrub() {
        return scrub;
    }

    /** The wait is short where no disk loses records unnoticed, so that many elections go on without a spare report. */
    long electionWaitMs() {
        Setting<Duration> wait = ReplicationSettingTable.ELECTION_WAIT;
        return tenant.isPresent() ? wait.read(wait.defaultText().orElseThrow()).toMillis() : SHORT_ELECTION_WAIT_MS;
    }

    boolean hasJournals() {
        return hasJournals;
    }

    public boolean changesSettings() {
        return changesSettings;
    }

    /** True where all may lose their power that have a committed record in their page caches only, and with it that record. */
    public boolean losesTails() {
        return losesTails;
    }

    /** True where a machine may lose its power, whatever the others have. */
    boolean mayLosePower() {
        return losesTails || survivesPowerCuts();
    }

    /** Returns true if the topics have {@code flush.mode=quorum}, at least between changes of settings. */
    boolean usesQuorum() {
        return usesQuorum;
    }

    /** Somebody changes a setting of the topic that replication depends on. */
    void changeSetting() {
        if (partitions.isEmpty()) {
            return;
        }
        boolean isMode = world.chance(0.5);
        FlushMode mode = world.chance(0.6) ? FlushMode.COMMIT : FlushMode.OS;
        if (usesQuorum && world.chance(0.6)) {
            mode = FlushMode.QUORUM;
        }
        Map<String, String> set = isMode
                ? Map.of("flush.mode", mode.name().toLowerCase(Locale.ROOT))
                : Map.of("min.insync.replicas", Integer.toString(world.between(minimum, REPLICAS)));
        if (alterTopic(set) && isMode) {
            wantedMode = mode;
            if (mode == FlushMode.OS) {
                // What page caches hold may count from now on, so no power goes that was to go soon.
                machines.forEach(machine -> machine.storage().disks().forEach(SimDisk::failNoMore));
            }
        }
    }

    /** Returns false if there is no controller, or no topic. */
    public boolean alterTopic(Map<String, String> set) {
        return quorum.administer(new MetadataCommand.AlterTopic(TOPIC, new TreeMap<>(set), new TreeSet<>(), false))
                .filter(reply -> reply.isOk())
                .isPresent();
    }

    public RetentionConfig retention() {
        return retention;
    }

    /** The least that is ever in force. */
    public int minimum() {
        return Math.min(minimum, replicasMin);
    }

    public CleanupConfig cleanup() {
        return cleanup;
    }

    public boolean compacts() {
        return workload.compacts();
    }

    public CompactionChecker compactions() {
        return compactions;
    }

    public int size() {
        return machines.size();
    }

    public List<SimMachine> machines() {
        return machines;
    }

    /** All partitions; none while the users' topic is being made anew. */
    public List<PartitionId> partitions() {
        if (tenant.isPresent()) {
            return hostedPartitions();
        }
        return partitions.isEmpty()
                ? List.of()
                : Stream.concat(partitions.stream(), internalPartitions().stream())
                        .toList();
    }

    /** All that have replicas, which includes those of a deleted topic that is still uploading. */
    List<PartitionId> hostedPartitions() {
        return partitionsOf(quorum.image().hostedTopics().stream()).sorted().toList();
    }

    private Stream<TopicImage> sealedTopics() {
        ClusterImage image = quorum.image();
        return image.hostedTopics().stream()
                .filter(topic -> image.topic(topic.id()).isEmpty());
    }

    private static Stream<PartitionId> partitionsOf(Stream<TopicImage> topics) {
        return topics.flatMap(topic ->
                topic.partitions().stream().map(partition -> new PartitionId(topic.id(), partition.partition())));
    }

    /** Those of the users' topic that is there now. */
    public List<PartitionId> userPartitions() {
        return partitions;
    }

    public SimMachine machine(int id) {
        return machines.get(id - 1);
    }

    /** The process of that broker; null while none runs. */
    public SimProcess process(int id) {
        return id < 1 ? null : machine(id).process();
    }

    /** The partition as the quorum knows it now; empty once its replicas are deleted. */
    public Optional<PartitionImage> partitionImage(PartitionId partition) {
        return quorum.image().hostedPartition(partition);
    }

    /** For people, and unique: the how manieth topic of that name, and the partition. */
    public String nameOf(PartitionId partition) {
        return partition.topic().low() + "." + partition.partition();
    }

    TopicPartition topicPartition(PartitionId partition) {
        return new TopicPartition(
                quorum.image().hostedTopic(partition.topic()).orElseThrow().name(), partition.partition());
    }

    FlushMode wantedMode() {
        return wantedMode;
    }

    public boolean isHealed() {
        return isHealed;
    }

    public int freshClient() {
        return nextClient++;
    }

    public boolean readsFromFollowers() {
        return workload.readsFromFollowers();
    }

    void countFollowerBatches(int count) {
        followerBatches += count;
    }

    /** How many batches consumers have got from followers. */
    long followerBatches() {
        return followerBatches;
    }
}
