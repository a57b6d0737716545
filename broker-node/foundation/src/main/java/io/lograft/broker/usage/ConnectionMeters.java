package io.lograft.broker.usage;

import java.util.HashMap;
import java.util.Map;

/**
 * Holds the usage counters ({@link ClientConnectionUsageMeter}) for each pair of user and client id on one connection.
 * Nearly every connection has just one pair, which is found with two comparisons. The number of pairs is limited,
 * because both Kafka's protocol and gRPC allow a different client id in each request. Thread-safe.
 */
public final class ConnectionMeters {
    static final int IDS_MAX = 8;

    /** A proxy may authenticate as another user in each gRPC call. */
    private static final int METERS_MAX = 64;

    private record Last(String user, String clientId, ClientConnectionUsageMeter meter) {}

    private final ClientUsageTracker tracker;
    private final String protocol;
    private final String host;
    private final int port;
    private final Map<ClientUsageKey, ClientConnectionUsageMeter> meters = new HashMap<>();
    private volatile Last last;
    private volatile ClientSoftware software = ClientSoftware.UNKNOWN;
    private boolean isClosed;

    /** The port is 0 for a call that a broker makes for the client. */
    public ConnectionMeters(ClientUsageTracker tracker, String protocol, String host, int port) {
        this.tracker = tracker;
        this.protocol = protocol;
        this.host = host;
        this.port = port;
    }

    public boolean knowsSoftware() {
        return !software.name().isEmpty();
    }

    /** Sets the client software for the meters that are created from now on. */
    public void setSoftware(ClientSoftware named) {
        software = named;
    }

    public ClientConnectionUsageMeter of(String user, String clientId) {
        Last known = last;
        return known != null
                        && known.clientId().equals(clientId)
                        && known.user().equals(user)
                ? known.meter()
                : find(user, clientId);
    }

    private synchronized ClientConnectionUsageMeter find(String user, String clientId) {
        if (isClosed) {
            // Authentication may finish after the connection has ended, and nothing would close a new meter.
            return ClientConnectionUsageMeter.UNCOUNTED;
        }
        ClientUsageKey key = new ClientUsageKey(user, ClientUsageKey.shortened(clientId), protocol, host);
        if (!meters.containsKey(key) && meters.size() >= IDS_MAX) {
            key = key.withOtherIds();
        }
        if (!meters.containsKey(key) && meters.size() >= METERS_MAX) {
            key = key.withOtherUsers();
        }
        ClientConnectionUsageMeter meter = meters.computeIfAbsent(key, first -> tracker.open(first, port, software));
        last = new Last(user, clientId, meter);
        return meter;
    }

    /** The connection belongs to another user from now on, so it is no longer listed for the former one. */
    public synchronized void reset() {
        meters.values().forEach(ClientConnectionUsageMeter::close);
        meters.clear();
        last = null;
    }

    public synchronized void close() {
        isClosed = true;
        reset();
    }
}
