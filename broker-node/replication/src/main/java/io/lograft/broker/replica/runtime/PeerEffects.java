package io.lograft.broker.replica.runtime;

import com.google.protobuf.ByteString;
import io.lograft.broker.log.LogRead;
import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.state.ProducerSnapshot;
import io.lograft.broker.log.state.ProducerStates;
import io.lograft.broker.replica.ReplicaEffect;
import io.lograft.broker.replica.ReplicaEvent;
import io.lograft.broker.replica.transport.FollowerStream;
import io.lograft.broker.replica.transport.JoiningThrottle;
import io.lograft.broker.replica.transport.LeaderStream;
import io.lograft.broker.replica.transport.LogBytes;
import io.lograft.broker.replica.transport.PartitionMessages;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Executes a replica's effects on the streams to its leader and its followers. Owned by: partition loop. */
final class PeerEffects {
    /** 46 MB. A larger message than a follower accepts would break its stream, with all partitions on it. */
    private static final int PRODUCER_ENTRIES_MAX = 1_000_000;

    private final ReplicaContext partition;
    private final PartitionLog log;
    private final Ports ports;
    private final PartitionMessages messages;
    private ReplicaSpec.Joining joining = ReplicaSpec.Joining.NONE;

    PeerEffects(ReplicaContext partition) {
        this.partition = partition;
        this.log = partition.log();
        this.ports = partition.ports();
        this.messages = new PartitionMessages(partition.id());
    }

    void throttle(ReplicaSpec.Joining followers) {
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
            case ReplicaEffect.SendFollowing following ->
                onFollowerStream(following.streamId()).ifPresent(stream -> accept(stream, following));
            case ReplicaEffect.RefuseFollow refusal ->
                onFollowerStream(refusal.streamId())
                        .ifPresent(stream ->
                                stream.add(messages.refusal(refusal.number(), refusal.code(), refusal.message())));
            case ReplicaEffect.ConnectTo to -> ports.leaders().connect(to.leader(), partition.id());
            case ReplicaEffect.DisconnectFrom from -> ports.leaders().disconnect(from.leader(), partition.id());
        }
    }

    private void accept(FollowerStream stream, ReplicaEffect.SendFollowing following) {
        try {
            stream.add(messages.encode(following, producersFor(following)));
        } catch (IOException failed) {
            partition.storageFailed(failed);
        }
    }

    /** A follower that starts over cannot learn these producers from the batches that it will get. */
    private ByteString producersFor(ReplicaEffect.SendFollowing following) throws IOException {
        return following.startOver() && following.truncateTo() > 0
                ? ByteString.copyFrom(ProducerSnapshot.encode(
                        ProducerStates.newest(log.producersBelow(following.truncateTo()), PRODUCER_ENTRIES_MAX)))
                : ByteString.EMPTY;
    }

    private void push(ReplicaEffect.AppendTo append) {
        Optional<FollowerStream> stream = onFollowerStream(append.streamId());
        boolean isReady = stream.isPresent() && stream.get().isReadyFor(partition.id());
        LogRead.Batches batches = new LogRead.Batches(List.of(), append.fromOffset(), 0);
        long waitMs = append.maxBytes() > 0 ? throttledMs(append) : 0;
        if (isReady && append.maxBytes() > 0 && waitMs == 0) {
            try {
                batches = read(append.fromOffset(), maxBytes(append));
            } catch (IOException failed) {
                if (!Ports.StorageFailures.isOfOneReplica(failed)) {
                    partition.storageFailed(failed);
                    return;
                }
                // It cannot be had from here: the follower waits until another replica leads or this one is refilled.
                partition.report(failed);
                isReady = false;
            }
        }
        if (isReady) {
            stream.get().add(messages.encode(append, LogBytes.of(batches.slices())));
        }
        if (append.maxBytes() > 0 && waitMs == 0 && isThrottled(append)) {
            ports.followers().throttle().sent(joiner(append), joining.bytesPerSecond(), batches.sizeBytes());
        }
        partition.on(new ReplicaEvent.Sent(
                append.follower(),
                append.streamId(),
                append.number(),
                batches.nextOffset(),
                batches.sizeBytes(),
                isReady && waitMs == 0));
        if (isReady && waitMs > 0) {
            ReplicaEvent ready = new ReplicaEvent.FollowerStreamReady(append.follower(), append.streamId());
            partition.loop().schedule(waitMs, () -> partition.on(ready));
        }
    }

    private JoiningThrottle.Joiner joiner(ReplicaEffect.AppendTo append) {
        return new JoiningThrottle.Joiner(partition.id(), append.follower());
    }

    private boolean isThrottled(ReplicaEffect.AppendTo append) {
        return joining.replicas().contains(append.follower());
    }

    private int maxBytes(ReplicaEffect.AppendTo append) {
        return isThrottled(append)
                ? JoiningThrottle.messageBytesMax(append.maxBytes(), joining.bytesPerSecond())
                : append.maxBytes();
    }

    /** How long the follower has to wait for more; 0 where it may have some now. */
    private long throttledMs(ReplicaEffect.AppendTo append) {
        return isThrottled(append)
                ? ports.followers()
                        .throttle()
                        .waitMs(
                                joiner(append),
                                joining.bytesPerSecond(),
                                partition.loop().clock().nowMs())
                : 0;
    }

    private LogRead.Batches read(long offset, int maxBytes) throws IOException {
        return switch (log.read(offset, maxBytes, Long.MAX_VALUE)) {
            case LogRead.Batches batches -> batches;
            case LogRead.OutOfRange outside ->
                throw new IllegalStateException(
                        partition.name() + ": a follower is to get offset " + offset + ", the log has " + outside);
        };
    }

    private Optional<FollowerStream> onFollowerStream(long streamId) {
        Optional<FollowerStream> stream = ports.followers().stream(streamId);
        stream.ifPresent(partition.turns()::touched);
        return stream;
    }

    private Optional<LeaderStream> onLeaderStream(long streamId) {
        Optional<LeaderStream> stream = ports.leaders().stream(streamId);
        stream.ifPresent(partition.turns()::touched);
        return stream;
    }
}
