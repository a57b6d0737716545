package io.lograft.cli.migration.files;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Reads {@code __transaction_state}, which says of each transactional id how far its last transaction is. One that was
 * to be committed when Kafka stopped is committed, although some of its partitions may lack the marker.
 */
public final class TransactionsLog {
    /** Kafka's number of the state in which the decision to commit is written, and the markers are not. */
    private static final int PREPARE_COMMIT = 2;

    private TransactionsLog() {}

    /** Producers whose open transactions are committed. */
    public static Set<Long> committing(List<LogCopy> copies) throws IOException {
        Set<Long> committing = new HashSet<>();
        for (LogCopy copy : copies) {
            Map<String, Long> byId = new HashMap<>();
            ValidRecords.of(copy, Set.of(), record -> {
                if (!record.hasKey()) {
                    return;
                }
                MessageInput key = new MessageInput(record.keyBuffer());
                if (key.int16() != 0) {
                    return;
                }
                String id = key.string();
                Long producerId = record.hasValue() ? producerOfCommit(new MessageInput(record.valueBuffer())) : null;
                if (producerId == null) {
                    byId.remove(id);
                } else {
                    byId.put(id, producerId);
                }
            });
            committing.addAll(byId.values());
        }
        return committing;
    }

    /** Null in any other state. */
    private static Long producerOfCommit(MessageInput value) {
        value.int16(); // The version; these fields are the same in all.
        long producerId = value.int64();
        value.int16(); // producer epoch
        value.int32(); // time-out
        return value.int8() == PREPARE_COMMIT ? producerId : null;
    }
}
