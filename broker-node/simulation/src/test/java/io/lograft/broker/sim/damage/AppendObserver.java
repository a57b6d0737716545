package io.lograft.broker.sim.damage;

import io.lograft.broker.app.member.BrokerReplicationStack;
import io.lograft.broker.log.LogReadResult;
import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.replica.ReplicaEffect;
import io.lograft.broker.replica.ReplicaEvent;
import io.lograft.broker.replica.runtime.ReplicaLogAdapter;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.statemachine.StateMachineDriver;
import io.lograft.broker.statemachine.StateMachineInterceptor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** Shows the oracle a replica's appends at once. A write buffer gives them to the disk later, and not as whole batches. */
record AppendObserver(PartitionLog log, ObservedDisk disk)
        implements StateMachineInterceptor<ReplicaEvent, ReplicaEffect> {

    static BrokerReplicationStack.Interceptors of(ObservedDisk disk) {
        return new BrokerReplicationStack.Interceptors(
                StateMachineInterceptor.none(),
                name -> StateMachineInterceptor.none(),
                directory -> (log, replica) -> new ReplicaRuntime.Parts(
                        replica.apply(new ReplicaLogAdapter(log)), log, new AppendObserver(log, disk)));
    }

    @Override
    public ReplicaEvent execute(ReplicaEffect effect, StateMachineDriver.Shell<ReplicaEvent, ReplicaEffect> shell) {
        long endBefore = log.logEndOffset();
        ReplicaEvent failure = shell.execute(effect);
        if (log.logEndOffset() > endBefore && effect instanceof ReplicaEffect.AppendReplicated append) {
            disk.appended(log.name().toString(), List.of((ByteBuffer) append.payload()));
        } else if (log.logEndOffset() > endBefore && effect instanceof ReplicaEffect.Append) {
            disk.appended(log.name().toString(), batchesFrom(endBefore));
        }
        return failure;
    }

    /** Returns nothing if the file is damaged. The oracle then fails the run, unless it has seen the write. */
    private List<ByteBuffer> batchesFrom(long offset) {
        try {
            return ((LogReadResult.Batches) log.read(offset, 1 << 20, Long.MAX_VALUE)).slices();
        } catch (IOException damaged) {
            return List.of();
        }
    }
}
