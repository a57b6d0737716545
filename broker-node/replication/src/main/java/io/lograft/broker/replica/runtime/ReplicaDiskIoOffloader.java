package io.lograft.broker.replica.runtime;

import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.damage.DamagePlaceholder;
import io.lograft.broker.replica.ReplicaEffect;
import io.lograft.broker.replica.ReplicaEvent;
import io.lograft.broker.statemachine.StateMachineDriver;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Moves a replica's blocking log operations to a disk thread, so that they do not stall the partition's event loop. The
 * replica's state machine requests these operations. An operation counts as blocking if it fsyncs or replays a segment.
 */
record ReplicaDiskIoOffloader(PartitionLog log, ReplicaTaskExecutor loop)
        implements StateMachineDriver.Offloader<ReplicaEvent, ReplicaEffect> {
    @Override
    public boolean blocks(ReplicaEffect effect) {
        if (effect instanceof ReplicaEffect.OnLog change) {
            return waitsForDisk(change);
        }
        return effect instanceof ReplicaEffect.SendFollowing following
                && ReplicationEffectExecutor.carriesProducers(following);
    }

    private boolean waitsForDisk(ReplicaEffect.OnLog change) {
        return switch (change) {
            case ReplicaEffect.Append append -> false;
            case ReplicaEffect.AppendReplicated append ->
                log.blocksToAppend((ByteBuffer) append.payload())
                        || log.startsWithinFirst((ByteBuffer) append.payload())
                        || DamagePlaceholder.isAlone((ByteBuffer) append.payload());
            case ReplicaEffect.AdvanceLogStart start -> log.blocksToStartAt(start.offset());
            case ReplicaEffect.TruncateTo truncate -> true;
            case ReplicaEffect.StartOverAt start -> true;
            case ReplicaEffect.InheritLogState inherit -> false;
            case ReplicaEffect.RecordFlushMode mode -> true;
        };
    }

    @Override
    public void offload(Supplier<ReplicaEvent> execution, Consumer<ReplicaEvent> then) {
        loop.lendLog(execution, then);
    }
}
