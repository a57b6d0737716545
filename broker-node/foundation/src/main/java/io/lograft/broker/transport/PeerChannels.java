package io.lograft.broker.transport;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.lograft.model.BrokerId;
import io.lograft.wire.CallTarget;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Caches one gRPC channel for each other broker, at its current address in the metadata. If the address changes, the
 * old channel is shut down at the next lookup. Thread-safe.
 */
public final class PeerChannels implements PeerCalls, AutoCloseable {
    /** Set this option for a call that wants to learn which process is at a broker's address. Any broker then answers it. */
    public static final CallOptions.Key<Boolean> ANY_BROKER = CallOptions.Key.createWithDefault("any broker", false);

    private record Peer(InetSocketAddress address, ManagedChannel channel) {}

    private final BrokerChannelFactory dialer;
    private final Supplier<String> clusterId;
    private final Function<BrokerId, Optional<InetSocketAddress>> addresses;
    private final Map<BrokerId, Peer> peers = new HashMap<>();
    /** Null until they are needed. */
    private PeerChannels copies;

    /** Null until they are needed. */
    private PeerChannels reads;

    /**
     * Opens nothing yet.
     *
     * @param clusterId the cluster that the other brokers must belong to; empty while it is not known
     * @param addresses the newest known address of a broker, unresolved; empty for an unknown one
     */
    public PeerChannels(
            BrokerChannelFactory dialer,
            Supplier<String> clusterId,
            Function<BrokerId, Optional<InetSocketAddress>> addresses) {
        this.dialer = dialer;
        this.clusterId = clusterId;
        this.addresses = addresses;
    }

    /** Channels that check the id of the broker that answers, but not its cluster. */
    public PeerChannels(BrokerChannelFactory dialer, Function<BrokerId, Optional<InetSocketAddress>> addresses) {
        this(dialer, () -> "", addresses);
    }

    /** Channels for relayed calls to the same brokers. They share no connection with these. The caller closes them. */
    public PeerChannels forRelays() {
        return new PeerChannels(dialer.forRelays(), clusterId, addresses);
    }

    /** Channels for copies of old records, which would delay all else on a shared connection. They close with these. */
    public synchronized PeerChannels forCopies() {
        if (copies == null) {
            copies = new PeerChannels(dialer, clusterId, addresses);
        }
        return copies;
    }

    /** Channels for reads on behalf of clients, which must not delay replication. They close with these. */
    public synchronized PeerChannels forReads() {
        if (reads == null) {
            reads = new PeerChannels(dialer, clusterId, addresses);
        }
        return reads;
    }

    @Override
    public synchronized Optional<ManagedChannel> channelTo(BrokerId broker) {
        Optional<InetSocketAddress> address = addresses.apply(broker);
        if (address.isEmpty()) {
            return Optional.empty();
        }
        Peer peer = peers.get(broker);
        if (peer == null || !peer.address().equals(address.get())) {
            if (peer != null) {
                peer.channel().shutdown();
            }
            InetSocketAddress at = address.get();
            ManagedChannel channel = dialer.channel(at.getHostString(), at.getPort());
            peer = new Peer(at, new PeerChannel(channel, () -> new CallTarget(clusterId.get(), broker.value())));
            peers.put(broker, peer);
        }
        return Optional.of(peer.channel());
    }

    @Override
    public synchronized void close() {
        peers.values().forEach(peer -> peer.channel().shutdownNow());
        peers.clear();
        if (copies != null) {
            copies.close();
        }
        if (reads != null) {
            reads.close();
        }
    }
}
