package io.lograft.cli.migration.files;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Reads the last state of each transactional id from the {@code __transaction_state} files of a stopped Kafka. A
 * transaction in PrepareCommit counts as committed, although some of its partitions may lack the marker.
 */
public final class KafkaTransactionStateReader {
    /** Kafka's number of the state in which the decision to commit is written, and the markers are not. */
    private static final int PREPARE_COMMIT = 2;

    /** Kafka's number of the state in which the decision to abort is written, and the markers are not. */
    private static final int PREPARE_ABORT = 3;

    private record LastState(String transactionalId, long producerId, int state) {}

    private final Map<Long, LastState> byProducer = new HashMap<>();

    private KafkaTransactionStateReader() {}

    /** Reads the most complete copy of each partition. */
    public static KafkaTransactionStateReader read(List<KafkaReplicaFiles> copies) throws IOException {
        KafkaTransactionStateReader log = new KafkaTransactionStateReader();
        for (KafkaReplicaFiles copy : copies) {
            Map<String, LastState> byId = new HashMap<>();
            KafkaInternalTopicReader.of(copy, Set.of(), record -> {
                if (!record.hasKey()) {
                    return;
                }
                KafkaFieldReader key = new KafkaFieldReader(record.keyBuffer());
                if (key.int16() != 0) {
                    return;
                }
                String id = key.string();
                if (record.hasValue()) {
                    byId.put(id, decode(id, new KafkaFieldReader(record.valueBuffer())));
                } else {
                    byId.remove(id);
                }
            });
            byId.values().forEach(last -> log.byProducer.put(last.producerId(), last));
        }
        return log;
    }

    private static LastState decode(String transactionalId, KafkaFieldReader value) {
        value.int16(); // The version; these fields are the same in all.
        long producerId = value.int64();
        value.int16(); // producer epoch
        value.int32(); // time-out
        return new LastState(transactionalId, producerId, value.int8());
    }

    /** Producers whose open transactions are committed. */
    public Set<Long> committing() {
        return byProducer.values().stream()
                .filter(last -> last.state() == PREPARE_COMMIT)
                .map(LastState::producerId)
                .collect(Collectors.toSet());
    }

    /** Returns whether Kafka had decided to abort the producer's open transaction. */
    public boolean isAborting(long producerId) {
        LastState last = byProducer.get(producerId);
        return last != null && last.state() == PREPARE_ABORT;
    }

    /** The producer's transactional id in words, or its number if the directories do not have the id. */
    public String nameOf(long producerId) {
        LastState last = byProducer.get(producerId);
        return last == null ? "producer " + producerId : "transactional id " + last.transactionalId();
    }
}
