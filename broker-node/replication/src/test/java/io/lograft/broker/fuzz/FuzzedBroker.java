package io.lograft.broker.fuzz;

import io.lograft.broker.concurrent.BlockingTaskPool;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.EventLoopGroup;
import io.lograft.broker.host.BareHost;
import io.lograft.broker.host.DirectoryReplicaHost;
import io.lograft.broker.log.LogReadResult;
import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.directory.LogDirectory;
import io.lograft.broker.log.io.FaultyFileStore;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.replica.PartitionLeaderAndIsr;
import io.lograft.broker.replica.PartitionLeaderAndIsrFixture;
import io.lograft.broker.replica.ReplicaEvent;
import io.lograft.broker.replica.ReplicationStreamKind;
import io.lograft.broker.replica.runtime.CollectedFailures;
import io.lograft.broker.replica.runtime.DesiredReplicaState;
import io.lograft.broker.replica.runtime.DesiredReplicaStateFixture;
import io.lograft.broker.replica.runtime.DiskSpaceBudget;
import io.lograft.broker.replica.runtime.DiskThreads;
import io.lograft.broker.replica.runtime.LocalReplicaRegistry;
import io.lograft.broker.replica.runtime.ReplicaDependencies;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.replica.runtime.TransactionCoordinatorPort;
import io.lograft.broker.replica.runtime.UnansweredProposals;
import io.lograft.broker.replica.transport.FollowerToLeaderStreams;
import io.lograft.broker.replica.transport.ReplicationServer;
import io.lograft.broker.service.FreshMetadataBarrier;
import io.lograft.broker.service.PartitionLeaderLookup;
import io.lograft.broker.service.offset.LeaderOffsetLookup;
import io.lograft.broker.service.read.FetchBatchSource;
import io.lograft.broker.service.read.FetchBufferPool;
import io.lograft.broker.service.read.FetchOffsetValidator;
import io.lograft.broker.service.read.HeldDiskReads;
import io.lograft.broker.service.read.PartitionFetchCursorFactory;
import io.lograft.broker.transport.PeerChannels;
import io.lograft.broker.validation.ProduceRules;
import io.lograft.model.BrokerId;
import io.lograft.model.FlushMode;
import io.lograft.model.InternalTopic;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.ReplicateRequest;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Real replicas on a disk in memory: of the three partitions of a topic, with a few records each, broker 1, which this is,
 * leads partition 0 and follows broker 2 in the others; and it leads the empty log of the groups. Everything runs on a {@link FuzzedLoop}.
 */
public final class FuzzedBroker implements AutoCloseable {
    public static final String CLUSTER = FuzzedMetadata.CLUSTER;
    public static final BrokerId SELF = FuzzedMetadata.SELF;
    public static final BrokerId OTHER = FuzzedMetadata.OTHER;
    public static final long BROKER_EPOCH = 5;
    public static final int LEADER_EPOCH = 3;
    /** That of the first topic of a {@code ClusterFixture}. */
    public static final TopicId TOPIC = new TopicId(7, 7);

    public static final PartitionId LED = new PartitionId(TOPIC, 0);
    public static final PartitionId FOLLOWED = new PartitionId(TOPIC, 1);
    /** As {@link #FOLLOWED}, but outside the in-sync set, so that it may be told to start over. */
    public static final PartitionId REFILLED = new PartitionId(TOPIC, 2);
    /** The log of the consumer groups, led here, too; empty. */
    public static final PartitionId OFFSETS = new PartitionId(new TopicId(1, 1), 0);
    /** The log of the transactional ids; empty, and only after {@link #leadTransactions}. */
    public static final PartitionId TRANSACTIONS = new PartitionId(new TopicId(2, 2), 0);
    /** The number of a replica's first Follow in a process. */
    public static final long FOLLOW_NUMBER = 1L << 32;

    static final int BATCH_BYTES_MAX = 1 << 16;
    private static final String NAME = "orders";

    /** No other broker has an address, so that nothing is sent anywhere. */
    private static final PeerChannels NOBODY = new PeerChannels(null, broker -> Optional.empty());

    private static final FaultyFileStore DISK = disk();

    private final FuzzedLoop loop = new FuzzedLoop();
    private final FetchBufferPool buffers = new FetchBufferPool(2 << 20);
    private final HeldDiskReads diskReads = new HeldDiskReads();
    private final LocalReplicaRegistry registry = new LocalReplicaRegistry();
    private final ReplicationServer followers = new ReplicationServer(() -> CLUSTER, registry);
    private final BlockingTaskPool storage = new BlockingTaskPool("storage", 1, loop::broke);

    private final TransactionCoordinatorPort coordinators = new TransactionCoordinatorPort();
    private final DirectoryReplicaHost host;
    private final FaultyFileStore ownDisk = DISK.copy();
    private volatile boolean isDiskFailing;
    private int partitionEpoch = 1;

    /** Starts it. */
    public FuzzedBroker() {
        host = new DirectoryReplicaHost(
                open(ownDisk),
                BareHost.setup(loops(), storage),
                registry,
                new ReplicaDependencies(
                        followers,
                        new FollowerToLeaderStreams(
                                loop(), NOBODY, registry, ReplicateRequest.Hello::getDefaultInstance),
                        // A replica that stops for good is a promised outcome.
                        new UnansweredProposals(reason -> {}),
                        DiskThreads.sharing(Runnable::run).withConsumerReads(diskReads.guard()),
                        // Nothing that comes by the network is a fault of the disk.
                        new CollectedFailures(this::diskFailed),
                        new DiskSpaceBudget(),
                        BrokerMetrics.NONE,
                        coordinators));
        loop.await(host.recover(LogConfig.DEFAULTS));
        BareHost.configure(host, spec(LED, SELF));
        BareHost.configure(host, spec(OFFSETS, SELF));
        BareHost.configure(host, spec(FOLLOWED, OTHER));
        BareHost.configure(host, spec(REFILLED, OTHER));

        settle();
    }

    public void leadTransactions() {
        BareHost.configure(host, spec(TRANSACTIONS, SELF));
        settle();
    }

    /** Leads {@link #LED} in this epoch. The other broker never fetches, so nothing is committed while it is in sync. */
    public void lead(int leaderEpoch, boolean isOtherInSync) {
        elect(SELF, leaderEpoch, isOtherInSync);
    }

    /** The other broker leads {@link #LED} in this epoch, and has accepted this one as its follower with all its records. */
    public void follow(int leaderEpoch) {
        elect(OTHER, leaderEpoch, true);
        ReplicaRuntime follower = registry.find(LED).orElseThrow();
        long endOffset = follower.log().logEndOffset();
        follower.deliver(new ReplicaEvent.LeaderStreamOpened(OTHER, ReplicationStreamKind.IN_SYNC, 1));
        follower.deliver(new ReplicaEvent.FollowingReceived(
                1, leaderEpoch, FOLLOW_NUMBER, endOffset, false, endOffset, null, 0, null));
        settle();
    }

    private void elect(BrokerId leader, int leaderEpoch, boolean isOtherInSync) {
        PartitionLeaderAndIsr configuration = PartitionLeaderAndIsrFixture.leaderAndIsr(
                SELF,
                BROKER_EPOCH,
                Optional.of(leader),
                leaderEpoch,
                ++partitionEpoch,
                List.of(member(SELF, true), member(OTHER, isOtherInSync)),
                1,
                FlushMode.COMMIT,
                -1);
        BareHost.configure(
                host,
                DesiredReplicaStateFixture.unthrottled(
                        LED, name(LED), LogConfig.DEFAULTS, ProduceRules.of(BATCH_BYTES_MAX), configuration));
        settle();
    }

    /** By which the replicas ask about transactions. */
    public TransactionCoordinatorPort coordinators() {
        return coordinators;
    }

    /** The partition that is led here checks batches by these rules from now on. */
    public void checkBy(ProduceRules rules) {
        PartitionLeaderAndIsr configuration = spec(LED, SELF).configuration();
        registry.find(LED)
                .orElseThrow()
                .configure(DesiredReplicaStateFixture.unthrottled(
                        LED, name(LED), LogConfig.DEFAULTS, rules, configuration));
        settle();
    }

    /** The next operation of the disk fails; the replica is not stopped for it. */
    public void failDisk() {
        isDiskFailing = true;
        ownDisk.failAt(1, FaultyFileStore.Fault.IO_ERROR);
    }

    private void diskFailed(IOException failure) {
        if (!isDiskFailing) {
            loop.broke(failure);
        }
    }

    private static LogDirectory open(FaultyFileStore store) {
        try {
            return LogDirectory.open(store, "boot");
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private static FaultyFileStore disk() {
        FaultyFileStore store = new FaultyFileStore();
        try (LogDirectory directory = LogDirectory.open(store, "boot")) {
            directory.beginWriting();
            for (PartitionId id : List.of(LED, FOLLOWED, REFILLED, OFFSETS)) {
                PartitionLog log =
                        directory.folders().createPartition(name(id), id.topic(), FlushMode.COMMIT, LogConfig.DEFAULTS);
                for (int i = 0; i < 2 && !id.equals(OFFSETS); i++) {
                    log.appendAsLeader(ByteBuffer.wrap(batch()), LEADER_EPOCH - 1, FuzzedLoop.NOW_MS);
                }
                log.closeCleanly();
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        return store;
    }

    /** A batch of two records. */
    public static byte[] batch() {
        BatchBuilder builder = new BatchBuilder(1 << 10);
        builder.append(1_000, "k".getBytes(StandardCharsets.UTF_8), "first".getBytes(StandardCharsets.UTF_8));
        builder.append(2_000, null, "second".getBytes(StandardCharsets.UTF_8));
        return builder.build(BatchOptions.plain(Compression.NONE));
    }

    private static TopicPartition name(PartitionId id) {
        if (id.equals(TRANSACTIONS)) {
            return new TopicPartition(InternalTopic.TRANSACTIONS.topicName(), 0);
        }
        return new TopicPartition(id.equals(OFFSETS) ? InternalTopic.OFFSETS.topicName() : NAME, id.partition());
    }

    private static DesiredReplicaState spec(PartitionId id, BrokerId leader) {
        PartitionLeaderAndIsr configuration = PartitionLeaderAndIsrFixture.leaderAndIsr(
                SELF,
                BROKER_EPOCH,
                Optional.of(leader),
                LEADER_EPOCH,
                1,
                List.of(member(SELF, !id.equals(REFILLED)), member(OTHER, leader.equals(OTHER))),
                1,
                FlushMode.COMMIT,
                -1);
        return DesiredReplicaStateFixture.withoutRemoteStorage(
                id,
                name(id),
                LogConfig.DEFAULTS,
                ProduceRules.of(BATCH_BYTES_MAX),
                configuration,
                DesiredReplicaState.Joining.NONE,
                id.equals(TRANSACTIONS) || id.equals(OFFSETS));
    }

    private static PartitionLeaderAndIsr.Member member(BrokerId id, boolean isInSync) {
        return new PartitionLeaderAndIsr.Member(id, BROKER_EPOCH, isInSync, false, true, false);
    }

    /** The replicas. */
    public LocalReplicaRegistry registry() {
        return registry;
    }

    /** Reads the replicas from this source, and takes every leadership for confirmed. */
    public PartitionFetchCursorFactory reader(PartitionLeaderLookup leaderLookup, FetchBatchSource source) {
        FreshMetadataBarrier barrier = () -> CompletableFuture.completedFuture(null);
        return new PartitionFetchCursorFactory(
                registry,
                leaderLookup,
                new FetchOffsetValidator(leaderLookup, barrier),
                new LeaderOffsetLookup(registry, leaderLookup, barrier, loop()),
                () -> source,
                buffers);
    }

    public HeldDiskReads diskReads() {
        return diskReads;
    }

    /** The memory of all its readers. */
    public FetchBufferPool buffers() {
        return buffers;
    }

    ReplicationServer followers() {
        return followers;
    }

    /** Returns the broker's single event loop as a group, for components that spread work over several loops. */
    public EventLoopGroup loops() {
        return loop.group();
    }

    /** The loop that everything runs on. */
    public EventLoop loop() {
        return loop.loop();
    }

    /** See {@link FuzzedLoop#settle}. */
    public void settle() {
        loop.settle();
    }

    /** Fails unless each log can be read from end to end, and holds what is known to be committed. */
    public void checkLogs() {
        for (ReplicaRuntime partition : registry.all()) {
            PartitionLog log = partition.log();
            long offset = log.logStartOffset();
            FuzzChecks.check(offset >= 0, partition.name() + " starts at " + offset);
            while (offset < log.logEndOffset()) {
                long next = read(log, offset);
                FuzzChecks.check(next > offset, partition.name() + " has nothing at " + offset);
                offset = next;
            }
            FuzzChecks.check(offset == log.logEndOffset(), partition.name() + " ends at " + log.logEndOffset());
            long committed = partition.view().highWatermark();
            FuzzChecks.check(committed <= offset, partition.name() + " is committed to " + committed + " of " + offset);
        }
    }

    private static long read(PartitionLog log, long offset) {
        try {
            return log.read(offset, BATCH_BYTES_MAX, log.logEndOffset()) instanceof LogReadResult.Batches batches
                    ? batches.nextOffset()
                    : -1;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Override
    public void close() {
        loop.close();
        storage.close();
    }
}
