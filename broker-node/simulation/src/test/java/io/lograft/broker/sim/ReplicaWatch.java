package io.lograft.broker.sim;

import io.lograft.broker.replica.PartitionLeaderAndIsr;
import io.lograft.broker.replica.PartitionReplica;
import io.lograft.broker.replica.ProduceOptions;
import io.lograft.broker.replica.ProduceOutcome;
import io.lograft.broker.replica.ReadOnlyReplicaLog;
import io.lograft.broker.replica.ReplicaEffect;
import io.lograft.broker.replica.ReplicaEvent;
import io.lograft.broker.replica.RequiredAcks;
import io.lograft.broker.replica.runtime.ProduceBatchRequest;
import io.lograft.broker.replica.runtime.ReplicaLogAdapter;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.statemachine.StateMachineDriver;
import io.lograft.broker.statemachine.StateMachineInterceptor;
import io.lograft.model.PartitionId;
import io.lograft.record.BatchHeader;
import io.lograft.record.SentSequences;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.function.Function;

/** Shows the {@link SimChecker} every step of one running replica. */
public final class ReplicaWatch implements StateMachineInterceptor<ReplicaEvent, ReplicaEffect> {
    private final SimCluster cluster;
    private final SimProcess process;
    private final SimReplicaLog log;
    private final SimMutant mutant;
    private final PartitionReplica core;
    private ReplicaRuntime runtime;
    private long verifiedHighWatermark = -1;
    private int verifiedPartitionEpoch = -1;

    ReplicaWatch(
            SimCluster cluster,
            SimProcess process,
            SimReplicaLog log,
            Function<ReadOnlyReplicaLog, PartitionReplica> replica) {
        this.cluster = cluster;
        this.process = process;
        this.log = log;
        this.mutant = new SimMutant(cluster, this);
        this.core = replica.apply(mutant.port(new ReplicaLogAdapter(log.real())));
    }

    void runsIn(ReplicaRuntime started) {
        runtime = started;
    }

    @Override
    public ReplicaEvent deliver(ReplicaEvent event) {
        if (!(event instanceof ReplicaEvent.TurnEnded)) {
            cluster.world().trace(() -> this + " " + event);
        }
        if (cluster.tiering().isPresent()) {
            followRemoteStorage(event);
        }
        log.noteDurability();
        // Groups share the simulated topic, and need all of their records.
        boolean isSpared = event instanceof ReplicaEvent.RetentionDue && cluster.holdsGroups(partition());
        return isSpared ? ReplicaEvent.Tick.INSTANCE : mutant.deliver(event);
    }

    /** Remote storage replaces the log of a replica that waits to lead, and no effect of the replica shows it. */
    private void followRemoteStorage(ReplicaEvent event) {
        boolean isIdle =
                !core.isLeader() && !core.isFollower() && core.failure().isEmpty();
        if (event instanceof ReplicaEvent.MetadataChanged changed
                && runtime.remote().catchUp().awaits(changed.configuration().leaderEpoch())) {
            process.machine().storage().dropped(partition());
        }
        if (!isIdle || !process.isAlive() || event instanceof ReplicaEvent.StorageFailed) {
            return;
        }
        if (event instanceof ReplicaEvent.LogReplaced) {
            content().startOver(log.real().logStartOffset());
            cluster.checker().logReplaced(this);
        }
        if (content().logEndOffset() < log.real().logEndOffset()) {
            log.changed(false).forEach(batch -> cluster.checker().appended(this, batch));
        }
    }

    @Override
    public ReplicaEvent execute(ReplicaEffect effect, StateMachineDriver.Shell<ReplicaEvent, ReplicaEffect> shell) {
        if (!process.isAlive()) {
            return new ReplicaEvent.StorageFailed("the power is cut");
        }
        return mutant.execute(effect, real -> observe(real, shell));
    }

    ReplicaEvent observe(ReplicaEffect effect, StateMachineDriver.Shell<ReplicaEvent, ReplicaEffect> shell) {
        cluster.world().trace(() -> this + " => " + effect);
        switch (effect) {
            // Peers learn of it by the next effects, even from a leader whose disk fails at a later one.
            case ReplicaEffect.HighWatermarkChanged changed -> cluster.checker().committed(this);
            case ReplicaEffect.AdvanceLogStart advance -> cluster.checker().logStartMoves(this, advance.offset());
            case ReplicaEffect.SendFollow follow ->
                cluster.tierOf(partition()).ifPresent(tier -> tier.asksToFollow(this, follow));
            case ReplicaEffect.ReportMissingRecords report ->
                throw Invariant.SELF_CHECK.broken(this + " has what its leader lacks: " + report.reason());
            case ReplicaEffect.FailReplica fail ->
                throw Invariant.SELF_CHECK.broken(this + " stopped: " + fail.reason());
            default -> {}
        }
        if (!(effect instanceof ReplicaEffect.OnLog change)) {
            return shell.execute(effect);
        }
        log.expect(change);
        ReplicaEvent failure = shell.execute(effect);
        if (failure instanceof ReplicaEvent.StorageFailed || !process.isAlive()) {
            log.failed();
        } else {
            log.changed(failure != null).forEach(batch -> cluster.checker().appended(this, batch));
        }
        return failure;
    }

    @Override
    public void settled() {
        if (process.isAlive() && core.failure().isEmpty()) {
            cluster.checker().changed(this);
            int epoch = core.configuration()
                    .map(PartitionLeaderAndIsr::partitionEpoch)
                    .orElse(-1);
            if (epoch != verifiedPartitionEpoch) {
                // The replica may have become the leader, or one of those that may lead.
                verifiedPartitionEpoch = epoch;
                verifyRecords();
            }
        }
    }

    /** Checks that compaction has removed only what it may, and that the outcomes of transactions are right. */
    void verifyRecords() {
        if (process.isAlive() && core.failure().isEmpty()) {
            cluster.compactions().verify(this);
            if (cluster.hasTransactions() && !cluster.isOfCoordinators(partition())) {
                cluster.transactionChecker().verify(this);
            }
        }
    }

    /** Checks the files at the end of a run. */
    void verify() {
        log.verify();
        verifyRecords();
    }

    /** Writes a batch with acks=all past the front, as a coordinator does. */
    public void produce(ByteBuffer batch, int leaderEpoch, SentSequences sent, Consumer<ProduceOutcome> answer) {
        runtime.produce(new ProduceBatchRequest(
                batch,
                BatchHeader.read(batch, 0),
                new ProduceOptions(RequiredAcks.ALL, 10_000, leaderEpoch, sent, null),
                ReplicaEvent.Produced.AT_LOG_END,
                0,
                (outcome, appendTimeMs) -> answer.accept(outcome),
                () -> {}));
    }

    /** For the checker: true where this replica was compared up to this high watermark before. */
    boolean isVerifiedTo(long highWatermark) {
        boolean before = verifiedHighWatermark == highWatermark;
        verifiedHighWatermark = highWatermark;
        return before;
    }

    public PartitionId partition() {
        return runtime.id();
    }

    public SimLog content() {
        return log.content();
    }

    public PartitionReplica core() {
        return core;
    }

    public ReplicaRuntime runtime() {
        return runtime;
    }

    public SimReplicaLog log() {
        return log;
    }

    public SimProcess process() {
        return process;
    }

    @Override
    public String toString() {
        return process.id() + "/" + cluster.nameOf(partition());
    }
}
