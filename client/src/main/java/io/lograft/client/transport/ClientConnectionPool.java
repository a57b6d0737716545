package io.lograft.client.transport;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.lograft.client.core.ClientMetadataSnapshot;
import io.lograft.client.core.ExternalAddressSelector;
import io.lograft.client.core.ServerAddress;
import io.lograft.wire.CallTarget;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The SDK's pool of broker connections, one for each address. It routes a call to a broker over the first of these that
 * works:
 *
 * <ol>
 *   <li>the broker's {@link ExternalAddressSelector external address}
 *   <li>its advertised address
 *   <li>any other connection on which it has answered
 *   <li>a connected broker, which relays calls of {@code relay.<broker id>.<service>/<method>}
 * </ol>
 *
 * <p>Each call names its {@link CallTarget}. An address at which another broker answers is skipped, like one that
 * cannot be connected. Owned by: client loop.
 */
public final class ClientConnectionPool {
    private static final int CONNECT_TIMEOUT_MS = 1_000;

    private final ClientLoop loop;
    private final List<ServerAddress> bootstrap;
    private final ClientChannelSecurity security;
    private final StreamCredentialRenewer renewer;
    private final Map<ServerAddress, ClientToBrokerConnection> connections = new LinkedHashMap<>();
    private final Map<String, MethodDescriptor<?, ?>> relayed = new HashMap<>();
    private ClientMetadataSnapshot view = ClientMetadataSnapshot.EMPTY;
    private Map<Integer, ServerAddress> external = Map.of();
    private boolean mayBeOutside = true;
    private boolean isClosed;
    /**
     * The pool that holds the connections and the metadata. It is this one, unless this one only adds headers to
     * another's calls.
     */
    private final ClientConnectionPool owner;

    ClientConnectionPool(ClientLoop loop, List<ServerAddress> bootstrap, ClientChannelSecurity security) {
        this.owner = this;
        this.security = security;
        this.loop = loop;
        this.bootstrap = List.copyOf(bootstrap);
        this.renewer = new StreamCredentialRenewer(loop, security);
    }

    /** Uses the channels of another, and adds the headers of {@code security} to each call. */
    ClientConnectionPool(ClientConnectionPool owner, ClientChannelSecurity security) {
        this.owner = owner;
        this.security = security;
        this.loop = owner.loop;
        this.bootstrap = owner.bootstrap;
        this.renewer = new StreamCredentialRenewer(loop, security);
    }

    /** Declares that this client is in the brokers' own network. Call it before the client's first use. */
    public void ignoreExternalAddresses() {
        mayBeOutside = false;
    }

    void viewChanged(ClientMetadataSnapshot newView) {
        view = newView;
        if (mayBeOutside) {
            external = ExternalAddressSelector.of(bootstrap, newView.brokers().values());
        }
    }

    /** Notes which broker answered on the channel of an address. */
    void learn(ServerAddress address, int brokerId) {
        connection(address).answeredBy(brokerId);
    }

    /** Addresses at which some broker may answer: the bootstrap ones, then the others known. */
    List<ServerAddress> candidates() {
        if (owner != this) {
            return owner.candidates();
        }
        List<ServerAddress> addresses = new ArrayList<>(bootstrap);
        for (ClientMetadataSnapshot.Broker broker : view.brokers().values()) {
            if (!broker.isFenced()) {
                addressesOf(broker).stream()
                        .filter(address -> !addresses.contains(address))
                        .forEachOrdered(addresses::add);
            }
        }
        return addresses;
    }

    /**
     * Returns the addresses to try. The advertised one comes last, and only if the external one does not work, because
     * a failed DNS lookup can take seconds. It is needed inside a container, where {@code localhost:7400} looks like an
     * external address.
     */
    private List<ServerAddress> addressesOf(ClientMetadataSnapshot.Broker broker) {
        if (security.tunnel().isPresent()) {
            // Every address leads to the broker at the end of the tunnel.
            return List.of();
        }
        ServerAddress advertised = new ServerAddress(broker.host(), broker.port());
        ServerAddress outside = external.get(broker.id());
        if (outside == null) {
            return List.of(advertised);
        }
        return connection(outside).mayLeadTo(broker.id()) ? List.of(outside) : List.of(outside, advertised);
    }

    /**
     * Returns a channel to any broker of the client's cluster at this address. A failed connection is retried at once.
     */
    Channel channelAt(ServerAddress address) {
        if (owner != this) {
            return withOwnHeaders(owner.channelAt(address));
        }
        return channelAt(address, view.clusterId());
    }

    /**
     * Returns a channel to any broker at this address, for the metadata subscription, which checks the cluster id
     * itself.
     */
    Channel watchChannelAt(ServerAddress address) {
        return channelAt(address, "");
    }

    private Channel channelAt(ServerAddress address, String clusterId) {
        ClientToBrokerConnection connection = connection(address);
        connection.retryNow(ClientLoop.nowMs());
        return connection.channelTo(new CallTarget(clusterId, CallTarget.ANY_BROKER));
    }

    /** Returns the addresses that this client is told for a broker, the external one first. */
    List<ServerAddress> toldAddresses(int brokerId) {
        return Stream.concat(
                        Stream.ofNullable(owner.external.get(brokerId)),
                        Stream.ofNullable(owner.view.brokers().get(brokerId))
                                .map(broker -> new ServerAddress(broker.host(), broker.port())))
                .distinct()
                .toList();
    }

    /**
     * Creates a call that takes no other route than through the broker {@code entryId} at this address. That broker
     * relays the call if another one is to serve it.
     */
    <Q, R> ClientCall<Q, R> newCallThrough(
            ServerAddress address, int entryId, int serverId, MethodDescriptor<Q, R> method, CallOptions options) {
        ClientToBrokerConnection connection = owner.connection(address);
        connection.retryNow(ClientLoop.nowMs());
        boolean isRelayed = entryId != serverId;
        Channel direct = connection.channelTo(
                new CallTarget(owner.view.clusterId(), isRelayed ? CallTarget.ANY_BROKER : entryId));
        return (owner == this ? direct : withOwnHeaders(direct))
                .newCall(isRelayed ? relayed(serverId, method) : method, options);
    }

    /** Returns a channel to a broker, which chooses the route for each call. */
    public Channel channelTo(int brokerId) {
        if (owner != this) {
            return withOwnHeaders(owner.channelTo(brokerId));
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
        CallTarget target = new CallTarget(view.clusterId(), brokerId);
        ClientMetadataSnapshot.Broker broker = view.brokers().get(brokerId);
        List<ServerAddress> addresses = broker == null ? List.of() : addressesOf(broker);
        for (ServerAddress address : addresses) {
            if (connection(address).mayLeadTo(brokerId)) {
                return connection(address).newCall(target, method, options);
            }
            retryInBackground(address, target);
        }

        List<ClientToBrokerConnection> connected = connections.values().stream()
                .filter(ClientToBrokerConnection::isUsable)
                .toList();
        for (ClientToBrokerConnection connection : connected) {
            if (connection.leadsTo(brokerId)) {
                return connection.newCall(target, method, options);
            }
        }
        boolean isAlive = broker == null || !broker.isFenced();
        if (isAlive && !connected.isEmpty()) {
            CallTarget anyBroker = new CallTarget(view.clusterId(), CallTarget.ANY_BROKER);
            return connected.getFirst().newCall(anyBroker, relayed(brokerId, method), options);
        }

        // No route is known to work. The failure of this call tells the caller why.
        return connection(addresses.isEmpty() ? bootstrap.getFirst() : addresses.getFirst())
                .newCall(target, method, options);
    }

    /** Tries an address that has failed or leads to another broker again, for the sake of later calls. */
    private void retryInBackground(ServerAddress address, CallTarget target) {
        ClientToBrokerConnection connection = connection(address);
        if (connection.hasFailed()) {
            connection.retryIfDue(ClientLoop.nowMs());
        } else if (!bootstrap.contains(address)) {
            // A bootstrap connection is left alone, because it may be the only one that can relay.
            connection.recheckIfDue(target, ClientLoop.nowMs());
        }
    }

    @SuppressWarnings("unchecked") // The map's key names the method, and with it its types.
    private <Q, R> MethodDescriptor<Q, R> relayed(int brokerId, MethodDescriptor<Q, R> method) {
        String name = "relay." + brokerId + "." + method.getFullMethodName();
        return (MethodDescriptor<Q, R>) relayed.computeIfAbsent(
                name, n -> method.toBuilder().setFullMethodName(n).build());
    }

    private ClientToBrokerConnection connection(ServerAddress address) {
        ClientToBrokerConnection connection =
                connections.computeIfAbsent(address, a -> new ClientToBrokerConnection(loop, newChannel(a)));
        if (isClosed) {
            connection.close();
        }
        return connection;
    }

    private ManagedChannel newChannel(ServerAddress address) {
        ClientCredentialInterceptor credentials = new ClientCredentialInterceptor(
                loop, security, renewer, () -> loop.channel(address, CONNECT_TIMEOUT_MS, security));
        return loop.channel(address, CONNECT_TIMEOUT_MS, security, credentials);
    }

    /** Adds this pool's headers to the calls of its owner's channel. */
    private Channel withOwnHeaders(Channel shared) {
        return ClientInterceptors.intercept(shared, new ClientCredentialInterceptor(loop, security, renewer, () -> {
            throw new IllegalStateException("a client that shares connections has no certificate of its own");
        }));
    }

    /** Closes all connections, and returns the channels, which terminate a little later. */
    List<ManagedChannel> close() {
        isClosed = true;
        renewer.close();
        return connections.values().stream()
                .map(ClientToBrokerConnection::close)
                .toList();
    }
}
