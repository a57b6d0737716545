package io.lograft.it.groups;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.lograft.broker.text.JsonTrees;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.Lograft;
import io.lograft.client.queue.Delivery;
import io.lograft.client.queue.QueueConsumer;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Prometheus;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** One key of a queue fails with many records behind it. {@code -Dqueue.behind} says how many. */
@Tag("groups")
@Tag("long")
class StuckKeyTest {
    private static final int BEHIND = Integer.getInteger("queue.behind", 100_000);
    private static final int OTHERS = 1_000;
    private static final int OTHER_KEYS = 50;

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(1);

    private final Operator operator = new Operator(brokers);

    @TempDir
    Path directory;

    /** The values of each key count up from 0. This is the next one that is due. */
    private final Map<String, Integer> nextByKey = new ConcurrentHashMap<>();

    private final List<String> outOfOrder = new CopyOnWriteArrayList<>();
    private volatile boolean isMended;

    @Test
    void aStuckKeyHoldsUpOnlyItselfAndNoRecordIsLost() throws Exception {
        brokers.start(directory, "offsets.topic.num.partitions=1", "share.coordinator.state.topic.num.partitions=1");
        operator.runs("topic create orders -p 1");
        // At this limit the scan would stop. So the last of the other keys is served only if memory stays below it.
        assertThat(operator.runs(
                        "queue create billing --topic orders --order key --backoff 1h",
                        "-c",
                        "share.partition.max.open.records=2000"))
                .isEqualTo("created queue billing on orders\nRecords are ordered by key."
                        + " Each gets 10 attempts, with pauses of 1 h. Dead letters go to dlq.billing.\n");
        StringBuilder lines = new StringBuilder("stuck:0\n");
        for (int i = 1, others = 0; i <= BEHIND; i++) {
            lines.append("stuck:").append(i).append('\n');
            if (i % (BEHIND / OTHERS) == 0) {
                lines.append("key-" + others % OTHER_KEYS + ":" + others++ / OTHER_KEYS + "\n");
            }
        }
        operator.pipes(lines.toString(), "produce orders --key-separator :");
        operator.sees("queue explain billing", "has no worker for orders");

        try (Lograft cluster = Lograft.connect(brokers.bootstrap())) {
            CompletableFuture<Void> working;
            try (QueueConsumer worker = cluster.queue("billing").subscribe()) {
                working = CompletableFuture.runAsync(() -> worker.process(64, this::handle));
                onlyTheStuckKeyIsLeft();
                isMended = true;
                assertThat(operator.runs("queue retry billing --key key-1")).contains("no record was waiting");
                assertThat(operator.runs("queue retry billing --key stuck")).contains("1 record is ready again");
                Eventually.holds(
                        Duration.ofMinutes(10),
                        () -> "the fixed key catches up: " + operator.runs("queue describe billing"),
                        () -> nextByKey.getOrDefault("stuck", 0) > BEHIND || !outOfOrder.isEmpty());
            }
            working.join();
        }
        assertThat(outOfOrder).isEmpty();
        operator.sees("queue explain billing", "^queue billing: nothing is wrong\n$");
        assertThat(operator.runs("queue list")).containsPattern("billing +orders +key +0 +0 +0 +0 ");
    }

    private void handle(Delivery delivery) throws IOException {
        ConsumerRecord record = delivery.record();
        String key = record.keyText();
        if (key.equals("stuck") && !isMended) {
            throw new IOException("no such account");
        }
        int due = nextByKey.merge(key, 1, Integer::sum) - 1;
        if (Integer.parseInt(record.valueText()) != due && outOfOrder.size() < 10) {
            outOfOrder.add(key + ":" + record.valueText() + " came in place of " + due);
        }
    }

    private void onlyTheStuckKeyIsLeft() throws IOException {
        operator.sees("queue describe billing", "orders +0 +0 +\\d+ +0 +0 +1 +0 +" + BEHIND + " +0 +0 +0 ");
        assertThat(nextByKey).hasSize(OTHER_KEYS);
        assertThat(nextByKey.values()).containsOnly(OTHERS / OTHER_KEYS);
        assertThat(storedStateChars()).isBetween(1, 1_000);
        assertThat(operator.runs("queue explain billing"))
                .startsWith("queue billing has " + BEHIND + " records behind key \"stuck\" (offset 0 of orders-0).")
                .contains("1 attempt failed", "no such account", "The next attempt is in")
                .contains("lograft queue retry billing --key=stuck");
        assertThat(operator.runs("queue explain billing --key key-1")).contains("no record with that key");
        assertThat(Prometheus.get("http://" + brokers.httpAddress(1) + "/metrics"))
                .containsPattern("lograft_queue_oldest_record_seconds\\{queue=\"billing\".*\\} [0-9.]*[1-9]");
        assertThat(operator.tries("queue delete billing").err()).contains("GROUP_NOT_EMPTY");
    }

    /** The size of the newest value of each key, as text. Compaction leaves no more than that. */
    private int storedStateChars() {
        Map<String, Integer> byKey = new HashMap<>();
        operator.runs("consume __share_group_state --from-beginning --until-end -o json")
                .lines()
                .map(line -> JsonTrees.parse(line))
                .forEach(record ->
                        byKey.put(bytes(record, "key"), bytes(record, "value").length()));
        return byKey.values().stream().mapToInt(Integer::intValue).sum();
    }

    private static String bytes(JsonNode record, String name) {
        String field = record.has(name + "Base64") ? name + "Base64" : name;
        return record.get(field).isNull() ? "" : JsonTrees.text(record.get(field));
    }
}
