package io.lograft.it.table;

import io.lograft.it.fixtures.PostgresServer;
import io.lograft.it.fixtures.Shell;
import io.lograft.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** A PostgreSQL server, and Kafka Connect with Debezium, which sends its changes to the topics "shop.public.TABLE". */
final class DebeziumSource implements AfterEachCallback {
    private final PostgresServer database = new PostgresServer();
    private Path home;
    private Process connect;

    void startDatabase() throws Exception {
        database.start();
        home = database.home();
    }

    /** Runs statements, and returns the rows, with "|" between the columns. */
    List<String> sql(String statements) throws Exception {
        return database.sql(statements);
    }

    /** Starts Connect with these settings of the connector. It does not wait for the start. */
    void startConnect(String kafkaBootstrap, String settings) throws IOException {
        Path jars = Shell.ROOT.resolve("target/debezium");
        if (!Files.isDirectory(jars)) {
            throw new AssertionError(jars + " is missing; it is made by: mvn -f it-tests/debezium package");
        }
        Files.writeString(home.resolve("worker.properties"), """
                key.converter=org.apache.kafka.connect.json.JsonConverter
                value.converter=org.apache.kafka.connect.json.JsonConverter
                bootstrap.servers=%s
                listeners=http://127.0.0.1:%d
                plugin.discovery=service_load
                offset.storage.file.filename=offsets
                """.formatted(kafkaBootstrap, FreePorts.forBrokers(1)));
        Files.writeString(home.resolve("connector.properties"), settings + """
                name=shop
                connector.class=io.debezium.connector.postgresql.PostgresConnector
                plugin.name=pgoutput
                topic.prefix=shop
                database.hostname=127.0.0.1
                database.port=%d
                database.user=postgres
                database.dbname=postgres
                """.formatted(database.port()));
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
        database.afterEach(context);
    }
}
