package io.lograft.broker.sim.transaction;

import io.grpc.BindableService;
import io.lograft.broker.app.member.BrokerReplicationStack;
import io.lograft.broker.budget.GroupCoordinatorMemoryBudget;
import io.lograft.broker.budget.TransactionalIdMemoryBudget;
import io.lograft.broker.concurrent.EventLoopGroup;
import io.lograft.broker.coordinator.CoordinatorTopic;
import io.lograft.broker.group.GroupCoordinatorSettings;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupRequest;
import io.lograft.broker.group.classic.ClassicGroup;
import io.lograft.broker.group.runtime.GroupCoordinatorRuntime;
import io.lograft.broker.group.runtime.PeerLogStartLookup;
import io.lograft.broker.group.service.GroupCoordinatorService;
import io.lograft.broker.group.service.MissingOffsetResolver;
import io.lograft.broker.participant.TransactionParticipant;
import io.lograft.broker.participant.TransactionProtocolVersion;
import io.lograft.broker.participant.TransactionReply;
import io.lograft.broker.participant.TransactionRequest;
import io.lograft.broker.participant.TransactionalIdOverview;
import io.lograft.broker.participant.TransactionalProducerIdAndEpoch;
import io.lograft.broker.sim.Mutation;
import io.lograft.broker.sim.SimCluster;
import io.lograft.broker.sim.SimProcess;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.broker.transaction.TransactionSettings;
import io.lograft.broker.transaction.runtime.TransactionCoordinatorRuntime;
import io.lograft.broker.transaction.service.TransactionCoordinatorService;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.control.ConfiguredTopicDefaults;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.ErrorCode;
import io.lograft.model.InternalTopic;
import io.lograft.model.PartitionId;
import io.lograft.record.TransactionMarker.Outcome;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

/**
 * The real coordinators of transactions and groups in one process, wired as in a broker, and the calls that clients make
 * to them. The mistakes that can be planted here are those of a front.
 */
public final class SimTransactionHost {
    private static final long BARRIER_WITHIN_MS = 2_000;
    private static final int BARRIER_CHECK_MS = 20;

    private final SimCluster cluster;
    private final SimWorld world;
    private final SimProcess process;
    private final Mutation mutation;
    private final TransactionCoordinatorRuntime coordinators;
    private final TransactionCoordinatorService transactions;
    private final GroupCoordinatorService groups;

    public SimTransactionHost(SimCluster cluster, SimProcess process) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.process = process;
        this.mutation = cluster.mutation();
        BrokerReplicationStack member = process.member();
        EventLoopGroup loops = process.threads().loops("coordinator", world.between(1, 2), member.clocks());
        GroupCoordinatorRuntime groupCoordinators = new GroupCoordinatorRuntime(
                loops,
                member.clocks()::isTrusted,
                this::image,
                GroupCoordinatorSettings.DEFAULT,
                (groupId, kind) -> new ClassicGroup(groupId),
                (reader, topic) -> true,
                GroupCoordinatorMemoryBudget.unlimited());
        member.registry().watch(groupCoordinators);
        CoordinatorTopic groupTopic = topic(InternalTopic.OFFSETS);
        coordinators = TransactionCoordinatorRuntime.attach(
                new TransactionCoordinatorRuntime.Cluster(
                        process.brokerId(),
                        this::image,
                        this::barrier,
                        member.peers(),
                        topic(InternalTopic.TRANSACTIONS),
                        groupTopic),
                new TransactionCoordinatorRuntime.Local(
                        member.registry(),
                        member.coordinatorPort(),
                        groupCoordinators,
                        loops,
                        member.clocks()::isTrusted),
                TransactionSettings.DEFAULT,
                TransactionalIdMemoryBudget.unlimited());
        groups = new GroupCoordinatorService(
                groupCoordinators,
                groupTopic,
                this::barrier,
                new MissingOffsetResolver(
                        this::image, member.clocks()::wallMs, new PeerLogStartLookup(member.peers())));
        transactions = new TransactionCoordinatorService(
                coordinators, groupCoordinators, member.registry(), this::freshProducerId, this::image);
    }

    private ClusterImage image() {
        return process.member().session().image();
    }

    /** The run has created the topic with an id of its own choice, as a broker's choice is not repeatable. */
    private CoordinatorTopic topic(InternalTopic topic) {
        return new CoordinatorTopic(
                topic,
                this::image,
                create -> CompletableFuture.completedFuture(MetadataCommandReply.OK),
                new CoordinatorTopic.Settings(1, 1, 1 << 20, ConfiguredTopicDefaults.STANDARD));
    }

    private CompletableFuture<Long> freshProducerId() {
        return cluster.quorum().controller().isPresent()
                ? CompletableFuture.completedFuture((long) cluster.freshClient())
                : CompletableFuture.failedFuture(new TimeoutException("there is no controller"));
    }

    private CompletableFuture<Void> barrier() {
        CompletableFuture<Void> passed = new CompletableFuture<>();
        awaitIndex(cluster.quorum().image().index(), world.nowMs() + BARRIER_WITHIN_MS, passed);
        return passed;
    }

    private void awaitIndex(long index, long untilMs, CompletableFuture<Void> passed) {
        if (image().index() >= index) {
            passed.complete(null);
        } else if (world.nowMs() >= untilMs) {
            passed.completeExceptionally(new TimeoutException("the metadata here are behind"));
        } else {
            world.after(BARRIER_CHECK_MS, () -> process.serve(() -> awaitIndex(index, untilMs, passed)));
        }
    }

    public BindableService peerService() {
        return coordinators.peerService();
    }

    // ---- producers

    public CompletableFuture<TransactionReply> init(
            String id, int timeoutMs, Optional<TransactionalProducerIdAndEpoch> present) {
        int inForceMs = mutation == Mutation.TRANSACTIONS_NEVER_TIME_OUT
                ? (int) TransactionSettings.DEFAULT.timeoutMsMax()
                : timeoutMs;
        if (mutation != Mutation.INIT_DOES_NOT_FENCE) {
            return transactions.init(id, inForceMs, present);
        }
        return transactions
                .describe(id)
                .thenCompose(reply -> reply instanceof TransactionReply.Described(TransactionalIdOverview known)
                                && known.state() == TransactionalIdOverview.State.ONGOING
                        ? CompletableFuture.completedFuture(new TransactionReply.Granted(known.producer()))
                        : transactions.init(id, inForceMs, present));
    }

    CompletableFuture<TransactionReply> add(
            String id,
            TransactionalProducerIdAndEpoch producer,
            List<TransactionParticipant> participants,
            long connection) {
        return transactions.add(id, producer, participants, connection);
    }

    public CompletableFuture<TransactionReply> end(
            String id,
            TransactionalProducerIdAndEpoch producer,
            Outcome outcome,
            TransactionProtocolVersion flow,
            long connection) {
        long seen = mutation == Mutation.CONNECTIONS_NOT_COMPARED ? TransactionRequest.NO_CONNECTION : connection;
        return transactions
                .end(id, producer, outcome, flow, seen)
                .thenApply(reply -> mutation == Mutation.DOUBT_SAID_AS_ABORT
                                && reply instanceof TransactionReply.Refused refused
                                && refused.code().isRetriable()
                        ? new TransactionReply.Refused(ErrorCode.TRANSACTION_ABORTED, refused.message())
                        : reply);
    }

    CompletableFuture<GroupReply> commitOffsets(
            String id,
            TransactionalProducerIdAndEpoch producer,
            TransactionProtocolVersion flow,
            GroupRequest.CommitOffsets commit) {
        if (mutation == Mutation.OFFSETS_COMMITTED_AT_ONCE) {
            return groups.handle(commit, new CompletableFuture<>());
        }
        CompletableFuture<GroupReply> stored = transactions.commitOffsets(id, producer, flow, commit);
        if (mutation == Mutation.OFFSETS_ACKNOWLEDGED_EARLY) {
            PartitionId source = commit.offsets().getFirst().partition();
            return CompletableFuture.completedFuture(new GroupReply.Committed(
                    List.of(new GroupReply.CommitResult(source, ErrorCode.NONE, "", Optional.empty()))));
        }
        return stored;
    }

    // ---- readers and operators

    CompletableFuture<GroupReply> fetchStableOffsets(String groupId) {
        return groups.fetchStableOffsets(
                new GroupRequest.FetchStableOffsets(groupId, Set.of(), GroupRequest.MemberRef.OUTSIDER),
                new CompletableFuture<>());
    }

    CompletableFuture<TransactionReply> abort(String id) {
        return transactions.abort(id);
    }

    CompletableFuture<TransactionReply> abortAt(PartitionId partition, TransactionalProducerIdAndEpoch producer) {
        return transactions.abortAt(partition, producer);
    }
}
