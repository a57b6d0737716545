package io.lograft.it.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.SharedCluster;
import io.lograft.it.fixtures.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The commands about queues, as an operator types them. Each story has a queue of its own. */
@Tag("groups")
class QueueCommandsTest {
    @RegisterExtension
    final SharedCluster shared = new SharedCluster(1);

    private Operator operator;

    @BeforeEach
    void createTopic() {
        operator = new Operator(shared.brokers());
        operator.runs("topic create jobs -p 1");
    }

    @Test
    void addingPartitionsWarnsOfAQueueOnlyWhileItOrdersByKey() {
        operator.runs("queue create keyed --topic jobs --order key --backoff 1h");
        assertThat(operator.tries("topic add-partitions jobs --to 2").bothOrFail())
                .contains("Queues with order by key: keyed");

        assertThat(operator.runs("queue alter keyed --order none --attempts 3 --no-dead-letter"))
                .contains("no order. Each gets 3 attempts, with pauses of 1 h. There is no dead-letter topic.");
        assertThat(operator.tries("topic add-partitions jobs --to 3").bothOrFail())
                .doesNotContain("keyed");
    }

    @Test
    void theCommandsOfGroupsPointToThoseOfQueues() {
        createQueue("parcels");

        assertThat(operator.runs("group list")).doesNotContain("parcels");
        for (String verb : List.of("describe", "explain", "delete", "reset-offsets --to-earliest")) {
            assertThat(operator.tries("group " + verb + " parcels").err())
                    .containsPattern("'parcels' is a queue, not a consumer group: use lograft queue \\w+ parcels");
        }
    }

    @Test
    void aTakenOrUnknownNameIsRefused() {
        createQueue("taken-by-queue");
        operator.runs("group reset-offsets taken-by-group --topic jobs --to-earliest");

        assertThat(operator.tries("queue create taken-by-group --topic jobs").err())
                .contains("is a consumer group");
        assertThat(operator.tries("queue create taken-by-queue --topic jobs").err())
                .contains("exists already");
        assertThat(operator.tries("queue describe none").err()).contains("UNKNOWN_GROUP");
    }

    @Test
    void deadRecordsAreKeptAndRedriven() {
        createQueue("mail");
        operator.pipes("a:good\nb:bad\nc:good\n", "produce jobs --key-separator : --header trace=7");
        Shell.Result first = work("mail", """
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
        assertThat(work("mail", "echo $LOGRAFT_RECORD_OFFSET $LOGRAFT_RECORD_ATTEMPT $(cat)")
                        .orFail())
                .isEqualTo("1 1 bad\n");
        assertThat(operator.runs("queue redrive mail")).isEqualTo("there are no new dead letters\n");
        assertThat(operator.runs("queue redrive mail --letter 0@0")).isEqualTo("1 dead letter was redriven before\n");
    }

    @Test
    void aDelayedRecordComesAfterItsTime() {
        createQueue("reminders");
        assertThat(operator.tries("produce jobs --delay 8d").err()).contains("would expire before they are due");
        long dueMs = System.currentTimeMillis() + 5_000;
        operator.pipes("later\n", "produce jobs --delay 5s");
        operator.pipes("now\n", "produce jobs");
        Map<String, Long> startsMs = new HashMap<>();
        work("reminders", "echo $(cat) $(date +%s%3N)")
                .orFail()
                .lines()
                .map(line -> line.split(" ", -1))
                .forEach(words -> assertThat(startsMs.put(words[0], Long.parseLong(words[1])))
                        .isNull());
        assertThat(startsMs).containsOnlyKeys("later", "now");
        assertThat(startsMs.get("later")).isGreaterThanOrEqualTo(dueMs);
    }

    @Test
    void aSignalToTheWorkersProcessGroupCostsNoAttempt(@TempDir Path directory) throws Exception {
        operator.runs("queue create stopped --topic jobs --attempts 1");
        operator.pipes("job\n".repeat(48), "produce jobs");

        Shell.Result stopped =
                Shell.asBuilt().run(Operator.WAIT, "bash", "-c", """
                set -m
                bin/lograft -b "$0" queue work stopped --concurrency 16 -- \\
                    sh -c 'touch "$0/$$"; exec sleep 100' "$1" &
                while kill -0 $! && [ "$(ls "$1" | wc -l)" -lt 16 ]; do sleep 0.1; done
                kill -TERM -- -$!
                wait
                """, shared.bootstrap(), directory.toString());

        assertThat(stopped.err()).contains("0 records acknowledged, 0 attempts failed");
        assertThat(work("stopped", "true").err()).contains("48 records acknowledged");
    }

    @Test
    void aMissingProgramCostsNoAttempt(@TempDir Path directory) throws IOException {
        createQueue("scripts");
        operator.pipes("kept\n", "produce jobs");
        Shell.Result missing = operator.tries("queue work scripts -- /no/such/program");
        assertThat(missing.status()).isEqualTo(1);
        assertThat(missing.err()).contains("error: COMMAND: ", "/no/such/program");
        String file = "@" + Files.writeString(directory.resolve("body.json"), "not an argument");
        assertThat(operator.runs("queue work scripts --until-empty -- sh -c", "echo $LOGRAFT_RECORD_ATTEMPT $0", file))
                .isEqualTo("1 " + file + "\n");
    }

    @Test
    void aResetOffersRecordsAgainAndDeletedOnesCountAsLost() {
        createQueue("replay");
        operator.pipes("a\nb\nc\nd\n", "produce jobs");
        assertThat(work("replay", "echo $(cat)").orFail()).hasLineCount(4);

        assertThat(operator.runs("queue reset replay --to-earliest --dry-run"))
                .containsPattern("jobs +0 +4 +0\nnothing was changed");
        operator.runs("queue reset replay --to-offsets jobs:0=2 --execute");
        assertThat(work("replay", "echo $(cat)").orFail().lines()).containsExactlyInAnyOrder("c", "d");

        operator.runs("queue reset replay --to-earliest --execute");
        operator.runs("topic delete-records jobs:0 --before 2");
        operator.sees("queue explain replay", "has lost 2 unfinished records");
    }

    @Test
    void aDeletedQueueIsNotListed() {
        createQueue("retired");
        operator.pipes("a\n", "produce jobs");
        assertThat(work("retired", "echo $(cat)").orFail()).isEqualTo("a\n");

        operator.runs("queue delete retired");

        assertThat(operator.runs("queue list")).doesNotContain("retired");
    }

    private void createQueue(String queue) {
        operator.runs("queue create " + queue + " --topic jobs --attempts 2 --backoff 100ms");
    }

    private Shell.Result work(String queue, String script) {
        return operator.tries("queue work " + queue + " --concurrency 2 --until-empty -- sh -c", script);
    }
}
