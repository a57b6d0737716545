package io.lograft.broker.replica.transport;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.replica.ReplicaEvent;
import io.lograft.broker.replica.ReplicationStreamKind;
import io.lograft.broker.transport.PeerChannels;
import io.lograft.model.Backoff;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.ReplicateRequest;
import io.netty.buffer.ByteBufAllocator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains this broker's replication streams to partition leaders, two for each leading broker. They are opened on
 * first use, and reopened with backoff while any partition needs them. Streams to potential leaders ({@link #keepOpen})
 * are opened in advance, so that writes do not wait for them after a leader change. State is owned by the given loop;
 * the public methods may be called by any thread.
 */
public final class FollowerToLeaderStreams implements AutoCloseable {
    private static final MethodDescriptor<ReplicateRequest, PooledReplicateResponse> REPLICATE =
            PooledReplicateResponse.method(ByteBufAllocator.DEFAULT);
    private static final Logger LOG = LoggerFactory.getLogger(FollowerToLeaderStreams.class);
    private static final Backoff BACKOFF = new Backoff(50, 1_000);

    private final EventLoop loop;
    private final PeerChannels channels;
    private final ReplicaInbox inbox;
    private final Supplier<ReplicateRequest.Hello> hello;
    private final Map<Long, ReplicationStreamToLeader> streams = new ConcurrentHashMap<>();
    private final CatchUpReceiveThrottle intake = new CatchUpReceiveThrottle();
    // Owned by the loop.
    private final Map<BrokerId, Leader> leaders = new HashMap<>();
    private long lastStreamId;
    private boolean isClosed;

    /**
     * Creates the instance without opening any stream.
     *
     * @param hello supplies this broker's Hello, without the stream kind, whenever a stream is opened
     */
    public FollowerToLeaderStreams(
            EventLoop loop, PeerChannels channels, ReplicaInbox inbox, Supplier<ReplicateRequest.Hello> hello) {
        this.loop = loop;
        this.channels = channels;
        this.inbox = inbox;
        this.hello = hello;
    }

    /** Returns the throttle for inbound catch-up traffic. */
    public CatchUpReceiveThrottle intake() {
        return intake;
    }

    /** The open stream with this id. */
    public Optional<ReplicationStreamToLeader> stream(long streamId) {
        return Optional.ofNullable(streams.get(streamId));
    }

    /** Registers a partition that follows this leader. It is notified of each stream that is open or opens later. */
    public void connect(BrokerId leader, PartitionId partition) {
        loop.execute(() -> {
            Leader entry = leaders.computeIfAbsent(leader, Leader::new);
            entry.partitions.add(partition);
            entry.links.values().forEach(link -> link.wanted(partition));
        });
    }

    /** Unregisters a partition that no longer follows this leader. */
    public void disconnect(BrokerId leader, PartitionId partition) {
        loop.execute(() -> drop(leader, partition));
    }

    /** Unregisters a stopped replica from all leaders. */
    public void forget(PartitionId partition) {
        loop.execute(() -> {
            for (BrokerId leader : List.copyOf(leaders.keySet())) {
                drop(leader, partition);
            }
        });
    }

    /** Keeps streams to exactly these brokers open, besides those that a partition wants. */
    public void keepOpen(Set<BrokerId> brokers) {
        Set<BrokerId> kept = new TreeSet<>(brokers);
        loop.execute(() -> {
            for (Leader entry : List.copyOf(leaders.values())) {
                entry.isKept = kept.contains(entry.id);
                dropIfUnwanted(entry);
            }
            for (BrokerId broker : kept) {
                Leader entry = leaders.computeIfAbsent(broker, Leader::new);
                entry.isKept = true;
                entry.links.values().forEach(Link::openUnlessPausing);
            }
        });
    }

    /** Reopens all streams, because their Hello has an outdated broker epoch. */
    public void reopenAll() {
        loop.execute(
                () -> leaders.values().forEach(leader -> leader.links.values().forEach(Link::renew)));
    }

    private void drop(BrokerId leader, PartitionId partition) {
        Leader entry = leaders.get(leader);
        if (entry != null && entry.partitions.remove(partition)) {
            dropIfUnwanted(entry);
        }
    }

    private void dropIfUnwanted(Leader entry) {
        if (entry.partitions.isEmpty() && !entry.isKept) {
            leaders.remove(entry.id);
            entry.links.values().forEach(Link::drop);
        }
    }

    @Override
    public void close() {
        loop.execute(() -> {
            isClosed = true;
            leaders.values().forEach(leader -> leader.links.values().forEach(Link::drop));
            leaders.clear();
        });
    }

    /** A broker that leads some of our partitions, or may come to. */
    private final class Leader {
        private final BrokerId id;
        private boolean isKept;
        private final Set<PartitionId> partitions = new HashSet<>();
        private final Map<ReplicationStreamKind, Link> links = new EnumMap<>(ReplicationStreamKind.class);

        private Leader(BrokerId id) {
            this.id = id;
            for (ReplicationStreamKind kind : ReplicationStreamKind.values()) {
                links.put(kind, new Link(this, kind));
            }
        }
    }

    /** One of the two streams to a leader, through all its attempts. */
    private final class Link {
        private final Leader leader;
        private final ReplicationStreamKind kind;
        private ReplicationStreamToLeader stream;
        private boolean isOpen;
        private boolean isDropped;
        private long backoffMs;

        private Link(Leader leader, ReplicationStreamKind kind) {
            this.leader = leader;
            this.kind = kind;
        }

        private void wanted(PartitionId partition) {
            if (isOpen) {
                inbox.deliver(partition, new ReplicaEvent.LeaderStreamOpened(leader.id, kind, stream.id()));
            } else {
                openUnlessPausing();
            }
        }

        private void openUnlessPausing() {
            if (stream == null && backoffMs == 0) {
                open();
            }
        }

        private void open() {
            if (isDropped || isClosed || stream != null) {
                return;
            }
            Optional<ManagedChannel> channel =
                    (kind == ReplicationStreamKind.CATCH_UP ? channels.forCopies() : channels).channelTo(leader.id);
            if (channel.isEmpty()) {
                retryLater();
                return;
            }
            channel.get().resetConnectBackoff();
            stream = new ReplicationStreamToLeader(++lastStreamId, leader.id, kind);
            ClientCalls.asyncBidiStreamingCall(
                    channel.get().newCall(REPLICATE, CallOptions.DEFAULT), new Responses(this, stream));
            stream.greet(hello.get().toBuilder()
                    .setKind(ReplicationMessageDecoder.toProto(kind))
                    .build());
        }

        private void opened(ReplicationStreamToLeader which) {
            if (which != stream || isOpen) {
                return;
            }
            isOpen = true;
            backoffMs = 0;
            streams.put(which.id(), which);
            LOG.info("{} stream {} to broker {} is open", kind, which.id(), leader.id);
            for (PartitionId partition : leader.partitions) {
                inbox.deliver(partition, new ReplicaEvent.LeaderStreamOpened(leader.id, kind, which.id()));
            }
        }

        private void closed(ReplicationStreamToLeader which, String reason) {
            if (which != stream) {
                return;
            }
            streams.remove(which.id());
            stream = null;
            if (isOpen) {
                isOpen = false;
                LOG.info("{} stream {} to broker {} is closed: {}", kind, which.id(), leader.id, reason);
                for (PartitionId partition : leader.partitions) {
                    inbox.deliver(partition, new ReplicaEvent.LeaderStreamClosed(leader.id, kind, which.id()));
                }
            }
            retryLater();
        }

        private void retryLater() {
            if (!isDropped && !isClosed) {
                backoffMs = BACKOFF.afterMs(backoffMs);
                loop.schedule(backoffMs, this::open);
            }
        }

        private void renew() {
            ReplicationStreamToLeader former = stream;
            if (former != null) {
                former.close();
                closed(former, "this broker has registered again");
            }
        }

        private void drop() {
            isDropped = true;
            isOpen = false;
            if (stream != null) {
                streams.remove(stream.id());
                stream.close();
            }
        }
    }

    /** Callbacks of one call; they come one at a time on a network thread. */
    private final class Responses implements ClientResponseObserver<ReplicateRequest, PooledReplicateResponse> {
        private final Link link;
        private final ReplicationStreamToLeader stream;
        private boolean isAccepted;

        private Responses(Link link, ReplicationStreamToLeader stream) {
            this.link = link;
            this.stream = stream;
        }

        @Override
        public void beforeStart(ClientCallStreamObserver<ReplicateRequest> requests) {
            stream.attach(requests);
        }

        @Override
        public void onNext(PooledReplicateResponse message) {
            if (!isAccepted) {
                isAccepted = true;
                message.discard();
                loop.execute(() -> link.opened(stream));
                return;
            }
            if (stream.kind() == ReplicationStreamKind.CATCH_UP && message.hasRecords()) {
                stream.grant(intake.received(stream.leader(), loop.clock().nowMs()));
            }
            message.deliver(stream.id(), inbox);
        }

        @Override
        public void onError(Throwable failure) {
            stream.ended();
            // If this broker fails to handle a message, only the cause says why.
            Throwable cause = failure.getCause();
            String reason = failure.getMessage() + (cause == null ? "" : " (" + cause + ")");
            loop.execute(() -> link.closed(stream, reason));
        }

        @Override
        public void onCompleted() {
            stream.ended();
            loop.execute(() -> link.closed(stream, "ended by the leader"));
        }
    }
}
