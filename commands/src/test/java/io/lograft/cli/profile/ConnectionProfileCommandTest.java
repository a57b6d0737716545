package io.lograft.cli.profile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.cli.CoreCommandLine;
import io.lograft.client.fake.FakeCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class ConnectionProfileCommandTest {
    @TempDir
    Path home;

    private final Map<String, String> environment = new HashMap<>();
    private Path file;
    private String out;
    private String err;

    @BeforeEach
    void setHome() {
        environment.put("HOME", home.toString());
        file = home.resolve(".config/lograft/profiles.properties");
    }

    @Test
    void commandsAskTheClusterOfTheProfile() {
        try (FakeCluster shop = new FakeCluster(1);
                FakeCluster lab = new FakeCluster(1)) {
            shop.createTopic("orders", 1);
            lab.createTopic("samples", 1);
            succeeds("profile create shop -b " + shop.bootstrap());
            // The name of a command is a name like any other.
            succeeds("profile create local -b " + lab.bootstrap());
            succeeds("profile use shop");

            assertThat(succeeds("topic list")).contains("orders");
            assertThat(succeeds("--profile local topic list")).contains("samples");
            assertThat(succeeds("profile list")).containsPattern("local +no ").containsPattern("shop +yes ");

            environment.put("LOGRAFT_BOOTSTRAP", lab.bootstrap());
            assertThat(succeeds("topic list")).contains("samples");
            succeeds("profile use shop");
            assertThat(err).startsWith("note: LOGRAFT_BOOTSTRAP is set");
        }
    }

    @Test
    @Tag("slow")
    void onlyTheOwnerMayReadThemAndTheDirectoryOfTheSecretsIsKept() throws IOException {
        Path security = home.resolve("größe = a\\b");
        assertThat(run("security", "init", "--dir", security.toString()))
                .as(err)
                .isZero();
        assertThat(run("profile", "create", "prod", "-b", "localhost:1", "--security", security.toString()))
                .as(err)
                .isZero();

        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(Files.getPosixFilePermissions(file.getParent()))
                .isEqualTo(PosixFilePermissions.fromString("rwx------"));
        assertThat(new ConnectionProfileStore(environment).read().named("prod").security())
                .contains(security);
    }

    @Test
    void aProfileStopsBeingInUse() {
        succeeds("profile create a -b localhost:1");
        succeeds("profile use a");
        succeeds("profile use --none");
        assertThat(new ConnectionProfileStore(environment).read().inUse()).isEmpty();

        succeeds("profile use a");
        assertThat(succeeds("profile delete a")).contains("no profile is in use now");
        assertThat(new ConnectionProfileStore(environment).read()).isEqualTo(ConnectionProfiles.NONE);
    }

    @Test
    void mistakesAreNamedAndChangeNothing() {
        succeeds("profile create a -b localhost:1");
        ConnectionProfiles before = new ConnectionProfileStore(environment).read();
        environment.put("LOGRAFT_BOOTSTRAP", "localhost:2");

        fails("profile create a -b localhost:2", "PROFILE_EXISTS");
        fails("profile create b", "missing: '--bootstrap");
        fails("profile create b -b localhost:port", "--bootstrap: ");
        fails("profile create ../b -b localhost:2", "a profile's name");
        fails("profile create b -b localhost:2 --security " + home.resolve("none"), "is not a directory");
        fails("profile use", "either NAME or --none");
        fails("profile use b", "no profile 'b'; choose from a");
        fails("profile delete b", "UNKNOWN_PROFILE");
        fails("topic list --profile b", "UNKNOWN_PROFILE");
        assertThat(new ConnectionProfileStore(environment).read()).isEqualTo(before);
    }

    @Test
    void aDamagedFileIsNamedAndStopsNoCommandWithAnAddress() throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, "use=gone\n");

        fails("topic list", file + " is damaged");
        fails("profile create a -b localhost:1", file + " is damaged");
        try (FakeCluster cluster = new FakeCluster(1)) {
            succeeds("topic list -b " + cluster.bootstrap());
        }
    }

    @Test
    void theEnvironmentSelectsTheDirectoryOfTheProfiles() {
        environment.put("XDG_CONFIG_HOME", home.resolve("other").toString());
        succeeds("profile create a -b localhost:1");
        assertThat(home.resolve("other/lograft/profiles.properties")).exists();
        assertThat(file).doesNotExist();

        environment.clear();
        fails("profile create a -b localhost:1", "set HOME or XDG_CONFIG_HOME");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a.security=~/files", "a.security=/files # old", "use=\"a\""})
    void theSyntaxOfAShellIsRefused(String line) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, "a.bootstrap=localhost:1\n" + line);

        fails("profile list", file + " is damaged, so edit or delete it: " + line.substring(0, line.indexOf('=')));
    }

    @Test
    void aDirectoryThatExistsMayHaveAnyName() throws IOException {
        Path security = Files.createDirectory(home.resolve("a$b #1"));
        ConnectionProfile profile = new ConnectionProfile("a", "localhost:1", Optional.of(security));
        ConnectionProfileStore store = new ConnectionProfileStore(environment);

        store.change(all -> all.with(profile));

        assertThat(store.read().byName()).containsEntry("a", profile);
    }

    @Test
    void aProfileThatCouldNotBeReadIsNotStored() {
        ConnectionProfile profile = new ConnectionProfile("a", "localhost:1", Optional.of(Path.of("/a$b")));

        assertThatThrownBy(() -> new ConnectionProfileStore(environment).change(all -> all.with(profile)))
                .hasMessageContaining("cannot be stored");
        assertThat(file).doesNotExist();
    }

    @Test
    void theFileIsReadAsAnEditorSavesIt() throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, "\ufeffshop.bootstrap = localhost:1\r\nuse=shop \r\n");

        assertThat(succeeds("profile list")).containsPattern("(?m)^shop +yes +localhost:1");
    }

    @Test
    void theVariableChoosesTheProfileAndAChangeNamesIt() {
        try (FakeCluster prod = new FakeCluster(1);
                FakeCluster staging = new FakeCluster(1)) {
            prod.createTopic("orders", 1);
            staging.createTopic("samples", 1);
            succeeds("profile create prod -b " + prod.bootstrap());
            succeeds("profile create staging -b " + staging.bootstrap());
            succeeds("profile use prod");
            environment.put("LOGRAFT_PROFILE", "staging");

            assertThat(succeeds("topic list")).contains("samples");
            assertThat(err).isEmpty();
            fails("topic delete orders", "note: using profile staging (" + staging.bootstrap());
            assertThat(succeeds("topic list -b " + prod.bootstrap())).contains("orders");

            environment.put("LOGRAFT_BOOTSTRAP", prod.bootstrap());
            fails("topic list", "are both set");
        }
    }

    @Test
    void linesThatAPersonWroteAreUnderstoodOrNamedAndStay() throws IOException {
        String lines =
                "# Ours\na.bootstrap=localhost:1,\\\n  localhost:2\n\na.security=/files\ndev.bootstrap.servers=localhost:3\n";
        Files.createDirectories(file.getParent());
        Files.writeString(file, lines);

        succeeds("profile use a");

        assertThat(err).contains("ignored", "dev.bootstrap.servers");
        assertThat(file).hasContent(lines + "use=a\n");
        assertThat(new ConnectionProfileStore(environment).read().inUse())
                .contains(new ConnectionProfile("a", "localhost:1,localhost:2", Optional.of(Path.of("/files"))));
    }

    private String succeeds(String line) {
        assertThat(run(line.split(" ", -1))).as(err).isZero();
        return out;
    }

    private void fails(String line, String message) {
        assertThat(run(line.split(" ", -1))).isNotZero();
        assertThat(err).contains(message);
    }

    private int run(String... words) {
        ByteArrayOutputStream outBytes = new ByteArrayOutputStream();
        ByteArrayOutputStream errBytes = new ByteArrayOutputStream();
        int status = CoreCommandLine.run(
                words, environment, outBytes, new PrintStream(errBytes, true, StandardCharsets.UTF_8));
        out = outBytes.toString(StandardCharsets.UTF_8);
        err = errBytes.toString(StandardCharsets.UTF_8);
        return status;
    }
}
