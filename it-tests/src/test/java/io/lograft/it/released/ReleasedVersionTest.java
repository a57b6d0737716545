package io.lograft.it.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.cli.Main;
import io.lograft.client.Lograft;
import io.lograft.client.queue.Delivery;
import io.lograft.client.queue.QueueConsumer;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Shell;
import io.lograft.it.hosts.Commands;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.model.OffsetGaps;
import io.lograft.testing.TestSize;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The data of every released version open whole. The programs of the last one run on the SDK of then and of today, and its
 * commands, options, JSON fields, settings and metrics are still there.
 *
 * <p>To keep what a new version promises, add its commit to {@code versions.txt}, and give it a directory with what {@link Release}
 * lists. Then run this test with {@code -Dlograft.rewrite=true} on that version, which writes {@code replies.txt} and
 * {@code metrics.txt} if they are missing.
 */
@Tag("upgrade")
class ReleasedVersionTest {
    /** The changelog says what takes their place. */
    private static final List<String> REMOVED_OPTIONS =
            List.of("lograft topic restore --replaced-records", "lograft topic restore --key-hash");

    /** Where a broker listens and keeps its data is up to the test. */
    private static final Set<String> PLACES =
            Set.of("broker.id", "listeners", "advertised.address", "log.dirs", "metadata.dir", "metadata.voters");

    private static final Pattern OPTION = Pattern.compile("(?<=[\\s\\[,])--?[a-zA-Z][\\w-]*");

    @RegisterExtension
    final ClusterProcesses broker =
            new ClusterProcesses(1).withKafka().withRegistry().withRest();

    @TempDir
    Path directory;

    static List<Release> releasesToOpen() {
        return those(release -> true);
    }

    @ParameterizedTest
    @MethodSource("releasesToOpen")
    void releasedDataOpensAndReleasedProgramsRunWithTodaysSdk(Release release) throws Exception {
        broker.start(directory, unpack(release));

        runPrograms(release, ClusterProcesses.todaysClassPath());
        if (release.speaksKafka()) {
            checkWithKafkasClients();
        }
        if (release.hasPolicies()) {
            checkWithScript(release);
        }

        if (release.equals(Release.last())) {
            checkRepliesAndMetrics(release);
        }
        if (release.hasBucket()) {
            new Operator(broker, security().toString()).runs("storage verify");
            redriveDeadLetters();
        }
    }

    private void checkRepliesAndMetrics(Release release) throws Exception {
        plantLeftoverKey();
        Map<String, Map<String, String>> replies =
                BrokerReplies.commands(release, broker.address(1), ClusterProcesses.logDirectory(directory, 1));
        Set<String> metrics = BrokerReplies.metrics("127.0.0.1:" + (broker.grpcPort(1) + 2));
        if (Boolean.getBoolean("lograft.rewrite") && !Files.exists(release.file("replies.txt"))) {
            Files.write(release.file("replies.txt"), lines(replies));
            Files.write(release.file("metrics.txt"), metrics);
        }
        assertThat(missingFields(release, replies))
                .as("JSON fields that are gone")
                .isEmpty();
        assertThat(metrics).as("metrics and their labels").containsAll(release.lines("metrics.txt"));
    }

    @ParameterizedTest
    @MethodSource("releasesToOpen")
    @Tag("long")
    void aCopyOfReleasedFilesIsRestoredWithAGap(Release release) throws IOException {
        String[] settings = unpack(release);
        Operator operator = new Operator(broker);
        assertThat(operator.runs(
                        "cluster restore-files --earlier-restores 0 " + ClusterProcesses.logDirectory(directory, 1)))
                .contains("raises the metadata version");

        broker.start(directory, settings);

        operator.sees("topic describe", " " + 2 * OffsetGaps.STEP + " +" + 2 * OffsetGaps.STEP + " ");
        if (release.hasBucket()) {
            operator.runs("storage verify");
        }
    }

    @Test
    void programsRunWithTheSdkOfTheLastRelease() throws IOException {
        Release release = Release.last();
        String sdk = release.classPath();
        broker.start(directory, unpack(release));

        runPrograms(release, sdk);
    }

    private void runPrograms(Release release, String sdk) {
        assertThat(program(sdk, "Released", "check", broker.address(1))).contains("checks passed");
        assertThat(program(sdk, "Released", "use", broker.address(1))).contains("checks passed");
        if (release.hasBucket()) {
            checkTransactionsAndQueue(sdk);
        }
        if (release.hasSchemas()) {
            checkSchemasAndJournal(sdk);
        }
    }

    /** Returns the releases that have it at the full size, and otherwise the last of them. */
    private static List<Release> those(Predicate<Release> hasIt) {
        List<Release> all = Release.all().stream().filter(hasIt).toList();
        return TestSize.of(List.of(all.getLast()), all);
    }

    static List<Release> releasesWithBackups() {
        return those(Release::speaksKafka);
    }

    @ParameterizedTest
    @MethodSource("releasesWithBackups")
    @Tag("long")
    void aMetadataBackupIsRestoredAndUpgraded(Release release) throws Exception {
        String sdk = ClusterProcesses.todaysClassPath();
        String[] withoutFlushMode = Arrays.stream(unpack(release))
                .filter(setting -> !setting.startsWith("flush.mode="))
                .toArray(String[]::new);
        broker.startSome(List.of(), directory, withoutFlushMode);
        Files.move(broker.metadataDirectory(1), directory.resolve("lost-metadata"));
        List<String> arguments = new ArrayList<>(broker.sets(1));
        arguments.add(release.file("metadata.backup").toString());
        Operator operator = new Operator(broker, security().toString());

        operator.runs("metadata restore --execute", arguments.toArray(String[]::new));
        broker.restart(List.of(1));
        operator.runs("metadata resume");
        assertThat(operator.runs("metadata resume-deletions")).contains("run again");
        operator.sees("cluster describe", "metadata version " + MetadataVersion.LATEST);

        assertThat(program(sdk, "Released", "check", broker.address(1))).contains("checks passed");
        checkWithKafkasClients();
        assertThat(operator.runs("topic describe __consumer_offsets --all-settings"))
                .as("an upgraded cluster keeps its default")
                .containsPattern("flush.mode +" + (release.isAtLeast("0.7.0") ? "quorum" : "commit") + " +default");
        if (release.hasSchemas()) {
            // The backup is older than the topic whose records only the journal has.
            checkSchemas(operator);
        }
        if (release.hasPolicies()) {
            checkWithScript(release);
        }
        if (release.hasBucket()) {
            checkTransactionsAndQueue(sdk);
            redriveDeadLetters();
        }
    }

    /** {@code ReleasedStages.java} says what the bucket has. */
    @Test
    @Tag("long")
    void stagesAQueueAndADeletedTopicComeBackFromABucketWithoutARestorePoint() throws Exception {
        Path home = Files.createDirectories(ClusterProcesses.home(directory, 1));
        Commands.run("tar", "-xzf", Release.of("0.4.0").file("stages.tar.gz").toString(), "-C", home.toString());
        broker.start(
                directory,
                "remote.storage.url=" + bucketUrl(),
                "offsets.topic.num.partitions=1",
                "share.coordinator.state.topic.num.partitions=1");
        Operator operator = new Operator(broker);
        operator.sees("cluster describe", "metadata version " + MetadataVersion.LATEST);

        assertThat(operator.runs("cluster restore --execute --from", bucketUrl()))
                .contains("group exact goes back by 10 offsets", "at risk: group plain")
                .doesNotContain("at risk: group exact", "at risk: queue");

        operator.sees("group describe exact", "orders +0 +10 ");
        operator.sees("group describe plain", "orders +0 +20 ");
        assertThat(operator.runs("consume results --from-beginning --until-end").lines())
                .hasSize(20);
        assertThat(operator.runs("queue redrive work")).contains("1 record was offered again");
        assertThat(operator.runs("queue work work --until-empty -- sh -c", "cat; echo")
                        .lines())
                .containsExactlyInAnyOrder("0", "6", "7", "8", "9");
        operator.runs("topic restore gone");
        assertThat(operator.runs("consume gone --from-beginning --until-end").lines())
                .hasSize(5);
        assertThat(operator.runs("cluster backup")).contains("1 queue");
    }

    static List<Release> releasesWithBuckets() {
        return those(Release::hasBucket);
    }

    @ParameterizedTest
    @MethodSource("releasesWithBuckets")
    @Tag("long")
    void aNewClusterIsRestoredFromTheBucket(Release release) throws Exception {
        broker.startSome(List.of(), directory, unpack(release));
        Files.move(broker.metadataDirectory(1), directory.resolve("lost-metadata"));
        Files.move(broker.logDirectory(1), directory.resolve("lost-log"));
        broker.restart(List.of(1));
        Operator operator = new Operator(broker, security().toString());

        assertThat(operator.runs("cluster restore --from", bucketUrl().substring("file://".length())))
                .as("the plan for a plain path")
                .contains("nothing was changed");
        operator.runs("cluster restore --execute --from", bucketUrl());

        assertThat(operator.runs("consume ledger --from-beginning --until-end").lines())
                .extracting(value -> Integer.parseInt(value.substring(0, value.indexOf(' '))))
                .as("the committed records")
                .isEqualTo(
                        IntStream.range(0, 60).filter(i -> i % 3 != 2).boxed().toList());
        assertThat(operator.runs("topic list")).contains("codec-zstd", "table", "by-kafka", "jobs-dead");
        assertThat(operator.runs("group list")).contains("by-classic", "by-consumer");
        // The brokers that wrote the data of these versions were killed before the first backup of their queue.
        if (!List.of(Release.of("0.4.0"), Release.of("0.5.0")).contains(release)) {
            assertThat(operator.runs("queue describe work")).contains("jobs-dead");
        }
        assertThat(operator.runs("security rules")).contains("alice", "shop-prices");
        if (release.hasSchemas()) {
            checkSchemas(operator);
        }
        if (release.isAtLeast("0.6.0")) {
            supplyWhatNoBucketHas(operator);
        }
        if (release.hasPolicies()) {
            checkWithScript(release);
        }
        operator.runs("storage verify");
    }

    /** The script also expects the records of a topic that is not tiered, and a limit on connections. A restore brings neither back. */
    private static void supplyWhatNoBucketHas(Operator operator) {
        operator.pipes(
                IntStream.rangeClosed(1, 50).mapToObj(i -> i + "\n").collect(Collectors.joining()), "produce majority");
        operator.runs("broker config --set max.connections.per.ip=4321");
    }

    @Test
    void eachCommandHasItsOptions() {
        for (String line : Release.last().lines("commands.txt")) {
            String command = line.substring(0, line.indexOf(':')).strip();
            List<String> options = OPTION.matcher(line)
                    .results()
                    .map(MatchResult::group)
                    .filter(option -> !REMOVED_OPTIONS.contains(command + " " + option))
                    .toList();
            assertThat(optionsOf(command)).as(command).containsAll(options);
        }
    }

    /**
     * Puts the version's data in place, and returns the settings to open them with: all that the version had, with their
     * defaults of then. An empty default is left out.
     */
    private String[] unpack(Release release) throws IOException {
        Path home = Files.createDirectories(ClusterProcesses.home(directory, 1));
        Commands.run(
                "tar", "-xzf", release.file("data.tar.gz").toString(), "-C", home.toString(), "--strip-components=1");
        List<String> settings = new ArrayList<>(release.lines("settings.txt"));
        settings.removeIf(line -> line.endsWith("=") || PLACES.contains(line.substring(0, line.indexOf('='))));
        settings.addAll(Release.KEEPING_OLD_DATA);
        if (release.speaksKafka()) {
            new Operator(broker)
                    .runs(
                            "security init --brokers 1@127.0.0.1 --dir",
                            security().toString());
            settings.addAll(List.of("security.dir=" + security(), "security.mode=optional"));
        }
        if (release.hasBucket()) {
            settings.add("remote.storage.url=" + bucketUrl());
        }
        return settings.toArray(String[]::new);
    }

    /** The leaders may have deleted the release's own leftovers by now, but they keep the keys of unknown topics. */
    private void plantLeftoverKey() throws IOException {
        try (Stream<Path> clusters =
                Files.list(ClusterProcesses.home(directory, 1).resolve("bucket"))) {
            Path cluster = clusters.filter(Files::isDirectory).findFirst().orElseThrow();
            Path folder = cluster.resolve("7".repeat(32)).resolve("0");
            Files.createDirectories(folder);
            Files.writeString(folder.resolve("00000000000000000000-0000000000-7777777777777777.log"), "left over");
        }
    }

    private String bucketUrl() {
        return "file://" + ClusterProcesses.home(directory, 1).resolve("bucket");
    }

    private void checkTransactionsAndQueue(String sdk) {
        assertThat(program(sdk, "ReleasedMore", "check", broker.address(1))).contains("all is there");
    }

    /** The script reads the restored topic with the command line and over HTTP, and has a topic refused by the policy. */
    private void checkWithScript(Release release) throws Exception {
        String script = release.file("script.sh").toString();
        assertThat(Shell.asBuilt()
                        .with("no_proxy", "*")
                        .run(
                                Operator.WAIT,
                                "bash",
                                script,
                                "check",
                                broker.address(1),
                                "http://" + broker.restAddress(1))
                        .orFail())
                .isEqualTo("ok\n");
    }

    private static void checkSchemas(Operator operator) {
        assertThat(operator.runs("schema list"))
                .contains("clicks-value", "orders-value")
                .doesNotContain("notes-value");
        assertThat(operator.runs("schema describe --id 2")).contains("second");
    }

    private void checkSchemasAndJournal(String sdk) {
        String registry = "http://" + broker.registryAddress(1);
        assertThat(program(sdk, "ReleasedSchemas", "check", broker.address(1), registry))
                .contains("all is there");
    }

    /** Of the queue's 30 records, every third was acknowledged. The others are dead or unfinished. */
    private void redriveDeadLetters() {
        new Operator(broker, security().toString()).runs("queue redrive work");
        List<Integer> delivered = new ArrayList<>();
        try (Lograft cluster = Lograft.connect(broker.address(1));
                QueueConsumer worker = cluster.queue("work").subscribe("jobs")) {
            Eventually.holds(Operator.WAIT, () -> "20 records are delivered: " + delivered, () -> {
                for (Delivery delivery : worker.receive(Duration.ofSeconds(1))) {
                    delivered.add(Integer.parseInt(delivery.record().valueText()));
                    delivery.ack().join();
                }
                return delivered.size() >= 20;
            });
        }
        assertThat(delivered)
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.range(0, 30).filter(i -> i % 3 != 0).boxed().toList());
    }

    private Path security() {
        return directory.resolve("security");
    }

    private void checkWithKafkasClients() {
        String administrator = security().resolve("client.properties").toString();
        assertThat(program(
                        ClusterProcesses.todaysClassPath(),
                        "ReleasedKafka",
                        "check",
                        broker.kafkaAddress(1),
                        administrator))
                .contains("all is there");
    }

    /** Runs a program that was compiled with the last release on these libraries, and returns what it printed. */
    private static String program(String libraries, String... classAndArguments) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                Release.last().file("classes") + File.pathSeparator + libraries));
        command.addAll(List.of(classAndArguments));
        return Commands.run(command.toArray(String[]::new));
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
                .map(MatchResult::group)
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

    private static List<String> missingFields(Release release, Map<String, Map<String, String>> replies) {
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
