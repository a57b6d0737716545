package io.lograft.broker.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.cli.Main;
import io.lograft.client.Credentials;
import io.lograft.client.Lograft;
import io.lograft.client.LograftOptions;
import io.lograft.testing.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Kafka's own kafka-acls and kafka-configs against {@code lograft local start --secure}. */
@Timeout(300)
class AccessToolsTest {
    @TempDir
    Path directory;

    private int port;

    @AfterEach
    void stop() {
        lograft("local stop --dir " + directory);
    }

    @Test
    void theyChangeAndShowWhatOurCommandsDo() throws Exception {
        port = FreePorts.forBrokers(1);
        assertThat(lograft("local start --secure -n 1 --port " + port + " --dir " + directory))
                .contains("export LOGRAFT_SECURITY=" + directory.resolve("security"));
        String acls = "org.apache.kafka.tools.AclCommand ";
        String configs = "kafka.admin.ConfigCommand --entity-type users ";

        tool(acls + "--add --allow-principal User:alice --producer --topic shop- --resource-pattern-type prefixed");
        assertThat(lograft("security explain alice write shop-1")).startsWith("allowed");
        lograft("security grant Role:shop read shop-1 --deny --host 10.0.0.1");
        assertThat(tool(acls + "--list --topic shop-1 --resource-pattern-type match"))
                .contains(
                        "principal=User:alice",
                        "principal=Role:shop, host=10.0.0.1, operation=READ, permissionType=DENY");
        tool(acls + "--remove --force --topic shop- --resource-pattern-type prefixed");
        assertThat(lograft("security rules")).contains("Role:shop").doesNotContain("alice");

        tool(configs + "--entity-name alice --alter --add-config SCRAM-SHA-512=[iterations=8192,password=secret]");
        try (Lograft alice = Lograft.connect(
                LograftOptions.of("127.0.0.1:" + port),
                Credentials.of(directory.resolve("security")).withPassword("alice", "secret"))) {
            assertThatThrownBy(alice.admin()::describeQuorum).hasMessageContaining("User:alice from 127.0.0.1 may not");
        }
        lograft("security quota set --user * request_percentage=50");
        tool(configs
                + "--entity-default --alter --add-config producer_byte_rate=1024 --delete-config request_percentage");
        assertThat(tool(configs + "--describe"))
                .contains("default user-principal are producer_byte_rate=1024", "SCRAM-SHA-512=iterations=8192")
                .doesNotContain("request_percentage");
        tool(configs + "--entity-name alice --alter --delete-config SCRAM-SHA-512");
        assertThat(lograft("security user list")).doesNotContain("alice");

        assertThat(tool("io.lograft.cli.kafka.KafkaTools kafka-topics.sh --create --topic ours"))
                .contains("Created topic ours");
    }

    private String lograft(String line) {
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        int status = Main.run(
                line.split(" ", -1),
                Map.of("LOGRAFT_BOOTSTRAP", "127.0.0.1:" + port, "LOGRAFT_SECURITY", directory + "/security"),
                said,
                new PrintStream(said, true, StandardCharsets.UTF_8));
        assertThat(status).as(said.toString(StandardCharsets.UTF_8)).isZero();
        return said.toString(StandardCharsets.UTF_8);
    }

    private String tool(String line) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path")));
        command.addAll(List.of(line.split(" ", -1)));
        command.addAll(List.of(
                "--bootstrap-server",
                "127.0.0.1:" + (port + 3),
                "--command-config",
                directory + "/security/client.properties"));
        Process tool = new ProcessBuilder(command).redirectErrorStream(true).start();
        String said = new String(tool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(tool.waitFor()).as(said).isZero();
        return said;
    }
}
