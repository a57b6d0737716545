package io.lograft.access;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Tracks a broker's unauthenticated connections, and chooses which to close when there are too many: the oldest from
 * the address that has the most. Rejecting new connections instead would let idle ones lock all clients out. Not
 * thread-safe.
 *
 * @param <C> a connection
 */
public final class PendingConnections<C> {
    private final Map<C, String> addresses = new HashMap<>();
    private final Map<String, Set<C>> oldestFirst = new LinkedHashMap<>();

    public void add(C connection, String address) {
        addresses.put(connection, address);
        oldestFirst.computeIfAbsent(address, first -> new LinkedHashSet<>()).add(connection);
    }

    /** Removes a connection. Returns false if it was not tracked. */
    public boolean remove(C connection) {
        String address = addresses.remove(connection);
        if (address == null) {
            return false;
        }
        Set<C> others = oldestFirst.get(address);
        others.remove(connection);
        if (others.isEmpty()) {
            oldestFirst.remove(address);
        }
        return true;
    }

    public boolean contains(C connection) {
        return addresses.containsKey(connection);
    }

    public int size() {
        return addresses.size();
    }

    public int sizeOf(String address) {
        return oldestFirst.getOrDefault(address, Set.of()).size();
    }

    /** Removes the oldest connection of the address that has most. There must be one. */
    public C evict() {
        String crowded = null;
        int most = 0;
        for (Map.Entry<String, Set<C>> each : oldestFirst.entrySet()) {
            if (each.getValue().size() > most) {
                crowded = each.getKey();
                most = each.getValue().size();
            }
        }
        return evictOf(crowded);
    }

    /** Removes the oldest connection of an address, which must have one. */
    public C evictOf(String address) {
        C oldest = oldestFirst.get(address).iterator().next();
        remove(oldest);
        return oldest;
    }
}
