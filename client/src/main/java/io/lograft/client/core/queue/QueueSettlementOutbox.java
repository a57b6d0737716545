package io.lograft.client.core.queue;

import io.lograft.client.core.ClientMetadataSnapshot;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Holds a queue consumer's settlements (acknowledge, retry, reject or release) until the partition leaders confirm
 * them. The settlements of one partition are sent together as offset ranges. After a failure or a leader change they
 * are resent, and the consumer also reclaims the leases (acquisition locks) of the records that it still holds.
 */
final class QueueSettlementOutbox<R extends QueueWorkerLease> {
    private static final long RETRY_AFTER_MS = 100;

    /** A pending settlement. {@code sequence} orders the entries for the same offset. */
    record Entry<R extends QueueWorkerLease>(long sequence, R record, QueueWorkerDecision decision) {
        boolean isRenewal() {
            return decision.kind() == QueueWorkerDecision.Kind.RENEW;
        }
    }

    /** A request in flight. {@code reclaimed} are the records whose leases it reclaims. */
    record Sent<R extends QueueWorkerLease>(
            int leader, PartitionId partition, List<Entry<R>> entries, List<R> reclaimed) {}

    private static final class Waiting<R extends QueueWorkerLease> {
        final List<Entry<R>> entries = new ArrayList<>();
        boolean mustReclaim;
        long notBeforeMs = Long.MIN_VALUE;
    }

    private final LeaseTracker<R> held;
    private final Map<PartitionId, Waiting<R>> waiting = new HashMap<>();
    private final Map<Long, Sent<R>> sent = new HashMap<>();
    private long lastNumber;
    private long lastSequence;

    QueueSettlementOutbox(LeaseTracker<R> held) {
        this.held = held;
    }

    void add(R record, QueueWorkerDecision verdict) {
        waitingOf(record.partition).entries.add(new Entry<>(++lastSequence, record, verdict));
    }

    private Waiting<R> waitingOf(PartitionId partition) {
        return waiting.computeIfAbsent(partition, id -> new Waiting<>());
    }

    /**
     * Resends the partition's settlements and reclaims its leases at the next flush, because its leader may not know
     * them.
     */
    void startOver(PartitionId partition) {
        Waiting<R> next = waitingOf(partition);
        next.mustReclaim = true;
        next.notBeforeMs = Long.MIN_VALUE;
        sent.values().removeIf(one -> {
            boolean isMeant = one.partition().equals(partition);
            if (isMeant) {
                next.entries.addAll(one.entries());
            }
            return isMeant;
        });
    }

    void startOverLater(PartitionId partition, long nowMs) {
        startOver(partition);
        waitingOf(partition).notBeforeMs = nowMs + RETRY_AFTER_MS;
    }

    /** Removes and returns the request of a response, or null if it was abandoned. */
    Sent<R> takeSent(long number) {
        return sent.remove(number);
    }

    void sendAgain(Sent<R> failed, long nowMs) {
        waitingOf(failed.partition()).entries.addAll(failed.entries());
        startOverLater(failed.partition(), nowMs);
    }

    /** Gives up the settlements of a partition, and returns them. */
    List<Entry<R>> abandon(PartitionId partition) {
        startOver(partition);
        return waiting.remove(partition).entries;
    }

    /** Sends the pending settlements of partitions that have a leader. */
    void flush(
            Map<PartitionId, ClientMetadataSnapshot.Partition> leaders,
            long nowMs,
            List<QueueWorkerEffect<R>> effects) {
        waiting.entrySet().removeIf(one -> {
            int leader = leaders.containsKey(one.getKey())
                    ? leaders.get(one.getKey()).leader()
                    : -1;
            boolean isDue = leader >= 0 && one.getValue().notBeforeMs <= nowMs;
            if (isDue) {
                send(leader, one.getKey(), one.getValue(), effects);
            }
            return isDue;
        });
    }

    private void send(int leader, PartitionId partition, Waiting<R> next, List<QueueWorkerEffect<R>> effects) {
        List<Entry<R>> entries = current(next.entries, effects);
        List<R> shown = next.mustReclaim ? held.of(partition) : List.of();
        if (entries.isEmpty() && shown.isEmpty()) {
            return;
        }
        List<LeasedOffsetRange> reclaim = next.mustReclaim
                ? LeasedOffsetRange.of(
                        Stream.concat(shown.stream(), entries.stream().map(Entry::record))
                                .mapToLong(QueueWorkerLease::offset))
                : List.of();
        sent.put(++lastNumber, new Sent<>(leader, partition, entries, shown));
        effects.add(new QueueWorkerEffect.Settle<>(leader, lastNumber, partition, reclaim, ranges(entries)));
    }

    /** Sorts the entries by offset, and drops those of ended leases, which would otherwise apply to the next lease. */
    private List<Entry<R>> current(List<Entry<R>> entries, List<QueueWorkerEffect<R>> effects) {
        entries.removeIf(entry -> entry.isRenewal() && !entry.record().isHeld());
        entries.sort(Comparator.<Entry<R>>comparingLong(entry -> entry.record().offset)
                .thenComparingLong(Entry::sequence));
        List<Entry<R>> current = new ArrayList<>(entries.size());
        for (int at = 0; at < entries.size(); at++) {
            Entry<R> entry = entries.get(at);
            R record = entry.record();
            boolean hasSuccessor =
                    (at + 1 < entries.size() && entries.get(at + 1).record().offset == record.offset)
                            || held.at(record.partition, record.offset) != null;
            if (entry.isRenewal() || !hasSuccessor) {
                current.add(entry);
            } else {
                effects.add(new QueueWorkerEffect.Ended<>(record, QueueWorkerCore.DELIVERED_AGAIN));
            }
        }
        return current;
    }

    private List<QueueWorkerEffect.SettledRange> ranges(List<Entry<R>> entries) {
        List<QueueWorkerEffect.SettledRange> runs = new ArrayList<>();
        int first = 0;
        for (int at = 0; at < entries.size(); at++) {
            Entry<R> entry = entries.get(at);
            boolean continuesRange = at + 1 < entries.size()
                    && entries.get(at + 1).record().offset == entry.record().offset + 1
                    && entries.get(at + 1).decision().equals(entry.decision());
            if (!continuesRange) {
                runs.add(new QueueWorkerEffect.SettledRange(
                        entries.get(first).record().offset, entry.record().offset, entry.decision()));
                first = at + 1;
            }
        }
        return runs;
    }

    boolean hasWaiting() {
        return !waiting.isEmpty();
    }

    boolean isConfirmed() {
        return sent.isEmpty() && waiting.values().stream().allMatch(one -> one.entries.isEmpty());
    }
}
