package io.lograft.broker.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.Founding;
import io.lograft.broker.MetadataRecordFixture;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.Pacer;
import io.lograft.broker.concurrent.ThreadSource;
import io.lograft.broker.host.BareHost;
import io.lograft.broker.host.DirectoryReplicaHost;
import io.lograft.broker.log.Compaction;
import io.lograft.broker.log.LogReadResult;
import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.compact.CompactionKeyHasher;
import io.lograft.broker.log.compact.CompactionPolicy;
import io.lograft.broker.log.config.CleanupConfig;
import io.lograft.broker.log.config.CompactionConfig;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.config.RestoreHoldConfig;
import io.lograft.broker.log.config.RetentionConfig;
import io.lograft.broker.log.config.TopicTieredStorageConfig;
import io.lograft.broker.log.damage.RepairBatches;
import io.lograft.broker.log.directory.LogDirectory;
import io.lograft.broker.log.io.FaultyFileStore;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.remote.format.BackupObjectKeys;
import io.lograft.broker.remote.format.RemoteManifest;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectDownloader;
import io.lograft.broker.remote.read.RemoteLogReader;
import io.lograft.broker.remote.runtime.RemoteLogScheduler;
import io.lograft.broker.remote.runtime.RemoteStorageContext;
import io.lograft.broker.remote.store.AsyncObjectStore;
import io.lograft.broker.remote.store.MemoryStore;
import io.lograft.broker.remote.store.ObjectStore;
import io.lograft.broker.remote.store.RemoteTransferRateLimiter;
import io.lograft.broker.remote.store.ThreadedAsyncObjectStore;
import io.lograft.broker.remote.task.ClusterTaskRunner;
import io.lograft.broker.replica.CommitModes;
import io.lograft.broker.replica.ElectionState;
import io.lograft.broker.replica.PartitionLeaderAndIsr;
import io.lograft.broker.replica.ProduceOutcome;
import io.lograft.broker.replica.ReplicaEffect;
import io.lograft.broker.replica.RequiredAcks;
import io.lograft.broker.replica.runtime.CollectedFailures;
import io.lograft.broker.replica.runtime.DesiredReplicaState;
import io.lograft.broker.replica.runtime.DiskSpaceBudget;
import io.lograft.broker.replica.runtime.DiskThreads;
import io.lograft.broker.replica.runtime.LocalReplicaRegistry;
import io.lograft.broker.replica.runtime.ProduceBatchRequestFixture;
import io.lograft.broker.replica.runtime.RemoteLogConfigAndRange;
import io.lograft.broker.replica.runtime.ReplicaControllerPort;
import io.lograft.broker.replica.runtime.ReplicaDependencies;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.replica.runtime.TransactionCoordinatorPort;
import io.lograft.broker.replica.runtime.UnansweredProposals;
import io.lograft.broker.replica.transport.FollowerToLeaderStreams;
import io.lograft.broker.replica.transport.ReplicationServer;
import io.lograft.broker.service.FreshMetadataBarrier;
import io.lograft.broker.service.PartitionLeaderLookup;
import io.lograft.broker.service.offset.LeaderOffsetLookup;
import io.lograft.broker.service.offset.OffsetLookupQuery;
import io.lograft.broker.service.offset.OffsetLookupResult;
import io.lograft.broker.service.read.FetchBufferPool;
import io.lograft.broker.service.read.FetchOffsetValidator;
import io.lograft.broker.service.read.FetchReadResult;
import io.lograft.broker.service.read.FetchStartPosition;
import io.lograft.broker.service.read.PartitionFetchCursor;
import io.lograft.broker.service.read.PartitionFetchCursorFactory;
import io.lograft.broker.statemachine.StateMachineInterceptor;
import io.lograft.broker.validation.ProduceRules;
import io.lograft.broker.validation.TopicReadOnlyReason;
import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.BrokerDirectories;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.MetadataRecord.RemoteLogRecord;
import io.lograft.metadata.command.ReplicaAssignment;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.control.MetadataCommandDispatcher;
import io.lograft.metadata.control.MetadataCommandResult;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.FlushMode;
import io.lograft.model.Isolation;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.ReplicateRequest;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchOptions;
import io.lograft.record.BatchReader;
import io.lograft.record.Compression;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;

/**
 * A broker that leads one partition alone, with the real replica, quorum decisions, uploader and reader. It runs on the
 * test's thread in virtual time, over a disk and a store in memory.
 */
public final class TieredBroker implements Clock {
    public static final PartitionId ORDERS = new PartitionId(new TopicId(3, 4), 0);
    public static final long BEGIN_MS = 1_700_000_000_000L;

    public static final CleanupConfig KEEPING_ALL =
            CleanupConfig.withoutHolds(true, false, new RetentionConfig(-1, -1), CompactionConfig.DEFAULTS);

    /** Compacts without delay. */
    public static final CleanupConfig COMPACTED = CleanupConfig.withoutHolds(
            false, true, RetentionConfig.DEFAULTS, CompactionConfig.ofUserTopic(0.01, 0, Long.MAX_VALUE, 0));

    private static final BrokerRef SELF = new BrokerRef(new BrokerId(1), 1);

    public final MemoryStore store;

    /** While it is set, the store's calls wait in {@link #stalled}. */
    public boolean isStalling;

    public final Queue<Runnable> stalled = new ArrayDeque<>();

    /** The quorum does not get these commands. */
    public Predicate<MetadataCommand> dropsCommand = command -> false;

    /** The quorum carries these out, and the answer is lost. */
    public Predicate<MetadataCommand> dropsReply = command -> false;

    /** By how much the time of day is wrong. */
    public long clockAheadMs;

    private final EventLoop loop =
            EventLoop.withoutThread("all", this, () -> hasWork(true)).allowTasks();
    private final LocalReplicaRegistry registry = new LocalReplicaRegistry();
    private final ObjectStore front;
    private final RemoteLogScheduler logs;
    private final RemoteLogReader reads;
    private final LeaderOffsetLookup offsets;
    private final PartitionFetchCursorFactory reader;

    /** Also the size of a segment. */
    private final int objectBytes;

    private DirectoryReplicaHost host;
    private ClusterImage image = ClusterImage.empty();
    private CleanupConfig cleanup = KEEPING_ALL;
    private boolean hasWork;
    private long nowMs;

    public TieredBroker(String... settings) {
        this(Long.MAX_VALUE, settings);
    }

    /** Segments and objects have about ten records, and a page lists three objects. */
    public TieredBroker(long uploadBytesPerSecond, String... settings) {
        this(uploadBytesPerSecond, 1024, settings);
    }

    public TieredBroker(long uploadBytesPerSecond, int objectBytes, String... settings) {
        this(uploadBytesPerSecond, new RemoteTransferRateLimiter(Pacer.UNLIMITED), objectBytes, settings);
    }

    public TieredBroker(
            long uploadBytesPerSecond, RemoteTransferRateLimiter downloads, int objectBytes, String... settings) {
        this(
                new MemoryStore(),
                UnaryOperator.identity(),
                smallLimits(objectBytes),
                uploadBytesPerSecond,
                downloads,
                settings);
    }

    /** The broker calls {@code front}, which keeps what is written in {@code written}. */
    public TieredBroker(MemoryStore written, ObjectStore front, RemoteLogLimits limits, String... settings) {
        this(
                written,
                direct -> front,
                limits,
                Long.MAX_VALUE,
                new RemoteTransferRateLimiter(Pacer.UNLIMITED),
                settings);
    }

    private TieredBroker(
            MemoryStore store,
            UnaryOperator<ObjectStore> front,
            RemoteLogLimits limits,
            long uploadBytesPerSecond,
            RemoteTransferRateLimiter downloads,
            String... settings) {
        this.store = store;
        this.front = front.apply(store);
        this.objectBytes = limits.objectBytes();
        AsyncObjectStore calls = new ThreadedAsyncObjectStore(
                this.front,
                call -> (isStalling ? (Executor) stalled::add : loop).execute(call),
                new ThreadedAsyncObjectStore.Counts());
        logs = new RemoteLogScheduler(
                new RemoteStorageContext(
                        () -> SELF, () -> image, this::propose, registry, calls, loop, loop, new Random(1)::nextLong),
                new RemoteLogScheduler.Settings(limits, uploadBytesPerSecond, 20_000, 86_400_000),
                id -> StateMachineInterceptor.none());
        reads = new RemoteLogReader(
                calls, RemoteLogReader.Sizes.withUsualChunks(4 << 20, 0), downloads, loop, logs::reportLostObject);
        PartitionLeaderLookup leaderLookup = id -> new PartitionLeaderLookup.NotLeaderError(
                ErrorCode.NOT_LEADER, "elsewhere", Optional.of(SELF.id()), leaderEpoch());
        FreshMetadataBarrier barrier = () -> CompletableFuture.completedFuture(null);
        offsets = new LeaderOffsetLookup(registry, leaderLookup, barrier, partition -> loop, reads::times);
        reader = new PartitionFetchCursorFactory(
                registry,
                leaderLookup,
                new FetchOffsetValidator(leaderLookup, barrier),
                offsets,
                () -> reads,
                FetchBufferPool.unpooled());
        openDisk();
        apply(List.of(
                Founding.record("cluster"),
                MetadataRecordFixture.broker(
                        SELF.id(),
                        SELF.epoch(),
                        new UUID(1, 1),
                        new BrokerAddress("localhost", 1, ""),
                        new BrokerDirectories(List.of(), List.of(), List.of()),
                        false,
                        false,
                        SELF.epoch()),
                MetadataRecord.TopicRecord.neverRestored(
                        ORDERS.topic(), "orders", 1, FlushMode.QUORUM, parse(settings), false),
                ledIn(0)));
        logs.start(newTaskRunner());
        settle();
    }

    private static RemoteLogLimits smallLimits(int objectBytes) {
        return new RemoteLogLimits(objectBytes, 3, 5_000, 60_000, 4);
    }

    private void hasWork(boolean has) {
        hasWork = has;
    }

    private void openDisk() {
        FaultyFileStore disk = new FaultyFileStore();
        disk.clock(this::wallMs);
        ThreadSource threads = new ThreadSource() {
            @Override
            public EventLoop loop(String name, Clock clock) {
                return loop;
            }

            @Override
            public Executor workers(String name, int count) {
                return loop;
            }
        };
        Consumer<Throwable> fails = failure -> {
            throw new AssertionError(failure);
        };
        try {
            host = new DirectoryReplicaHost(
                    LogDirectory.open(disk, "boot"),
                    BareHost.setup(threads.loops("partition", 1, this), loop),
                    registry,
                    withoutTransactions(
                            new ReplicationServer(() -> "cluster", registry),
                            new FollowerToLeaderStreams(
                                    loop, null, registry, ReplicateRequest.Hello::getDefaultInstance),
                            UnansweredProposals.noneFails(),
                            loop,
                            new CollectedFailures(fails),
                            new DiskSpaceBudget(),
                            BrokerMetrics.NONE));
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        await(host.recover(LogConfig.DEFAULTS));
    }

    // ---- time

    @Override
    public long nowMs() {
        return nowMs;
    }

    @Override
    public long wallMs() {
        return BEGIN_MS + nowMs + clockAheadMs;
    }

    public void settle() {
        do {
            hasWork(false);
        } while (loop.runBatch() == 0 || hasWork);
    }

    public void pass(long ms) {
        for (long endMs = nowMs + ms; nowMs < endMs; nowMs += 250) {
            settle();
        }
        settle();
    }

    public <T> T await(CompletableFuture<T> answer) {
        settle();
        for (int step = 0; step < 200 && !answer.isDone(); step++) {
            pass(250);
        }
        assertThat(answer).isDone();
        return answer.join();
    }

    // ---- metadata

    public ClusterImage image() {
        return image;
    }

    public RemoteLogRecord pointer() {
        return image.remote().log(ORDERS);
    }

    private int leaderEpoch() {
        return image.hostedPartition(ORDERS).map(PartitionImage::leaderEpoch).orElse(-1);
    }

    private CompletableFuture<MetadataCommandReply> propose(MetadataCommand command) {
        MetadataCommandReply lost = MetadataCommandReply.refused(ErrorCode.REQUEST_TIMED_OUT, "no answer");
        MetadataCommandReply reply = dropsCommand.test(command) ? lost : submit(command);
        return CompletableFuture.completedFuture(dropsReply.test(command) ? lost : reply);
    }

    public MetadataCommandReply submit(MetadataCommand command) {
        MetadataCommandResult decision = MetadataCommandDispatcher.decide(image, image.index() + 1, command);
        apply(decision.records());
        return decision.reply();
    }

    public MetadataCommandReply alter(String... settings) {
        return submit(new MetadataCommand.AlterTopic("orders", parse(settings), new TreeSet<>(), false));
    }

    public void pauseDeletions() {
        submit(new MetadataCommand.AlterSettings(
                SettingsOwner.ALL_BROKERS, parse("deletions.paused=true"), new TreeSet<>(), false));
    }

    public void resumeDeletions() {
        submit(new MetadataCommand.AlterSettings(
                SettingsOwner.ALL_BROKERS, parse(), new TreeSet<>(List.of("deletions.paused")), false));
    }

    private static SortedMap<String, String> parse(String... settings) {
        SortedMap<String, String> parsed = new TreeMap<>();
        for (String setting : settings) {
            parsed.put(setting.substring(0, setting.indexOf('=')), setting.substring(setting.indexOf('=') + 1));
        }
        return parsed;
    }

    public void cleanUpBy(CleanupConfig config) {
        cleanup = config;
        apply(List.of());
        settle();
    }

    /** Begins another leader epoch, whose uploader knows nothing of the one before. */
    public void reelect() {
        apply(List.of(ledIn(leaderEpoch() + 1)));
        settle();
    }

    /** Goes on with other metadata, as after a restore. If they have the partition, it gets a later leader epoch. */
    public void continueWith(List<MetadataRecord> records) {
        int epoch = leaderEpoch() + 1;
        image = ClusterImage.empty().apply(image.index() + 1, records);
        apply(image.partition(ORDERS).isPresent() ? List.of(ledIn(epoch)) : List.of());
        settle();
    }

    /** Deletes the topic, whose replica stays until it has uploaded all records. */
    public void sealTopic() {
        assertThat(submit(new MetadataCommand.DeleteTopic("orders", Optional.empty()))
                        .isOk())
                .isTrue();
    }

    /** Deletes the topic, and with it the replica, without a last upload. */
    public void deleteTopic() {
        deleteUnsealed("orders");
        dropDisk();
    }

    public void deleteUnsealed(String name) {
        TopicId id = image.topic(name).orElseThrow().id();
        assertThat(submit(new MetadataCommand.DeleteTopic(name, Optional.empty()))
                        .isOk())
                .isTrue();
        image.hostedTopic(id)
                .ifPresent(topic -> apply(List.of(new MetadataRecord.RemoveTopicRecord(
                        id, topic.partitions().size()))));
    }

    /** The replica's files are gone. */
    public void dropDisk() {
        await(BareHost.beginStop(host, ORDERS));
        registry.find(ORDERS).ifPresent(registry::remove);
        openDisk();
    }

    /** An empty replica becomes the leader. */
    public void loseDisk() {
        dropDisk();
        reelect();
    }

    /** A replica that has only the records below this offset becomes the leader. */
    public void electWithLogUpTo(long endOffset) throws IOException {
        List<ByteBuffer> copies = new ArrayList<>();
        for (long next = 0; next < endOffset; ) {
            LogReadResult.Batches read = (LogReadResult.Batches) log().read(next, 1 << 20, endOffset);
            read.slices()
                    .forEach(slice -> copies.add(ByteBuffer.allocate(slice.remaining())
                            .put(slice.duplicate())
                            .flip()));
            next = read.nextOffset();
        }
        dropDisk();
        isStalling = true;
        reelect();
        for (ByteBuffer batches : copies) {
            log().appendAsFollower(batches, wallMs());
        }
        isStalling = false;
        reelect();
    }

    private static MetadataRecord ledIn(int epoch) {
        return MetadataRecord.PartitionRecord.unpinned(
                ORDERS,
                List.of(new ReplicaAssignment(SELF.id(), DirectoryId.UNASSIGNED)),
                List.of(SELF.id()),
                List.of(),
                List.of(),
                SELF.id().value(),
                epoch,
                epoch,
                -1,
                Optional.empty());
    }

    public void apply(List<MetadataRecord> records) {
        image = image.apply(image.index() + 1, records);
        image.hostedTopic(ORDERS.topic()).ifPresent(topic -> {
            // Most tests write no restore points, so deletions wait for those only in a topic that asks for it.
            RestoreHoldConfig hold = topic.configs().containsKey("remote.restore.hold.ms")
                    ? RestoreHoldConfig.of(topic.configs(), topic.growth().resumedMs())
                    : RestoreHoldConfig.NONE;
            CompactionConfig rules = cleanup.compaction();
            CleanupConfig held = CleanupConfig.withoutHolds(
                    cleanup.deletes(),
                    cleanup.compacts(),
                    cleanup.retention(),
                    new CompactionConfig(
                            rules.dirtyRatioMin(),
                            rules.lagMinMs(),
                            rules.lagMaxMs(),
                            rules.tombstoneMs(),
                            false,
                            hold));
            CleanupConfig policy = held.heldBy(image.deletionGate());
            DesiredReplicaState spec = new DesiredReplicaState(
                    ORDERS,
                    new TopicPartition("orders", 0),
                    LogConfig.DEFAULTS.withSegmentBytes(objectBytes).withCleanup(policy),
                    ProduceRules.of(1 << 20)
                            .withWriteBan(image.mirrors()
                                    .readOnlyLink(topic.id())
                                    .map(link -> new TopicReadOnlyReason("mirrored", true))),
                    leaderAndIsr(
                            SELF.id(),
                            SELF.epoch(),
                            Optional.of(SELF.id()),
                            leaderEpoch(),
                            leaderEpoch(),
                            List.of(new PartitionLeaderAndIsr.Member(
                                    SELF.id(), SELF.epoch(), true, false, true, false)),
                            1,
                            FlushMode.COMMIT,
                            -1),
                    DesiredReplicaState.Joining.NONE,
                    false,
                    RemoteLogConfigAndRange.of(
                            TopicTieredStorageConfig.of(topic.configs()).under(policy), pointer(), hold),
                    topic.growth().gapsOf(0));
            registry.find(ORDERS).orElseGet(() -> await(host.open(spec))).configure(spec);
        });
    }

    // ---- clients

    public ReplicaRuntime replica() {
        return registry.find(ORDERS).orElseThrow();
    }

    public PartitionLog log() {
        return replica().log();
    }

    public PartitionFetchCursorFactory reader() {
        return reader;
    }

    public LeaderOffsetLookup offsets() {
        return offsets;
    }

    public EventLoop loop() {
        return loop;
    }

    public LocalReplicaRegistry registry() {
        return registry;
    }

    public RemoteLogScheduler uploads() {
        return logs;
    }

    public static ByteBuffer batch(BatchOptions options, long timestampMs, String key) {
        BatchBuilder builder = new BatchBuilder(1024);
        builder.append(timestampMs, key.getBytes(StandardCharsets.UTF_8), new byte[30]);
        return ByteBuffer.wrap(builder.build(options));
    }

    /** Writes records of about 100 bytes. The timestamp of each is {@link #BEGIN_MS} plus its offset. */
    public void write(int count) {
        for (int i = 0; i < count; i++) {
            long offset = log().logEndOffset();
            assertThat(write(batch(BatchOptions.plain(Compression.NONE), BEGIN_MS + offset, "k" + offset % 3)))
                    .isInstanceOf(ProduceOutcome.Acknowledged.class);
        }
    }

    public ProduceOutcome write(ByteBuffer batch) {
        CompletableFuture<ProduceOutcome> done = new CompletableFuture<>();
        assertThat(replica()
                        .produce(ProduceBatchRequestFixture.request(
                                batch,
                                BatchHeader.read(batch, 0),
                                RequiredAcks.ALL,
                                0,
                                20_000,
                                -1,
                                (outcome, timeMs) -> done.complete(outcome),
                                () -> {})))
                .isTrue();
        return await(done);
    }

    public void compact() throws IOException {
        pass(2_000);
        replica().storage().checkpointed(await(replica().storage().state()));
        settle();
        PartitionLog log = log();
        log.peerCompaction().answered(Map.of(), wallMs());
        Compaction.Host host = new Compaction.Host() {
            @Override
            public boolean throttle(long bytes) {
                return true;
            }

            @Override
            public boolean replace(Compaction.Replacement replacement) throws IOException {
                return log.replace(replacement, wallMs());
            }
        };
        CompactionPolicy.Plan plan =
                log.compactionPlan(log.logEndOffset(), wallMs()).orElseThrow();
        log.compacted(log.beginCompaction(
                        plan, wallMs(), new Compaction.Context(1 << 16, 4096, host, new CompactionKeyHasher(1, 2)))
                .run());
    }

    public ReplicaEffect.CompleteDeletion deleteRecords(long beforeOffset) {
        CompletableFuture<ReplicaEffect.CompleteDeletion> done = new CompletableFuture<>();
        assertThat(replica().deleteRecords(beforeOffset, 10_000, done::complete))
                .isTrue();
        return await(done);
    }

    public OffsetLookupResult ask(OffsetLookupQuery.Position position) {
        return await(offsets.find(new OffsetLookupQuery(ORDERS, -1, position, Isolation.UNCOMMITTED)));
    }

    public long offset(OffsetLookupQuery.Position position) {
        return ((OffsetLookupResult.Found) ask(position)).offset();
    }

    public PartitionFetchCursor open(FetchStartPosition start) {
        PartitionFetchCursor cursor = reader.open(ORDERS, start, Tenant.UNKNOWN, loop, () -> {});
        settle();
        return cursor;
    }

    public PartitionFetchCursor open(long offset) {
        return open(new FetchStartPosition(offset, -1, -1, FetchStartPosition.Style.STREAM, Isolation.COMMITTED, ""));
    }

    /** The offsets of the records that a cursor yields until it has to wait, without aborted ones and markers. */
    public List<Long> drain(PartitionFetchCursor cursor) {
        List<Long> read = new ArrayList<>();
        while (cursor.poll()) {
            FetchReadResult.Batches batches = cursor.read(
                            300, Integer.MAX_VALUE, FetchBufferPool.unpooled().loan())
                    .batchesOrNone();
            for (ByteBuffer slice : batches.aborted().emptiedIn(batches.slices())) {
                for (BatchReader each = BatchReader.over(slice); each.advance(); ) {
                    if (each.batch().recordCount() > 0 && !each.batch().header().isControl()) {
                        read.add(each.batch().baseOffset());
                    }
                }
            }
            settle();
        }
        return read;
    }

    public List<Long> readFrom(long offset) {
        return drain(open(offset));
    }

    public static List<Long> range(long from, long end) {
        return LongStream.range(from, end).boxed().toList();
    }

    // ---- the bucket

    CompletableFuture<RepairBatches> readForRepair(long offset) {
        CompletableFuture<RepairBatches> read = reads.repairs().read(pointer(), offset);
        settle();
        return read;
    }

    public long gets() {
        return store.calls.stream().filter(call -> call.startsWith("get ")).count();
    }

    public RemoteObjectDownloader downloads() {
        return new RemoteObjectDownloader(
                new ThreadedAsyncObjectStore(front, Runnable::run, new ThreadedAsyncObjectStore.Counts()));
    }

    public RemoteManifest manifest() {
        return downloads().manifest(pointer().manifestKey()).join();
    }

    public List<RemoteObject> objects() {
        return downloads().objects(manifest().entries()).join();
    }

    /** Lets a sweep pass, and requires that the bucket has exactly what the manifest names, without a gap. */
    public void assertSwept() {
        pass(90_000);
        Set<String> named = new TreeSet<>(Set.of(pointer().manifestKey()));
        manifest().referencedEntries().forEach(entry -> named.add(entry.key()));
        downloads().nestedPages(pointer().manifestKey()).join().forEach(page -> named.add(page.key()));
        List<RemoteObject> objects =
                downloads().objects(manifest().referencedEntries()).join();
        objects.forEach(object -> named.add(object.key()));
        assertThat(store.objects.keySet())
                .filteredOn(key -> !key.startsWith(BackupObjectKeys.ofCluster(image.clusterId())))
                .containsExactlyElementsOf(named);
        for (int i = 1; i < objects.size(); i++) {
            assertThat(objects.get(i).baseOffset()).isEqualTo(objects.get(i - 1).nextOffset());
        }
    }

    public ClusterTaskRunner newTaskRunner() {
        return new ClusterTaskRunner(SELF.id(), () -> image, loop, BrokerMetrics.NONE);
    }

    /** Creates the dependencies for replicas without transactions. */
    private static ReplicaDependencies withoutTransactions(
            ReplicationServer followers,
            FollowerToLeaderStreams leaders,
            ReplicaControllerPort proposals,
            Executor flushThreads,
            ReplicaDependencies.StorageFailures failures,
            DiskSpaceBudget diskBudget,
            BrokerMetrics metrics) {
        return new ReplicaDependencies(
                followers,
                leaders,
                proposals,
                DiskThreads.sharing(flushThreads),
                failures,
                diskBudget,
                metrics,
                new TransactionCoordinatorPort());
    }

    /** Creates the configuration for a topic that was never renamed, with the commit mode COMMIT. */
    private static PartitionLeaderAndIsr leaderAndIsr(
            BrokerId self,
            long selfBrokerEpoch,
            Optional<BrokerId> leader,
            int leaderEpoch,
            int partitionEpoch,
            List<PartitionLeaderAndIsr.Member> replicas,
            int minimum,
            FlushMode flushMode,
            int lastUncleanEpoch) {
        return new PartitionLeaderAndIsr(
                self,
                selfBrokerEpoch,
                leader,
                leaderEpoch,
                partitionEpoch,
                replicas,
                minimum,
                flushMode,
                lastUncleanEpoch,
                0,
                CommitModes.COMMIT,
                ElectionState.NONE);
    }
}
