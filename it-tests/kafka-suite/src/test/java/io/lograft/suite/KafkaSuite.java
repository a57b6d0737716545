package io.lograft.suite;

import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Kafka's own integration tests: a few classes, all ({@code -Dkafka.suite=all}), or those classes and methods that are named there. A method
 * that the list of known failures does not name has to pass. One that it names is left out, as most of them fail
 * by a timeout; with {@code -Dkafka.known=true} it is run, and has to fail, unless it is listed as failing only sometimes.
 * {@code -Dkafka.suite=known} runs only the known failures in that way.
 *
 * <p>These tests mostly wait. So each subclass runs those of one subject, in a process and on clusters of its own.
 */
abstract class KafkaSuite {
    /** Of consumers and of command-line tools, for a first look. */
    private static final String SAMPLE = "org.apache.kafka.clients.consumer.PlaintextConsumerFetchTest,"
            + "org.apache.kafka.tools.TopicCommandTest#testCreateWithConfigs,"
            + "org.apache.kafka.tools.TopicCommandTest#testDescribe,"
            + "org.apache.kafka.tools.TopicCommandTest#testTopicDeletion,"
            + "org.apache.kafka.tools.DeleteRecordsCommandTest,"
            + "org.apache.kafka.tools.consumer.group.DeleteOffsetsConsumerGroupCommandIntegrationTest"
            + "#testDeleteOffsetsOfEmptyConsumerGroupWithTopicOnly";

    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    /** What would pass does so within this time. */
    private static final Duration TIMEOUT_WHERE_KNOWN_TO_FAIL = Duration.ofSeconds(15);

    private final KafkaTests tests = new KafkaTests();
    private final KnownFailures known = KnownFailures.read();
    private final String asked = System.getProperty("kafka.suite", SAMPLE);
    private final KafkaTests.Subject subject;

    KafkaSuite(KafkaTests.Subject subject) {
        this.subject = subject;
    }

    @AfterAll
    static void endClusters() {
        RunningCluster.endAll();
    }

    @TestFactory
    Stream<DynamicTest> kafkaTests() throws Exception {
        Stream<KafkaTests.Found> found = switch (asked) {
            case "all" -> tests.all().stream();
            case "known" ->
                tests.all().stream().filter(test -> known.reason(test.name()).isPresent());
            default -> Arrays.stream(asked.split(",")).flatMap(tests::named);
        };
        return found.filter(test -> test.subject() == subject)
                .map(test -> DynamicTest.dynamicTest(test.name(), () -> check(test)));
    }

    private void check(KafkaTests.Found test) {
        Optional<String> reason = known.reason(test.name());
        Assumptions.assumeTrue(
                reason.isEmpty() || asked.equals("known") || Boolean.getBoolean("kafka.known"),
                () -> test.name() + ": " + reason.get());
        long startNs = System.nanoTime();
        Optional<Throwable> failure = tests.run(test, reason.isEmpty() ? TIMEOUT : TIMEOUT_WHERE_KNOWN_TO_FAIL);
        // Shows the progress of a long run, and whether a known failure still fails for the reason that is listed.
        System.out.printf(
                "%s (%d s): %s%n",
                test.name(),
                Duration.ofNanos(System.nanoTime() - startNs).toSeconds(),
                failure.map(Throwable::toString).orElse("passed"));
        if (reason.isEmpty()) {
            if (failure.isPresent()) {
                throw new AssertionError(test.name() + ": " + failure.get(), failure.get());
            }
        } else {
            Assumptions.assumeFalse(failure.isPresent() || KnownFailures.isSometimes(reason.get()), reason.get());
            throw new AssertionError(test.name() + " passes now: take it out of known-failures.txt");
        }
    }
}
