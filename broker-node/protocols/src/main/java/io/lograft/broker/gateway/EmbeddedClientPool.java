package io.lograft.broker.gateway;

import io.lograft.broker.access.CallerIdentity;
import io.lograft.broker.access.RenewableCaller;
import io.lograft.broker.transport.OnBehalfHeaders;
import io.lograft.client.Lograft;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Pools the SDK clients with which a broker calls partition leaders on behalf of users of the simple API. A user may
 * connect from thousands of hosts, so those hosts share a few clients, with their threads and connections. A client is
 * closed when its last borrower releases it. Thread-safe.
 */
public final class EmbeddedClientPool {
    private static final int CLIENTS_PER_USER_MAX =
            Math.min(8, Runtime.getRuntime().availableProcessors());

    private final Supplier<Lograft> connector;
    private final Map<Key, Shared> connected = new HashMap<>();

    /** The use of a client. It is closed exactly once. */
    public record Lease(Lograft cluster, Runnable release) implements AutoCloseable {
        @Override
        public void close() {
            release.run();
        }
    }

    private record Key(String user, int number) {}

    private record Shared(Lograft cluster, int leases) {}

    /** Creates a pool whose {@code connector} authenticates as the broker. */
    EmbeddedClientPool(Supplier<Lograft> connector) {
        this.connector = connector;
    }

    /** Returns a client whose calls and streams follow the renewals of the caller's credential. */
    synchronized Lease lease(RenewableCaller caller) {
        CallerIdentity user = caller.identity();
        Key key = new Key(user.name(), Math.floorMod(user.host().hashCode(), CLIENTS_PER_USER_MAX));
        Shared shared = connected.compute(
                key,
                (same, before) -> before == null
                        ? new Shared(connector.get(), 1)
                        : new Shared(before.cluster(), before.leases() + 1));
        Lograft own = shared.cluster().withChangingHeaders(() -> OnBehalfHeaders.of(caller.identity()));
        return new Lease(own, () -> {
            try {
                own.close();
            } finally {
                if (releaseAndIsLast(key)) {
                    shared.cluster().close();
                }
            }
        });
    }

    private synchronized boolean releaseAndIsLast(Key key) {
        return connected.computeIfPresent(
                        key,
                        (same, before) ->
                                before.leases() == 1 ? null : new Shared(before.cluster(), before.leases() - 1))
                == null;
    }
}
