package io.lograft.broker.replica.runtime;

import com.google.protobuf.ByteString;
import io.lograft.broker.log.LogRead;
import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.state.ProducerSnapshot;
import io.lograft.broker.log.state.ProducerStates;
import io.lograft.broker.replica.ReplicaEffect;
import io.lograft.broker.replica.ReplicaEvent;
import io.lograft.broker.replica.StreamKind;
import io.lograft.broker.replica.transport.CopyAllowance;
import io.lograft.broker.replica.transport.CopyThrottle;
import io.lograft.broker.replica.transport.FollowerStream;
import io.lograft.broker.replica.transport.LeaderStream;
import io.lograft.broker.replica.transport.LogBytes;
import io.lograft.broker.replica.transport.PartitionMessages;
import io.lograft.model.BrokerId;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/** Executes a replica's effects on the streams to its leader and its followers. Owned by: partition loop. */
final class PeerEffects {
    /** 46 MB. A larger message than a follower accepts would break its stream, with all partitions on it. */
    private static final int PRODUCER_ENTRIES_MAX = 1_000_000;

    private static final CopyAllowance.Turn NO_RECORDS = new CopyAllowance.Turn(0, 0);

    private final ReplicaContext partition;
    private final PartitionLog log;
    private final Ports ports;
    private final PartitionMessages messages;
    private final ColdReads coldReads;
    private final Map<BrokerId, CopyAllowance> allowances = new HashMap<>();
    private ReplicaSpec.Joining joining = ReplicaSpec.Joining.NONE;

    /** {@code leadsIn} tells whether the replica runs, and leads in an epoch. */
    PeerEffects(ReplicaContext partition, IntPredicate leadsIn) {
        this.coldReads = new ColdReads(partition, leadsIn);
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
            case ReplicaEffect.SendFollowing following -> accept(following);
            case ReplicaEffect.RefuseFollow refusal ->
                onFollowerStream(refusal.streamId())
                        .ifPresent(stream ->
                                stream.add(messages.refusal(refusal.number(), refusal.code(), refusal.message())));
            case ReplicaEffect.ConnectTo to -> ports.leaders().connect(to.leader(), partition.id());
            case ReplicaEffect.DisconnectFrom from -> ports.leaders().disconnect(from.leader(), partition.id());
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
            ports.followers().stream(following.streamId()).ifPresent(stream -> acceptWithProducers(stream, following));
        } else {
            onFollowerStream(following.streamId())
                    .ifPresent(stream -> stream.add(messages.encode(following, ByteString.EMPTY)));
        }
    }

    /** Sends the response to Follow with a producer snapshot. Runs on a disk thread; see {@link BlockingEffects}. */
    private void acceptWithProducers(FollowerStream stream, ReplicaEffect.SendFollowing following) {
        try {
            byte[] producers = ProducerSnapshot.encode(
                    ProducerStates.newest(log.producersBelow(following.truncateTo()), PRODUCER_ENTRIES_MAX));
            stream.add(messages.encode(following, ByteString.copyFrom(producers)));
            stream.flush();
        } catch (IOException failed) {
            partition.loop().execute(() -> partition.storageFailed(failed));
        }
    }

    private void push(ReplicaEffect.AppendTo append) {
        FollowerStream stream = ports.followers().stream(append.streamId()).orElse(null);
        if (stream == null || !stream.isReadyFor(partition.id())) {
            coldReads.notSent(append);
            return;
        }
        CopyAllowance.Turn turn = append.maxBytes() > 0 ? turn(append, stream) : NO_RECORDS;
        Consumer<LogRead.Batches> send = batches -> send(append, stream, batches, turn.waitMs());
        if (turn.bytes() == 0) {
            send.accept(new LogRead.Batches(List.of(), append.fromOffset(), 0));
        } else {
            log.readFromMemory(append.fromOffset(), turn.bytes())
                    .ifPresentOrElse(send, () -> coldReads.begin(append, stream, turn.bytes(), send));
        }
    }

    private void send(ReplicaEffect.AppendTo append, FollowerStream stream, LogRead.Batches batches, long waitMs) {
        partition.turns().touched(stream);
        stream.add(messages.encode(append, LogBytes.of(batches.slices())));
        if (allowances.containsKey(append.follower())) {
            allowances.get(append.follower()).sent(batches.sizeBytes());
        }
        partition.on(new ReplicaEvent.Sent(
                append.follower(),
                append.streamId(),
                append.number(),
                batches.nextOffset(),
                batches.sizeBytes(),
                waitMs == 0));
        if (waitMs > 0) {
            ReplicaEvent ready = new ReplicaEvent.FollowerStreamReady(append.follower(), append.streamId());
            partition.loop().schedule(waitMs, () -> partition.on(ready));
        }
    }

    /** How much the follower may get now. Only one that catches up is throttled. */
    private CopyAllowance.Turn turn(ReplicaEffect.AppendTo append, FollowerStream stream) {
        CopyThrottle throttle = ports.followers().throttle();
        long ownRate = joining.replicas().contains(append.follower()) ? joining.bytesPerSecond() : 0;
        if (ownRate == 0 && (stream.kind() != StreamKind.CATCH_UP || !throttle.limitsAllCopies())) {
            allowances.remove(append.follower());
            return new CopyAllowance.Turn(append.maxBytes(), 0);
        }
        return allowances
                .computeIfAbsent(append.follower(), follower -> new CopyAllowance(throttle))
                .ask(
                        new CopyThrottle.Limits(append.follower(), ownRate, stream.grant()),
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
