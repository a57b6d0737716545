package io.lograft.client.transport;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.lograft.client.core.ClusterView;
import io.lograft.client.core.ExternalAddresses;
import io.lograft.client.core.ServerAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * One channel per address, and the way to each broker: to its {@link ExternalAddresses external address}, or to
 * the one that it advertises; where neither can be connected, through a connected broker,
 * which relays calls of {@code relay.<broker id>.<service>/<method>}.
 * An address that failed is tried again by the calls that follow, at most once per {@link #RETRY_AFTER_MS}; until it
 * connects they are relayed. Owned by: client loop.
 */
public final class Connections {
    private static final int CONNECT_TIMEOUT_MS = 1_000;
    private static final long RETRY_AFTER_MS = 1_000;

    private final ClientLoop loop;
    private final List<ServerAddress> bootstrap;
    private final ChannelSecurity security;
    private final Map<ServerAddress, Link> links = new LinkedHashMap<>();
    private final Map<String, MethodDescriptor<?, ?>> relayed = new HashMap<>();
    private ClusterView view = ClusterView.EMPTY;
    private Map<Integer, ServerAddress> external = Map.of();
    private boolean isClosed;
    /** Has the links and the view: this object, unless it only adds headers to the calls of another. */
    private final Connections owner;

    /** A channel, the broker that answered on it (-1 if not known), and when it was last told to reconnect. */
    private static final class Link {
        private final ManagedChannel channel;
        private int brokerId = -1;
        private long retriedMs = Long.MIN_VALUE / 2;

        private Link(ManagedChannel channel) {
            this.channel = channel;
        }

        /** False once connecting has failed, until it succeeds. Starts connecting where nothing was tried yet. */
        private boolean isReachable(long nowMs) {
            if (channel.getState(true) != ConnectivityState.TRANSIENT_FAILURE) {
                return true;
            }
            if (nowMs - retriedMs >= RETRY_AFTER_MS) {
                retriedMs = nowMs;
                channel.resetConnectBackoff();
            }
            return false;
        }

        private boolean hasFailed() {
            return channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE;
        }

        private boolean isReady() {
            return channel.getState(false) == ConnectivityState.READY;
        }
    }

    Connections(ClientLoop loop, List<ServerAddress> bootstrap, ChannelSecurity security) {
        this.owner = this;
        this.security = security;
        this.loop = loop;
        this.bootstrap = List.copyOf(bootstrap);
    }

    /** Uses the channels of another, and adds the headers of {@code security} to each call. */
    Connections(Connections owner, ChannelSecurity security) {
        this.owner = owner;
        this.security = security;
        this.loop = owner.loop;
        this.bootstrap = owner.bootstrap;
    }

    void viewChanged(ClusterView newView) {
        view = newView;
        external = ExternalAddresses.of(bootstrap, newView.brokers().values());
    }

    /** Notes which broker answered on the channel of an address. */
    void learn(ServerAddress address, int brokerId) {
        link(address).brokerId = brokerId;
    }

    /** Addresses at which some broker may answer: the bootstrap ones, then the others known. */
    List<ServerAddress> candidates() {
        if (owner != this) {
            return owner.candidates();
        }
        List<ServerAddress> addresses = new ArrayList<>(bootstrap);
        for (ClusterView.Broker broker : view.brokers().values()) {
            if (!broker.isFenced()) {
                addressesOf(broker).stream()
                        .filter(address -> !addresses.contains(address))
                        .forEachOrdered(addresses::add);
            }
        }
        return addresses;
    }

    /**
     * The advertised address comes last, and only after the external one has failed, as a name that does not resolve
     * can take seconds. It is needed inside a container, where {@code localhost:7400} looks like an external address.
     */
    private List<ServerAddress> addressesOf(ClusterView.Broker broker) {
        if (security.tunnel().isPresent()) {
            // Every address leads to the broker at the end of the tunnel.
            return List.of();
        }
        ServerAddress advertised = new ServerAddress(broker.host(), broker.port());
        ServerAddress outside = external.get(broker.id());
        if (outside == null) {
            return List.of(advertised);
        }
        return link(outside).hasFailed() ? List.of(outside, advertised) : List.of(outside);
    }

    /** The channel of an address; an unreachable one starts to connect again. */
    Channel channelAt(ServerAddress address) {
        if (owner != this) {
            return ClientInterceptors.intercept(owner.channelAt(address), security);
        }
        Link link = link(address);
        if (!link.isReachable(ClientLoop.nowMs())) {
            link.retriedMs = ClientLoop.nowMs();
            link.channel.resetConnectBackoff();
        }
        return link.channel;
    }

    /** Calls to a broker, whichever way it is reached at the time of each call. */
    public Channel channelTo(int brokerId) {
        if (owner != this) {
            return ClientInterceptors.intercept(owner.channelTo(brokerId), security);
        }
        return new Channel() {
            @Override
            public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
                return route(brokerId, method, options);
            }

            @Override
            public String authority() {
                return "broker-" + brokerId;
            }
        };
    }

    private <Q, R> ClientCall<Q, R> route(int brokerId, MethodDescriptor<Q, R> method, CallOptions options) {
        ClusterView.Broker broker = view.brokers().get(brokerId);
        List<Link> direct = broker == null
                ? List.of()
                : addressesOf(broker).stream().map(this::link).toList();
        for (Link link : direct) {
            if (link.isReachable(ClientLoop.nowMs())) {
                return link.channel.newCall(method, options);
            }
        }
        Link other = null;
        for (Link link : links.values()) {
            if (!direct.contains(link) && link.isReady()) {
                if (link.brokerId == brokerId) {
                    return link.channel.newCall(method, options);
                }
                other = other == null ? link : other;
            }
        }
        boolean isAlive = broker == null || !broker.isFenced();
        if (other != null && isAlive) {
            return other.channel.newCall(relayed(brokerId, method), options);
        }
        return (direct.isEmpty() ? link(bootstrap.get(0)) : direct.get(0)).channel.newCall(method, options);
    }

    @SuppressWarnings("unchecked") // The map's key names the method, and with it its types.
    private <Q, R> MethodDescriptor<Q, R> relayed(int brokerId, MethodDescriptor<Q, R> method) {
        String name = "relay." + brokerId + "." + method.getFullMethodName();
        return (MethodDescriptor<Q, R>) relayed.computeIfAbsent(
                name, n -> method.toBuilder().setFullMethodName(n).build());
    }

    private Link link(ServerAddress address) {
        Link link = links.computeIfAbsent(address, a -> new Link(loop.channel(a, CONNECT_TIMEOUT_MS, security)));
        if (isClosed) {
            link.channel.shutdownNow();
        }
        return link;
    }

    /** Ends all connections; returns the channels, which are over a little later. */
    List<ManagedChannel> close() {
        isClosed = true;
        return links.values().stream().map(link -> link.channel.shutdownNow()).toList();
    }
}
