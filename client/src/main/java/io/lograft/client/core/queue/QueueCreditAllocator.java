package io.lograft.client.core.queue;

import io.lograft.model.Backoff;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Divides a queue worker's free capacity among the partition leaders that have records. Each leader gets credit: the
 * number of records that it may send. A leader that responds without records gets no more credit until it announces new
 * records. So a worker with room for one record neither gets a record from every leader, nor waits on a leader that has
 * none.
 */
final class QueueCreditAllocator {
    private static final Backoff BACKOFF = new Backoff(50, 1_000);

    private static final class Account {
        boolean hasWork = true;
        int credit;
        int failures;
        long pausedUntilMs = Long.MIN_VALUE;

        boolean takesCredit(long nowMs) {
            return hasWork && credit == 0 && pausedUntilMs <= nowMs;
        }
    }

    /** The leader that got credit longest ago is first. */
    private final Map<Integer, Account> accounts = new LinkedHashMap<>();

    private int outstanding;

    /** Sets the current leaders. Their partitions have changed, so each may have records. */
    void assign(Collection<Integer> leaders) {
        accounts.keySet().retainAll(leaders);
        leaders.forEach(leader -> accounts.computeIfAbsent(leader, id -> new Account()).hasWork = true);
        outstanding = accounts.values().stream().mapToInt(one -> one.credit).sum();
    }

    /** Divides the free slots among the leaders that can take credit. */
    Map<Integer, Integer> grant(int free, long nowMs) {
        List<Integer> takers = accounts.keySet().stream()
                .filter(leader -> accounts.get(leader).takesCredit(nowMs))
                .limit(free)
                .toList();
        Map<Integer, Integer> grants = new HashMap<>();
        int left = free;
        for (int leader : takers) {
            Account account = accounts.remove(leader);
            accounts.put(leader, account);
            account.credit = left / (takers.size() - grants.size());
            left -= account.credit;
            outstanding += account.credit;
            grants.put(leader, account.credit);
        }
        return grants;
    }

    /** Grants one slot to a leader that has no credit. */
    void grantOne(int leader) {
        accounts.get(leader).credit = 1;
        outstanding++;
    }

    boolean knows(int leader) {
        return accounts.containsKey(leader);
    }

    void onResponse(int leader, boolean hasWork) {
        Account account = reclaim(leader);
        account.hasWork = hasWork;
        account.failures = 0;
    }

    /** Reclaims the leader's credit, and backs off for longer after each consecutive failure. */
    void failed(int leader, long nowMs) {
        Account account = reclaim(leader);
        account.hasWork = true;
        account.pausedUntilMs = nowMs + BACKOFF.delayMs(++account.failures);
    }

    /** Reclaims a broker's credit. The broker may be unknown, because a former leader can still respond. */
    private Account reclaim(int leader) {
        Account account = accounts.getOrDefault(leader, new Account());
        outstanding -= account.credit;
        account.credit = 0;
        return account;
    }

    void hasWork(int leader) {
        accounts.getOrDefault(leader, new Account()).hasWork = true;
    }

    int outstanding() {
        return outstanding;
    }

    boolean hasTaker(long nowMs) {
        for (Account account : accounts.values()) {
            if (account.takesCredit(nowMs)) {
                return true;
            }
        }
        return false;
    }

    boolean hasBackoff(long nowMs) {
        return accounts.values().stream().anyMatch(account -> account.pausedUntilMs > nowMs);
    }
}
