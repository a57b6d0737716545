package io.lograft.it;

import io.lograft.client.Admin;
import io.lograft.client.Lograft;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Brokers with default settings that all tests of one JVM share, which saves each test their start. For {@code
 * @RegisterExtension} on a field. Each test finds all brokers running and no topics. Groups stay, so a test that
 * looks at a group gives it a name of its own.
 */
public final class SharedCluster implements BeforeEachCallback, AfterEachCallback {
    private final int count;
    private Running running;

    public SharedCluster(int count) {
        this.count = count;
    }

    public ClusterProcesses brokers() {
        return running.brokers();
    }

    public String bootstrap() {
        return brokers().bootstrap();
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        running = context.getRoot()
                .getStore(ExtensionContext.Namespace.create(SharedCluster.class))
                .getOrComputeIfAbsent(count, SharedCluster::start, Running.class);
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

    private static Running start(int count) {
        try {
            Running started = new Running(
                    new ClusterProcesses(count).withKafka().withRegistry(), Files.createTempDirectory("lograft"));
            try {
                started.brokers().start(started.directory());
            } catch (IOException | RuntimeException | AssertionError failure) {
                started.close();
                throw failure;
            }
            return started;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** JUnit closes it after the last test of the JVM. */
    private record Running(ClusterProcesses brokers, Path directory) implements AutoCloseable {
        @Override
        public void close() {
            brokers.end();
            ClusterProcesses.deleteTree(directory);
        }
    }
}
