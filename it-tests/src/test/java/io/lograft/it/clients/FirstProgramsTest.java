package io.lograft.it.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.ProducerRecord;
import io.lograft.client.queue.NewQueue;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.PageProgram;
import io.lograft.it.fixtures.SharedCluster;
import io.lograft.it.fixtures.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The Java programs that a new user copies from the manual. Each runs twice, and prints what its page shows. */
@Tag("clients")
@Tag("long")
class FirstProgramsTest {
    private static final String WORKERS = "docs/queues/workers.md";

    @RegisterExtension
    final SharedCluster shared = new SharedCluster(1);

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"README.md", "docs/clients/java-sdk.md"})
    void writesAndReadsARecord(String page) throws Exception {
        PageProgram program = PageProgram.first(page, "java");
        String[] command = compile(program);

        for (int run = 1; run <= 2; run++) {
            Shell.Result result = Shell.inRoot().with("LOGRAFT_SECURITY", "").run(PageProgram.WAIT, command);
            assertThat(result.orFail()).as("run %d", run).isNotEmpty().isEqualTo(program.shown());
            assertThat(result.err()).doesNotContain("Exception");
        }
    }

    @Test
    void theWorkerHandlesARecord() throws Exception {
        PageProgram program = PageProgram.first(WORKERS, "java");
        String[] command = compile(program);

        try (Lograft cluster = Lograft.connect(shared.bootstrap())) {
            for (int run = 1; run <= 2; run++) {
                PageProgram.runUntil(
                        program.shown(),
                        () -> cluster.queues().describe("mailer").lag() == 0,
                        folder,
                        command);
            }
        }
    }

    @Test
    void theRecipeWritesOneResultForARecordThatIsDeliveredTwice() throws Exception {
        PageProgram recipe = PageProgram.after("### Write each result once", WORKERS, "java");
        Operator operator = new Operator(shared.brokers());

        try (Lograft cluster = Lograft.connect(shared.bootstrap())) {
            cluster.admin().createTopic(NewTopic.of("payments").withPartitions(2));
            for (String amount : new String[] {"10", "10", "30"}) {
                cluster.producer()
                        .send(ProducerRecord.of("payments", "ann", amount))
                        .join();
            }
            // The second queue gets all records again, as after a worker has died before its acknowledgements.
            for (String queue : List.of("accounting", "accounting-again")) {
                String source = recipe.source().replace("queue(\"accounting\")", "queue(\"" + queue + "\")");
                cluster.queues().create(NewQueue.of(queue, "payments"));
                assertThat(cluster.queues().describe(queue).lag()).isEqualTo(3);
                PageProgram.runUntil(
                        "",
                        () -> cluster.queues().describe(queue).lag() == 0,
                        folder,
                        compile(new PageProgram(source, "")));
            }
        }
        assertThat(operator.runs("consume dlq.accounting-again --from-beginning --until-end"))
                .isEmpty();
        assertThat(operator.runs("consume ledger --from-beginning --until-end").lines())
                .containsExactlyInAnyOrder("paid 10", "paid 10", "paid 30");
    }

    private String[] compile(PageProgram program) throws IOException {
        return program.compile(folder, shared.bootstrap());
    }
}
