package io.lograft.it.transactions;

import io.lograft.model.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * All that the clients of a run did and saw. Times are logical, and comparable between clients.
 *
 * @param attempts the transactions, those of each client in their order
 * @param acknowledged the offset at which a value was acknowledged, for those that were
 * @param ends the offset of a record that was written to each partition after the last transaction
 */
record History(
        List<Attempt> attempts,
        Map<Long, Long> acknowledged,
        List<Reading> readings,
        List<FetchedOffsets> fetchedOffsets,
        Map<TopicPartition, Long> ends,
        Set<String> compactedTopics) {

    /** What one read_committed consumer got on its way from the start to the end of all partitions. */
    record Reading(String reader, List<Seen> records) {}

    /** A record, and the time just after a consumer returned it. */
    record Seen(TopicPartition partition, long offset, long value, long time) {}

    /** The stable offsets of a client's group, fetched between two of its transactions. */
    record FetchedOffsets(String client, Map<TopicPartition, Long> offsets, long time) {}
}
