package io.lograft.broker.budget;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Limits the memory of connections that claim to be from a broker but have no certificate. Some of these connections
 * are from real brokers, so no request is rejected. Instead, when their total memory is too high, the limiter finds the
 * address that uses the most, and closes that address's largest connection. Thread-safe.
 *
 * @param <C> a connection
 */
public final class UnverifiedBrokerMemoryLimiter<C> {
    private static final class Account {
        private final String address;
        private long held;

        private Account(String address) {
            this.address = address;
        }
    }

    private final long size;
    private final Map<C, Account> accounts = new HashMap<>();
    private long held;

    public UnverifiedBrokerMemoryLimiter(long size) {
        this.size = size;
    }

    public synchronized long heldBytes() {
        return held;
    }

    public synchronized void open(C connection, String address) {
        accounts.putIfAbsent(connection, new Account(address));
    }

    /** Adds bytes, or subtracts a negative amount. Returns the connections to close, which are no longer counted. */
    public synchronized List<C> count(C connection, long bytes) {
        Account account = accounts.get(connection);
        if (account == null) {
            return List.of();
        }
        account.held += bytes;
        held += bytes;
        if (held <= size) {
            return List.of();
        }
        List<C> closings = new ArrayList<>();
        while (held > size) {
            closings.add(largest());
            remove(closings.getLast());
        }
        return closings;
    }

    public synchronized void remove(C connection) {
        Account account = accounts.remove(connection);
        held -= account == null ? 0 : account.held;
    }

    private C largest() {
        Map<String, Long> byAddress = new HashMap<>();
        accounts.values().forEach(account -> byAddress.merge(account.address, account.held, Long::sum));
        return accounts.entrySet().stream()
                .max(Map.Entry.comparingByValue(
                        Comparator.<Account>comparingLong(account -> byAddress.get(account.address))
                                .thenComparingLong(account -> account.held)))
                .orElseThrow()
                .getKey();
    }
}
