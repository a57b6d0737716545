package io.lograft.it.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.testing.TestSeeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Whatever happens to a table in PostgreSQL, to Connect and to the worker, the Iceberg table is equal after each step, or
 * says that it may not be. Changes of rows alone never make it say so, and the cure always makes it equal.
 */
@Tag("storage")
@Tag("long")
@Tag("seeded")
@Tag("pyiceberg")
@Tag("postgresql")
class RandomDatabaseCopyTest {
    private enum Step {
        ROWS(3),
        COLUMNS(5),
        KILL_WORKER(2),
        KILL_CONNECT(2),
        LOSE_SLOT(1);

        final int count;

        Step(int count) {
            this.count = count;
        }
    }

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(1).withKafka();

    @RegisterExtension
    final DebeziumSource source = new DebeziumSource();

    @RegisterExtension
    final TableWorkers workers = new TableWorkers();

    @TempDir
    Path directory;

    private Random random;
    private RandomPostgresTable table;
    private DatabaseCopyRig copy;
    private Process worker;
    private int workerCount;

    static LongStream seeds() {
        return TestSeeds.of(1).stream();
    }

    @ParameterizedTest(name = "replay with -Dtests.seed={0}")
    @MethodSource("seeds")
    void theTableIsEqualOrSaysWhyNot(long seed) throws Exception {
        start(seed);
        List<Step> steps = new ArrayList<>();
        for (Step step : Step.values()) {
            steps.addAll(Collections.nCopies(step.count, step));
        }
        Collections.shuffle(steps, random);

        boolean mayDiffer = false;
        for (Step step : steps) {
            take(step);
            mayDiffer |= step == Step.COLUMNS || step == Step.LOSE_SLOT;
            String said = copy.requireEqualOrSaid();
            System.out.println(step + ": " + (said.isEmpty() ? "equal" : said));
            assertThat(mayDiffer || said.isEmpty())
                    .as("no false alarm after %s: %s", step, said)
                    .isTrue();
            if (!said.isEmpty() && random.nextInt(3) > 0) {
                copy.cure();
                mayDiffer = false;
            }
        }
        copy.cure();
    }

    private void start(long seed) throws Exception {
        random = new Random(new SplittableRandom(seed).nextLong());
        table = new RandomPostgresTable(random);
        source.startPostgresql();
        source.sql(table.create() + DebeziumSource.printed("REPLICA IDENTITY"));
        copy = new DatabaseCopyRig(brokers, source, directory, table::expressions);
        copy.start();
        startWorker();
        source.sql(table.touch());
        copy.requireEqual();
    }

    /** This worker commits often, and races with the job that precedes each comparison. A new group spares it a wait. */
    private void startWorker() throws IOException {
        worker = workers.start(
                brokers.bootstrap(),
                copy.options() + " --commit-interval 300ms --upkeep-interval 20s --group worker-" + ++workerCount);
    }

    private void take(Step step) throws Exception {
        changeRows();
        switch (step) {
            case ROWS -> {}
            case COLUMNS -> source.sql(table.changeColumns());
            case KILL_WORKER -> {
                copy.awaitConnector();
                worker.destroyForcibly().waitFor();
                startWorker();
            }
            case KILL_CONNECT -> {
                copy.awaitConnector();
                source.killConnect();
                changeRows();
                source.startConnectAgain();
            }
            case LOSE_SLOT -> {
                source.killConnect();
                source.losePosition();
                source.sql(table.deleteSome() + table.touch());
                source.startConnectAgain();
                copy.awaitConnector();
                copy.storeOffsets();
            }
        }
        changeRows();
    }

    private void changeRows() throws Exception {
        for (int left = random.nextInt(4); left > 0; left--) {
            source.sql(table.changeRows());
        }
    }
}
