package io.lograft.cli.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.cli.CoreCommandLine;
import io.lograft.client.fake.FakeCluster;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TransactionCommandTest {
    private final FakeCluster cluster = new FakeTransactionalIds()
            .with("a-idle", -1)
            .with("b\nyoung", 2_000)
            .with("c-old", 1_000)
            .with("d-clock-ahead", Long.MAX_VALUE / 2)
            .cluster();

    @AfterEach
    void stop() {
        cluster.close();
    }

    /** Both outputs. */
    private String run(String line) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        CoreCommandLine.run(
                line.split(" ", -1),
                Map.of("LOGRAFT_BOOTSTRAP", cluster.bootstrap()),
                out,
                new PrintStream(out, true, StandardCharsets.UTF_8));
        return out.toString(StandardCharsets.UTF_8);
    }

    @Test
    void theOldestOpenTransactionComesFirstAndIdsStayInTheirLines() {
        assertThat(run("transaction list").lines().map(line -> line.split(" ", -1)[0]))
                .containsExactly("TRANSACTIONAL-ID", "c-old", "b\\nyoung", "d-clock-ahead", "a-idle");
        assertThat(run("transaction list --open"))
                .doesNotContain("a-idle")
                .containsPattern("d-clock-ahead +Ongoing +0 +60 ");
    }

    @Test
    void jsonKeepsEveryDigitOfAProducerId() {
        assertThat(run("transaction describe a-idle -o json"))
                .contains("\"producerId\":\"2305843009213693953\"", "\"startedMs\":null", "\"ageMs\":null");
    }

    @Test
    void anAbortedTransactionIsNoLongerOpen() {
        assertThat(run("transaction describe c-old")).contains("open since 1970-01-01T00:00:01Z", "group  billing");
        assertThat(run("transaction abort c-old"))
                .isEqualTo("aborted the transaction of c-old in 0 partitions and 1 group\n");
        assertThat(run("transaction describe c-old")).contains("no open transaction");
        assertThat(run("transaction abort none")).startsWith("error: UNKNOWN_TRANSACTIONAL_ID: ");
    }

    @Test
    void theUpgradeWarnsIfAUsersTopicHasTheNameThatTransactionsNeed() {
        assertThat(run("metadata upgrade")).doesNotContain("warning");
        cluster.createTopic("__transaction_state", 1);
        assertThat(run("metadata upgrade"))
                .contains("warning: transactions cannot be used while a user's topic is named");
    }
}
