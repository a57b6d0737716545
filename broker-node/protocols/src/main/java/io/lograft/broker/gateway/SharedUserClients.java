package io.lograft.broker.gateway;

import io.lograft.broker.access.Identity;
import io.lograft.client.Lograft;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/**
 * One client for all calls of a user that leaders must see as that user's. It is closed with its last lease. Safe for use
 * by several threads.
 */
final class SharedUserClients {
    private final Function<Identity, Lograft> connector;
    private final Map<String, Shared> byUser = new HashMap<>();

    /** The use of a client. It is closed exactly once. */
    record Lease(Lograft cluster, Runnable release) implements AutoCloseable {
        @Override
        public void close() {
            release.run();
        }
    }

    private record Shared(Lograft cluster, int leases) {}

    SharedUserClients(Function<Identity, Lograft> connector) {
        this.connector = connector;
    }

    synchronized Lease lease(Identity user) {
        Shared shared = byUser.compute(
                user.text(),
                (key, before) -> before == null
                        ? new Shared(connector.apply(user), 1)
                        : new Shared(before.cluster(), before.leases() + 1));
        return new Lease(shared.cluster(), () -> {
            if (releaseAndIsLast(user)) {
                shared.cluster().close();
            }
        });
    }

    private synchronized boolean releaseAndIsLast(Identity user) {
        return byUser.computeIfPresent(
                        user.text(),
                        (key, before) ->
                                before.leases() == 1 ? null : new Shared(before.cluster(), before.leases() - 1))
                == null;
    }
}
