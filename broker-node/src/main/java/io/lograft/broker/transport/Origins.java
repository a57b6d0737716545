package io.lograft.broker.transport;

import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSession;

/**
 * Where connections come from that this broker carries to another of its ports. Without it their clients would all seem
 * to be at loopback, and pass rules for that host. Safe for use by several threads.
 */
public final class Origins {
    /** Requests are still read, and asked about, after their connection has ended. */
    private static final long KEPT_SECONDS = 60;

    /** Both ends of the client's own connection, and its TLS if the carrier has decrypted it. */
    public record Origin(InetSocketAddress client, InetSocketAddress server, Optional<SSLSession> session) {
        public String host() {
            return client.getAddress().getHostAddress();
        }
    }

    private final Map<List<SocketAddress>, Origin> carried = new ConcurrentHashMap<>();

    /** Of the connection that a server has accepted with these two ends. */
    public Origin of(InetSocketAddress remote, InetSocketAddress local) {
        return carried.getOrDefault(List.<SocketAddress>of(remote, local), new Origin(remote, local, Optional.empty()));
    }

    void add(Channel client, Channel carrying) {
        List<SocketAddress> ends = List.of(carrying.localAddress(), carrying.remoteAddress());
        Origin origin = new Origin(
                (InetSocketAddress) client.remoteAddress(),
                (InetSocketAddress) client.localAddress(),
                BrokerTls.sessionOf(client));
        // Another program may get the port next, and must not get the certificate with it.
        Origin ended = new Origin(origin.client(), origin.server(), Optional.empty());
        carried.put(ends, origin);
        carrying.closeFuture().addListener(closed -> {
            carried.replace(ends, origin, ended);
            carrying.eventLoop().schedule(() -> carried.remove(ends, ended), KEPT_SECONDS, TimeUnit.SECONDS);
        });
    }
}
