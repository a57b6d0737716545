package io.lograft.it.table;

import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Shell;
import io.lograft.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** A PostgreSQL server, and Kafka Connect with Debezium, which sends its changes to the topics "shop.public.TABLE". */
final class DebeziumSource implements AfterEachCallback {
    private static final String USER = "postgres";

    /** PostgreSQL refuses to run as root. */
    private static final boolean IS_ROOT = System.getProperty("user.name").equals("root");

    private Path home;
    private Path programs;
    private int port;
    private boolean isRunning;
    private Process connect;

    void startDatabase() throws Exception {
        try (Stream<Path> versions = Files.list(Path.of("/usr/lib/postgresql"))) {
            programs = versions.map(version -> version.resolve("bin"))
                    .filter(bin -> Files.exists(bin.resolve("initdb")))
                    .max(Comparator.naturalOrder())
                    .orElseThrow();
        }
        home = Files.createTempDirectory("postgresql");
        if (IS_ROOT) {
            Files.setOwner(
                    home, home.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(USER));
        }
        port = FreePorts.forBrokers(1);
        run(
                "initdb",
                "--pgdata=data",
                "--username=" + USER,
                "--auth=trust",
                "--encoding=UTF8",
                "--no-locale",
                "--no-sync");
        String settings = "-h 127.0.0.1 -p " + port + " -k '' -c wal_level=logical -c fsync=off -c timezone=UTC";
        run("pg_ctl", "start", "--pgdata=data", "--log=postgresql.log", "--options=" + settings);
        isRunning = true;
    }

    /** Runs statements, and returns the rows, with "|" between the columns. */
    List<String> sql(String statements) throws Exception {
        return run("psql", "-XAtq", "-h127.0.0.1", "-p" + port, "-U" + USER, "-Pnull=null", "-c", statements)
                .lines()
                .toList();
    }

    private String run(String program, String... arguments) throws Exception {
        List<String> command = new ArrayList<>();
        if (IS_ROOT) {
            command.addAll(List.of("setpriv", "--reuid=" + USER, "--regid=" + USER, "--clear-groups"));
        }
        command.add(programs.resolve(program).toString());
        command.addAll(List.of(arguments));
        return Shell.inRoot()
                .in(home)
                .with("PGCLIENTENCODING", "UTF8")
                .run(Operator.WAIT, command.toArray(String[]::new))
                .orFail();
    }

    /** Starts Connect with these settings of its converters. It does not wait for the start. */
    void startConnect(String kafkaBootstrap, String converters) throws IOException {
        Path jars = Shell.ROOT.resolve("target/debezium");
        if (!Files.isDirectory(jars)) {
            throw new AssertionError(jars + " is missing; it is made by: mvn -f it-tests/debezium package");
        }
        Files.writeString(
                home.resolve("worker.properties"), converters + """
                bootstrap.servers=%s
                listeners=http://127.0.0.1:%d
                plugin.discovery=service_load
                offset.storage.file.filename=offsets
                """.formatted(kafkaBootstrap, FreePorts.forBrokers(1)));
        Files.writeString(home.resolve("connector.properties"), """
                name=shop
                connector.class=io.debezium.connector.postgresql.PostgresConnector
                plugin.name=pgoutput
                topic.prefix=shop
                database.hostname=127.0.0.1
                database.port=%d
                database.user=postgres
                database.dbname=postgres
                """.formatted(port));
        connect = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx384m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:-UsePerfData",
                        "-cp",
                        jars + "/*",
                        "org.apache.kafka.connect.cli.ConnectStandalone",
                        "worker.properties",
                        "connector.properties")
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(home.resolve("connect.log").toFile())
                .start();
    }

    @Override
    public void afterEach(ExtensionContext context) throws Exception {
        if (connect != null) {
            connect.destroyForcibly().onExit().join();
            if (context.getExecutionException().isPresent()) {
                List<String> lines = Files.readAllLines(home.resolve("connect.log"));
                System.out.println("Connect said:\n"
                        + String.join("\n", lines.subList(Math.max(0, lines.size() - 60), lines.size())));
            }
        }
        if (isRunning) {
            run("pg_ctl", "stop", "--pgdata=data", "--mode=immediate");
        }
        if (home != null) {
            ClusterProcesses.deleteTree(home);
        }
    }
}
