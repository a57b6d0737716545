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
 * Tracks a broker's connections, and decides which to reject or close when a limit is reached.
 *
 * <p>Clients, brokers and health probes use the same TCP port and look alike at first, so every connection starts in
 * {@link PendingConnections}. Once a connection authenticates as a client, the client limits apply. Connections from
 * other brokers do not count as clients. A separate limit covers connections that claim to come from a broker without
 * showing a certificate.
 *
 * <p>If the client limit is reached and one tenant (a user, or the IP address of an anonymous client) has more than
 * half of the connections, that tenant's newest connection is closed to admit another tenant. So a single user can use
 * the whole limit, but cannot lock others out.
 *
 * <p>Does no I/O. Not thread-safe.
 *
 * @param <C> the connection type
 */
public final class ConnectionLimitTracker<C> {
    /**
     * The unauthenticated connections that an address may have regardless of its limit, because a broker may share the
     * address.
     */
    static final int NEW_OF_ADDRESS_MIN = 16;

    private static final int PAUSE_MS = 10;
    private static final int PAUSE_MS_PER_ADMISSION = 20;
    private static final int SAVED_PAUSE_MS_PER_SLOT = 2;

    /** A connection that has to be closed. */
    public record Closing<C>(C connection, OverloadLimitName limit, String why) {}

    private record Client(String address, Tenant tenant) {}

    private ConnectionLimitsConfig config;
    private ConnectionLimits limits;
    private final HeapAccount heap;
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

    private final Set<C> proxied = new HashSet<>();
    /** The size of {@link #clients}, for the threads that add up the heap budget. */
    private volatile int clientCount;

    /** For how long the ports may still pause. */
    private int pauseCreditMs;

    public ConnectionLimitTracker(ConnectionLimitsConfig config, ConnectionLimits limits, HeapAccount heap) {
        this.heap = heap;
        this.config = config;
        this.limits = limits;
        this.pauseCreditMs = pauseCreditMsMax();
        heap.count(() -> (long) clientCount * ConnectionLimits.CLIENT_BYTES);
    }

    public ConnectionLimitsConfig config() {
        return config;
    }

    public ConnectionLimits limits() {
        return limits;
    }

    /** Uses other limits for the connections that arrive from now on. */
    public void reconfigure(ConnectionLimitsConfig newConfig, ConnectionLimits newLimits) {
        config = newConfig;
        limits = newLimits;
    }

    private int pauseCreditMsMax() {
        return SAVED_PAUSE_MS_PER_SLOT * limits.unauthenticatedMax();
    }

    private int pendingMax() {
        return Math.clamp(limits.descriptors() - settledDescriptors(), 1, limits.unauthenticatedMax());
    }

    /**
     * Returns how long a port should stop accepting. When many clients connect at once, new connections would otherwise
     * evict those that are about to authenticate. Only successful authentications earn such pauses, so silent
     * connections cannot stall a port for long.
     */
    public int takeAcceptPauseMs() {
        if (pending.size() <= pendingMax() / 2 || pauseCreditMs < PAUSE_MS) {
            return 0;
        }
        pauseCreditMs -= PAUSE_MS;
        return PAUSE_MS;
    }

    /**
     * Returns whether proxied connections are using up the descriptors. They cannot be evicted until they reach the
     * gRPC port.
     */
    public boolean isCrowdedByProxied() {
        return !proxied.isEmpty() && limits.descriptors() - settledDescriptors() < 2L * limits.reserve();
    }

    /** Adds a connection to a port that brokers use too, and returns the connections to close for it. */
    public List<Closing<C>> arrive(C connection, String address) {
        List<Closing<C>> closings = new ArrayList<>();
        pending.add(connection, address);
        if (pending.sizeOf(address) > Math.max(NEW_OF_ADDRESS_MIN, config.maxOf(address))) {
            closings.add(tooManyOf(address, pending.evictOf(address)));
        }
        while (pending.size() > pendingMax()) {
            closings.add(new Closing<>(
                    pending.evict(),
                    OverloadLimitName.NEW_CONNECTIONS,
                    "closed the oldest of " + (pending.size() + 1) + " connections that have not signed in"));
        }
        return closings;
    }

    /** Adds a connection to a client-only port. As in Kafka, an address at its limit is rejected at once. */
    public List<Closing<C>> arriveAsClient(C connection, String address) {
        return countByAddress.getOrDefault(address, 0) + pending.sizeOf(address) >= config.maxOf(address)
                ? List.of(tooManyOf(address, connection))
                : arrive(connection, address);
    }

    /** Adds a connection to the HTTP port, where requests are short and connections are never authenticated. */
    public List<Closing<C>> arriveForHttp(C connection, String address) {
        // Operators and health probes use this port, so no setting closes it to their address.
        int ofAddressMax = Math.max(NEW_OF_ADDRESS_MIN, config.maxOf(address));
        return arriveAmong(
                http, limits.httpMax(), ofAddressMax, OverloadLimitName.HTTP_CONNECTIONS, connection, address);
    }

    /** Adds a connection to the schema registry. It uses one of the clients' descriptors, not one of the probes'. */
    public List<Closing<C>> arriveForRegistry(C connection, String address) {
        return arriveAtApi(registry, OverloadLimitName.REGISTRY_CONNECTIONS, connection, address);
    }

    /** Adds a connection to the {@code rest://} listener, whose separate limit equals the registry's. */
    public List<Closing<C>> arriveForRest(C connection, String address) {
        return arriveAtApi(rest, OverloadLimitName.REST_CONNECTIONS, connection, address);
    }

    private List<Closing<C>> arriveAtApi(
            PendingConnections<C> open, OverloadLimitName limit, C connection, String address) {
        long left = limits.descriptors() - limits.reserve() - settledDescriptors() + open.size();
        int countMax = (int) Math.min(limits.registryMax(), Math.max(NEW_OF_ADDRESS_MIN, left));
        return arriveAmong(open, countMax, config.maxOf(address), limit, connection, address);
    }

    private List<Closing<C>> arriveAmong(
            PendingConnections<C> open,
            int countMax,
            int ofAddressMax,
            OverloadLimitName limit,
            C connection,
            String address) {
        open.add(connection, address);
        if (open.sizeOf(address) > ofAddressMax) {
            return List.of(tooManyOf(address, open.evictOf(address)));
        }
        return open.size() > countMax
                ? List.of(new Closing<>(
                        open.evict(), limit, "closed the oldest of more than " + countMax + " HTTP connections"))
                : List.of();
    }

    /**
     * Applies the client limits after authentication. Returns the connection to close, if any: this one, or one that it
     * displaces.
     */
    public Optional<Closing<C>> admitClient(C connection, String address, Tenant tenant) {
        if (!pending.contains(connection)) {
            return Optional.empty();
        }
        if (countByAddress.getOrDefault(address, 0) >= config.maxOf(address)) {
            return Optional.of(tooManyOf(address, connection));
        }
        boolean isAtLimit = clients.size() >= limits.clientsMax()
                || settledDescriptors() >= limits.descriptors() - limits.reserve();
        boolean isFull = isAtLimit || !heap.takesSessionBeside(countOf(tenant));
        OverloadLimitName limit = isAtLimit ? OverloadLimitName.CONNECTIONS : OverloadLimitName.HEAP;
        Optional<C> displaced = isFull ? newestOfMajority(tenant) : Optional.empty();
        String full = "this broker has " + clients.size() + " connections of clients and takes no more";
        if (isFull && displaced.isEmpty()) {
            return Optional.of(new Closing<>(connection, limit, full));
        }
        pending.remove(connection);
        displaced.ifPresent(this::remove);
        pauseCreditMs = Math.min(pauseCreditMsMax(), pauseCreditMs + PAUSE_MS_PER_ADMISSION);
        clients.put(connection, new Client(address, tenant));
        clientCount = clients.size();
        countByAddress.merge(address, 1, Integer::sum);
        byTenant.computeIfAbsent(tenant, first -> new LinkedHashSet<>()).add(connection);
        return displaced.map(other -> new Closing<>(other, limit, full + "; closed one to let " + tenant + " in"));
    }

    private int countOf(Tenant tenant) {
        return byTenant.containsKey(tenant) ? byTenant.get(tenant).size() : 0;
    }

    private Optional<C> newestOfMajority(Tenant newcomer) {
        int own = countOf(newcomer);
        return byTenant.values().stream()
                .max(Comparator.comparingInt(Set::size))
                .filter(most -> most.size() > clients.size() / 2 && most.size() > own + 1)
                .map(SequencedSet::getLast);
    }

    /** Marks a connection as a broker's. Returns false if it is already closed, or if even the reserve is used up. */
    public boolean admitBroker(C connection) {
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
        return Optional.of(new Closing<>(oldest, OverloadLimitName.UNVERIFIED_BROKERS, why));
    }

    /**
     * Marks a connection as a broker's although it has shown no certificate. Like {@link #admitBroker}, returns false
     * if the connection is closed, or if even the reserved connections are used up.
     */
    public boolean admitUnverified(C connection, String address) {
        if (!brokers.contains(connection) && admitBroker(connection)) {
            unverified.add(connection, address);
        }
        return brokers.contains(connection);
    }

    private boolean hasReserve() {
        return settledDescriptors() < limits.descriptors() - NEW_OF_ADDRESS_MIN;
    }

    /** Marks a connection as proxied to the gRPC port, where it arrives as a new connection and the limits apply. */
    public void markProxied(C connection) {
        if (pending.remove(connection)) {
            proxied.add(connection);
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
                    || proxied.remove(connection);
        }
        clientCount = clients.size();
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
                + (ConnectionLimits.PROXIED_DESCRIPTORS - 1L) * proxied.size();
    }

    private Closing<C> tooManyOf(String address, C connection) {
        return new Closing<>(
                connection,
                OverloadLimitName.CONNECTIONS_OF_ADDRESS,
                "address " + address + " may have " + config.maxOf(address) + " connections to this broker");
    }

    /** The open connections by their kind. */
    public record Counts(int clients, int brokers, int unauthenticated, int http) {}

    public Counts counts() {
        return new Counts(clients.size(), brokers.size(), pending.size(), http.size() + registry.size() + rest.size());
    }
}
