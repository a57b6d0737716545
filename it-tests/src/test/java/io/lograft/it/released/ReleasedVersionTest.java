package io.lograft.it.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.cli.Main;
import io.lograft.it.ClusterProcesses;
import io.lograft.it.hosts.Commands;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Whatever worked with a released version works with this one: its data open whole, its programs run on the SDK of then
 * and of today, and commands, options, JSON fields, settings and metrics are still there.
 *
 * <p>To keep what a new version promises: give it a directory with what {@link Release} lists, and run this test with
 * {@code -Dlograft.rewrite=true} on that version, which writes {@code replies.txt} and {@code metrics.txt}.
 */
@Tag("it")
class ReleasedVersionTest {
    /** Where a broker listens and keeps its data is up to the test. */
    private static final Set<String> PLACES =
            Set.of("broker.id", "listeners", "advertised.address", "log.dirs", "metadata.dir", "metadata.voters");

    /** The data grow old in the repository; nothing of them may go, or be closed and compacted, for its age. */
    private static final List<String> KEPT = List.of(
            "log.retention.ms=-1",
            "log.roll.ms=3000000000000",
            "offsets.retention.minutes=2000000000",
            "producer.id.expiration.ms=3000000000000");

    private static final Pattern OPTION = Pattern.compile("(?<=[\\s\\[,])--?[a-zA-Z][\\w-]*");

    @RegisterExtension
    final ClusterProcesses broker = new ClusterProcesses(1);

    @TempDir
    Path directory;

    static List<Release> releases() throws IOException {
        return Release.all();
    }

    @ParameterizedTest
    @MethodSource("releases")
    void dataOpenAndProgramsGoOn(Release release) throws Exception {
        Path home = Files.createDirectories(ClusterProcesses.home(directory, 1));
        Commands.run(
                "tar", "-xzf", release.file("data.tar.gz").toString(), "-C", home.toString(), "--strip-components=1");
        broker.start(directory, settings(release));

        for (String sdk : List.of(ClusterProcesses.todaysClassPath(), release.classPath())) {
            assertThat(program(release, sdk, "check")).contains("checks passed");
            assertThat(program(release, sdk, "use")).contains("checks passed");
        }

        Map<String, Map<String, String>> replies =
                BrokerReplies.commands(broker.address(1), ClusterProcesses.logDirectory(directory, 1));
        Set<String> metrics = BrokerReplies.metrics("127.0.0.1:" + (broker.grpcPort(1) + 2));
        if (Boolean.getBoolean("lograft.rewrite")) {
            Files.write(release.file("replies.txt"), lines(replies));
            Files.write(release.file("metrics.txt"), metrics);
        }
        assertThat(missingFields(release, replies))
                .as("JSON fields that are gone")
                .isEmpty();
        assertThat(metrics).as("metrics and their labels").containsAll(release.lines("metrics.txt"));
    }

    @ParameterizedTest
    @MethodSource("releases")
    void eachCommandHasItsOptions(Release release) throws IOException {
        for (String line : release.lines("commands.txt")) {
            String command = line.substring(0, line.indexOf(':')).strip();
            List<String> options =
                    List.of(line.substring(line.indexOf(':') + 1).strip().split(" "));
            assertThat(optionsOf(command)).as(command).containsAll(options);
        }
    }

    /** All settings that the version had, with their defaults of then. An empty default is left out. */
    private static String[] settings(Release release) throws IOException {
        Stream<String> defaults = release.lines("settings.txt").stream()
                .filter(line -> !line.endsWith("=") && !PLACES.contains(line.substring(0, line.indexOf('='))));
        return Stream.concat(defaults, KEPT.stream()).toArray(String[]::new);
    }

    /** What the program printed that was compiled with the version, on this SDK. */
    private String program(Release release, String sdk, String verb) {
        return Commands.run(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                release.file("classes") + File.pathSeparator + sdk,
                "Released",
                verb,
                broker.address(1));
    }

    /** The options in the help of a command such as {@code lograft topic create}. */
    private static Set<String> optionsOf(String command) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrintStream print = new PrintStream(out, true, StandardCharsets.UTF_8);
        List<String> arguments = new ArrayList<>(List.of(command.split(" ")));
        arguments.removeFirst();
        arguments.add("--help");
        assertThat(Main.run(arguments.toArray(String[]::new), Map.of(), print, print))
                .as(command + " --help")
                .isZero();
        return OPTION.matcher(out.toString(StandardCharsets.UTF_8))
                .results()
                .map(found -> found.group())
                .collect(Collectors.toSet());
    }

    private static List<String> lines(Map<String, Map<String, String>> replies) {
        List<String> lines = new ArrayList<>();
        replies.forEach((command, fields) -> {
            lines.add("$ " + command);
            fields.forEach((path, type) -> lines.add(path + " " + type));
        });
        return lines;
    }

    private static List<String> missingFields(Release release, Map<String, Map<String, String>> replies)
            throws IOException {
        List<String> missing = new ArrayList<>();
        String command = "";
        for (String line : release.lines("replies.txt")) {
            if (line.startsWith("$ ")) {
                command = line.substring(2);
                continue;
            }
            int space = line.lastIndexOf(' ');
            String today = replies.getOrDefault(command, new TreeMap<>()).get(line.substring(0, space));
            if (!JsonShape.isReadable(line.substring(space + 1), today)) {
                missing.add(command + ": " + line + ", now " + today);
            }
        }
        return missing;
    }
}
