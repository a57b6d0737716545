package io.lograft.client;

import io.lograft.client.transport.ApplicationThreads;
import io.lograft.model.TopicPartition;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * Keeps a consumer from committing the records of its last poll that the application has not confirmed. A poll moves the
 * positions past all its records, so this class moves them back. Owned by: the consumer's thread, except for
 * {@link #awaitConfirmation}.
 */
final class ConsumerLastPoll {
    private static final long CONFIRMATION_WAIT_MS = 1_000;
    private static final PolledRecords<ConsumerRecord> NONE = new PolledRecords<>(List.of(), Function.identity());

    private final AssignedPartitions assigned;
    /** The partitions whose positions were set since the poll, so that reading continues there. */
    private final Set<TopicPartition> sought = new HashSet<>();

    /** The offsets that the application has committed itself since the poll. No position moves back below them. */
    private final Map<TopicPartition, Long> committed = new HashMap<>();

    private volatile PolledRecords<?> records = NONE;

    ConsumerLastPoll(AssignedPartitions assigned) {
        this.assigned = assigned;
    }

    /** Returns the list for the application. An empty one does not replace a list whose loop may still run. */
    <T> List<T> track(List<T> items, Function<? super T, ConsumerRecord> recordOf) {
        if (items.isEmpty()) {
            return items;
        }
        PolledRecords<T> tracked = new PolledRecords<>(items, recordOf);
        records = tracked;
        sought.clear();
        committed.clear();
        return tracked;
    }

    void committed(Map<TopicPartition, OffsetAndMetadata> offsets) {
        offsets.forEach((partition, offset) -> committed.put(partition, offset.offset()));
        if (!records.hasAny(this::isPending)) {
            records.confirm();
        }
    }

    void sought(TopicPartition partition) {
        sought.add(partition);
    }

    /**
     * The application asks for more. The records that its loop has not reached are read again, except those of paused
     * partitions. A slow loop may pause its partitions and poll in between, only to stay in its group.
     */
    void beforePoll() {
        Map<TopicPartition, OffsetAndMetadata> firsts = positionsOfLoop();
        if (!firsts.keySet().removeIf(partition -> assigned.of(partition).isPaused())) {
            records = NONE;
        }
        rewind(firsts);
    }

    /** Gives the thread that has polled a second to confirm its list, before another thread closes the consumer. */
    void awaitConfirmation() {
        ApplicationThreads.await(() -> !records.awaitsAnotherThread(), CONFIRMATION_WAIT_MS);
    }

    /**
     * The application stops reading. Its unconfirmed records are left for the next reader, even if it has sought past
     * them. Returns their number.
     */
    int beforeLeaving() {
        List<ConsumerRecord> left =
                records.unconfirmed().stream().filter(this::isPending).toList();
        rewind(positionsBefore(left));
        records = NONE;
        return left.size();
    }

    /** Returns the positions, without the records that the application's loop has not reached. */
    Map<TopicPartition, OffsetAndMetadata> seenPositions() {
        Map<TopicPartition, OffsetAndMetadata> positions = assigned.positions();
        positions.putAll(positionsOfLoop());
        return positions;
    }

    /** Returns the positions of the records that the application's loop has not reached, unless it has sought since. */
    private Map<TopicPartition, OffsetAndMetadata> positionsOfLoop() {
        Map<TopicPartition, OffsetAndMetadata> firsts = positionsBefore(records.restOfLoop());
        firsts.keySet().removeAll(sought);
        return firsts;
    }

    private void rewind(Map<TopicPartition, OffsetAndMetadata> firsts) {
        firsts.forEach((partition, first) -> assigned.of(partition).seek(first.offset()));
        sought.addAll(firsts.keySet());
    }

    /** Returns the position of the first of these records in each partition, of those that are pending. */
    Map<TopicPartition, OffsetAndMetadata> positionsBefore(Collection<ConsumerRecord> unread) {
        Map<TopicPartition, OffsetAndMetadata> firsts = new HashMap<>();
        for (ConsumerRecord record : unread) {
            if (isPending(record)) {
                firsts.putIfAbsent(record.topicPartition(), OffsetAndMetadata.of(record.offset()));
            }
        }
        return firsts;
    }

    /** Returns true if the position is past this record, and the application has not committed it. */
    private boolean isPending(ConsumerRecord record) {
        boolean isCommitted = record.offset() < committed.getOrDefault(record.topicPartition(), 0L);
        return !isCommitted && assigned.isPast(record);
    }
}
