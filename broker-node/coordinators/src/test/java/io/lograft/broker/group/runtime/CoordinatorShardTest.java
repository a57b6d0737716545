package io.lograft.broker.group.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.budget.GroupCoordinatorMemoryBudget;
import io.lograft.broker.budget.HeapAccount;
import io.lograft.broker.concurrent.BlockingTaskPool;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.EventLoopGroup;
import io.lograft.broker.coordinator.CoordinatorLogAccess;
import io.lograft.broker.coordinator.CoordinatorLoop;
import io.lograft.broker.coordinator.CoordinatorShard;
import io.lograft.broker.group.GroupCoordinatorSettings;
import io.lograft.broker.group.GroupCoordinatorTopicView;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupRequest;
import io.lograft.broker.group.GroupShard;
import io.lograft.broker.host.BareHost;
import io.lograft.broker.host.DirectoryReplicaHost;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.directory.LogDirectory;
import io.lograft.broker.log.io.FaultyFileStore;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.replica.CommitModes;
import io.lograft.broker.replica.ElectionState;
import io.lograft.broker.replica.PartitionLeaderAndIsr;
import io.lograft.broker.replica.runtime.CollectedFailures;
import io.lograft.broker.replica.runtime.DesiredReplicaState;
import io.lograft.broker.replica.runtime.DiskSpaceBudget;
import io.lograft.broker.replica.runtime.DiskThreads;
import io.lograft.broker.replica.runtime.LocalReplicaRegistry;
import io.lograft.broker.replica.runtime.RemoteLogConfigAndRange;
import io.lograft.broker.replica.runtime.ReplicaControllerPort;
import io.lograft.broker.replica.runtime.ReplicaDependencies;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.replica.runtime.TransactionCoordinatorPort;
import io.lograft.broker.replica.runtime.UnansweredProposals;
import io.lograft.broker.replica.transport.FollowerToLeaderStreams;
import io.lograft.broker.replica.transport.ReplicationServer;
import io.lograft.broker.validation.ProduceRules;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.FlushMode;
import io.lograft.model.InternalTopic;
import io.lograft.model.OffsetGaps;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.ReplicateRequest;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A shard over a real replica that leads alone, on a disk in memory, with the broker's own threads. */
@Timeout(60)
@Tag("slow")
final class CoordinatorShardTest {
    private static final BrokerId SELF = new BrokerId(1);
    private static final PartitionId OFFSETS = new PartitionId(new TopicId(1, 2), 0);
    private static final PartitionId ORDERS = new PartitionId(new TopicId(3, 4), 5);

    private final FaultyFileStore disk = new FaultyFileStore();
    private final BlockingQueue<Throwable> failures = new LinkedBlockingQueue<>();
    private final EventLoop metadata = new EventLoop("metadata", Clock.SYSTEM, 1_000, failures::add);
    private final EventLoop groups = new EventLoop("group", Clock.SYSTEM, 1_000, failures::add);
    private final EventLoopGroup loops = new EventLoopGroup("partition", 1, Clock.SYSTEM, 1_000, failures::add);
    private final BlockingTaskPool storage = new BlockingTaskPool("storage", 1, failures::add);
    private final BlockingTaskPool flushes = new BlockingTaskPool("flush", 2, failures::add);
    private final LocalReplicaRegistry registry = new LocalReplicaRegistry();
    private final DirectoryReplicaHost host = host();
    private GroupCoordinatorMemoryBudget budget = GroupCoordinatorMemoryBudget.unlimited();

    private DirectoryReplicaHost host() {
        disk.capacityBytes(1 << 20);
        try {
            DirectoryReplicaHost made = new DirectoryReplicaHost(
                    LogDirectory.open(disk, "boot"),
                    BareHost.setup(loops, storage),
                    registry,
                    withoutTransactions(
                            new ReplicationServer(() -> "cluster", registry),
                            new FollowerToLeaderStreams(
                                    metadata, null, registry, ReplicateRequest.Hello::getDefaultInstance),
                            UnansweredProposals.noneFails(),
                            flushes,
                            new CollectedFailures(failures::add),
                            new DiskSpaceBudget(),
                            BrokerMetrics.NONE));
            made.recover(LogConfig.DEFAULTS).join();
            return made;
        } catch (IOException failed) {
            throw new IllegalStateException(failed);
        }
    }

    @AfterEach
    void stop() {
        metadata.close();
        groups.close();
        loops.close();
        storage.close();
        flushes.close();
        assertThat(failures).isEmpty();
    }

    private ReplicaRuntime opened(PartitionId partition) throws Exception {
        CompletableFuture<Void> passed = new CompletableFuture<>();
        storage.execute(() -> storage.execute(() -> passed.complete(null)));
        passed.get(20, TimeUnit.SECONDS);
        return registry.find(partition).orElseThrow();
    }

    private CoordinatorShard<GroupShardAdapter, GroupRequest, GroupReply> shard() throws Exception {
        ReplicaRuntime partition = opened(OFFSETS);
        CoordinatorShard<GroupShardAdapter, GroupRequest, GroupReply> shard = new CoordinatorShard<>(
                GroupShardAdapter.KIND,
                CoordinatorLogAccess.of(partition),
                CoordinatorLoop.of(groups, () -> true),
                inbox -> new GroupShardAdapter(
                        new GroupShard(
                                GroupCoordinatorSettings.DEFAULT,
                                (groupId, kind) -> {
                                    throw new IllegalStateException("no member joins here");
                                },
                                new Topics(true),
                                clientId -> clientId),
                        inbox,
                        TransactionOutcomeResolver.NONE,
                        budget));
        partition.watch(shard::viewChanged);
        shard.viewChanged();
        return shard;
    }

    /** Leadership by this broker, in that epoch, or none. */
    private void configure(int leaderEpoch, boolean isLeader) {
        configure(
                leaderEpoch,
                leaderEpoch,
                isLeader,
                List.of(new PartitionLeaderAndIsr.Member(SELF, 7, true, false, true, false)));
    }

    private void configure(
            int leaderEpoch, int partitionEpoch, boolean isLeader, List<PartitionLeaderAndIsr.Member> members) {
        PartitionLeaderAndIsr configuration = leaderAndIsr(
                SELF,
                7,
                isLeader ? Optional.of(SELF) : Optional.empty(),
                leaderEpoch,
                partitionEpoch,
                members,
                1,
                FlushMode.COMMIT,
                -1);
        BareHost.configure(
                host,
                unthrottled(
                        OFFSETS,
                        new TopicPartition(InternalTopic.OFFSETS.topicName(), 0),
                        LogConfig.DEFAULTS,
                        ProduceRules.of(1 << 20),
                        configuration));
    }

    private CompletableFuture<GroupReply> ask(
            CoordinatorShard<GroupShardAdapter, GroupRequest, GroupReply> shard, GroupRequest request) {
        CompletableFuture<GroupReply> reply = new CompletableFuture<>();
        groups.execute(() -> shard.handle(request, new CompletableFuture<>(), reply::complete));
        return reply;
    }

    private static GroupRequest commit(long offset) {
        return commit("g", offset);
    }

    private static GroupRequest commit(String groupId, long offset) {
        return new GroupRequest.CommitOffsets(
                groupId,
                GroupRequest.MemberRef.OUTSIDER,
                List.of(new GroupRequest.OffsetCommit(ORDERS, offset, 1, "")),
                GroupRequest.CommitRules.NATIVE);
    }

    private long committed(CoordinatorShard<GroupShardAdapter, GroupRequest, GroupReply> shard) throws Exception {
        GroupReply reply = ask(shard, new GroupRequest.FetchOffsets("g", GroupRequest.MemberRef.OUTSIDER))
                .get(20, TimeUnit.SECONDS);
        assertThat(reply).isInstanceOf(GroupReply.Offsets.class);
        return ((GroupReply.Offsets) reply).offsets().get(ORDERS).offset();
    }

    /** Asks again while the shard is not awake in its new epoch yet. */
    private GroupReply untilServed(
            CoordinatorShard<GroupShardAdapter, GroupRequest, GroupReply> shard, GroupRequest request)
            throws Exception {
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        while (System.nanoTime() < deadlineNs) {
            GroupReply reply = ask(shard, request).get(20, TimeUnit.SECONDS);
            if (!(reply instanceof GroupReply.Refused refused)) {
                return reply;
            }
            assertThat(refused.code()).isIn(ErrorCode.NOT_COORDINATOR, ErrorCode.COORDINATOR_NOT_AVAILABLE);
            Thread.onSpinWait();
        }
        throw new AssertionError("never served");
    }

    @Test
    void acknowledgedCommitsSurviveALeaderChange() throws Exception {
        configure(0, true);
        var first = shard();
        for (long offset = 1; offset <= 100; offset++) {
            assertThat(untilServed(first, commit(offset))).isInstanceOf(GroupReply.Committed.class);
        }
        assertThat(committed(first)).isEqualTo(100);
        configure(1, false);
        configure(2, true);
        assertThat(untilServed(shard(), new GroupRequest.FetchOffsets("g", GroupRequest.MemberRef.OUTSIDER)))
                .isInstanceOfSatisfying(
                        GroupReply.Offsets.class,
                        offsets -> assertThat(offsets.offsets().get(ORDERS).offset())
                                .isEqualTo(100));
    }

    @Test
    void aBrokerThatDoesNotLeadSaysSo() throws Exception {
        configure(0, true);
        configure(1, false);
        assertThat(ask(shard(), commit(1)).get(20, TimeUnit.SECONDS))
                .isInstanceOfSatisfying(
                        GroupReply.Refused.class,
                        refused -> assertThat(refused.code()).isEqualTo(ErrorCode.NOT_COORDINATOR));
    }

    @Test
    void anAnswerWaitsForTheDiskAndEveryDecisionBeforeIt() throws Exception {
        configure(0, true);
        var shard = shard();
        untilServed(shard, commit(1));
        disk.capacityBytes(disk.totalBytes() - disk.usableBytes());
        CompletableFuture<GroupReply> second = ask(shard, commit(2));
        CompletableFuture<GroupReply> read =
                ask(shard, new GroupRequest.FetchOffsets("g", GroupRequest.MemberRef.OUTSIDER));
        CompletableFuture<Void> later = new CompletableFuture<>();
        groups.schedule(300, () -> later.complete(null));
        later.get(20, TimeUnit.SECONDS);
        assertThat(second).as("a full disk commits nothing").isNotDone();
        assertThat(read).as("nobody sees what is not committed").isNotDone();
        disk.capacityBytes(1 << 20);
        assertThat(second.get(20, TimeUnit.SECONDS)).isInstanceOf(GroupReply.Committed.class);
        assertThat(((GroupReply.Offsets) read.get(20, TimeUnit.SECONDS))
                        .offsets()
                        .get(ORDERS)
                        .offset())
                .isEqualTo(2);
    }

    @Test
    void aCommitOnAFullDiskFailsWithTheCause() throws Exception {
        configure(0, true);
        var shard = shard();
        untilServed(shard, commit(1));
        disk.capacityBytes(disk.totalBytes() - disk.usableBytes());

        assertThat(ask(shard, commit(2)).get(20, TimeUnit.SECONDS))
                .isInstanceOfSatisfying(GroupReply.Refused.class, refused -> {
                    assertThat(refused.code()).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
                    assertThat(refused.message()).contains("DISK_FULL");
                });

        disk.capacityBytes(1 << 20);
        untilServed(shard, commit(3));
        assertThat(committed(shard)).isEqualTo(3);
    }

    @Test
    void commitsThatWaitForTheLogHaveABound() throws Exception {
        configure(0, true);
        var shard = shard();
        untilServed(shard, commit(1));
        disk.capacityBytes(disk.totalBytes() - disk.usableBytes());
        String text = "x".repeat(4_000);
        GroupRequest large = new GroupRequest.CommitOffsets(
                "g",
                GroupRequest.MemberRef.OUTSIDER,
                IntStream.range(0, 1_000)
                        .mapToObj(partition ->
                                new GroupRequest.OffsetCommit(new PartitionId(ORDERS.topic(), partition), 1, 1, text))
                        .toList(),
                GroupRequest.CommitRules.NATIVE);
        List<CompletableFuture<GroupReply>> replies =
                IntStream.range(0, 10).mapToObj(i -> ask(shard, large)).toList();
        // The first batch is under way, so that three commits of 4 MB are above 8 MiB.
        for (CompletableFuture<GroupReply> refused : replies.subList(3, 10)) {
            assertThat(refused.get(20, TimeUnit.SECONDS))
                    .isInstanceOfSatisfying(
                            GroupReply.Refused.class,
                            reply -> assertThat(reply.code()).isEqualTo(ErrorCode.BUSY));
        }
        assertThat(replies.subList(0, 3)).noneMatch(CompletableFuture::isDone);
        disk.capacityBytes(64 << 20);
        for (CompletableFuture<GroupReply> taken : replies.subList(0, 3)) {
            assertThat(taken.get(20, TimeUnit.SECONDS)).isInstanceOf(GroupReply.Committed.class);
        }
    }

    @Test
    void aLostLeadershipAnswersWhatWaits() throws Exception {
        configure(0, true);
        var shard = shard();
        untilServed(shard, commit(1));
        disk.capacityBytes(disk.totalBytes() - disk.usableBytes());
        CompletableFuture<GroupReply> second = ask(shard, commit(2));
        configure(1, false);
        assertThat(second.get(20, TimeUnit.SECONDS))
                .isInstanceOfSatisfying(
                        GroupReply.Refused.class,
                        refused -> assertThat(refused.code())
                                .isIn(ErrorCode.NOT_COORDINATOR, ErrorCode.COORDINATOR_NOT_AVAILABLE));
        disk.capacityBytes(1 << 20);
        configure(2, true);
        assertThat(((GroupReply.Offsets)
                                untilServed(shard, new GroupRequest.FetchOffsets("g", GroupRequest.MemberRef.OUTSIDER)))
                        .offsets()
                        .get(ORDERS)
                        .offset())
                .as("what was never appended is not there")
                .isEqualTo(1);
    }

    /** It had lost and regained the leadership without noticing: another leader may have decided otherwise meanwhile. */
    @Test
    void aWriteOfAnEarlierLeadershipNeverReachesTheLog() throws Exception {
        configure(0, true);
        var shard = shard();
        untilServed(shard, commit(1));
        CompletableFuture<Void> begun = new CompletableFuture<>();
        CompletableFuture<Void> goOn = new CompletableFuture<>();
        CompletableFuture<GroupReply> stale = new CompletableFuture<>();
        // In one task, so that the shard cannot look at the leadership in between.
        groups.execute(() -> {
            begun.complete(null);
            goOn.join();
            shard.handle(commit(2), new CompletableFuture<>(), stale::complete);
        });
        begun.get(20, TimeUnit.SECONDS);
        configure(1, false);
        configure(2, true);
        ReplicaRuntime partition = registry.find(OFFSETS).orElseThrow();
        while (partition.view().leaderEpoch() != 2) {
            Thread.onSpinWait();
        }
        goOn.complete(null);
        assertThat(stale.get(20, TimeUnit.SECONDS)).isInstanceOf(GroupReply.Refused.class);
        // Behind this one, the partition has seen whatever the shard had sent.
        untilServed(shard, commit("h", 1));
        configure(3, false);
        configure(4, true);
        assertThat(((GroupReply.Offsets) untilServed(
                                shard(), new GroupRequest.FetchOffsets("g", GroupRequest.MemberRef.OUTSIDER)))
                        .offsets()
                        .get(ORDERS)
                        .offset())
                .isEqualTo(1);
    }

    @Test
    void aQuestionIsNotAnsweredFromAnEarlierLeadershipThanItNames() throws Exception {
        configure(4, true);
        var shard = shard();
        untilServed(shard, commit(1));
        assertThat(askAsOf(4, shard)).isInstanceOf(GroupReply.Offsets.class);
        assertThat(askAsOf(5, shard))
                .isInstanceOfSatisfying(
                        GroupReply.Refused.class,
                        refused -> assertThat(refused.code()).isEqualTo(ErrorCode.NOT_COORDINATOR));
    }

    private GroupReply askAsOf(int leaderEpoch, CoordinatorShard<GroupShardAdapter, GroupRequest, GroupReply> shard)
            throws Exception {
        CompletableFuture<GroupReply> reply = new CompletableFuture<>();
        GroupRequest question = new GroupRequest.FetchOffsets("g", GroupRequest.MemberRef.OUTSIDER);
        groups.execute(() -> shard.handleAsOf(leaderEpoch, question, new CompletableFuture<>(), reply::complete));
        return reply.get(20, TimeUnit.SECONDS);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aReplicaWithTheNameOfTheTransactionsIsTheirsOnlyIfABrokerCreatedItsTopic(boolean isMarked) throws Exception {
        BareHost.configure(
                host,
                withoutRemoteStorage(
                        ORDERS,
                        new TopicPartition(InternalTopic.TRANSACTIONS.topicName(), ORDERS.partition()),
                        LogConfig.DEFAULTS,
                        ProduceRules.of(1 << 20),
                        leaderAndIsr(
                                SELF,
                                7,
                                Optional.of(SELF),
                                0,
                                0,
                                List.of(new PartitionLeaderAndIsr.Member(SELF, 7, true, false, true, false)),
                                1,
                                FlushMode.COMMIT,
                                -1),
                        DesiredReplicaState.Joining.NONE,
                        isMarked));

        assertThat(opened(ORDERS).internalTopic().isPresent()).isEqualTo(isMarked);
    }

    @Test
    void ofTheTopicsThatChangeWhileItLoadsTheLastCount() throws Exception {
        configure(0, true);
        var shard = shard();
        CompletableFuture<GroupReply> early = commitWhileLoading(shard);
        groups.execute(() -> shard.topicsChanged((core, turn) -> core.topicsChanged(new Topics(false), turn)));
        groups.execute(() -> shard.topicsChanged((core, turn) -> core.topicsChanged(new Topics(true), turn)));
        configure(2, 3, true, List.of(new PartitionLeaderAndIsr.Member(SELF, 7, true, false, true, false)));
        assertThat(early.get(20, TimeUnit.SECONDS))
                .isInstanceOfSatisfying(
                        GroupReply.Committed.class,
                        reply -> assertThat(reply.results().getFirst().code()).isEqualTo(ErrorCode.NONE));
    }

    @Test
    void aCommitThatWaitsForTheLoadingCanBeRefused() throws Exception {
        configure(0, true);
        var shard = shard();
        CompletableFuture<GroupReply> early = commitWhileLoading(shard);

        groups.execute(shard::refuseEarlyRequests);

        assertThat(early.get(20, TimeUnit.SECONDS))
                .isInstanceOfSatisfying(
                        GroupReply.Refused.class,
                        refused -> assertThat(refused.code()).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE));
    }

    /** The loading ends once the other replica has left the ISR. */
    private CompletableFuture<GroupReply> commitWhileLoading(
            CoordinatorShard<GroupShardAdapter, GroupRequest, GroupReply> shard) throws Exception {
        untilServed(shard, commit(1));
        PartitionLeaderAndIsr.Member self = new PartitionLeaderAndIsr.Member(SELF, 7, true, false, true, false);
        PartitionLeaderAndIsr.Member other =
                new PartitionLeaderAndIsr.Member(new BrokerId(2), 3, true, false, true, false);
        configure(1, 1, true, List.of(self, other));
        while (registry.find(OFFSETS).orElseThrow().view().leaderEpoch() < 1) {
            Thread.onSpinWait();
        }
        // Not committed without the other replica, so that loading waits for it from the next epoch on.
        CompletableFuture<GroupReply> waiting = untilTaken(shard, commit(2));
        configure(2, 2, true, List.of(self, other));
        assertThat(waiting.get(20, TimeUnit.SECONDS)).isInstanceOf(GroupReply.Refused.class);
        return untilKept(shard, commit(3));
    }

    /** Asks again until the shard keeps the request, as it does while it loads. */
    private CompletableFuture<GroupReply> untilKept(
            CoordinatorShard<GroupShardAdapter, GroupRequest, GroupReply> shard, GroupRequest request)
            throws Exception {
        while (true) {
            CompletableFuture<GroupReply> reply = ask(shard, request);
            CompletableFuture<Void> passed = new CompletableFuture<>();
            groups.execute(() -> passed.complete(null));
            passed.get(20, TimeUnit.SECONDS);
            if (!reply.isDone()) {
                return reply;
            }
            assertThat(reply.get()).isInstanceOf(GroupReply.Refused.class);
        }
    }

    /** Asks again until the shard decides, whose answer then waits. */
    private CompletableFuture<GroupReply> untilTaken(
            CoordinatorShard<GroupShardAdapter, GroupRequest, GroupReply> shard, GroupRequest request)
            throws Exception {
        ReplicaRuntime partition = registry.find(OFFSETS).orElseThrow();
        long endBefore = partition.log().logEndOffset();
        CompletableFuture<GroupReply> reply = ask(shard, request);
        while (partition.log().logEndOffset() == endBefore) {
            if (reply.isDone()) {
                assertThat(reply.get()).isInstanceOf(GroupReply.Refused.class);
                reply = ask(shard, request);
            }
            Thread.onSpinWait();
        }
        return reply;
    }

    /** Every topic exists, or none does; nobody may subscribe to any. */
    private record Topics(boolean doAllExist) implements GroupCoordinatorTopicView {
        @Override
        public List<String> names() {
            return List.of();
        }

        @Override
        public Optional<Topic> find(String name) {
            return Optional.empty();
        }

        @Override
        public boolean exists(TopicId id) {
            return doAllExist;
        }

        @Override
        public boolean exists(PartitionId partition) {
            return doAllExist;
        }
    }

    @Test
    void aFullBudgetRefusesNewGroupsUntilOneIsDeleted() throws Exception {
        budget = new GroupCoordinatorMemoryBudget(100, HeapAccount.NONE);
        configure(1, true);
        var shard = shard();
        assertThat(untilServed(shard, commit(1))).isInstanceOf(GroupReply.Committed.class);
        assertThat(ask(shard, commit("new", 1)).join().toString()).contains("BUSY", "'new'", "max.group.state.bytes");
        assertThat(ask(shard, commit(2)).join()).isInstanceOf(GroupReply.Committed.class);

        ask(shard, new GroupRequest.Delete("g")).join();
        assertThat(ask(shard, commit("new", 1)).join()).isInstanceOf(GroupReply.Committed.class);

        CompletableFuture.runAsync(shard::close, groups).join();
        assertThat(budget.bytes()).isZero();
    }

    @Test
    void aLateChangeOfThePartitionDoesNotLoadAClosedShardAgain() throws Exception {
        configure(1, true);
        var shard = shard();
        assertThat(untilServed(shard, commit(1))).isInstanceOf(GroupReply.Committed.class);
        CompletableFuture.runAsync(shard::close, groups).join();

        shard.viewChanged();

        assertThat(ask(shard, commit(2)).join().toString()).contains("NOT_COORDINATOR");
        assertThat(budget.bytes()).isZero();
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

    /** Creates a specification without remote storage or throttled followers. */
    private static DesiredReplicaState unthrottled(
            PartitionId id,
            TopicPartition name,
            LogConfig log,
            ProduceRules produce,
            PartitionLeaderAndIsr configuration) {
        return new DesiredReplicaState(
                id,
                name,
                log,
                produce,
                configuration,
                DesiredReplicaState.Joining.NONE,
                false,
                RemoteLogConfigAndRange.NONE,
                OffsetGaps.NONE);
    }

    /** Creates a specification without remote storage. */
    private static DesiredReplicaState withoutRemoteStorage(
            PartitionId id,
            TopicPartition name,
            LogConfig log,
            ProduceRules produce,
            PartitionLeaderAndIsr configuration,
            DesiredReplicaState.Joining joining,
            boolean isInternal) {
        return new DesiredReplicaState(
                id,
                name,
                log,
                produce,
                configuration,
                joining,
                isInternal,
                RemoteLogConfigAndRange.NONE,
                OffsetGaps.NONE);
    }
}
