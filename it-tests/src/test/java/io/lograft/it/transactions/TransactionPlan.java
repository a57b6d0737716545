package io.lograft.it.transactions;

import io.lograft.it.fixtures.TestTopic;
import io.lograft.it.transactions.Attempt.Write;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What a worker tries in one transaction.
 *
 * @param isFlushed whether it waits for its records before it goes on; otherwise its end meets records in flight
 */
record TransactionPlan(List<Write> writes, boolean isFlushed, boolean sendsOffsets, Ending ending) {
    static final String COMPACTED_TOPIC = "table";
    static final int COMPACTED_PARTITIONS = 2;
    static final List<TopicPartition> PARTITIONS = Stream.concat(
                    partitions(TestTopic.NAME, TestTopic.PARTITIONS), partitions(COMPACTED_TOPIC, COMPACTED_PARTITIONS))
            .toList();

    /** By this many transactions, each client has been fenced and killed. */
    static final int FIRST_ROUND = 30;

    private static final int FENCE_EVERY = 16;
    /** A new process costs seconds of CPU time. */
    private static final int KILL_EVERY = 160;

    private static final int WRITES_MAX = 6;
    private static final int KEYS = 5;
    private static final double ABORT_SHARE = 0.2;
    private static final List<Ending> KILLS =
            List.of(Ending.KILL_IN_COMMIT, Ending.ABANDON, Ending.KILL, Ending.KILL_IN_COMMIT, Ending.KILL_IN_COMMIT);

    enum Ending {
        COMMIT,
        ABORT,
        /** Another producer takes the id. The old one then writes once more, and tries to commit. */
        FENCE_BEFORE_WRITE,
        /**
         * Another producer takes the transactional id once all records are acknowledged. The old producer then tries to
         * commit, so that only the coordinator can refuse.
         */
        FENCE_BEFORE_COMMIT,
        /** The process is killed, and its successor has the same id. */
        KILL,
        /** The process is killed a few milliseconds after it was told to commit. */
        KILL_IN_COMMIT,
        /** The process is killed, and its successor has another id. Only the timeout ends the transaction. */
        ABANDON
    }

    /** Plans transaction {@code number} of the client with this index. */
    static TransactionPlan draw(int client, int number, Random random, LongSupplier values) {
        List<Write> writes = new ArrayList<>();
        int count = 2 + random.nextInt(WRITES_MAX - 1);
        for (int i = 0; i < count; i++) {
            // The first record is never compacted away, so it tells the outcome if the client cannot.
            TopicPartition partition = i > 0 && random.nextInt(3) == 0
                    ? new TopicPartition(COMPACTED_TOPIC, random.nextInt(COMPACTED_PARTITIONS))
                    : new TopicPartition(TestTopic.NAME, random.nextInt(TestTopic.PARTITIONS));
            writes.add(new Write(partition, client + "-" + random.nextInt(KEYS), values.getAsLong()));
        }
        Ending ending = ending(client, number, random);
        boolean isFlushed = random.nextBoolean() || (ending != Ending.COMMIT && ending != Ending.ABORT);
        return new TransactionPlan(writes, isFlushed, random.nextInt(3) == 0, ending);
    }

    /** The rare endings come by count, so that even a short run has them. */
    private static Ending ending(int client, int number, Random random) {
        if (number % KILL_EVERY == FIRST_ROUND - 1 - 3 * client) {
            return KILLS.get((number / KILL_EVERY + client) % KILLS.size());
        }
        if (number % FENCE_EVERY == 1 + client) {
            return number / FENCE_EVERY % 2 == 0 ? Ending.FENCE_BEFORE_WRITE : Ending.FENCE_BEFORE_COMMIT;
        }
        return random.nextDouble() < ABORT_SHARE ? Ending.ABORT : Ending.COMMIT;
    }

    private static Stream<TopicPartition> partitions(String topic, int count) {
        return IntStream.range(0, count).mapToObj(number -> new TopicPartition(topic, number));
    }
}
