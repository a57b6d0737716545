package io.lograft.it.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.ScriptedJava;
import io.lograft.it.fixtures.Shell;
import io.lograft.testing.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Brokers and commands on systems with German messages. The Turkish locale has a dotless i and decimal commas, and the
 * Egyptian one has other digits. It needs Debian's packages locales and libc-l10n.
 */
@Tag("commands")
@Tag("locales")
@Tag("long")
class OtherLocaleTest {
    private static final String TURKISH = "tr_TR.UTF-8";
    private static final String EGYPTIAN = "ar_EG.UTF-8";
    private static final String FULL_DISK = "No space left on device";

    @TempDir
    static Path locales;

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(3);

    @TempDir
    Path directory;

    @BeforeAll
    static void compileLocales() throws Exception {
        for (String name : List.of(TURKISH, EGYPTIAN)) {
            Shell.inRoot()
                    .run(
                            Operator.WAIT,
                            "localedef",
                            "-f",
                            "UTF-8",
                            "-i",
                            name.replace(".UTF-8", ""),
                            locales + "/" + name)
                    .orFail();
            assertThat(run(name, "cat pom.xml > /dev/full").err()).contains("kein Speicherplatz");
        }
    }

    /** The grace outlasts the wait, so only the refused connection can tell the controller. No launcher helps here. */
    @Test
    void aKilledBrokerIsFencedAtOnce() throws Exception {
        brokers.ids().forEach(id -> brokers.surround(id, variables(TURKISH)));
        brokers.start(directory, "broker.session.timeout.ms=600000", "broker.disconnect.grace.ms=60000");
        Operator operator = new Operator(brokers);
        operator.runs("topic create INDEX -p 3 -r 3");
        for (int id : brokers.ids()) {
            operator.awaitsHealth();
            brokers.kill(List.of(id));
            Eventually.holds(
                    Duration.ofSeconds(40),
                    "broker " + id + " is fenced",
                    () -> operator.tries("broker list").out().contains("fenced"));
            brokers.restart(List.of(id));
        }
    }

    @Test
    void aBrokerWithoutALauncherGetsEnglishMessages() throws Exception {
        List<String> command = ClusterProcesses.command(List.of("start", "-c", directory + "/" + "x".repeat(300)));
        assertThat(shell(TURKISH)
                        .run(Operator.WAIT, command.toArray(String[]::new))
                        .err())
                .contains("File name too long");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "LANG=$LC_ALL LC_ALL=", "LC_MESSAGES=$LC_ALL LANG=C.UTF-8 LC_ALL=", "LC_ALL=C"})
    void theLauncherAndTheImageGiveEnglishMessages(String assignments) throws Exception {
        assertThat(run(TURKISH, assignments + " bin/lograft --version > /dev/full")
                        .err())
                .contains(FULL_DISK);

        ScriptedJava.create(directory, "25.0.3", "locale charmap\ncat pom.xml > /dev/full");
        Shell.Result image =
                run(TURKISH, assignments + " LOGRAFT_JAVA_HOME=" + directory + " docker/image/lograft topic list");
        assertThat(image.out()).isEqualTo("UTF-8\n");
        assertThat(image.err()).contains(FULL_DISK);
    }

    @ParameterizedTest
    @ValueSource(strings = {TURKISH, EGYPTIAN})
    void aLocalClusterWorksAndAWorkersProgramKeepsItsLocale(String locale) throws Exception {
        String lines = """
            export LOGRAFT_BOOTSTRAP=127.0.0.1:$port
            trap 'bin/lograft local stop --dir "$data"' EXIT
            bin/lograft local start --dir "$data" --brokers 1 --port "$port" --kafka-port 0
            bin/lograft topic create INDEX -p 1 -c min.cleanable.dirty.ratio=0.25 -c segment.bytes=16MiB
            grep -rq --include=broker.properties "^listeners=.*$port" "$data"
            echo job | bin/lograft produce INDEX
            bin/lograft local stop --dir "$data"
            bin/lograft local start --dir "$data"
            for LC_ALL in "$LC_ALL" C; do
              bin/lograft queue create "$LC_ALL" --topic INDEX
              bin/lograft queue work "$LC_ALL" --until-empty -- sh -c 'echo "$(cat) in $LC_ALL,$LANGUAGE,${LC_MESSAGES-unset}"'
            done
            """;
        assertThat(shell(locale)
                        .with("port", Integer.toString(FreePorts.forBrokers(1)))
                        .with("data", directory + "/local")
                        .with("LC_MESSAGES", "")
                        .run(Operator.WAIT.multipliedBy(2), "bash", "-ec", lines)
                        .orFail())
                .contains("job in " + locale + ",de,unset", "job in C,de,unset");
    }

    private static Shell.Result run(String locale, String line) throws Exception {
        return shell(locale).run(Operator.WAIT, "bash", "-c", line);
    }

    private static Shell shell(String locale) {
        Map<String, String> environment = new HashMap<>(Shell.asBuilt().environment());
        environment.putAll(variables(locale));
        return new Shell(Shell.ROOT, environment);
    }

    private static Map<String, String> variables(String locale) {
        return Map.of("LOCPATH", locales.toString(), "LC_ALL", locale, "LANGUAGE", "de");
    }
}
