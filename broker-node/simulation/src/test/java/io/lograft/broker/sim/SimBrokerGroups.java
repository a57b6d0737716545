package io.lograft.broker.sim;

import io.lograft.broker.concurrent.ClusterAgreedClock;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.group.GroupCoordinatorSettings;
import io.lograft.broker.group.GroupOverview;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupReply.Refused;
import io.lograft.broker.group.GroupRequest;
import io.lograft.broker.group.GroupShard;
import io.lograft.broker.group.runtime.SimulatedShard;
import io.lograft.broker.group.sim.SimCoordination;
import io.lograft.broker.group.sim.SimGroupClients;
import io.lograft.broker.log.LogReadResult;
import io.lograft.broker.replica.ProduceOutcome;
import io.lograft.broker.replica.runtime.ProduceBatchRequest;
import io.lograft.broker.replica.runtime.ReplicaReadBounds;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Groups whose coordinator is whichever broker leads one of the partitions: the shard that serves in brokers, over each
 * replica of it, and clients that reach brokers over the network.
 */
final class SimBrokerGroups implements SimCoordination {
    /** Offsets stay for as long as a run can last, whatever the clocks on the wall do. */
    private static final GroupCoordinatorSettings SETTINGS =
            GroupCoordinatorSettings.withDefaults(1_000, 1_800_000, 10_000, 60_000, 50, 100, 4_096, Long.MAX_VALUE / 4);

    private final SimCluster cluster;
    private final SimWorld world;
    private final PartitionId partition;
    private final int clientId;
    private final SimGroupClients clients;
    /** In the order in which they came, so that a seed leads to the same run every time. */
    private final Map<ReplicaWatch, ShardSlot> slots = new LinkedHashMap<>();

    private final Map<Object, CompletableFuture<Void>> connections = new HashMap<>();
    /** By client: the broker that it takes for its coordinator. */
    private final Map<String, Integer> known = new HashMap<>();

    private long memberIds;

    /** A shard with its loop. */
    private record ShardSlot(SimulatedShard shard, Loop loop) {}

    SimBrokerGroups(SimCluster cluster, PartitionId partition, int clientId, SimGroupClients clients) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.partition = partition;
        this.clientId = clientId;
        this.clients = clients;
    }

    SimGroupClients clients() {
        return clients;
    }

    // ---- replicas

    /** A process has a replica of the partition. */
    void added(ReplicaWatch replica) {
        ClusterAgreedClock clocks = replica.process().member().clocks();
        Loop loop = new Loop(replica.process().threads().loop("group", clocks), clocks);
        SimulatedShard shard = new SimulatedShard(new Replica(replica, cluster.mutation()), loop, this::newCore);
        slots.put(replica, new ShardSlot(shard, loop));
        replica.runtime().watch(shard::viewChanged);
        shard.viewChanged();
    }

    /** The replica runs no more. */
    void removed(ReplicaWatch replica) {
        ShardSlot slot = slots.remove(replica);
        if (slot != null) {
            slot.loop().execute(slot.shard()::close);
        }
    }

    private GroupShard newCore() {
        return new GroupShard(
                SETTINGS,
                (groupId, kind) -> clients.create(groupId),
                clients.catalog(),
                client -> client + "-" + ++memberIds);
    }

    // ---- clients

    @Override
    public void receive(String from, Object connection, GroupRequest request, Consumer<GroupReply> answer) {
        int broker = coordinatorOf(from);
        world.trace(() -> from + " -> broker " + broker + ": " + request);
        cluster.network()
                .pipe(clientId, broker)
                .send(() -> arrive(broker, connection, request, reply -> {
                    world.trace(() -> "   " + from + " <- broker " + broker + ": " + reply);
                    if (reply instanceof Refused refused && refused.code() == ErrorCode.NOT_COORDINATOR) {
                        known.remove(from);
                    }
                    answer.accept(reply);
                }));
    }

    /**
     * A client stays with the coordinator that it knows until that refuses it, or it happens to look again: then it asks
     * any broker, which may be behind the times.
     */
    private int coordinatorOf(String client) {
        if (world.chance(0.2)) {
            known.remove(client);
        }
        return known.computeIfAbsent(client, fresh -> {
            int asked = world.between(1, cluster.size());
            return Optional.ofNullable(cluster.process(asked))
                    .flatMap(process -> process.member().session().image().partition(partition))
                    .filter(PartitionImage::hasLeader)
                    .map(PartitionImage::leader)
                    .orElse(asked);
        });
    }

    private void arrive(int broker, Object connection, GroupRequest request, Consumer<GroupReply> answer) {
        SimProcess process = cluster.process(broker);
        if (process == null) {
            return;
        }
        Consumer<GroupReply> reply =
                told -> cluster.network().pipe(broker, clientId).send(() -> answer.accept(told));
        ReplicaWatch replica = process.replica(partition);
        ShardSlot slot = replica == null ? null : slots.get(replica);
        if (slot == null) {
            reply.accept(new Refused(ErrorCode.NOT_COORDINATOR, "broker " + broker + " has no replica"));
            return;
        }
        CompletableFuture<Void> gone = connections.computeIfAbsent(connection, fresh -> new CompletableFuture<>());
        if (request instanceof GroupRequest.FetchOffsets) {
            // After the barrier the broker knows at least the leader epoch that the quorum has by now.
            int epoch = cluster.partitionImage(partition)
                    .map(PartitionImage::leaderEpoch)
                    .orElse(-1);
            slot.loop().execute(() -> slot.shard().handleAsOf(epoch, request, gone, reply));
        } else {
            slot.loop().execute(() -> slot.shard().handle(request, gone, reply));
        }
    }

    @Override
    public void abandoned(Object connection) {
        CompletableFuture<Void> gone = connections.remove(connection);
        if (gone != null) {
            gone.complete(null);
        }
    }

    @Override
    public void topicsChanged() {
        for (ShardSlot slot : List.copyOf(slots.values())) {
            slot.loop().execute(() -> slot.shard().topicsChanged(clients.catalog()));
        }
    }

    /** The brokers' own faults see to that. */
    @Override
    public void change() {}

    @Override
    public long rightTimeMs() {
        return SimMachine.rightTimeMs(world);
    }

    @Override
    public Optional<GroupOverview> describe(String groupId) {
        SimProcess process = cluster.partitionImage(partition)
                .map(image -> cluster.process(image.leader()))
                .orElse(null);
        ReplicaWatch replica = process == null ? null : process.replica(partition);
        ShardSlot slot = replica == null ? null : slots.get(replica);
        List<Collection<GroupOverview>> known = new ArrayList<>();
        if (slot != null) {
            // Answered at once, or not at all while it loads.
            slot.shard().list(known::add);
        }
        return known.stream()
                .flatMap(Collection::stream)
                .filter(group -> group.groupId().equals(groupId))
                .findFirst();
    }

    // ---- ports

    private record Loop(EventLoop loop, ClusterAgreedClock clock) implements SimulatedShard.Loop {
        @Override
        public boolean isClockSound() {
            return clock.isTrusted();
        }

        @Override
        public void execute(Runnable task) {
            loop.execute(task);
        }

        @Override
        public void schedule(long delayMs, Runnable task) {
            loop.schedule(delayMs, task);
        }
    }

    /** What the shard sees of a replica. */
    private record Replica(ReplicaWatch replica, Mutation mutation) implements SimulatedShard.Replica {
        @Override
        public String name() {
            return replica.toString();
        }

        @Override
        public ReplicaReadBounds view() {
            return replica.runtime().view();
        }

        @Override
        public long logEndOffset() {
            return mutation == Mutation.GROUPS_NOT_LOADED
                    ? view().logStartOffset()
                    : replica.content().logEndOffset();
        }

        @Override
        public LogReadResult read(long offset, int maxBytes, long endOffset) throws IOException {
            return replica.runtime().read(offset, maxBytes, endOffset);
        }

        @Override
        public boolean produce(ProduceBatchRequest work) {
            if (mutation != Mutation.GROUP_ANSWERS_NOT_HELD) {
                return replica.runtime().produce(work);
            }
            replica.produce(
                    work.batch(),
                    work.options().clientLeaderEpoch(),
                    work.options().sequences(),
                    ignored -> {});
            work.reply().complete(new ProduceOutcome.Acknowledged(0, view().leaderEpoch(), 0, 1, 1, false), -1);
            return true;
        }

        @Override
        public void readFailed(IOException failed) {
            replica.runtime().readFailed(failed);
        }
    }
}
