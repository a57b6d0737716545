package io.lograft.broker.budget;

import io.lograft.access.PendingConnections;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;

/**
 * Decides which connections a broker keeps. Clients, brokers and probes come to the same port and cannot be told apart
 * when they connect, so every connection is accepted into {@link PendingConnections}. The limits for clients apply when it signs
 * in. Brokers' connections are not subject to them, but those without a certificate have a limit of their own.
 *
 * <p>If all places are taken and one tenant has more than half of them, its newest connection gives way to another
 * tenant's. So a single user can use the whole limit, but cannot lock others out.
 *
 * <p>Pure; not for use by several threads at once.
 *
 * @param <C> a connection
 */
public final class ConnectionTable<C> {
    /** An address may have so many new connections whatever its limit is, because a broker may share the address. */
    static final int NEW_OF_ADDRESS_MIN = 16;

    private static final int PAUSE_MS = 10;
    private static final int PAUSE_MS_PER_SIGN_IN = 20;
    private static final int SAVED_PAUSE_MS_PER_PLACE = 2;

    /** A connection that has to be closed. */
    public record Closing<C>(C connection, Limit limit, String why) {}

    private record Client(String address, Tenant tenant) {}

    private final ConnectionConfig config;
    private final ConnectionLimits limits;
    private final PendingConnections<C> pending = new PendingConnections<>();
    private final PendingConnections<C> http = new PendingConnections<>();
    private final PendingConnections<C> registry = new PendingConnections<>();
    private final PendingConnections<C> rest = new PendingConnections<>();
    private final Map<C, Client> clients = new HashMap<>();
    private final Map<String, Integer> countByAddress = new HashMap<>();
    private final Map<Tenant, SequencedSet<C>> byTenant = new HashMap<>();
    private final Set<C> brokers = new HashSet<>();
    /** Those of the brokers that have shown no certificate. */
    private final PendingConnections<C> unverified = new PendingConnections<>();

    private final Set<C> carried = new HashSet<>();
    /** For how long the ports may still pause. */
    private int pauseCreditMs;

    public ConnectionTable(ConnectionConfig config, ConnectionLimits limits) {
        this.config = config;
        this.limits = limits;
        this.pauseCreditMs = pauseCreditMsMax();
    }

    private int pauseCreditMsMax() {
        return SAVED_PAUSE_MS_PER_PLACE * limits.newMax();
    }

    private int pendingMax() {
        return Math.clamp(limits.descriptors() - settledDescriptors(), 1, limits.newMax());
    }

    /**
     * How long a port should leave new connections in the kernel's queue before it asks again. In a fleet that connects at
     * once, they would displace those that are about to sign in. Only sign-ins earn such pauses, so silent connections
     * cannot hold a port up for long.
     */
    public int takeAcceptPauseMs() {
        if (pending.size() <= pendingMax() / 2 || pauseCreditMs < PAUSE_MS) {
            return 0;
        }
        pauseCreditMs -= PAUSE_MS;
        return PAUSE_MS;
    }

    /** True while carried connections use up the descriptors. Those cannot give way before they have reached the gRPC port. */
    public boolean isCrowdedByCarried() {
        return !carried.isEmpty() && limits.descriptors() - settledDescriptors() < 2L * limits.reserve();
    }

    /** A connection to a port that brokers use too. Returns the connections that make room for it. */
    public List<Closing<C>> arrive(C connection, String address) {
        List<Closing<C>> closings = new ArrayList<>();
        pending.add(connection, address);
        if (pending.sizeOf(address) > Math.max(NEW_OF_ADDRESS_MIN, config.maxOf(address))) {
            closings.add(tooManyOf(address, pending.evictOf(address)));
        }
        while (pending.size() > pendingMax()) {
            closings.add(new Closing<>(
                    pending.evict(),
                    Limit.NEW_CONNECTIONS,
                    "closed the oldest of " + (pending.size() + 1) + " connections that have not signed in"));
        }
        return closings;
    }

    /** A connection to a port for clients only, where an address at its limit is refused at once, as by Kafka. */
    public List<Closing<C>> arriveAsClient(C connection, String address) {
        return countByAddress.getOrDefault(address, 0) + pending.sizeOf(address) >= config.maxOf(address)
                ? List.of(tooManyOf(address, connection))
                : arrive(connection, address);
    }

    /** A connection to the HTTP port, where requests are short and connections never sign in. */
    public List<Closing<C>> arriveForHttp(C connection, String address) {
        return arriveAmong(http, limits.httpMax(), Limit.HTTP_CONNECTIONS, connection, address);
    }

    /** A connection to the schema registry. It takes a descriptor from those of clients, and none from probes. */
    public List<Closing<C>> arriveForRegistry(C connection, String address) {
        return arriveAtApi(registry, Limit.REGISTRY_CONNECTIONS, connection, address);
    }

    /** The same for the {@code rest://} listener, which has as many places of its own. */
    public List<Closing<C>> arriveForRest(C connection, String address) {
        return arriveAtApi(rest, Limit.REST_CONNECTIONS, connection, address);
    }

    private List<Closing<C>> arriveAtApi(PendingConnections<C> open, Limit limit, C connection, String address) {
        long left = limits.descriptors() - limits.reserve() - settledDescriptors() + open.size();
        int countMax = (int) Math.min(limits.registryMax(), Math.max(NEW_OF_ADDRESS_MIN, left));
        return arriveAmong(open, countMax, limit, connection, address);
    }

    private List<Closing<C>> arriveAmong(
            PendingConnections<C> open, int countMax, Limit limit, C connection, String address) {
        open.add(connection, address);
        if (open.sizeOf(address) > Math.max(NEW_OF_ADDRESS_MIN, config.maxOf(address))) {
            return List.of(tooManyOf(address, open.evictOf(address)));
        }
        return open.size() > countMax
                ? List.of(new Closing<>(
                        open.evict(), limit, "closed the oldest of more than " + countMax + " HTTP connections"))
                : List.of();
    }

    /** A client has signed in. Returns its own connection if that is refused, or another that gives way to it. */
    public Optional<Closing<C>> signIn(C connection, String address, Tenant tenant) {
        if (!pending.contains(connection)) {
            return Optional.empty();
        }
        if (countByAddress.getOrDefault(address, 0) >= config.maxOf(address)) {
            return Optional.of(tooManyOf(address, connection));
        }
        boolean isFull = clients.size() >= limits.clientsMax()
                || settledDescriptors() >= limits.descriptors() - limits.reserve();
        Optional<C> displaced = isFull ? newestOfMajority(tenant) : Optional.empty();
        String full = "this broker has " + clients.size() + " connections of clients and takes no more";
        if (isFull && displaced.isEmpty()) {
            return Optional.of(new Closing<>(connection, Limit.CONNECTIONS, full));
        }
        pending.remove(connection);
        displaced.ifPresent(this::remove);
        pauseCreditMs = Math.min(pauseCreditMsMax(), pauseCreditMs + PAUSE_MS_PER_SIGN_IN);
        clients.put(connection, new Client(address, tenant));
        countByAddress.merge(address, 1, Integer::sum);
        byTenant.computeIfAbsent(tenant, first -> new LinkedHashSet<>()).add(connection);
        return displaced.map(
                other -> new Closing<>(other, Limit.CONNECTIONS, full + "; closed one to let " + tenant + " in"));
    }

    private Optional<C> newestOfMajority(Tenant newcomer) {
        int own = byTenant.containsKey(newcomer) ? byTenant.get(newcomer).size() : 0;
        return byTenant.values().stream()
                .max(Comparator.comparingInt(Set::size))
                .filter(most -> most.size() > clients.size() / 2 && most.size() > own + 1)
                .map(SequencedSet::getLast);
    }

    /** The connection is a broker's. False if it is gone, or if even the reserve is used up. */
    public boolean signInBroker(C connection) {
        if (hasReserve() && remove(connection)) {
            brokers.add(connection);
        }
        return brokers.contains(connection);
    }

    /**
     * A connection is about to claim to be a broker's without a certificate. Returns another such connection if one has
     * to give way. Refusing the new one would let clients that make this claim lock real brokers out.
     */
    public Optional<Closing<C>> makeRoomForUnverified() {
        if (unverified.size() == 0 || (unverified.size() < limits.unverifiedMax() && hasReserve())) {
            return Optional.empty();
        }
        String why = "closed the oldest of " + unverified.size() + " connections that claim to be a broker's";
        C oldest = unverified.evict();
        brokers.remove(oldest);
        return Optional.of(new Closing<>(oldest, Limit.UNVERIFIED_BROKERS, why));
    }

    /** As {@link #signInBroker}, for a connection without a certificate. */
    public boolean signInUnverified(C connection, String address) {
        if (!brokers.contains(connection) && signInBroker(connection)) {
            unverified.add(connection, address);
        }
        return brokers.contains(connection);
    }

    private boolean hasReserve() {
        return settledDescriptors() < limits.descriptors() - NEW_OF_ADDRESS_MIN;
    }

    /** The connection is carried to the gRPC port. It arrives there again, and is judged as that connection. */
    public void carry(C connection) {
        if (pending.remove(connection)) {
            carried.add(connection);
        }
    }

    /** Forgets a connection; false if it is not known. */
    public boolean remove(C connection) {
        Client client = clients.remove(connection);
        if (client == null) {
            unverified.remove(connection);
            return pending.remove(connection)
                    || http.remove(connection)
                    || registry.remove(connection)
                    || rest.remove(connection)
                    || brokers.remove(connection)
                    || carried.remove(connection);
        }
        countByAddress.computeIfPresent(client.address(), (address, count) -> count == 1 ? null : count - 1);
        byTenant.get(client.tenant()).remove(connection);
        byTenant.remove(client.tenant(), Set.of());
        return true;
    }

    private long settledDescriptors() {
        return clients.size()
                + brokers.size()
                + registry.size()
                + rest.size()
                + (ConnectionLimits.CARRIED_DESCRIPTORS - 1L) * carried.size();
    }

    private Closing<C> tooManyOf(String address, C connection) {
        return new Closing<>(
                connection,
                Limit.CONNECTIONS_OF_ADDRESS,
                "address " + address + " may have " + config.maxOf(address) + " connections to this broker");
    }

    /** The open connections by their kind. */
    public record Census(int clients, int brokers, int notSignedIn, int http) {}

    public Census census() {
        return new Census(clients.size(), brokers.size(), pending.size(), http.size() + registry.size() + rest.size());
    }
}
