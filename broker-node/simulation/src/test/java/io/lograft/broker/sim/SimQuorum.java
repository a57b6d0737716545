package io.lograft.broker.sim;

import io.lograft.broker.Founding;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.ReplicaAssignment;
import io.lograft.metadata.control.MetadataCommandResult;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.UncleanElection;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * The metadata quorum as its users see it: the first three brokers vote; one of those that reach a majority is the
 * controller; commands are carried out in one order by the real decisions. Its own log is taken for safe. A command that
 * was under way when the controller changed is carried out or lost, and nobody hears which.
 */
public final class SimQuorum {
    private static final String CLUSTER = "sim";
    static final int VOTERS = 3;
    private static final int LATE_MS_MAX = 4_000;
    private static final MetadataCommandReply UNKNOWN =
            MetadataCommandReply.refused(ErrorCode.OUTCOME_UNKNOWN, "the term has ended");
    private static final long CHECK_MS = 50;

    private final SimCluster cluster;
    private final SimWorld world;
    private final SimMistakenQuorum mistakes;
    private ClusterImage image = ClusterImage.empty();
    private final Deque<Submitted> uncommitted = new ArrayDeque<>();
    private SimProcess current;

    /** It does not stand in the next election; null for none. */
    private SimProcess resigned;

    private Set<BrokerId> avoidedSuccessors = Set.of();

    private UnaryOperator<MetadataCommand> distortion = UnaryOperator.identity();
    private UnaryOperator<MetadataRecord.PartitionRecord> partitionDistortion = UnaryOperator.identity();
    private long lastIndex;
    private int term;
    private long unhealthySinceMs = Long.MAX_VALUE;
    private long electionTimeoutMs;
    private long electedFromMs;
    private long slowUntilMs;

    private record Submitted(MetadataCommand command, CompletableFuture<MetadataCommandReply> reply) {}

    SimQuorum(SimCluster cluster) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.mistakes = new SimMistakenQuorum(cluster.mutation());
        Founding.commands(cluster.tenant().map(SimTenant::clusterId).orElse(CLUSTER))
                .forEach(this::carryOut);
        world.after(CHECK_MS, this::check);
    }

    public ClusterImage image() {
        return image;
    }

    /** Replaces the metadata of all voters, which must be stopped. Later commands get the indexes that follow it. */
    public void replaceMetadata(ClusterImage other) {
        depose();
        uncommitted.clear();
        image = other;
        lastIndex = other.index();
    }

    // ---- elections

    private void check() {
        if (cluster.isLost()) {
            current = null;
            return;
        }
        world.after(CHECK_MS, this::check);
        if (current != null) {
            watch();
        } else if (world.nowMs() >= electedFromMs) {
            elect();
        }
    }

    private void watch() {
        if (isFit(current)) {
            unhealthySinceMs = Long.MAX_VALUE;
            return;
        }
        if (unhealthySinceMs == Long.MAX_VALUE) {
            unhealthySinceMs = world.nowMs();
            electionTimeoutMs = world.between(150, 600);
        }
        if (world.nowMs() - unhealthySinceMs >= electionTimeoutMs) {
            depose();
        }
    }

    /** Ends the term of the present controller, which may go on for a while without knowing. */
    void depose() {
        if (current == null) {
            return;
        }
        SimProcess deposed = current;
        int ended = term;
        List<Submitted> unanswered = List.copyOf(uncommitted);
        current = null;
        unhealthySinceMs = Long.MAX_VALUE;
        electedFromMs = world.nowMs() + world.between(0, 500);
        world.trace(() -> "controller " + deposed.id() + " is deposed");
        world.after(world.between(0, 300), () -> {
            deposed.voter().deposed(ended);
            unanswered.forEach(each -> each.reply().complete(UNKNOWN));
        });
    }

    /** The controller of that term gives way to another voter. Returns false if its term is over. */
    boolean handOver(int inTerm, Set<BrokerId> avoided) {
        if (!isCurrent(inTerm)) {
            return false;
        }
        cluster.cures().cured("controller " + current.id() + " resigns");
        resigned = current;
        avoidedSuccessors = avoided;
        depose();
        return true;
    }

    public Optional<SimProcess> controller() {
        return Optional.ofNullable(current);
    }

    private void elect() {
        List<SimProcess> candidates = new ArrayList<>();
        for (int id = 1; id <= VOTERS; id++) {
            SimProcess process = cluster.process(id);
            if (process != null && isFit(process)) {
                candidates.add(process);
            }
        }
        candidates.remove(resigned);
        if (candidates.stream().anyMatch(process -> !avoidedSuccessors.contains(process.brokerId()))) {
            candidates.removeIf(process -> avoidedSuccessors.contains(process.brokerId()));
        }
        resigned = null;
        avoidedSuccessors = Set.of();
        if (!candidates.isEmpty()) {
            term++;
            // The new leader's log has a prefix of the commands that were under way.
            uncommitted.stream().limit(world.between(0, uncommitted.size())).forEach(each -> carryOut(each.command()));
            uncommitted.clear();
            current = candidates.get(world.between(0, candidates.size() - 1));
            current.voter().elected(term);
        }
    }

    /** True where this process runs and reaches a majority of running voters. */
    private boolean isFit(SimProcess process) {
        if (!process.isAlive() || process.isPaused()) {
            return false;
        }
        int reached = 0;
        for (int id = 1; id <= VOTERS; id++) {
            SimProcess voter = cluster.process(id);
            boolean isReached =
                    voter != null && !voter.isPaused() && cluster.network().isUpBothWays(process.id(), id);
            reached += isReached ? 1 : 0;
        }
        return reached > VOTERS / 2;
    }

    /** Commands take up to so much longer for a while. */
    void slow(long untilMs) {
        slowUntilMs = untilMs;
    }

    // ---- commands

    /** Commands are carried out in their order, unless the term ends first; a proposal may also come late, or twice. */
    CompletableFuture<MetadataCommandReply> submit(int inTerm, MetadataCommand command) {
        CompletableFuture<MetadataCommandReply> reply = new CompletableFuture<>();
        boolean isLate =
                (command instanceof MetadataCommand.AlterIsr || command instanceof MetadataCommand.CommitRemoteLog)
                        && world.chance(0.15);
        if (isLate) {
            world.after(world.between(1, LATE_MS_MAX), () -> administer(command));
        }
        if (!isCurrent(inTerm) || (isLate && world.chance(0.5))) {
            world.after(world.between(0, 300), () -> reply.complete(UNKNOWN));
        } else {
            uncommitted.add(new Submitted(command, reply));
            world.after(world.between(1, world.nowMs() < slowUntilMs ? 400 : 4), () -> commitNext(inTerm));
        }
        return reply;
    }

    private boolean isCurrent(int someTerm) {
        return current != null && someTerm == term;
    }

    private void commitNext(int inTerm) {
        if (isCurrent(inTerm) && isFit(current)) {
            Submitted next = uncommitted.remove();
            next.reply().complete(carryOut(next.command()));
        } else if (isCurrent(inTerm)) {
            world.after(CHECK_MS, () -> commitNext(inTerm));
        }
    }

    /** Plants a mistake: each command is changed before it is carried out. */
    public void distort(UnaryOperator<MetadataCommand> mistake) {
        distortion = mistake;
    }

    /** Plants a mistake: each decided record of a partition is changed before it is applied. */
    public void distortPartitions(UnaryOperator<MetadataRecord.PartitionRecord> mistake) {
        partitionDistortion = mistake;
    }

    /** An administrator's command; empty where there is no controller. */
    public Optional<MetadataCommandReply> administer(MetadataCommand command) {
        return current == null || cluster.isLost() ? Optional.empty() : Optional.of(carryOut(command));
    }

    private MetadataCommandReply carryOut(MetadataCommand command) {
        long index = ++lastIndex;
        MetadataCommand distorted = distortion.apply(command);
        cluster.cures().carriedOut(distorted);
        MetadataCommandResult decision = mistakes.decide(image, index, distorted);
        List<MetadataRecord> records = decision.records().stream()
                .map(record -> record instanceof MetadataRecord.PartitionRecord partition
                        ? partitionDistortion.apply(partition)
                        : record)
                .toList();
        ClusterImage before = image;
        image = records.isEmpty() ? image : image.apply(index, records);
        world.trace(() -> "metadata " + index + ": " + command + " -> "
                + decision.reply().error() + " " + decision.reply().message() + " " + records);
        if (cluster.tenant().isEmpty()) {
            showCheckers(before, records);
        } else if (!records.isEmpty()) {
            cluster.tenant().get().metadataChanged(before, image);
        }
        if (!records.isEmpty() && current != null) {
            current.voter().committed(records, image);
        }
        return decision.reply();
    }

    private void showCheckers(ClusterImage before, List<MetadataRecord> records) {
        for (UncleanElection election : UncleanElection.between(before, image, Optional.of(records))) {
            cluster.checker()
                    .uncleanLeader(
                            election.partition(),
                            before.hostedPartition(election.partition()).orElseThrow(),
                            election.state());
        }
        for (MetadataRecord record : records) {
            if (record instanceof MetadataRecord.PartitionRecord partition) {
                before.hostedPartition(partition.id()).ifPresent(former -> followMoves(former, partition));
                cluster.checker().setsChanged(partition);
            } else if (record instanceof MetadataRecord.RemoteLogRecord pointer) {
                cluster.tierOf(pointer.id()).orElseThrow().committed(pointer);
            }
        }
    }

    private void followMoves(PartitionImage before, MetadataRecord.PartitionRecord now) {
        for (ReplicaAssignment former : before.replicas()) {
            SimStorage storage = cluster.machine(former.broker().value()).storage();
            now.replicas().stream()
                    .filter(replica -> replica.broker().equals(former.broker()))
                    .findFirst()
                    .ifPresentOrElse(
                            replica -> storage.moved(now.id(), former.directory(), replica.directory()),
                            () -> storage.dropped(now.id()));
        }
    }
}
