package io.lograft.it;

import io.lograft.client.Admin;
import io.lograft.client.Lograft;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Brokers that several tests share, which saves each test their start. For {@code @RegisterExtension} on a field. Each
 * test finds all brokers running and no topics. Groups and queues stay, so a test gives them names of its own.
 */
public final class SharedCluster implements BeforeEachCallback, AfterEachCallback {
    private final int count;
    private final boolean isForOneClass;
    private final List<String> settings;
    private Running running;

    /** Brokers with default settings, for all tests of one JVM. */
    public SharedCluster(int count) {
        this(count, false, List.of());
    }

    private SharedCluster(int count, boolean isForOneClass, List<String> settings) {
        this.count = count;
        this.isForOneClass = isForOneClass;
        this.settings = settings;
    }

    /** Brokers that only the tests of one class share, and that end with it. */
    public static SharedCluster forOneClass(int count, String... settings) {
        return new SharedCluster(count, true, List.of(settings));
    }

    public ClusterProcesses brokers() {
        return running.brokers();
    }

    public String bootstrap() {
        return brokers().bootstrap();
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        ExtensionContext owner = isForOneClass ? classOf(context) : context.getRoot();
        running = owner.getStore(ExtensionContext.Namespace.create(SharedCluster.class, owner.getUniqueId()))
                .getOrComputeIfAbsent(count, _ -> start(), Running.class);
        brokers()
                .restart(brokers().ids().stream()
                        .filter(id -> !brokers().isAlive(id))
                        .toList());
        try (Lograft cluster = Lograft.connect(bootstrap())) {
            Admin admin = cluster.admin();
            admin.listTopics().stream()
                    .filter(topic -> !topic.name().startsWith("__"))
                    .forEach(topic -> admin.deleteTopic(topic.name()));
        }
        new Operator(brokers()).awaitsHealth();
    }

    @Override
    public void afterEach(ExtensionContext context) {
        if (running != null) {
            brokers().showOutputIfFailed(context);
        }
    }

    private static ExtensionContext classOf(ExtensionContext context) {
        return context.getTestMethod().isEmpty()
                ? context
                : classOf(context.getParent().orElseThrow());
    }

    private Running start() {
        try {
            Running started = new Running(
                    new ClusterProcesses(count).withKafka().withRegistry(), Files.createTempDirectory("lograft"));
            try {
                started.brokers().start(started.directory(), settings.toArray(String[]::new));
            } catch (IOException | RuntimeException | AssertionError failure) {
                started.close();
                throw failure;
            }
            return started;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** JUnit closes it after the last test that shares it. */
    private record Running(ClusterProcesses brokers, Path directory) implements AutoCloseable {
        @Override
        public void close() {
            brokers.end();
            ClusterProcesses.deleteTree(directory);
        }
    }
}
