package io.lograft.it.kafka;

import io.lograft.it.fixtures.MissingProgram;
import io.lograft.it.fixtures.Shell;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Makes the examples of {@code examples/kafka} ready to run, and knows how each is started. */
public final class ExampleClients {
    private static final Path EXAMPLES = Shell.ROOT.resolve("examples/kafka");
    private static final Path JAVA = EXAMPLES.resolve("java/target");
    private static final Duration BUILD_MAX = Duration.ofMinutes(5);
    /** Says which ones, where not all are wanted. */
    private static final String CHOSEN = System.getProperty("kafka.clients", ".*");

    private ExampleClients() {}

    /** Those whose language is on this machine, slow starters first; says which others are left out, and why. */
    static List<ExampleClient> build() throws IOException, InterruptedException {
        List<ExampleClient> clients = new ArrayList<>();
        if (isBuilt("java")) {
            for (String version : List.of("2.1.1", "3.9.2", "4.3.1")) {
                clients.add(new ExampleClient("java-" + version, java(clientOf(version), "Example")));
            }
            clients.add(new ExampleClient(
                    "console-tools", "env", "JAVA_HOME=" + System.getProperty("java.home"), program("tools/example")));
        }
        if (isBuilt("node")) {
            clients.add(new ExampleClient("kafkajs", "node", program("node/with-kafkajs.mjs"))
                    .assigningInTurn("RoundRobinAssigner"));
            clients.add(new ExampleClient("kafka-ts", "node", program("node/with-kafka-ts.mjs"))
                    .assigningInTurn("RoundRobinAssigner")
                    .notIdempotent());
            clients.add(new ExampleClient("platformatic", "node", program("node/with-platformatic.mjs"))
                    .assigningInTurn("roundrobin"));
        }
        if (isBuilt("python")) {
            String python = python();
            clients.add(new ExampleClient("confluent-kafka", python, program("python/with_confluent.py")));
            clients.add(
                    new ExampleClient("kafka-python", python, program("python/with_kafka_python.py")).notIdempotent());
        }
        if (isBuilt("go")) {
            clients.add(new ExampleClient("sarama", program("go/target/example")));
        }
        if (isBuilt("kcat")) {
            clients.add(new ExampleClient("kcat", program("kcat/example")));
        }
        return clients.stream().filter(client -> client.name().matches(CHOSEN)).toList();
    }

    /** Builds the clients of a language. If the machine lacks it, this says so and returns false. */
    public static boolean isBuilt(String language) throws IOException, InterruptedException {
        Optional<MissingProgram> missing = tryToBuild(language);
        missing.ifPresent(MissingProgram::report);
        return missing.isEmpty();
    }

    /**
     * Builds the example clients of a programming language, or skips the test if the tools for that language are
     * missing.
     */
    public static void buildOrSkip(String language) throws IOException, InterruptedException {
        tryToBuild(language).ifPresent(MissingProgram::skipTest);
    }

    private static Optional<MissingProgram> tryToBuild(String language) throws IOException, InterruptedException {
        Shell.Result result = Shell.inRoot().run(BUILD_MAX, program("build"), language);
        return MissingProgram.in(result, "Kafka's clients for " + language);
    }

    /** The interpreter that has the clients for Python. */
    public static String python() throws IOException, InterruptedException {
        return Shell.inRoot()
                .run(BUILD_MAX, program("../python-with"), "confluent_kafka", "kafka")
                .orFail()
                .strip();
    }

    static String program(String path) {
        return EXAMPLES.resolve(path).toString();
    }

    /** The command that runs a class of the Java examples, or of Connect, with the newest client that both know. */
    public static String[] java(String mainClass) throws IOException {
        return java(JAVA.resolve("lib") + "/*", mainClass);
    }

    public static String[] java(String classPath, String mainClass) {
        return jvm(JAVA.resolve("classes") + File.pathSeparator + classPath, "128m", mainClass);
    }

    /** The command that runs the example of a framework, which has a directory and libraries of its own. */
    public static String[] framework(String name, String mainClass) {
        Path target = EXAMPLES.resolve(name).resolve("target");
        return jvm(target.resolve("classes") + File.pathSeparator + target.resolve("lib") + "/*", "256m", mainClass);
    }

    private static String[] jvm(String classPath, String heap, String mainClass) {
        return new String[] {
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:-UsePerfData",
            "-Xmx" + heap,
            "--enable-native-access=ALL-UNNAMED",
            "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
            "-cp",
            classPath,
            mainClass
        };
    }

    /** One version of the client, with the codecs and the logger, but without the other version. */
    public static String clientOf(String version) throws IOException {
        try (Stream<Path> jars = Files.list(JAVA.resolve("lib"))) {
            String others = jars.map(Path::toString)
                    .filter(jar -> jar.matches(".*/(slf4j|lz4|snappy|zstd)[^/]*"))
                    .collect(Collectors.joining(File.pathSeparator));
            return JAVA.resolve("clients/kafka-clients-" + version + ".jar") + File.pathSeparator + others;
        }
    }
}
