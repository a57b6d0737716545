package io.lograft.it.console;

import io.lograft.it.fixtures.Curl;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.MissingProgram;
import io.lograft.it.fixtures.Shell;
import io.lograft.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** A real Keycloak on loopback, with one realm and a database in memory. */
final class KeycloakServer implements AutoCloseable {
    private static final Path HOME = Shell.ROOT.resolve("target/keycloak");
    /** Its first start builds the server. */
    private static final Duration START_MAX = Duration.ofMinutes(10);

    final String adminPassword = UUID.randomUUID().toString();

    private final int port = FreePorts.one();
    private final Path realmFile = HOME.resolve("data/import/shop-realm.json");
    private final Path output;
    private Process process;

    /** Skips the test if Keycloak is not installed. */
    KeycloakServer(Path directory) {
        if (!Files.exists(HOME.resolve("bin/kc.sh"))) {
            new MissingProgram("the test with Keycloak", "run mvn -f it-tests/keycloak package").skipTest();
        }
        output = directory.resolve("keycloak.out");
    }

    /** Returns once the realm is served. */
    void start(String realm) throws IOException {
        Files.createDirectories(realmFile.getParent());
        Files.writeString(realmFile, realm);
        ProcessBuilder server = new ProcessBuilder(
                        "sh",
                        HOME + "/bin/kc.sh",
                        "start-dev",
                        "--import-realm",
                        "--db=dev-mem",
                        "--http-host=127.0.0.1",
                        "--http-port=" + port)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        server.environment()
                .putAll(Map.of(
                        "JAVA_HOME", System.getProperty("java.home"),
                        "JAVA_OPTS_KC_HEAP", "-Xmx512m",
                        "JAVA_OPTS_APPEND", "-XX:TieredStopAtLevel=1",
                        "KC_BOOTSTRAP_ADMIN_USERNAME", "admin",
                        "KC_BOOTSTRAP_ADMIN_PASSWORD", adminPassword));
        process = server.start();
        awaitReady();
    }

    /** The name makes it another site than the console at 127.0.0.1, as it is in production. */
    String url() {
        return "http://localhost:" + port;
    }

    private void awaitReady() {
        Eventually.holds(START_MAX, "Keycloak has started", () -> {
            String said = Files.readString(output);
            if (!process.isAlive()) {
                throw new AssertionError("Keycloak has ended: " + said);
            }
            return said.contains("Listening on")
                    && new Curl(url(), List.of()).get("/realms/shop").status() == 200;
        });
    }

    @Override
    public void close() throws IOException {
        if (process != null) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly().onExit().join();
        }
        Files.deleteIfExists(realmFile);
    }
}
