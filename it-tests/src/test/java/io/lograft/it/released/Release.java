package io.lograft.it.released;

import io.lograft.it.fixtures.ClusterProcesses;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What is kept of a released version, in a directory named after it:
 *
 * <ul>
 *   <li>{@code data.tar.gz}: {@code data/log} and {@code data/metadata} of a broker that ran alone as number 1
 *   <li>{@code Released.java} and {@code classes}: a program as users had it, which wrote the data and checks them
 *   <li>{@code lib}: the version's own jars, without what they depend on
 *   <li>{@code commands.txt}, {@code settings.txt}: each command with its options, each setting of a broker
 *   <li>{@code replies.txt}, {@code metrics.txt}: the fields of JSON replies, the metrics of a broker
 *   <li>{@code metadata-version.txt}: the last metadata version that it knows
 *   <li>from 0.2.0 on, {@code ReleasedKafka.java}: the same as {@code Released.java} for Kafka's clients, with groups of both
 *       protocols, a user, ACLs and a quota; and {@code metadata.backup}, which {@code metadata save} made of the data
 *   <li>from 0.3.0 on, {@code ReleasedMore.java}: the same for transactions, a queue with dead letters and a tiered topic,
 *       whose objects and backups are in {@code data/bucket}
 *   <li>from 0.4.0 on, {@code ReleasedSchemas.java}: the same for schemas, and for records that only the journal has
 *   <li>of 0.4.0, {@code stages.tar.gz}: a bucket with stages, a queue and a deleted topic, made by {@code ReleasedStages.java}
 *   <li>from 0.5.0 on, {@code script.sh}: a script that wrote over HTTP, restored a topic and set a policy, and checks them
 * </ul>
 */
public record Release(Path directory) {
    private static final Path ALL = Path.of("src", "test", "released");

    /** All released versions. */
    static List<Release> all() throws IOException {
        try (Stream<Path> directories = Files.list(ALL)) {
            return directories.sorted().map(Release::new).toList();
        }
    }

    public static Release of(String version) {
        return new Release(ALL.resolve(version));
    }

    Path file(String name) {
        return directory.resolve(name).toAbsolutePath();
    }

    List<String> lines(String name) throws IOException {
        return Files.readAllLines(file(name));
    }

    int metadataVersion() throws IOException {
        return Integer.parseInt(lines("metadata-version.txt").getFirst());
    }

    /** Whether it had Kafka's protocol, security and backups, which came together. */
    boolean speaksKafka() {
        return Files.exists(file("ReleasedKafka.java"));
    }

    /** Whether it had remote storage, transactions and queues, which came together. */
    boolean hasBucket() {
        return Files.exists(file("ReleasedMore.java"));
    }

    /** Whether it had the schema registry, the journal and healing, which came together. */
    boolean hasSchemas() {
        return Files.exists(file("ReleasedSchemas.java"));
    }

    /** Whether it had plain HTTP, topic policies and restore points, which came together. */
    boolean hasPolicies() {
        return Files.exists(file("script.sh"));
    }

    /** The class path of this version: its own jars, with today's versions of the libraries. */
    public String classPath() {
        Stream<String> libraries = Stream.of(ClusterProcesses.todaysClassPath().split(File.pathSeparator))
                .filter(entry -> !isOurs(entry))
                .map(Release::asReleased);
        return Stream.concat(jars(), libraries).collect(Collectors.joining(File.pathSeparator));
    }

    /** The releases were built with Kafka 4.3's library, which the build copies for them. */
    private static String asReleased(String library) {
        boolean isKafka = Path.of(library).getFileName().toString().startsWith("kafka-clients-");
        return isKafka
                ? Path.of("target/released-libraries/kafka-clients.jar")
                        .toAbsolutePath()
                        .toString()
                : library;
    }

    private Stream<String> jars() {
        try (Stream<Path> jars = Files.list(file("lib"))) {
            return jars.map(Path::toString).sorted().toList().stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A module's folder of classes or its jar. */
    private static boolean isOurs(String entry) {
        Path name = Path.of(entry).getFileName();
        return !name.toString().endsWith(".jar") || name.toString().startsWith("lograft-");
    }

    @Override
    public String toString() {
        return directory.getFileName().toString();
    }
}
