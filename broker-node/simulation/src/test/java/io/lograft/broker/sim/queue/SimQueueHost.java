package io.lograft.broker.sim.queue;

import io.grpc.BindableService;
import io.lograft.broker.app.member.BrokerReplicationStack;
import io.lograft.broker.coordinator.CoordinatorTopic;
import io.lograft.broker.queue.QueueAcquireRequest;
import io.lograft.broker.queue.QueueAcquireResult;
import io.lograft.broker.queue.QueueAdminResult;
import io.lograft.broker.queue.QueueOffsetRange;
import io.lograft.broker.queue.QueuePartitionAdminOperation;
import io.lograft.broker.queue.QueueSettleResult;
import io.lograft.broker.queue.QueueSettlement;
import io.lograft.broker.queue.QueueWorkerKind;
import io.lograft.broker.queue.runtime.BrokerQueueService;
import io.lograft.broker.queue.runtime.QueueSettingsResolver;
import io.lograft.broker.queue.service.QueueExistenceChecker;
import io.lograft.broker.queue.service.WorkerSession;
import io.lograft.broker.sim.Mutation;
import io.lograft.broker.sim.ReplicaWatch;
import io.lograft.broker.sim.SimCluster;
import io.lograft.broker.sim.SimProcess;
import io.lograft.broker.transport.LeaderLookupResult;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.control.BrokerSettings;
import io.lograft.metadata.control.ConfiguredTopicDefaults;
import io.lograft.model.ErrorCode;
import io.lograft.model.InternalTopic;
import io.lograft.model.PartitionId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The real queues of one process, wired as in a broker. It shows the {@link QueueChecker} what they are asked and what
 * they answer. The mistakes that can be planted here are those of a front.
 */
public final class SimQueueHost {
    private static final long MEMORY_BYTES = 64 << 20;

    private final SimCluster cluster;
    private final SimProcess process;
    private final Mutation mutation;
    private final BrokerQueueService queues;

    public SimQueueHost(SimCluster cluster, SimProcess process) {
        this.cluster = cluster;
        this.process = process;
        this.mutation = cluster.mutation();
        BrokerReplicationStack member = process.member();
        // The run creates the topic with an id of its own choice, as a broker's choice is not repeatable.
        CoordinatorTopic topic = new CoordinatorTopic(
                InternalTopic.QUEUES,
                member.session()::image,
                create -> CompletableFuture.completedFuture(MetadataCommandReply.OK),
                new CoordinatorTopic.Settings(1, 1, 1 << 20, ConfiguredTopicDefaults.STANDARD));
        // The simulator has no share groups, so each broker confirms the queue's name.
        QueueExistenceChecker names = new QueueExistenceChecker(
                queue -> new LeaderLookupResult.Found(process.brokerId()),
                queue -> CompletableFuture.completedFuture(Optional.empty()));
        queues = BrokerQueueService.attach(
                new BrokerQueueService.Cluster(
                        process.brokerId(),
                        member.session()::image,
                        member.peers(),
                        topic,
                        names,
                        (queue, added) -> CompletableFuture.completedFuture(null)),
                new BrokerQueueService.Local(
                        process.front().intakes(),
                        process.front().reader(),
                        process.front().offsets(),
                        process.threads()
                                .loops(
                                        "queue",
                                        cluster.world().between(1, 2),
                                        process.machine().clock()),
                        MEMORY_BYTES),
                new QueueSettingsResolver(BrokerSettings.DEFAULTS));
        member.session().addListener(queues::imageChanged);
    }

    public BindableService peerService() {
        return queues.peerService();
    }

    CompletableFuture<QueueAdminResult> command(PartitionId partition, QueuePartitionAdminOperation command) {
        return queues.command(SimQueues.QUEUE, partition, command);
    }

    /** A worker's session, for one partition. */
    final class Session {
        final String member;
        final QueueWorkerKind kind;
        final PartitionId partition;
        private final QueueChecker checker = cluster.queues().orElseThrow().checker();
        private final WorkerSession real;
        private boolean isClosed;

        Session(String member, QueueWorkerKind kind, PartitionId partition) {
            this.member = member;
            this.kind = kind;
            this.partition = partition;
            real = queues.open(
                    SimQueues.QUEUE,
                    mutation == Mutation.LEASE_HOLDER_NOT_CHECKED ? "any" : member,
                    mutation == Mutation.KAFKA_WORKER_TAKEN_FOR_NATIVE ? QueueWorkerKind.NATIVE : kind,
                    WorkerSession.Listener.NONE);
        }

        CompletableFuture<List<PartitionId>> awaitWork(long waitMs) {
            return real.awaitWork(List.of(partition), waitMs);
        }

        CompletableFuture<List<QueueAcquireResult>> acquire(QueueAcquireRequest demand) {
            return watched(
                    real.acquire(demand),
                    answer -> answer.stream()
                            .filter(acquired -> acquired.error() == ErrorCode.NONE)
                            .forEach(acquired -> checker.delivered(this, demand.workerIsolation(), acquired)));
        }

        CompletableFuture<QueueSettleResult> settle(List<QueueSettlement> settlements) {
            Consumer<QueueSettleResult> answered = checker.settling(this, settlements);
            return watched(
                    real.settle(
                            partition, settlements.stream().map(this::translate).toList()),
                    answered);
        }

        private QueueSettlement translate(QueueSettlement said) {
            if (mutation == Mutation.UNTRIED_TAKEN_FOR_DONE && said.kind() == QueueSettlement.Kind.UNTRIED) {
                return new QueueSettlement(
                        said.first(), said.last(), QueueSettlement.Kind.ACCEPT, QueueSettlement.BY_POLICY, "");
            }
            return mutation == Mutation.PAUSES_NOT_PASSED_ON
                    ? new QueueSettlement(said.first(), said.last(), said.kind(), QueueSettlement.BY_POLICY, "")
                    : said;
        }

        CompletableFuture<QueueSettleResult> reclaim(List<QueueOffsetRange> spans) {
            checker.reclaiming(this, spans);
            return real.reclaim(partition, spans);
        }

        /** A process that has lost its power may finish its step, but sends nothing. */
        private <R> CompletableFuture<R> watched(CompletableFuture<R> answer, Consumer<R> watcher) {
            return answer.thenApply(value -> {
                if (process.isAlive()) {
                    watcher.accept(value);
                }
                return value;
            });
        }

        /** The broker notices that the connection has ended. */
        void close() {
            process.serve(() -> {
                isClosed = true;
                real.close();
            });
        }

        boolean isClosed() {
            return isClosed;
        }

        /** As this broker knows it now; -1 if it has no replica. */
        int leaderEpoch() {
            ReplicaWatch replica = process.replica(partition);
            return replica == null ? -1 : replica.runtime().view().leaderEpoch();
        }

        @Override
        public String toString() {
            return member + " at " + process.id() + "/" + cluster.nameOf(partition);
        }
    }
}
