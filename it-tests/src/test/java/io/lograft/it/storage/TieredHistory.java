package io.lograft.it.storage;

import static io.lograft.it.fixtures.Operator.WAIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Lograft;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.client.TopicDescription;
import io.lograft.client.TransactionalProducer;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;

/**
 * A topic of one partition whose transactions only the bucket has, with a leader that never had them on its disk. It knows
 * what readers must get.
 */
final class TieredHistory {
    static final Map<String, String> TIERED =
            Map.of("remote.storage.enable", "true", "local.retention.bytes", "1", "remote.upload.interval.ms", "1000");
    static final int LEADER = 3;
    static final int FOLLOWER = 2;

    private final Lograft cluster;
    private final String topic;

    /** It is in the future, so that a search by time passes the markers. */
    private final long beginMs = System.currentTimeMillis() + 1_800_000;

    /** The values of the committed records, by offset. */
    private final NavigableMap<Long, String> committed = new TreeMap<>();

    private int recordCount;
    private long localStartBeforeMove;

    TieredHistory(Lograft cluster, String topic) {
        this.cluster = cluster;
        this.topic = topic;
    }

    /** Two rounds of a committed, an aborted and a committed transaction, and then enough to push them off the disks. */
    TieredHistory write(Admin kafka) throws Exception {
        kafka.createTopics(List.of(new NewTopic(topic, Map.of(0, List.of(1, FOLLOWER))).configs(TIERED)))
                .all()
                .get();
        Eventually.holds(WAIT, "the coordinator of transactions is ready", () -> {
            cluster.transactionalProducer("writer").close();
            return true;
        });
        try (TransactionalProducer producer = cluster.transactionalProducer("writer")) {
            for (int transaction = 0; transaction < 6; transaction++) {
                producer.begin();
                var sent = Stream.generate(this::nextRecord)
                        .limit(20)
                        .map(producer::send)
                        .toList();
                long first = sent.getFirst().join().offset();
                sent.getLast().join();
                if (transaction % 3 == 1) {
                    producer.abort();
                } else {
                    producer.commit();
                    IntStream.range(0, 20).forEach(i -> committed.put(first + i, value(recordCount - 20 + i)));
                }
                if (transaction == 2) {
                    Eventually.holds(WAIT, "the first round is uploaded", () -> remote().end() > first);
                }
            }
        }
        long oldEnd = committed.lastKey() + 2;
        try (Producer producer = cluster.producer()) {
            for (int i = 0; i < 20; i++) {
                append(producer);
            }
        }
        Eventually.holds(WAIT, () -> "the transactions have left the disks: " + partition(), () -> {
            TopicDescription.Remote remote = remote();
            return remote.localStart() >= oldEnd && remote.end() > committed.lastKey();
        });
        return this;
    }

    /** Replaces the first leader with a broker that had no replica. */
    TieredHistory moveToNewLeader(Operator operator, Path directory) throws IOException {
        localStartBeforeMove = remote().localStart();
        Path plan = Files.writeString(
                directory.resolve(topic + ".json"),
                "{\"version\":1,\"partitions\":[{\"topic\":\"" + topic + "\",\"partition\":0,\"replicas\":[3,2]}]}");
        operator.runs("partition reassign execute --wait --file", plan.toString());
        operator.runs("topic elect-leader " + topic);
        Eventually.holds(WAIT, "the new replica leads", () -> partition().leader() == LEADER && remote() != null);
        return this;
    }

    /** Writes the next record outside of a transaction, and returns its offset. */
    long append(Producer producer) {
        long offset = producer.send(nextRecord()).join().offset();
        committed.put(offset, value(recordCount - 1));
        return offset;
    }

    private ProducerRecord nextRecord() {
        int number = recordCount++;
        return ProducerRecord.of(topic, value(number)).withTimestamp(timestampOf(number));
    }

    static String value(int number) {
        return "record-" + number + "-" + "x".repeat(80);
    }

    long offsetOf(int number) {
        return committed.entrySet().stream()
                .filter(record -> record.getValue().equals(value(number)))
                .findFirst()
                .orElseThrow()
                .getKey();
    }

    long timestampOf(int number) {
        return beginMs + number;
    }

    /** With the aborted ones. */
    int recordCount() {
        return recordCount;
    }

    long endOffset() {
        return committed.lastKey() + 1;
    }

    long localStartBeforeMove() {
        return localStartBeforeMove;
    }

    List<String> committedFrom(long offset) {
        return List.copyOf(committed.tailMap(offset).values());
    }

    TopicDescription.Partition partition() {
        return cluster.admin().describeTopic(topic).partitions().getFirst();
    }

    TopicDescription.Remote remote() {
        return remote(cluster, topic);
    }

    static TopicDescription.Remote remote(Lograft cluster, String topic) {
        return cluster.admin()
                .describeTopic(topic)
                .partitions()
                .getFirst()
                .log()
                .flatMap(TopicDescription.Log::remote)
                .orElseThrow();
    }

    /** Requires that a reader gets exactly the committed records from this offset on. */
    void assertGets(long from, Callable<List<String>> poll) {
        List<String> expected = committedFrom(from);
        assertThat(take(expected.size(), poll)).containsExactlyElementsOf(expected);
    }

    static List<String> take(int count, Callable<List<String>> poll) {
        List<String> values = new ArrayList<>();
        Eventually.holds(WAIT, () -> count + " records arrive, not only " + values.size(), () -> {
            values.addAll(poll.call());
            return values.size() >= count;
        });
        return values;
    }
}
