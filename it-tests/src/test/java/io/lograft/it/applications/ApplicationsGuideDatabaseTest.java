package io.lograft.it.applications;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.lograft.client.Consumer;
import io.lograft.client.Lograft;
import io.lograft.client.NamedProducer;
import io.lograft.client.NewTopic;
import io.lograft.client.OffsetAndMetadata;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.InstalledPackages;
import io.lograft.it.fixtures.PageProgram;
import io.lograft.it.fixtures.PostgresServer;
import io.lograft.it.fixtures.SharedCluster;
import io.lograft.it.fixtures.Shell;
import io.lograft.model.TopicPartition;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The outbox and the stored offsets of "Write a safe application", against PostgreSQL. */
@Tag("clients")
@Tag("postgresql")
class ApplicationsGuideDatabaseTest {
    private static final String OUTBOX = "## An outbox";
    private static final String OFFSETS = "## Offsets in your database";
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @TempDir
    static Path packages;

    private static String python;

    @RegisterExtension
    final SharedCluster shared = new SharedCluster(1);

    @RegisterExtension
    final PostgresServer postgres = new PostgresServer();

    @TempDir
    Path folder;

    private final String group = "ledger-" + UUID.randomUUID();
    private final List<Running> programs = new ArrayList<>();
    private Lograft cluster;
    private Connection db;

    private record Running(Process process, Path output) {
        String awaitFailure() throws InterruptedException {
            assertThat(process.waitFor(PageProgram.WAIT)).as("the program ends").isTrue();
            assertThat(process.exitValue()).isNotZero();
            return contentOf(output.toFile());
        }

        void signal(String name) throws Exception {
            Shell.inRoot()
                    .run(PageProgram.WAIT, "bash", "-c", "kill -" + name + " " + process.pid())
                    .orFail();
        }

        void kill() {
            process.destroyForcibly().onExit().join();
        }
    }

    @BeforeAll
    static void installThePackage() throws Exception {
        InstalledPackages.python(packages);
        python = Shell.inRoot()
                .run(PageProgram.WAIT, "examples/python-with", "grpc", "google.protobuf", "psycopg")
                .orFail()
                .strip();
    }

    @BeforeEach
    void createTheTables() throws Exception {
        postgres.start();
        db = connect();
        sql(PageProgram.after(OUTBOX, GuidePrograms.PAGE, "sql").source());
        sql(PageProgram.after(OFFSETS, GuidePrograms.PAGE, "sql").source());
        sql("CREATE TABLE ledger (entry TEXT, writer TEXT)");
        cluster = Lograft.connect(shared.bootstrap());
        cluster.admin().createTopic(NewTopic.of("orders").withPartitions(4));
    }

    @AfterEach
    void stop() throws SQLException {
        programs.forEach(Running::kill);
        cluster.close();
        db.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"java", "python"})
    void twoRelaysWriteEachRowOnceAlsoIfOneIsFrozenAndLosesItsConnection(String language) throws Exception {
        try (Connection late = connect()) {
            late.setAutoCommit(false);
            late.createStatement().execute("INSERT INTO outbox VALUES (0, 'row 0')");
            Running old = start(language, OUTBOX);
            insertSlowly(1, 100);
            awaitEmptyOutbox();
            String connection =
                    sql("SELECT max(pid) FROM pg_stat_activity WHERE query LIKE '%outbox%' AND pid <> pg_backend_pid() AND query NOT LIKE 'INSERT%'")
                            .getFirst();
            start(language, OUTBOX);
            await(
                    "both relays run",
                    () -> sql("SELECT pid FROM pg_stat_activity WHERE query LIKE 'DELETE%'")
                                    .size()
                            == 2);
            insertSlowly(101, 1_000);
            insert(1_001, 1_600);
            await(
                    "a relay has rows",
                    () -> !sql("SELECT 1 FROM outbox WHERE seq IS NOT NULL").isEmpty() || isOutboxEmpty());
            old.signal("STOP");
            sql("SELECT pg_terminate_backend(" + connection + ")");
            insertSlowly(1_601, 1_700);
            old.signal("CONT");
            insertSlowly(1_701, 1_800);
            old.awaitFailure();
            awaitEmptyOutbox();
            late.commit();
        }
        awaitEmptyOutbox();

        List<String> expected = new ArrayList<>(rows(1, 1_800));
        expected.add("row 0");
        assertThat(written()).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"java", "python"})
    void aRelayRefusesADatabaseThatHasGoneBackUntilItIsToldToContinue(String language) throws Exception {
        insert(1, 10);
        sql("CALL number_outbox(0)");
        backUp();
        Running former = start(language, OUTBOX);
        insert(11, 20);
        awaitEmptyOutbox();
        former.kill();
        restore();
        insert(21, 600);

        for (int attempt = 0; attempt < 2; attempt++) {
            assertThat(start(language, OUTBOX).awaitFailure())
                    .contains("the database has gone back: the topic has sequence " + lastSequence());
        }
        assertThat(sql("SELECT count(*) FROM outbox")).containsExactly("590");
        acceptThatTheDatabaseHasGoneBack();
        start(language, OUTBOX);
        awaitEmptyOutbox();

        List<String> expected = new ArrayList<>(rows(1, 20));
        expected.addAll(rows(1, 10));
        expected.addAll(rows(21, 600));
        assertThat(written()).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"java", "python"})
    void noRowPassesOneThatTheTopicRefuses(String language) throws Exception {
        cluster.admin().alterTopic("orders", Map.of("max.message.bytes", "2000"), List.of());
        insert(1, 20);
        sql(
                "UPDATE outbox SET payload = (SELECT string_agg(md5(n::TEXT), '') FROM generate_series(1, 500) AS n) WHERE id = 5");

        assertThat(start(language, OUTBOX).awaitFailure()).contains("RECORD_TOO_LARGE");
        assertThat(written()).isEqualTo(rows(1, 4));
        sql("UPDATE outbox SET payload = 'row 5' WHERE id = 5");
        start(language, OUTBOX);
        awaitEmptyOutbox();

        assertThat(written()).isEqualTo(rows(1, 20));
    }

    /** After a failover, the former primary's relay sends a higher number before this database's rows are sent. */
    @Test
    void rowsThatAnotherDatabasesRelayHasPassedAreSentAfterTheRemedy() throws Exception {
        insert(1, 10);
        sql("CALL number_outbox(0)");
        long higher = Long.parseLong(sql("SELECT max(seq) + 1000 FROM outbox").getFirst());
        try (NamedProducer former = cluster.namedProducer("outbox")) {
            former.send(ProducerRecord.of("orders", "row 0").withPartition(0), higher)
                    .join();
        }

        assertThat(start("python", OUTBOX).awaitFailure()).contains("the database has gone back");
        acceptThatTheDatabaseHasGoneBack();
        Running relay = start("python", OUTBOX);
        await("the relay is done", () -> isOutboxEmpty() || !relay.process().isAlive());

        assertThat(written()).isEqualTo(rows(0, 10));
    }

    /** The former relay was stopped after it had numbered ten rows, and sent five of them. */
    @Test
    void theOutboxOfAnEarlierVersionContinues() throws Exception {
        sql("DROP TABLE outbox, outbox_counter");
        sql("CREATE TABLE outbox (id BIGINT PRIMARY KEY, payload TEXT NOT NULL, seq BIGINT)");
        sql("CREATE SEQUENCE outbox_seq");
        insert(1, 20);
        sql("UPDATE outbox SET seq = id WHERE id <= 10; SELECT setval('outbox_seq', 10)");
        try (NamedProducer former = cluster.namedProducer("outbox")) {
            for (int id = 1; id <= 5; id++) {
                former.send(ProducerRecord.of("orders", "row " + id).withPartition(0), id)
                        .join();
            }
        }

        sql(PageProgram.after("### Upgrade an outbox", "CHANGELOG.md", "sql").source());
        start("python", OUTBOX);
        awaitEmptyOutbox();

        assertThat(written()).isEqualTo(rows(1, 20));
    }

    /** The former relay's records arrive after the new one has checked the topic and numbered its rows. */
    @ParameterizedTest
    @ValueSource(strings = {"java", "python"})
    void theLateRecordsOfALostHistoryDisplaceNoRow(String language) throws Exception {
        backUp();
        insert(1, 10);
        sql("CALL number_outbox(0)");
        List<String> lostNumbers = sql("SELECT seq FROM outbox ORDER BY seq");
        restore();
        insert(11, 20);
        sql("CALL number_outbox(0)");
        try (NamedProducer former = cluster.namedProducer("outbox")) {
            for (int i = 0; i < 10; i++) {
                former.send(
                                ProducerRecord.of("orders", "row " + (i + 1)).withPartition(0),
                                Long.parseLong(lostNumbers.get(i)))
                        .join();
            }
        }

        start(language, OUTBOX);
        awaitEmptyOutbox();

        assertThat(written()).isEqualTo(rows(1, 20));
    }

    @ParameterizedTest
    @ValueSource(strings = {"java", "python"})
    void aRelayRefusesOldRowsOnlyIfTheBrokerDoesNotKnowItsName(String language) throws Exception {
        insert(1, 10);
        sql("CALL number_outbox(0); UPDATE outbox SET added = now() - INTERVAL '1 day'");

        assertThat(start(language, OUTBOX).awaitFailure()).contains("the broker may have forgotten");
        sql(remedy("UPDATE outbox SET added"));
        start(language, OUTBOX);
        awaitEmptyOutbox();
        sql("INSERT INTO outbox (id, payload, added) VALUES (11, 'row 11', now() - INTERVAL '1 day')");
        awaitEmptyOutbox();

        assertThat(written()).isEqualTo(rows(1, 11));
    }

    @ParameterizedTest
    @ValueSource(strings = {"java", "python"})
    void aFrozenOwnersPartitionsContinueAtTheStoredOffsets(String language) throws Exception {
        Running frozen = start(language, OFFSETS);
        publish(rows(1, 100));
        awaitLedger(100);
        publish(List.of("freeze"));
        publish(rows(101, 200));
        await("the first consumer is frozen", () -> Files.exists(folder.resolve("frozen")));

        start(language, OFFSETS);
        awaitLedger(201);
        frozen.signal("CONT");
        frozen.awaitFailure();

        assertThat(sql("SELECT entry FROM ledger WHERE entry <> 'freeze'"))
                .containsExactlyInAnyOrderElementsOf(rows(1, 200));
    }

    /** Members of two groups both take themselves for the owner, as a former owner does that has not noticed its loss. */
    @Test
    void twoOwnersOfAPartitionApplyEachRecordOnce() throws Exception {
        start("java", OFFSETS, group + "-java");
        start("python", OFFSETS, group + "-python");
        publish(rows(1, 4));
        await("both have read", () -> committedCount(group + "-java") + committedCount(group + "-python") == 8);

        publish(rows(5, 1_000));
        await("both have read all", () -> committedCount(group + "-java") + committedCount(group + "-python") == 2_000);

        assertThat(sql("SELECT entry FROM ledger")).containsExactlyInAnyOrderElementsOf(rows(1, 1_000));
    }

    @Test
    void aRebalanceSkipsAndRepeatsNothing() throws Exception {
        start("java", OFFSETS);
        publish(rows(1, 100));
        awaitLedger(100);
        start("python", OFFSETS);
        List<String> published = new ArrayList<>(rows(1, 100));
        await("both consumers write", () -> {
            List<String> more = rows(published.size() + 1, published.size() + 8);
            publish(more);
            published.addAll(more);
            return sql("SELECT DISTINCT writer FROM ledger").size() == 2;
        });
        awaitLedger(published.size());

        assertThat(sql("SELECT entry FROM ledger")).containsExactlyInAnyOrderElementsOf(published);
    }

    @ParameterizedTest
    @ValueSource(strings = {"java", "python"})
    void theStoredOffsetsDecideAndMustExist(String language) throws Exception {
        Running first = start(language, OFFSETS);
        publish(rows(1, 8));
        await("the group has committed", () -> committedCount(group) == 8);
        first.kill();
        sql("TRUNCATE ledger; UPDATE order_offsets SET next_offset = 1; DELETE FROM order_offsets WHERE part = 0");

        Running second = start(language, OFFSETS);
        awaitLedger(5);
        second.kill();
        sql("UPDATE order_offsets SET next_offset = 1000");

        assertThat(start(language, OFFSETS).awaitFailure()).contains("the stored offset is beyond the end");
        assertThat(sql("SELECT entry FROM ledger"))
                .containsExactlyInAnyOrder("row 1", "row 5", "row 6", "row 7", "row 8");
    }

    private Running start(String language, String heading) throws Exception {
        return start(language, heading, group);
    }

    private Running start(String language, String heading, String groupName) throws Exception {
        Path home = folder.resolve("program-" + programs.size());
        String source = GuidePrograms.source(language, heading).replace("\"ledger\"", '"' + groupName + '"');
        ProcessBuilder builder = new ProcessBuilder(GuidePrograms.command(source, home, python, shared.bootstrap()));
        builder.command().add(Integer.toString(postgres.port()));
        builder.environment().remove("LOGRAFT_SECURITY");
        builder.environment().put("PYTHONPATH", packages.toString());
        Path output = home.resolve("output");
        builder.directory(home.toFile()).redirectErrorStream(true).redirectOutput(output.toFile());
        programs.add(new Running(builder.start(), output));
        return programs.getLast();
    }

    private void acceptThatTheDatabaseHasGoneBack() throws Exception {
        sql(remedy("UPDATE outbox_counter").replace("SEQUENCE", Long.toString(lastSequence())));
    }

    /** Returns the statements with these words that the page's table of errors prints. */
    private static String remedy(String words) throws Exception {
        return Pattern.compile("\\| `([^`]*" + words + "[^`]*)` ?[,|]")
                .matcher(Files.readString(Shell.ROOT.resolve(GuidePrograms.PAGE)))
                .results()
                .map(found -> found.group(1))
                .findFirst()
                .orElseThrow();
    }

    private void await(String what, Callable<Boolean> condition) {
        Eventually.holds(
                Duration.ofSeconds(90),
                () -> what + "; the programs say "
                        + programs.stream()
                                .map(program -> contentOf(program.output().toFile()))
                                .toList(),
                condition);
    }

    private void awaitEmptyOutbox() {
        await("the outbox is empty", this::isOutboxEmpty);
    }

    private boolean isOutboxEmpty() throws SQLException {
        return sql("SELECT 1 FROM outbox LIMIT 1").isEmpty();
    }

    private void awaitLedger(int count) {
        await(
                "the ledger has " + count + " entries",
                () -> sql("SELECT 1 FROM ledger").size() >= count);
    }

    private long committedCount(String name) {
        try (Consumer consumer = cluster.consumer(name)) {
            return consumer.committed(Set.copyOf(consumer.partitionsOf("orders"))).values().stream()
                    .mapToLong(OffsetAndMetadata::offset)
                    .sum();
        }
    }

    private void backUp() throws SQLException {
        sql("CREATE TABLE saved_rows AS TABLE outbox; CREATE TABLE saved_counter AS TABLE outbox_counter");
    }

    private void restore() throws SQLException {
        sql(
                "TRUNCATE outbox, outbox_counter; INSERT INTO outbox TABLE saved_rows; INSERT INTO outbox_counter TABLE saved_counter");
    }

    private void insert(int first, int last) throws SQLException {
        sql("INSERT INTO outbox SELECT n, 'row ' || n FROM generate_series(" + first + ", " + last + ") AS n");
    }

    /** Rows that come this often keep the relays from pausing. */
    private void insertSlowly(int first, int last) throws SQLException {
        for (int id = first; id <= last; id++) {
            insert(id, id);
            sql("SELECT pg_sleep(0.002)");
        }
    }

    private static List<String> rows(int first, int last) {
        return IntStream.rangeClosed(first, last).mapToObj(id -> "row " + id).toList();
    }

    /** Writes to the four partitions in turn. */
    private void publish(List<String> values) {
        try (Producer producer = cluster.producer()) {
            for (int i = 0; i < values.size(); i++) {
                producer.send(ProducerRecord.of("orders", values.get(i)).withPartition(i % 4));
            }
        }
    }

    private long lastSequence() {
        return cluster.lastSequences("outbox", "orders").get(ORDERS);
    }

    private List<String> written() {
        try (Consumer consumer = cluster.consumer()) {
            consumer.assign(ORDERS);
            long end = consumer.endOffsets(List.of(ORDERS)).get(ORDERS);
            List<String> values = new ArrayList<>();
            while (consumer.position(ORDERS) < end) {
                consumer.poll(Duration.ofSeconds(1)).forEach(record -> values.add(record.valueText()));
            }
            return values;
        }
    }

    private Connection connect() throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:" + postgres.port() + "/postgres?user=postgres");
    }

    /** Runs statements, and returns the first column of the first one's rows. */
    private List<String> sql(String statements) throws SQLException {
        List<String> values = new ArrayList<>();
        try (Statement statement = db.createStatement()) {
            if (statement.execute(statements)) {
                ResultSet rows = statement.getResultSet();
                while (rows.next()) {
                    values.add(rows.getString(1));
                }
            }
        }
        return values;
    }
}
