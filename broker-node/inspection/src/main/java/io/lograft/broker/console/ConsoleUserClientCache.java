package io.lograft.broker.console;

import io.lograft.broker.access.CallerIdentity;
import io.lograft.broker.gateway.EmbeddedClientFactory;
import io.lograft.client.Lograft;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * Caches one SDK client for each user of the web console, so that brokers authorize each call as that user's.
 * Thread-safe.
 */
final class ConsoleUserClientCache implements AutoCloseable {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);
    /**
     * Each client has a thread and connections. The limit far exceeds the concurrent requests, so an evicted client is
     * rarely in use.
     */
    private static final int CLIENTS_MAX = 16;

    private final EmbeddedClientFactory own;
    private final SequencedMap<String, Lograft> lastUsedLast = new LinkedHashMap<>();

    ConsoleUserClientCache(EmbeddedClientFactory own) {
        this.own = own;
    }

    synchronized Lograft of(CallerIdentity user) {
        Lograft client = lastUsedLast.computeIfAbsent(user.text(), first -> own.onBehalfOf(user, REQUEST_TIMEOUT));
        lastUsedLast.putLast(user.text(), client);
        if (lastUsedLast.size() > CLIENTS_MAX) {
            lastUsedLast.pollFirstEntry().getValue().close();
        }
        return client;
    }

    @Override
    public synchronized void close() {
        lastUsedLast.values().forEach(Lograft::close);
    }
}
