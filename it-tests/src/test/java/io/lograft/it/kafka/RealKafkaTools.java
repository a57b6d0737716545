package io.lograft.it.kafka;

import io.lograft.it.fixtures.Shell;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Runs the tools of Apache Kafka, in the version that the benchmarks use. They run in this process with a class loader
 * of their own, because a JVM for each command line would take minutes in all. For one thread.
 */
final class RealKafkaTools implements AutoCloseable {
    private static final Path HOME = Shell.ROOT.resolve("target/bench/kafka");
    private static final Map<String, String> CLASSES = Map.of(
            "kafka-topics", "TopicCommand",
            "kafka-configs", "ConfigCommand",
            "kafka-get-offsets", "GetOffsetShell",
            "kafka-delete-records", "DeleteRecordsCommand",
            "kafka-leader-election", "LeaderElectionCommand",
            "kafka-reassign-partitions", "reassign.ReassignPartitionsCommand",
            "kafka-consumer-groups", "consumer.group.ConsumerGroupCommand",
            "kafka-share-groups", "consumer.group.ShareGroupCommand",
            "kafka-console-producer", "ConsoleProducer",
            "kafka-console-consumer", "consumer.ConsoleConsumer");

    /** Ends a tool in place of the process. It is an Error, so that the tool does not handle it as a failure. */
    private static final class ToolExit extends Error {
        private static final long serialVersionUID = 1;
    }

    private final URLClassLoader loader;
    private final List<Integer> statuses = new ArrayList<>();
    private final List<Runnable> shutdownHooks = new ArrayList<>();

    RealKafkaTools() throws IOException, InterruptedException, ReflectiveOperationException {
        Shell.inRoot()
                .with("PEER_HOME", HOME.toString())
                .run(Duration.ofMinutes(5), "bench/kafka/setup.sh")
                .orFail();
        List<URL> jars = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(HOME.resolve("libs"), "*.jar")) {
            for (Path jar : files) {
                jars.add(jar.toUri().toURL());
            }
        }
        loader = new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
        InvocationHandler exit = (_, _, arguments) -> {
            statuses.add((Integer) arguments[0]);
            throw new ToolExit();
        };
        intercept("setExitProcedure", exit);
        intercept("setHaltProcedure", exit);
        intercept("setShutdownHookAdder", (_, _, arguments) -> shutdownHooks.add((Runnable) arguments[1]));
    }

    private void intercept(String setter, InvocationHandler handler) throws ReflectiveOperationException {
        Class<?> exit = loader.loadClass("org.apache.kafka.common.utils.internals.Exit");
        Method method = Stream.of(exit.getMethods())
                .filter(one -> one.getName().equals(setter))
                .findFirst()
                .orElseThrow();
        method.invoke(null, Proxy.newProxyInstance(loader, method.getParameterTypes(), handler));
    }

    /** Runs a command line, whose first word is the tool, such as {@code kafka-topics}. */
    Shell.Result run(List<String> words) throws ReflectiveOperationException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        PrintStream realOut = System.out;
        PrintStream realErr = System.err;
        ClassLoader realLoader = Thread.currentThread().getContextClassLoader();
        System.setOut(new PrintStream(out, true, StandardCharsets.UTF_8));
        System.setErr(new PrintStream(err, true, StandardCharsets.UTF_8));
        Thread.currentThread().setContextClassLoader(loader);
        try {
            int status = status(words);
            return new Shell.Result(status, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
        } finally {
            System.setOut(realOut);
            System.setErr(realErr);
            Thread.currentThread().setContextClassLoader(realLoader);
        }
    }

    private int status(List<String> words) throws ReflectiveOperationException {
        statuses.clear();
        shutdownHooks.clear();
        Method main = loader.loadClass("org.apache.kafka.tools." + CLASSES.get(words.getFirst()))
                .getMethod("main", String[].class);
        try {
            main.invoke(null, (Object) words.subList(1, words.size()).toArray(String[]::new));
        } catch (InvocationTargetException ended) {
            if (!(ended.getCause() instanceof ToolExit)) {
                // This is what the JVM does with an exception that leaves main.
                System.err.println(ended.getCause().toString());
                statuses.add(1);
            }
        }
        shutdownHooks.forEach(Runnable::run);
        return statuses.isEmpty() ? 0 : statuses.getFirst();
    }

    @Override
    public void close() throws IOException {
        loader.close();
    }
}
