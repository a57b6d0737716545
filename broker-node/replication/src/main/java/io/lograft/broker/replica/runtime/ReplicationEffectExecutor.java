package io.lograft.broker.replica.runtime;

import com.google.protobuf.ByteString;
import io.lograft.broker.log.LogReadResult;
import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.state.ProducerSnapshotCodec;
import io.lograft.broker.log.state.ProducerStates;
import io.lograft.broker.log.state.SourceLogState;
import io.lograft.broker.replica.ReplicaEffect;
import io.lograft.broker.replica.ReplicaEvent;
import io.lograft.broker.replica.ReplicationStreamKind;
import io.lograft.broker.replica.transport.BatchByteStringWrapper;
import io.lograft.broker.replica.transport.CatchUpSendThrottle;
import io.lograft.broker.replica.transport.ReplicaCatchUpRateLimiter;
import io.lograft.broker.replica.transport.ReplicationMessageEncoder;
import io.lograft.broker.replica.transport.ReplicationStreamToFollower;
import io.lograft.broker.replica.transport.ReplicationStreamToLeader;
import io.lograft.model.BrokerId;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/**
 * Executes the actions (effects) that a replica's state machine requests on the replication streams to its leader and
 * its followers. Owned by: partition loop.
 */
final class ReplicationEffectExecutor {
    /** 46 MB. A larger message than a follower accepts would break its stream, with all partitions on it. */
    private static final int PRODUCER_ENTRIES_MAX = 1_000_000;

    private static final ReplicaCatchUpRateLimiter.Permit NO_RECORDS = new ReplicaCatchUpRateLimiter.Permit(0, 0);

    private final ReplicaContext partition;
    private final PartitionLog log;
    private final ReplicaDependencies dependencies;
    private final ReplicationMessageEncoder messages;
    private final ReplicationDiskReader diskReader;
    private final Map<BrokerId, ReplicaCatchUpRateLimiter> rateLimiters = new HashMap<>();
    private final Map<BrokerId, Long> catchingUpFrom = new HashMap<>();
    private DesiredReplicaState.Joining joining = DesiredReplicaState.Joining.NONE;

    /** {@code leadsIn} tells whether the replica runs, and leads in an epoch. */
    ReplicationEffectExecutor(ReplicaContext partition, IntPredicate leadsIn) {
        this.diskReader = new ReplicationDiskReader(partition, leadsIn);
        this.partition = partition;
        this.log = partition.log();
        this.dependencies = partition.dependencies();
        this.messages = new ReplicationMessageEncoder(partition.id());
    }

    void throttle(DesiredReplicaState.Joining followers) {
        joining = followers;
    }

    void execute(ReplicaEffect.ToPeer effect) {
        switch (effect) {
            case ReplicaEffect.AppendTo append -> push(append);
            case ReplicaEffect.SendAck ack ->
                onLeaderStream(ack.streamId()).ifPresent(stream -> stream.add(messages.encode(ack)));
            case ReplicaEffect.SendFollow follow ->
                onLeaderStream(follow.streamId()).ifPresent(stream -> stream.add(messages.encode(follow)));
            case ReplicaEffect.SendUnfollow unfollow ->
                onLeaderStream(unfollow.streamId()).ifPresent(stream -> stream.add(messages.encode(unfollow)));
            case ReplicaEffect.SendFollowing following -> accept(following);
            case ReplicaEffect.RefuseFollow refusal ->
                onFollowerStream(refusal.streamId())
                        .ifPresent(stream ->
                                stream.add(messages.refusal(refusal.number(), refusal.code(), refusal.message())));
            case ReplicaEffect.ConnectTo to -> dependencies.leaders().connect(to.leader(), partition.id());
            case ReplicaEffect.DisconnectFrom from -> dependencies.leaders().disconnect(from.leader(), partition.id());
        }
    }

    /**
     * Returns true if the response must include producer state, which a follower that starts over cannot rebuild from
     * the batches.
     */
    static boolean carriesProducers(ReplicaEffect.SendFollowing following) {
        return following.startOver() && following.truncateTo() > 0;
    }

    private void accept(ReplicaEffect.SendFollowing following) {
        if (carriesProducers(following)) {
            dependencies.followers().stream(following.streamId())
                    .ifPresent(stream -> acceptWithProducers(stream, following));
        } else {
            onFollowerStream(following.streamId())
                    .ifPresent(stream ->
                            stream.add(messages.encode(following, ByteString.EMPTY, logStateFor(stream, following))));
        }
    }

    /**
     * Sends the response to Follow with a producer snapshot. Runs on a disk thread; see
     * {@link ReplicaDiskIoOffloader}.
     */
    private void acceptWithProducers(ReplicationStreamToFollower stream, ReplicaEffect.SendFollowing following) {
        try {
            byte[] producers = ProducerSnapshotCodec.encode(
                    ProducerStates.newest(log.producersBelow(following.truncateTo()), PRODUCER_ENTRIES_MAX));
            stream.add(messages.encode(following, ByteString.copyFrom(producers), logStateFor(stream, following)));
            stream.flush();
        } catch (IOException failed) {
            partition.loop().execute(() -> partition.storageFailed(failed));
        }
    }

    /**
     * A follower follows again once it has caught up. It then gets the append times of the records that came while it was
     * copying, too.
     */
    private SourceLogState logStateFor(ReplicationStreamToFollower stream, ReplicaEffect.SendFollowing following) {
        long timesFrom = catchingUpFrom.merge(
                following.follower(), following.startOver() ? 0 : following.truncateTo(), Math::min);
        if (stream.kind() == ReplicationStreamKind.IN_SYNC) {
            catchingUpFrom.remove(following.follower());
        }
        return log.stateForCopy(following.truncateTo(), timesFrom);
    }

    private void push(ReplicaEffect.AppendTo append) {
        ReplicationStreamToFollower stream =
                dependencies.followers().stream(append.streamId()).orElse(null);
        if (stream == null || !stream.isReadyFor(partition.id())) {
            diskReader.notSent(append);
            return;
        }
        ReplicaCatchUpRateLimiter.Permit permit = append.maxBytes() > 0 ? acquirePermit(append, stream) : NO_RECORDS;
        Consumer<LogReadResult.Batches> send = batches -> send(append, stream, batches, permit.waitMs());
        if (permit.bytes() == 0) {
            send.accept(new LogReadResult.Batches(List.of(), append.fromOffset(), 0));
        } else {
            log.readFromMemory(append.fromOffset(), permit.bytes())
                    .or(() -> log.damage().placeholderAt(append.fromOffset()))
                    .ifPresentOrElse(send, () -> diskReader.begin(append, stream, permit.bytes(), send));
        }
    }

    private void send(
            ReplicaEffect.AppendTo append,
            ReplicationStreamToFollower stream,
            LogReadResult.Batches batches,
            long waitMs) {
        partition.loopContext().touched(stream);
        stream.add(messages.encode(append, BatchByteStringWrapper.of(batches.slices())));
        boolean isThrottled = rateLimiters.containsKey(append.follower());
        if (isThrottled) {
            rateLimiters.get(append.follower()).sent(batches.sizeBytes());
        }
        partition.on(new ReplicaEvent.Sent(
                append.follower(),
                append.streamId(),
                append.number(),
                batches.nextOffset(),
                batches.sizeBytes(),
                waitMs == 0,
                isThrottled));
        if (waitMs > 0) {
            ReplicaEvent ready = new ReplicaEvent.FollowerStreamReady(append.follower(), append.streamId());
            partition.loop().schedule(waitMs, () -> partition.on(ready));
        }
    }

    /** How much the follower may get now. Only one that catches up is throttled. */
    private ReplicaCatchUpRateLimiter.Permit acquirePermit(
            ReplicaEffect.AppendTo append, ReplicationStreamToFollower stream) {
        CatchUpSendThrottle throttle = dependencies.followers().throttle();
        boolean hasOwnRate = joining.replicas().contains(append.follower());
        long reassignmentRate = hasOwnRate ? joining.bytesPerSecond() : 0;
        boolean isLimited = hasOwnRate
                ? reassignmentRate > 0
                : stream.kind() == ReplicationStreamKind.CATCH_UP && throttle.limitsAllCopies();
        if (!isLimited) {
            rateLimiters.remove(append.follower());
            return new ReplicaCatchUpRateLimiter.Permit(append.maxBytes(), 0);
        }
        return rateLimiters
                .computeIfAbsent(append.follower(), follower -> new ReplicaCatchUpRateLimiter(throttle))
                .acquire(
                        new CatchUpSendThrottle.Limits(append.follower(), reassignmentRate, stream.grant()),
                        Math.clamp(bytesFrom(append.fromOffset()), 1, append.maxBytes()),
                        log.sizeBytes(),
                        partition.loop().clock().nowMs());
    }

    /**
     * Estimates the log's size from this offset on, so that a follower that lacks little does not reserve a whole
     * message.
     */
    private long bytesFrom(long offset) {
        double share = (double) (log.logEndOffset() - offset) / Math.max(1, log.logEndOffset() - log.firstOffset());
        return (long) Math.ceil(share * log.sizeBytes());
    }

    private Optional<ReplicationStreamToFollower> onFollowerStream(long streamId) {
        Optional<ReplicationStreamToFollower> stream = dependencies.followers().stream(streamId);
        stream.ifPresent(partition.loopContext()::touched);
        return stream;
    }

    private Optional<ReplicationStreamToLeader> onLeaderStream(long streamId) {
        Optional<ReplicationStreamToLeader> stream = dependencies.leaders().stream(streamId);
        stream.ifPresent(partition.loopContext()::touched);
        return stream;
    }
}
