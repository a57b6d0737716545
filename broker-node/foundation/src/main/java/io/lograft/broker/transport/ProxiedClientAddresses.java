package io.lograft.broker.transport;

import io.lograft.broker.access.CallerIdentity;
import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Holds the original addresses of the gRPC clients that a {@link KafkaPortToGrpcProxy} forwards from a Kafka listener.
 * Otherwise they would all appear to come from loopback, and match the ACLs for that host. Thread-safe.
 */
public final class ProxiedClientAddresses {
    /** gRPC may still read a connection, and ask about it, after its proxy has closed it. */
    private static final long KEPT_SECONDS = 60;

    private record Origin(InetSocketAddress address, Channel upstream, Optional<CallerIdentity> saslIdentity) {}

    private final Map<List<SocketAddress>, Origin> origins = new ConcurrentHashMap<>();

    /** The client's address and port for the connection that the gRPC port has accepted with these two ends. */
    public InetSocketAddress originOf(InetSocketAddress remote, InetSocketAddress local) {
        return find(remote, local).map(Origin::address).orElse(remote);
    }

    /**
     * Returns the user who authenticated by SASL before the connection was proxied. Only an open connection counts,
     * because any local program may reuse the port of a closed one.
     */
    public Optional<CallerIdentity> userOf(InetSocketAddress remote, InetSocketAddress local) {
        return find(remote, local)
                .filter(origin -> origin.upstream().isActive())
                .flatMap(Origin::saslIdentity);
    }

    private Optional<Origin> find(InetSocketAddress remote, InetSocketAddress local) {
        return Optional.ofNullable(origins.get(List.<SocketAddress>of(remote, local)));
    }

    void add(Channel client, Channel upstream, Optional<CallerIdentity> saslIdentity) {
        List<SocketAddress> ends = List.of(upstream.localAddress(), upstream.remoteAddress());
        Origin origin = new Origin((InetSocketAddress) client.remoteAddress(), upstream, saslIdentity);
        origins.put(ends, origin);
        upstream.closeFuture()
                .addListener(closed -> upstream.eventLoop()
                        .schedule(() -> origins.remove(ends, origin), KEPT_SECONDS, TimeUnit.SECONDS));
    }
}
