package io.lograft.suite;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.Shell;
import io.lograft.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Kafka's own kafka-acls and kafka-configs against {@code lograft local start --secure}. */
@Tag("security")
@Timeout(300)
@Tag("long")
class AccessToolsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final int port = FreePorts.forBrokers(1);

    @TempDir
    Path directory;

    @AfterEach
    void stop() throws Exception {
        lograft("local stop --dir " + directory);
    }

    @Test
    void theyChangeAndShowWhatOurCommandsDo() throws Exception {
        assertThat(lograft("local start --secure -n 1 --port " + port + " --dir " + directory))
                .contains("export LOGRAFT_SECURITY=" + security());
        String acls = "org.apache.kafka.tools.AclCommand ";
        String configs = "org.apache.kafka.tools.ConfigCommand --entity-type users ";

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
        Shell.Result refused = run(holder("alice", "secret"), "bin/lograft metadata status");
        assertThat(refused.status()).isEqualTo(1);
        assertThat(refused.err()).contains("User:alice from 127.0.0.1 may not");
        lograft("security quota set --user * request_percentage=50");
        tool(configs
                + "--entity-default --alter --add-config producer_byte_rate=1024 --delete-config request_percentage");
        assertThat(tool(configs + "--describe"))
                .contains("default user-principal are producer_byte_rate=1024", "SCRAM-SHA-512=iterations=8192")
                .doesNotContain("request_percentage");
        tool(configs + "--entity-name alice --alter --delete-config SCRAM-SHA-512");
        assertThat(lograft("security user list")).doesNotContain("alice");

        assertThat(run(security(), "bin/kafka-topics.sh --create --topic ours" + connection())
                        .orFail())
                .contains("Created topic ours");
    }

    private Path security() {
        return directory.resolve("security");
    }

    /** The files with which a client signs in by password. */
    private Path holder(String user, String password) throws IOException {
        Path holder = Files.createDirectory(directory.resolve(user));
        Files.copy(security().resolve("ca.crt"), holder.resolve("ca.crt"));
        Files.writeString(holder.resolve("user"), user);
        Files.writeString(holder.resolve("password"), password);
        return holder;
    }

    private String lograft(String line) throws IOException, InterruptedException {
        return run(security(), "bin/lograft " + line).bothOrFail();
    }

    private Shell.Result run(Path holder, String line) throws IOException, InterruptedException {
        return Shell.asBuilt()
                .with("LOGRAFT_BOOTSTRAP", "127.0.0.1:" + port)
                .with("LOGRAFT_SECURITY", holder.toString())
                .run(TIMEOUT, line.split(" ", -1));
    }

    private String tool(String line) throws IOException, InterruptedException {
        String java = System.getProperty("java.home") + "/bin/java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC ";
        return Shell.inRoot()
                .with("CLASSPATH", System.getProperty("java.class.path"))
                .run(TIMEOUT, (java + line + connection()).split(" ", -1))
                .bothOrFail();
    }

    private String connection() {
        return " --bootstrap-server 127.0.0.1:" + (port + 3) + " --command-config "
                + security().resolve("client.properties");
    }
}
