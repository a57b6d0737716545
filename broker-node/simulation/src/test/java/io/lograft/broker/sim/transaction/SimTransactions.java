package io.lograft.broker.sim.transaction;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.lograft.broker.coordinator.CoordinatorTopic;
import io.lograft.broker.group.CommittedOffset;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.participant.TransactionReply;
import io.lograft.broker.participant.TransactionalProducerIdAndEpoch;
import io.lograft.broker.participant.TransactionalProducerIds;
import io.lograft.broker.replica.ProduceOutcome;
import io.lograft.broker.sim.ReplicaWatch;
import io.lograft.broker.sim.SimCall;
import io.lograft.broker.sim.SimClientLink;
import io.lograft.broker.sim.SimClientLink.Arrival;
import io.lograft.broker.sim.SimCluster;
import io.lograft.broker.sim.SimMachine;
import io.lograft.broker.sim.SimProcess;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.broker.transaction.runtime.StoredIds;
import io.lograft.model.InternalTopic;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.ConsultRequest;
import io.lograft.proto.v1.ConsultResponse;
import io.lograft.proto.v1.TransactionPeerServiceGrpc;
import io.lograft.record.SentSequences;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The workload of transactions: the internal topics, the producers of a few transactional ids, readers of records and
 * offsets, an operator who aborts, and late copies of what brokers ask each other.
 */
public final class SimTransactions {
    static final String GROUP = "readers";

    private static final TopicId STATE_TOPIC = new TopicId(1, 101);
    private static final TopicId GROUP_TOPIC = new TopicId(1, 102);
    private static final int SHARDS = 2;
    private static final int LATE_MS_MAX = 6_000;

    /**
     * A transactional id.
     *
     * @param coordinator its partition of {@code __transaction_state}
     * @param source the partition for which it commits offsets
     */
    record Id(String name, PartitionId coordinator, PartitionId source) {}

    private enum Phase {
        RUNNING,
        /** No transaction begins, so that nothing but the cluster itself ends those that are left open. */
        DRAINING,
        /** Each id commits once more. */
        PROVING
    }

    private final SimCluster cluster;
    private final SimWorld world;
    private final TransactionChecker checker;
    private final double mishapChance;
    private final Map<Id, List<SimTransactionalProducer>> producers = new LinkedHashMap<>();
    private final Map<PartitionId, SimCommittedReader> readers = new TreeMap<>();
    private final Set<Id> unproven = new LinkedHashSet<>();
    private final Map<Id, Long> committedMs = new HashMap<>();
    private Phase phase = Phase.RUNNING;
    /** The last question about offsets was asked when all producers were gone, and none was pending. */
    private boolean areOffsetsSettled;

    public SimTransactions(SimCluster cluster) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.checker = cluster.transactionChecker();
        this.mishapChance = cluster.mutation().needsLateRequests() ? 0.2 : world.between(1, 6) / 100.0;
        // The internal partitions outlive the users' topic, so offsets are committed for them.
        for (PartitionId source : partitions()) {
            String name = "id-" + producers.size();
            PartitionId coordinator = new PartitionId(STATE_TOPIC, CoordinatorTopic.partitionOf(name, SHARDS));
            producers.put(new Id(name, coordinator, source), new ArrayList<>());
        }
    }

    // ---- the beginning

    /** Those of the internal topics. */
    public List<PartitionId> partitions() {
        return List.of(new PartitionId(STATE_TOPIC, 0), new PartitionId(STATE_TOPIC, 1), groupPartition());
    }

    PartitionId groupPartition() {
        return new PartitionId(GROUP_TOPIC, 0);
    }

    /** Returns false if that is not possible yet. */
    public boolean createTopics() {
        return create(STATE_TOPIC, InternalTopic.TRANSACTIONS, SHARDS) && create(GROUP_TOPIC, InternalTopic.OFFSETS, 1);
    }

    private boolean create(TopicId id, InternalTopic topic, int partitionCount) {
        return cluster.quorum().image().topic(id).isPresent()
                || cluster.createTopic(id, topic.topicName(), partitionCount, true);
    }

    /** Gives the first id an epoch near the last one. Its coordinator is restarted, so that it reads the record. */
    public void ageFirstId() {
        Id id = producers.keySet().iterator().next();
        cluster.await("a coordinator", () -> leaderOf(id.coordinator()).isPresent());
        ReplicaWatch leader = leaderOf(id.coordinator()).orElseThrow();
        TransactionalProducerIdAndEpoch old = new TransactionalProducerIdAndEpoch(
                TransactionalProducerIds.of(id.coordinator().partition(), cluster.freshClient()),
                (short) (Short.MAX_VALUE - world.between(1, 25)));
        List<ProduceOutcome> answers = new ArrayList<>();
        leader.produce(
                StoredIds.idle(id.name(), old, SimMachine.rightTimeMs(world)), -1, SentSequences.NONE, answers::add);
        cluster.await("the old epoch to be stored", () -> !answers.isEmpty());
        leader.process().machine().crash();
        leader.process().machine().start();
    }

    private Optional<ReplicaWatch> leaderOf(PartitionId partition) {
        return cluster.partitionImage(partition)
                .map(image -> cluster.process(image.leader()))
                .map(process -> process.replica(partition))
                .filter(replica -> replica.core().isLeader());
    }

    public void begin() {
        supervise();
        readOffsets(link(groupPartition()));
        world.after(world.between(0, 8_000), this::abortAny);
    }

    SimClientLink link(PartitionId partition) {
        return new SimClientLink(cluster, partition, mishapChance);
    }

    // ---- producers

    /** Replaces producers that are gone, and sometimes one that lives, which becomes a zombie. */
    private void supervise() {
        producers.forEach((id, lives) -> {
            lives.removeIf(SimTransactionalProducer::isGone);
            boolean isDue = lives.isEmpty() ? world.chance(0.3) : phase == Phase.RUNNING && world.chance(0.015);
            if (isDue && isWanted(id)) {
                SimTransactionalProducer fresh = new SimTransactionalProducer(cluster, this, id);
                fresh.start(lives);
                lives.add(fresh);
            }
        });
        for (PartitionId partition : cluster.userPartitions()) {
            readers.computeIfAbsent(partition, absent -> new SimCommittedReader(cluster, partition));
        }
        world.after(world.between(50, 300), this::supervise);
    }

    /** True if the id is to begin another transaction. */
    boolean isWanted(Id id) {
        return phase == Phase.RUNNING || unproven.contains(id);
    }

    boolean mayDie() {
        return phase != Phase.PROVING;
    }

    void committed(Id id) {
        unproven.remove(id);
        committedMs.put(id, world.nowMs());
    }

    /** The longest time since one of the ids has last committed. */
    public long longestPauseMs() {
        return producers.keySet().stream()
                .mapToLong(id -> world.nowMs() - committedMs.getOrDefault(id, 0L))
                .max()
                .orElseThrow();
    }

    private boolean areProducersGone() {
        return phase != Phase.RUNNING
                && unproven.isEmpty()
                && producers.values().stream().flatMap(List::stream).allMatch(SimTransactionalProducer::isGone);
    }

    // ---- offsets

    private void readOffsets(SimClientLink link) {
        Map<Id, Integer> known = new LinkedHashMap<>();
        producers.keySet().forEach(id -> known.put(id, checker.committedOffset(id.name())));
        Phase askedIn = phase;
        boolean isLast = areProducersGone();
        link.send(at -> at.host().fetchStableOffsets(GROUP), reply -> {
            world.trace(() -> "stable offsets: " + reply);
            if (reply.orElse(null) instanceof GroupReply.Offsets found) {
                known.forEach((id, least) -> {
                    if (!found.unstable().contains(id.source())) {
                        CommittedOffset offset = found.offsets().get(id.source());
                        checker.readOffset(offset == null ? -1 : (int) offset.offset(), least);
                    }
                });
                areOffsetsSettled =
                        isLast && askedIn == phase && found.unstable().isEmpty();
            }
            world.after(world.between(10, 400), () -> readOffsets(link));
        });
    }

    // ---- disturbances

    /** An operator aborts by the transactional id, or by what is open in a partition. */
    private void abortAny() {
        if (phase != Phase.RUNNING) {
            return;
        }
        if (world.chance(0.5) || cluster.userPartitions().isEmpty()) {
            Id id = anyOf(List.copyOf(producers.keySet()));
            operate(id.coordinator(), id.name(), at -> at.host().abort(id.name()));
        } else {
            PartitionId partition = anyOf(cluster.userPartitions());
            leaderOf(partition).stream()
                    .flatMap(leader -> leader.log().real().openTransactions().stream())
                    .map(open -> new TransactionalProducerIdAndEpoch(open.producerId(), open.epoch()))
                    .findFirst()
                    .ifPresent(open -> operate(partition, open, at -> at.host().abortAt(partition, open)));
        }
        world.after(world.between(0, 8_000), this::abortAny);
    }

    private void operate(PartitionId at, Object what, Function<Arrival, CompletableFuture<TransactionReply>> abort) {
        world.trace(() -> "an operator aborts " + what);
        link(at).send(abort, reply -> world.trace(() -> "the abort of " + what + " -> " + reply));
    }

    private <T> T anyOf(List<T> choices) {
        return choices.get(world.between(0, choices.size() - 1));
    }

    /** A broker sends admissions, markers and questions to another. They may reach it, or any other, again later. */
    public void consulted(int broker, ConsultRequest request) {
        if (!cluster.isHealed() && world.chance(0.05 + 2 * mishapChance)) {
            int to = world.chance(0.8) ? broker : world.between(1, cluster.size());
            world.after(world.between(0, world.chance(0.7) ? 300 : LATE_MS_MAX), () -> repeat(to, request));
        }
    }

    private void repeat(int broker, ConsultRequest request) {
        SimProcess process = cluster.process(broker);
        if (process != null) {
            world.trace(() -> "a late copy reaches broker " + broker + ": "
                    + request.toString().replaceAll("\\s+", " "));
            ClientCall<ConsultRequest, ConsultResponse> call =
                    new SimCall<>(cluster, TransactionPeerServiceGrpc.getConsultMethod(), process, process);
            call.start(new ClientCall.Listener<>() {}, new Metadata());
            call.sendMessage(request);
            call.halfClose();
        }
    }

    // ---- the end

    public void stop() {
        phase = Phase.DRAINING;
    }

    /** Each id is to commit one more transaction. */
    public void prove() {
        phase = Phase.PROVING;
        areOffsetsSettled = false;
        unproven.addAll(producers.keySet());
    }

    /** The readers of committed records begin again at the start of their partitions. */
    public void rewindReaders() {
        readers.values().forEach(SimCommittedReader::rewind);
    }

    /** What still hangs, if the partitions are at rest. */
    public Optional<String> unrest() {
        if (!areProducersGone()) {
            return Optional.of("a producer waits for an answer, or cannot commit");
        }
        for (PartitionId partition : cluster.userPartitions()) {
            for (SimMachine machine : cluster.machines()) {
                ReplicaWatch replica = machine.process().replica(partition);
                if (replica != null && !replica.log().real().openTransactions().isEmpty()) {
                    return Optional.of(replica + " has " + replica.log().real().openTransactions());
                }
            }
            if (!readers.containsKey(partition) || !readers.get(partition).isAtEnd()) {
                return Optional.of("the reader of " + cluster.nameOf(partition) + " is not at the end");
            }
        }
        return areOffsetsSettled ? Optional.empty() : Optional.of("offsets are pending");
    }
}
