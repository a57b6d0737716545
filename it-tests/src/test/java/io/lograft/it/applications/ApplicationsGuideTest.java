package io.lograft.it.applications;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.ProducerRecord;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.InstalledPackages;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.PageProgram;
import io.lograft.it.fixtures.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The programs of "Write a safe application", with what the page leaves out around them. */
@Tag("clients")
class ApplicationsGuideTest {
    private static final String PAGE = "docs/guides/applications.md";
    private static final List<String> LANGUAGES = List.of("java", "python");

    /** The first relay sees row 5 commit last. The second finds row 1 numbered, as if the first was killed before it deleted. */
    private static final String JAVA = """
            import io.lograft.client.*;
            import java.sql.*;
            import java.util.*;
            import java.util.concurrent.*;

            public class Program {
                static Connection db;
                static Deque<Integer> rows = new ArrayDeque<>(List.of(1, 2, 3, 4, 6, 7, 8, 9, 10, 11, 5));

                static void bill(String order) { System.out.println(order); }
                static void mail(String order) { System.out.println(order); }

                static boolean isRunning() throws SQLException {
                    Integer id = rows.poll();
                    return id != null && db.createStatement().executeUpdate("INSERT INTO outbox VALUES (" + id + ", 'java " + id + "', NULL)") == 1;
                }

                static void run(Lograft cluster) throws Exception { RELAY }

                public static void main(String[] arguments) throws Exception {
                    if (arguments.length == 0) { READER; return; }
                    db = DriverManager.getConnection("jdbc:h2:mem:;MODE=PostgreSQL");
                    db.createStatement().execute(arguments[0]);
                    try (Lograft cluster = Lograft.connect("localhost:7400")) {
                        run(cluster);
                        db.createStatement().execute("INSERT INTO outbox VALUES (1, 'java 1', 1)");
                        rows.add(12);
                        run(cluster);
                    }
                }
            }
            """;

    /** SQLite has no sequences, and marks parameters in another way. */
    private static final String PYTHON = """
            import itertools, signal, sqlite3, sys, time, types
            import lograft

            bill = mail = lambda order: print(order, flush=True)
            ids = [1, 2, 3, 4, 6, 7, 8, 9, 10, 11, 5]

            def is_running():
                return ids and db.execute("INSERT INTO outbox VALUES (%s, %s, NULL)", [ids[0], f"python {ids.pop(0)}"])

            if len(sys.argv) == 1:
                exec('''READER''')
                sys.exit()
            sqlite = sqlite3.connect(":memory:", isolation_level=None)
            sqlite.execute(sys.argv[1].split(";")[0])
            numbers = itertools.count(101)
            sqlite.create_function("nextval", 1, lambda name: next(numbers))
            db = types.SimpleNamespace(execute=lambda sql, values=(): sqlite.execute(sql.replace("%s", "?"), values))
            relay_source = '''RELAY'''
            with lograft.connect("localhost:7400") as cluster:
                exec(relay_source)
            db.execute("INSERT INTO outbox VALUES (1, 'python 1', 101)")
            ids.append(12)
            with lograft.connect("localhost:7400") as cluster:
                exec(relay_source)
            """;

    @TempDir
    static Path folder;

    private static String python;

    @RegisterExtension
    final ClusterProcesses broker = new ClusterProcesses(1);

    @TempDir
    Path root;

    @BeforeAll
    static void installThePackage() throws Exception {
        python = InstalledPackages.python(folder);
    }

    @BeforeEach
    void startTheBroker() throws IOException {
        broker.start(root, "offsets.topic.num.partitions=1", "share.coordinator.state.topic.num.partitions=1");
    }

    @Test
    void theConsumersAndWorkersHandleEachRecordOnce() throws Exception {
        try (Lograft cluster = Lograft.connect(broker.bootstrap())) {
            cluster.admin().createTopic(NewTopic.of("orders"));
            BooleanSupplier isCommitted = () -> cluster.admin()
                            .groups()
                            .lags(List.of("billing"))
                            .get("billing")
                            .orElse(-1)
                    == 0;
            BooleanSupplier isAcknowledged =
                    () -> cluster.queues().describe("mailer").lag() == 0;
            for (String language : LANGUAGES) {
                cluster.producer()
                        .send(ProducerRecord.of("orders", "for " + language))
                        .join();
                String printed = "for " + language + "\n";
                PageProgram.runUntil(printed, isCommitted, folder, program(language, "## A consumer"));
                PageProgram.runUntil(printed, isAcknowledged, folder, program(language, "## A worker"));
            }
        }
    }

    @Test
    @Tag("long")
    void theRelaysWriteALateRowAndRepeatNone() throws Exception {
        Operator operator = new Operator(broker);
        operator.runs("topic create orders");
        String tables = PageProgram.after("## An outbox", PAGE, "sql").source();

        for (String language : LANGUAGES) {
            String[] command = Stream.concat(Stream.of(program(language, "## A consumer")), Stream.of(tables))
                    .toArray(String[]::new);
            Shell.inRoot()
                    .in(folder)
                    .with("LOGRAFT_SECURITY", "")
                    .run(PageProgram.WAIT, command)
                    .orFail();
        }

        assertThat(operator.runs("consume orders --from-beginning --until-end").lines())
                .containsExactlyElementsOf(LANGUAGES.stream()
                        .flatMap(language ->
                                Stream.of(1, 2, 3, 4, 6, 7, 8, 9, 10, 11, 5, 12).map(id -> language + " " + id))
                        .toList());
    }

    /** Returns the command that runs this reader, or the relay if it gets the tables as an argument. */
    private String[] program(String language, String heading) throws IOException {
        String reader = PageProgram.after(heading, PAGE, language).source();
        String outbox = PageProgram.after("## An outbox", PAGE, language).source();
        if (language.equals("java")) {
            String source = JAVA.replace("READER", reader).replace("RELAY", outbox.replace("isRunning", "isRunning()"));
            return new PageProgram(source, "").compile(folder, broker.bootstrap());
        }
        String source = PYTHON.replace("READER", reader).replace("RELAY", outbox);
        Path file = new PageProgram(source, "").save(folder.resolve("program.py"), broker.bootstrap());
        return new String[] {python, file.toString()};
    }
}
