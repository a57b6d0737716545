package io.lograft.suite;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClasspathRoots;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectUniqueId;

import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.PlaintextConsumerFetchTest;
import org.apache.kafka.common.test.api.ClusterTemplate;
import org.apache.kafka.common.test.api.ClusterTest;
import org.apache.kafka.common.test.api.ClusterTests;
import org.apache.kafka.common.utils.internals.Exit;
import org.apache.kafka.tiered.storage.integration.TransactionsTest;
import org.apache.kafka.tools.TopicCommandTest;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** Finds the methods of Kafka's tests that want a cluster, and runs one at a time. */
final class KafkaTests {
    private final Launcher launcher = LauncherFactory.create();

    /** Each of Kafka's tests has exactly one of these. */
    enum Subject {
        CONSUMERS,
        TOOLS,
        OTHER_CLIENTS;

        static Subject of(Class<?> test) {
            if (test.getName().startsWith("org.apache.kafka.tools.")) {
                return TOOLS;
            }
            return test.getSimpleName().startsWith("PlaintextConsumer") ? CONSUMERS : OTHER_CLIENTS;
        }
    }

    /** A method of Kafka's tests. */
    record Found(String name, Subject subject, String uniqueId) {}

    /** All that there are. */
    List<Found> all() throws URISyntaxException {
        List<DiscoverySelector> selectors = new ArrayList<>(
                selectClasspathRoots(Set.of(jar(PlaintextConsumerFetchTest.class), jar(TopicCommandTest.class))));
        // The rest of its jar tests Kafka's storage, or repeats tests of the clients.
        selectors.add(selectClass(TransactionsTest.class));
        return found(selectors);
    }

    /** Those of a class, or a method: {@code CLASS#METHOD}. */
    Stream<Found> named(String name) {
        int hash = name.indexOf('#');
        return found(List.of(selectClass(hash < 0 ? name : name.substring(0, hash)))).stream()
                .filter(test -> hash < 0 || test.name().endsWith(name.substring(hash)));
    }

    private static Path jar(Class<?> test) throws URISyntaxException {
        return Path.of(test.getProtectionDomain().getCodeSource().getLocation().toURI());
    }

    private List<Found> found(List<? extends DiscoverySelector> selectors) {
        TestPlan plan = launcher.discover(request(selectors).build());
        return plan.getRoots().stream()
                .flatMap(root -> plan.getDescendants(root).stream())
                .flatMap(KafkaTests::found)
                .toList();
    }

    private static Stream<Found> found(TestIdentifier identifier) {
        return identifier
                .getSource()
                .filter(MethodSource.class::isInstance)
                .map(MethodSource.class::cast)
                .filter(KafkaTests::wantsCluster)
                .map(method -> new Found(
                        method.getJavaClass().getSimpleName() + "#" + method.getMethodName(),
                        Subject.of(method.getJavaClass()),
                        identifier.getUniqueId()))
                .stream();
    }

    private static boolean wantsCluster(MethodSource method) {
        return Stream.of(ClusterTest.class, ClusterTests.class, ClusterTemplate.class)
                .anyMatch(annotation -> method.getJavaMethod().isAnnotationPresent(annotation));
    }

    /** What went wrong within this time, or nothing where the method passed. */
    Optional<Throwable> run(Found test, Duration timeout) {
        // Kafka's tools end the process after an error. Some tests set a procedure of their own, and then remove it.
        Exit.setExitProcedure((status, message) -> {
            throw new AssertionError("a tool has exited with status " + status);
        });
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        launcher.execute(
                request(List.of(selectUniqueId(test.uniqueId())))
                        .configurationParameter(
                                "junit.jupiter.execution.timeout.testtemplate.method.default",
                                timeout.toSeconds() + " s")
                        .build(),
                listener);
        TestExecutionSummary summary = listener.getSummary();
        if (summary.getTotalFailureCount() > 0) {
            return Optional.of(summary.getFailures().get(0).getException());
        }
        return summary.getTestsSucceededCount() == 0
                ? Optional.of(new AssertionError("nothing ran"))
                : Optional.empty();
    }

    private static LauncherDiscoveryRequestBuilder request(List<? extends DiscoverySelector> selectors) {
        return LauncherDiscoveryRequestBuilder.request()
                .selectors(selectors)
                .configurationParameter("junit.jupiter.extensions.autodetection.enabled", "true")
                .configurationParameter("junit.jupiter.extensions.autodetection.include", "io.lograft.suite.*");
    }
}
