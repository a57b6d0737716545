package io.lograft.it.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.DatabaseServer;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.MariaDbServer;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.PostgresServer;
import io.lograft.it.fixtures.PrintedBlock;
import io.lograft.it.fixtures.Shell;
import io.lograft.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** A database, and Kafka Connect with Debezium. Both have the settings that the guide prints, apart from addresses and paths. */
final class DebeziumSource implements AfterEachCallback {
    private static final String GUIDE = "docs/tables/debezium.md";

    private DatabaseServer database;
    private Path home;
    private int connectPort;
    private Process connect;

    /** Returns the guide's first block that has this text. */
    static String printed(String text) throws IOException {
        return PrintedBlock.containing(text, GUIDE).code();
    }

    void startPostgresql() throws Exception {
        start(new PostgresServer());
    }

    void startMariaDb() throws Exception {
        start(new MariaDbServer());
    }

    private void start(DatabaseServer server) throws Exception {
        database = server;
        database.start();
        home = database.home();
        database.sql(printed("CREATE TABLE signals"));
    }

    boolean isPostgresql() {
        return database instanceof PostgresServer;
    }

    /** Returns the schema or database that has the tables. */
    String schema() {
        return isPostgresql() ? "public" : "shop";
    }

    String topicOf(String table) {
        return "shop." + schema() + "." + table;
    }

    /** Runs statements, and returns the rows, with "|" between the columns. */
    List<String> sql(String statements) throws Exception {
        return database.sql(statements);
    }

    /** Starts Connect for the first time. It does not wait for the start. */
    void startConnect(String kafkaBootstrap) throws IOException {
        installJars();
        connectPort = FreePorts.forBrokers(1);
        Files.writeString(
                home.resolve("worker.properties"),
                printed("plugin.path=") + """
                bootstrap.servers=%s
                listeners=http://127.0.0.1:%d
                plugin.path=%s
                plugin.discovery=service_load
                """.formatted(kafkaBootstrap, connectPort, home.resolve("plugins")));
        String ofMariaDb = printed("MariaDbConnector") + """
                database.user=root
                schema.history.internal.kafka.bootstrap.servers=%s
                schema.history.internal.kafka.query.timeout.ms=30000
                """.formatted(kafkaBootstrap);
        Files.writeString(
                home.resolve("shop.properties"),
                printed("PostgresConnector") + (isPostgresql() ? "" : ofMariaDb) + """
                database.hostname=127.0.0.1
                database.port=%d
                database.password=
                poll.interval.ms=100
                """.formatted(database.port()));
        startConnectAgain();
    }

    /** Links Debezium's own jars into a folder of plugins, and the others into Connect's class path. */
    private void installJars() throws IOException {
        Path jars = Shell.ROOT.resolve("target/debezium");
        assertThat(jars).as("it is made by: mvn -f it-tests/debezium package").isDirectory();
        Path plugin = Files.createDirectories(home.resolve("plugins/debezium"));
        Path libraries = Files.createDirectories(home.resolve("libs"));
        try (Stream<Path> all = Files.list(jars)) {
            for (Path jar : all.toList()) {
                String name = jar.getFileName().toString();
                Files.createSymbolicLink((name.startsWith("io.debezium.") ? plugin : libraries).resolve(name), jar);
            }
        }
    }

    void startConnectAgain() throws IOException {
        connect = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx512m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:-UsePerfData",
                        "-cp",
                        "libs/*",
                        "org.apache.kafka.connect.cli.ConnectStandalone",
                        "worker.properties",
                        "shop.properties")
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        home.resolve("connect.log").toFile()))
                .start();
    }

    /** Connect stores its offsets once a minute, so it repeats the changes since then. */
    void killConnect() {
        connect.destroyForcibly().onExit().join();
    }

    /** Has Connect store its offsets, by a restart of the connector's task. */
    void storeOffsets() throws Exception {
        String task = "http://127.0.0.1:" + connectPort + "/connectors/shop/tasks/0/restart";
        Shell.inRoot()
                .run(Operator.WAIT, "curl", "-sSf", "--noproxy", "*", "-X", "POST", task)
                .orFail();
    }

    /** Removes what a killed Connect would continue from, so that it takes a full snapshot at its next start. */
    void losePosition() throws Exception {
        Files.delete(home.resolve("connect.offsets"));
        if (isPostgresql()) {
            Eventually.holds(Operator.WAIT, "the slot is dropped", () -> {
                sql("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE NOT active");
                return sql("SELECT 1 FROM pg_replication_slots").isEmpty();
            });
        }
    }

    /** Takes an incremental snapshot of the table "customers" as the guide says, and waits for its end. */
    void takeSnapshot() throws Exception {
        signal("snapshot-1", "incremental snapshotting of table .* finished");
    }

    /** Takes a blocking snapshot of the table "customers" as the guide says, and waits for its end. */
    void takeFullSnapshot() throws Exception {
        signal("snapshot-2", "Snapshot completed");
    }

    private void signal(String printedId, String loggedEnd) throws Exception {
        Predicate<String> isEnd = Pattern.compile(loggedEnd).asPredicate();
        long before = log().stream().filter(isEnd).count();
        sql(printed(printedId).replace("public.", schema() + ".").replace(printedId, "snapshot-" + System.nanoTime()));
        Eventually.holds(
                Operator.WAIT,
                "the snapshot has ended",
                () -> log().stream().filter(isEnd).count() > before);
    }

    private List<String> log() throws IOException {
        return Files.readAllLines(home.resolve("connect.log"));
    }

    @Override
    public void afterEach(ExtensionContext context) throws Exception {
        if (connect != null) {
            killConnect();
            if (context.getExecutionException().isPresent()) {
                List<String> lines = log();
                System.out.println("Connect said:\n"
                        + String.join("\n", lines.subList(Math.max(0, lines.size() - 60), lines.size())));
            }
        }
        if (database != null) {
            database.afterEach(context);
        }
    }
}
