package io.lograft.it.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Shell;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** Copies a database's table "customers" to an Iceberg table, compares the two, and applies the cure that the status names. */
final class DatabaseCopyRig {
    private static final String GROUP = "lograft-table-job";

    private final ClusterProcesses brokers;
    private final DebeziumSource source;
    private final Operator operator;
    private final Path directory;

    /** Returns the source's present columns, each with the expression that prints it as the table's reader does. */
    private final Callable<Map<String, String>> columns;

    private int markCount;

    DatabaseCopyRig(
            ClusterProcesses brokers, DebeziumSource source, Path directory, Callable<Map<String, String>> columns) {
        this.brokers = brokers;
        this.source = source;
        this.directory = directory;
        this.columns = columns;
        operator = new Operator(brokers);
    }

    /** Starts the broker and Connect, and waits for the first snapshot. The database must have its table. */
    void start() throws Exception {
        source.sql("CREATE TABLE marks (id int PRIMARY KEY, mark varchar(20))");
        brokers.start(directory.resolve("broker"), "offsets.topic.num.partitions=1");
        operator.runs("topic create " + source.topicOf("customers") + " -p 3");
        source.startConnect(brokers.kafkaBootstrap());
        awaitConnector();
        storeOffsets();
    }

    /** Returns the options of a worker for the table. */
    String options() {
        return "--topic " + source.topicOf("customers") + " --table customers --upsert --to "
                + directory.resolve("lake");
    }

    /** Waits until Debezium has sent all changes so far. The first mark may be a part of a snapshot. */
    void awaitConnector() throws Exception {
        for (int turn = 0; turn < 2; turn++) {
            String mark = "mark-" + ++markCount + "-";
            source.sql("INSERT INTO marks VALUES (" + markCount + ", '" + mark + "')");
            Eventually.holds(
                    Operator.WAIT,
                    "Debezium has sent " + mark,
                    () -> operator.tries("consume " + source.topicOf("marks") + " --from-beginning --until-end")
                            .out()
                            .contains(mark));
        }
    }

    void storeOffsets() throws Exception {
        source.storeOffsets();
        awaitConnector();
    }

    /** Writes all changes so far to the table. */
    Shell.Result runJob(String moreOptions) throws Exception {
        awaitConnector();
        return TableWorkers.untilEnd(brokers.bootstrap(), options() + " --group " + GROUP + moreOptions);
    }

    /** Returns what the status says about a table that may differ. If that is nothing, the table must equal its source. */
    String requireEqualOrSaid() throws Exception {
        return requireEqualOrSaid("");
    }

    String requireEqualOrSaid(String moreOptions) throws Exception {
        Shell.Result job = runJob(moreOptions);
        Shell.Result status = operator.tries("table status --group " + GROUP);
        if (job.status() != 0) {
            assertThat(job.err()).contains("error: TABLE_DIFFERS");
            assertThat(status.status()).isOne();
            assertThat(status.err()).contains("error: TABLE_DIFFERS", "take a snapshot");
            assertThat(status.out()).contains(" differs ");
            return status.out();
        }
        assertThat(status.orFail()).contains(" finished ");
        Map<String, String> present = columns.call();
        List<String> expected = source.sql("SELECT " + String.join(", ", present.values()) + ", NULL FROM customers");
        String[] names =
                Stream.concat(present.keySet().stream(), Stream.of("_error")).toArray(String[]::new);
        assertThat(cellsOf(TableWorkers.columnsOf(directory.resolve("lake/customers"), names), names))
                .containsExactlyInAnyOrderElementsOf(cellsOf(expected, names));
        return "";
    }

    /** Returns each value with its row's first one and its column, so that a failure shows where they differ. */
    private static List<String> cellsOf(List<String> rows, String[] names) {
        List<String> cells = new ArrayList<>();
        for (String row : rows) {
            String[] values = row.split("\\|", -1);
            for (int at = 0; at < values.length; at++) {
                String value = values[at];
                cells.add(values[0] + "." + names[at] + "="
                        + (value.length() > 60 ? value.substring(0, 60) + "…" + value.hashCode() : value));
            }
        }
        return cells;
    }

    void requireEqual() throws Exception {
        assertThat(requireEqualOrSaid()).isEmpty();
    }

    /** Follows the status's advice. Returns true if rows were left after the snapshot, and had to be deleted. */
    boolean cure() throws Exception {
        source.takeSnapshot();
        // After a crash, Connect would otherwise repeat the snapshot's signal among later changes.
        storeOffsets();
        boolean hasRowsLeft = !requireEqualOrSaid().isEmpty();
        if (hasRowsLeft) {
            assertThat(requireEqualOrSaid(" --unconfirmed delete")).isEmpty();
        }
        return hasRowsLeft;
    }
}
