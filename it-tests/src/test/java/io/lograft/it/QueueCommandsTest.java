package io.lograft.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.Lograft;
import io.lograft.client.queue.Delivery;
import io.lograft.client.queue.QueueConsumer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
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

/** The life of queues on one broker, as an operator sees it through the commands. */
@Tag("groups")
class QueueCommandsTest {
    private static final int BEHIND = Integer.getInteger("queue.behind", 1_000_000);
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
        oneKeyFailsWithAMillionBehindIt();
        otherCommandsKnowAQueue();
        operator.runs("topic create jobs -p 1");
        operator.runs("queue create mail --topic jobs --attempts 2 --backoff 100ms");
        deadRecordsAreKeptAndRedriven();
        aDelayedRecordComesAfterItsTime();
        aMissingProgramCostsNoAttempt();
        aQueueIsResetAndDeleted();
    }

    private void oneKeyFailsWithAMillionBehindIt() throws Exception {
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
        produce("orders --key-separator :", lines.toString());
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
                .map(line -> JsonParser.parseString(line).getAsJsonObject())
                .forEach(record ->
                        byKey.put(bytes(record, "key"), bytes(record, "value").length()));
        return byKey.values().stream().mapToInt(Integer::intValue).sum();
    }

    private static String bytes(JsonObject record, String name) {
        String field = record.has(name + "Base64") ? name + "Base64" : name;
        return record.get(field).isJsonNull() ? "" : record.get(field).getAsString();
    }

    private void otherCommandsKnowAQueue() {
        assertThat(operator.tries("topic add-partitions orders --to 2").bothOrFail())
                .contains("Queues with order by key: billing");
        assertThat(operator.runs("queue list")).containsPattern("billing +orders +key +0 +0 +0 +0 ");
        assertThat(operator.runs("group list")).doesNotContain("billing");
        for (String verb : List.of("describe", "explain", "delete", "reset-offsets --to-earliest")) {
            assertThat(operator.tries("group " + verb + " billing").err())
                    .containsPattern("'billing' is a queue, not a consumer group: use lograft queue \\w+ billing");
        }
        operator.runs("group reset-offsets readers --topic orders --to-earliest");
        assertThat(operator.tries("queue create readers --topic orders").err()).contains("is a consumer group");
        assertThat(operator.tries("queue create billing --topic orders").err()).contains("exists already");
        assertThat(operator.tries("queue describe none").err()).contains("UNKNOWN_GROUP");
        assertThat(operator.runs("queue alter billing --order none --attempts 3 --no-dead-letter"))
                .contains("no order. Each gets 3 attempts, with pauses of 1 h. There is no dead-letter topic.");
        assertThat(operator.tries("topic add-partitions orders --to 3").bothOrFail())
                .doesNotContain("billing");
    }

    private void deadRecordsAreKeptAndRedriven() {
        produce("jobs --key-separator : --header trace=7", "a:good\nb:bad\nc:good\n");
        Shell.Result first = work("""
                value=$(cat)
                [ "$value" = good ] || { echo "cannot send $value" >&2; exit 3; }
                echo "$LOGRAFT_RECORD_KEY=$value"
                """);
        assertThat(first.orFail().lines()).containsExactlyInAnyOrder("a=good", "c=good");
        assertThat(first.err())
                .contains("jobs-0@1, attempt 2: exit status 3: cannot send bad")
                .endsWith("2 records acknowledged, 2 attempts failed\n");
        assertThat(operator.runs("consume dlq.mail --from-beginning --until-end --format %k=%v,%h")
                        .lines())
                .singleElement()
                .asString()
                .startsWith("b=bad,trace=7,")
                .contains("__dlq.errors.offset=1", "exit status 3: cannot send bad");
        assertThat(operator.runs("queue explain mail")).contains("has given up on 1 record", "queue redrive mail");

        assertThat(operator.runs("queue redrive mail")).isEqualTo("1 record was offered again\n");
        assertThat(work("echo $LOGRAFT_RECORD_OFFSET $LOGRAFT_RECORD_ATTEMPT $(cat)")
                        .orFail())
                .isEqualTo("1 1 bad\n");
        assertThat(operator.runs("queue redrive mail")).isEqualTo("there are no new dead letters\n");
        assertThat(operator.runs("queue redrive mail --letter 0@0")).isEqualTo("1 dead letter was redriven before\n");
    }

    private void aDelayedRecordComesAfterItsTime() {
        assertThat(operator.tries("produce jobs --delay 8d").err()).contains("would expire before they are due");
        long dueMs = System.currentTimeMillis() + 5_000;
        produce("jobs --delay 5s", "later\n");
        produce("jobs", "now\n");
        Map<String, Long> startsMs = new HashMap<>();
        work("echo $(cat) $(date +%s%3N)")
                .orFail()
                .lines()
                .map(line -> line.split(" ", -1))
                .forEach(words -> assertThat(startsMs.put(words[0], Long.parseLong(words[1])))
                        .isNull());
        assertThat(startsMs).containsOnlyKeys("later", "now");
        assertThat(startsMs.get("later")).isGreaterThanOrEqualTo(dueMs);
    }

    private void aMissingProgramCostsNoAttempt() throws IOException {
        produce("jobs", "kept\n");
        Shell.Result missing = operator.tries("queue work mail -- /no/such/program");
        assertThat(missing.status()).isEqualTo(1);
        assertThat(missing.err()).contains("error: COMMAND: ", "/no/such/program");
        String file = "@" + Files.writeString(directory.resolve("body.json"), "not an argument");
        assertThat(operator.runs("queue work mail --until-empty -- sh -c", "echo $LOGRAFT_RECORD_ATTEMPT $0", file))
                .isEqualTo("1 " + file + "\n");
    }

    private void aQueueIsResetAndDeleted() {
        assertThat(operator.runs("queue reset mail --to-earliest --dry-run"))
                .containsPattern("jobs +0 +6 +0\nnothing was changed");
        operator.runs("queue reset mail --to-offsets jobs:0=4 --execute");
        assertThat(work("echo $(cat)").orFail().lines()).containsExactlyInAnyOrder("now", "kept");

        operator.runs("queue reset mail --to-earliest --execute");
        operator.runs("topic delete-records jobs:0 --before 2");
        operator.sees("queue explain mail", "has lost 2 unfinished records");
        operator.runs("queue delete mail");
        assertThat(operator.runs("queue list")).doesNotContain("mail");
    }

    private Shell.Result work(String script) {
        return operator.tries("queue work mail --concurrency 2 --until-empty -- sh -c", script);
    }

    private void produce(String arguments, String lines) {
        InputStream real = System.in;
        System.setIn(new ByteArrayInputStream(lines.getBytes(StandardCharsets.UTF_8)));
        try {
            operator.runs("produce " + arguments);
        } finally {
            System.setIn(real);
        }
    }
}
