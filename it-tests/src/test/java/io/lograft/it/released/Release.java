package io.lograft.it.released;

import io.lograft.it.fixtures.Shell;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Assumptions;

/**
 * A released version. {@code versions.txt} names its commit, from which {@link #classPath} builds its jars. A directory named
 * after it has what it has stored:
 *
 * <ul>
 *   <li>{@code data.tar.gz}: {@code data/log} and {@code data/metadata} of a broker that ran alone as number 1, and from 0.3.0 on
 *       {@code data/bucket}
 *   <li>{@code settings.txt}, {@code metadata-version.txt}: each setting of that broker, and its metadata version
 *   <li>from 0.2.0 on, {@code metadata.backup}, which {@code metadata save} made of the data
 *   <li>from 0.5.0 on, {@code script.sh}: a user's script, which wrote a part of the data and checks it
 *   <li>of 0.4.0, {@code stages.tar.gz}: a bucket with stages, a queue and a deleted topic, made by {@code ReleasedStages.java}
 *   <li>of 0.5.0 and 0.8.0, {@code voters.tar.gz}: three voters of which one lags, made by {@link StoredVoters}
 * </ul>
 *
 * <p>Programs must keep working only from the last release, so only its directory has these:
 *
 * <ul>
 *   <li>{@code Released*.java} and {@code classes}: programs as users had them, which wrote the data of each release and check
 *       it. {@code Released} uses the SDK, and {@code ReleasedKafka} Kafka's clients, with a user, ACLs and a quota. {@code
 *       ReleasedMore} has transactions, a queue with dead letters and a tiered topic. {@code ReleasedSchemas} has schemas, and
 *       records that only the journal has
 *   <li>{@code commands.txt}, {@code replies.txt}, {@code metrics.txt}: each command with its options, the fields of JSON replies,
 *       and the metrics of a broker
 *   <li>{@code team.yaml}: a file for {@code apply}, whose topic and queue the data lack
 * </ul>
 */
public record Release(String version) {
    private static final Path DIRECTORY = Shell.ROOT.resolve("it-tests/src/test/released");
    private static final Duration BUILD_MAX = Duration.ofMinutes(30);

    /** The data grow old in the repository. With these settings nothing of them goes, or is closed and compacted, for its age. */
    static final List<String> KEEPING_OLD_DATA = List.of(
            "log.retention.ms=-1",
            "log.roll.ms=3000000000000",
            "offsets.retention.minutes=2000000000",
            "producer.id.expiration.ms=3000000000000",
            "transactional.id.expiration.ms=-1");

    /** The exit status of {@code build-release} in a checkout that lacks the commit. */
    private static final int NO_HISTORY = 3;

    /** All released versions, oldest first. */
    static List<Release> all() {
        return read(DIRECTORY.resolve("versions.txt")).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> new Release(line.substring(0, line.indexOf(' '))))
                .toList();
    }

    public static Release last() {
        return all().getLast();
    }

    public static Release of(String version) {
        Release release = new Release(version);
        if (!all().contains(release)) {
            throw new IllegalArgumentException(version + " is not among the released versions " + all());
        }
        return release;
    }

    boolean isAtLeast(String other) {
        List<Release> all = all();
        return all.indexOf(this) >= all.indexOf(of(other));
    }

    Path file(String name) {
        return DIRECTORY.resolve(version).resolve(name);
    }

    List<String> lines(String name) {
        return read(file(name));
    }

    int metadataVersion() {
        return Integer.parseInt(lines("metadata-version.txt").getFirst());
    }

    /** Whether it had Kafka's protocol, security and backups, which came together. */
    boolean speaksKafka() {
        return isAtLeast("0.2.0");
    }

    /** Whether it had remote storage, transactions and queues, which came together. */
    boolean hasBucket() {
        return isAtLeast("0.3.0");
    }

    /** Whether it had the schema registry, the journal and healing, which came together. */
    boolean hasSchemas() {
        return isAtLeast("0.4.0");
    }

    /** Whether it had plain HTTP, topic policies and restore points, which came together. */
    boolean hasPolicies() {
        return isAtLeast("0.5.0");
    }

    public boolean hasSetting(String key) {
        return lines("settings.txt").stream().anyMatch(line -> line.startsWith(key + "="));
    }

    /**
     * Returns the version's jars with the libraries that it was released with. The first call on a machine builds them, which
     * takes minutes. In a checkout without the version's commit, it says so and skips the test.
     */
    public String classPath() {
        Shell.Result built = build();
        if (built.status() == NO_HISTORY) {
            System.out.print(built.err());
            Assumptions.abort("the checkout lacks the commit of Lograft " + version);
        }
        return built.orFail().strip() + "/*";
    }

    private Shell.Result build() {
        try {
            return Shell.inRoot()
                    .run(BUILD_MAX, Shell.ROOT.resolve("it-tests/build-release").toString(), version);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }

    private static List<String> read(Path file) {
        try {
            return Files.readAllLines(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String toString() {
        return version;
    }
}
