package io.lograft.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.fake.FakeCluster;
import io.lograft.client.fake.Fault;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What becomes of pending records when a JVM exits. */
@Tag("slow")
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ProducerExitFlusherTest {
    private static final int RECORDS = 1_000;

    /** A program that waits for so long fails its test by the timeout. */
    private static final long FOR_EVER_MS = 600_000;

    private final FakeCluster fake = new FakeCluster(1);
    private Process process;

    @BeforeEach
    void createTopic() {
        fake.createTopic("t", 1);
    }

    @AfterEach
    void close() {
        if (process != null) {
            process.destroyForcibly();
        }
        fake.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "named", "without acks", "own hook", "own hook, without acks"})
    void aProgramThatReturnsWithoutClosingWritesItsRecords(String kind) throws Exception {
        assertThat(errorsOf(kind, FOR_EVER_MS)).doesNotContain("record").doesNotContain("Exception");
        assertThat(fake.records(new TopicPartition("t", 0))).hasSize(RECORDS);
    }

    @Test
    void theRecordsThatAreLeftAreCountedOnStandardError() throws Exception {
        fake.faults(partition -> Fault.NOT_ENOUGH_REPLICAS);
        assertThat(errorsOf("plain", 300))
                .contains("1000 records were not acknowledged")
                .contains("300 ms");
    }

    @Test
    void aBrokersOwnClientDoesNotDelayTheExit() throws Exception {
        fake.faults(partition -> Fault.NOT_ENOUGH_REPLICAS);
        assertThat(errorsOf("inside", FOR_EVER_MS)).doesNotContain("record");
    }

    @Test
    void aTimeoutOfZeroTurnsTheWaitAndTheWarningOff() throws Exception {
        fake.faults(partition -> Fault.NOT_ENOUGH_REPLICAS);
        assertThat(errorsOf("plain", 0)).doesNotContain("record");
    }

    @Test
    void aProducerIsNotKeptAfterItsConnectionHasClosed() {
        WeakReference<Producer> producer = abandonedProducer();
        while (producer.get() != null) {
            System.gc();
        }
    }

    private WeakReference<Producer> abandonedProducer() {
        try (Lograft cluster = Lograft.connect(fake.bootstrap())) {
            return new WeakReference<>(cluster.withHeader("caller", "a").producer());
        }
    }

    private String errorsOf(String kind, long timeoutMs) throws IOException, InterruptedException {
        process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Dlograft.exit.timeout.ms=" + timeoutMs,
                        "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Program.class.getName(),
                        fake.bootstrap(),
                        kind)
                .start();
        String errors = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(errors).isZero();
        return errors;
    }

    /** Sends records that linger, and returns. */
    static final class Program {
        private Program() {}

        public static void main(String[] args) {
            String kind = args[1];
            Lograft cluster = kind.equals("inside")
                    ? Lograft.connectInside(LograftOptions.of(args[0]), Credentials.none())
                            .withHeader("caller", "a")
                    : Lograft.connect(args[0]);
            if (kind.startsWith("own hook")) {
                Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                    cluster.producer();
                    cluster.close();
                }));
            }
            ProducerOptions options = ProducerOptions.builder()
                    .lingerMin(Duration.ofSeconds(20))
                    .acks(kind.endsWith("without acks") ? Acks.NONE : Acks.ALL)
                    .build();
            if (kind.equals("named")) {
                NamedProducer producer = cluster.namedProducer("n", options);
                for (int i = 1; i <= RECORDS; i++) {
                    producer.send(ProducerRecord.of("t", "x"), i, (written, failure) -> {});
                }
            } else {
                Producer producer = cluster.producer(options);
                for (int i = 1; i <= RECORDS; i++) {
                    producer.send(ProducerRecord.of("t", "x"), (written, failure) -> {});
                }
            }
        }
    }
}
