package io.lograft.it.transactions;

import io.lograft.model.TopicPartition;
import java.util.List;
import java.util.Map;

/**
 * A transaction as its client experienced it.
 *
 * @param reads the values that the client read while the transaction was open
 * @param offsets the offsets that it sent for the client's group; empty if it sent none
 * @param endTime the logical time just before the client was told to end it
 * @param isFenced whether another producer had taken over the transactional id before that time
 */
record Attempt(
        String client,
        int number,
        List<Write> writes,
        List<Long> reads,
        Map<TopicPartition, Long> offsets,
        long endTime,
        boolean isFenced,
        Result result) {

    /** What the client may conclude about a transaction. */
    enum Result {
        COMMITTED,
        /** No commit was requested, or the commit got a definite error. */
        ABORTED,
        /** The commit timed out, or the client died during it. Either outcome is correct, but only as a whole. */
        UNKNOWN
    }

    /** A record with a value that is unique in the run. No two clients share a key. */
    record Write(TopicPartition partition, String key, long value) {}

    String name() {
        return client + "#" + number;
    }
}
