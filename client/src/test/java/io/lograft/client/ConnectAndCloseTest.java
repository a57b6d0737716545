package io.lograft.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.client.fake.FakeCluster;
import io.netty.util.internal.logging.InternalLoggerFactory;
import io.netty.util.internal.logging.JdkLoggerFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The first and the last moments of a client. */
@Timeout(60)
class ConnectAndCloseTest {
    private static final int ROUNDS = 60;

    /** A process of its own, as loggers are settled when the first client is made. */
    static final class Application {
        private Application() {}

        public static void main(String[] args) {
            InternalLoggerFactory.setDefaultFactory(JdkLoggerFactory.INSTANCE);
            for (int i = 0; i < ROUNDS; i++) {
                try (Lograft cluster = Lograft.connect(args[0])) {
                    if (i % 2 == 0) {
                        cluster.producer().close();
                    }
                }
            }
        }
    }

    @Test
    void afterTheFirstMetadataAProducerNeedsNoBlockTimeout() {
        try (FakeCluster fake = new FakeCluster(1)) {
            fake.createTopic("orders", 1);
            try (Lograft cluster = Lograft.connect(fake.bootstrap())) {
                cluster.awaitMetadata();

                Producer producer = cluster.producer(
                        ProducerOptions.builder().blockTimeout(Duration.ZERO).build());
                assertThat(producer.send(ProducerRecord.of("orders", "first"))
                                .join()
                                .offset())
                        .isZero();
            }
        }
    }

    @Test
    void awaitingMetadataFailsIfNoBrokerAnswers() {
        try (FakeCluster fake = new FakeCluster(1)) {
            LograftOptions options = LograftOptions.of(fake.bootstrap()).withRequestTimeout(Duration.ofMillis(200));
            fake.kill(1);
            try (Lograft cluster = Lograft.connect(options)) {
                assertThatThrownBy(cluster::awaitMetadata).isInstanceOf(LograftException.class);
            }
        }
    }

    @Test
    void closingAtOnceIsSilent() throws Exception {
        try (FakeCluster fake = new FakeCluster(1)) {
            Process process = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-XX:TieredStopAtLevel=1",
                            "--enable-native-access=ALL-UNNAMED",
                            "--sun-misc-unsafe-memory-access=allow",
                            "-cp",
                            System.getProperty("java.class.path"),
                            Application.class.getName(),
                            fake.bootstrap())
                    .redirectErrorStream(true)
                    .start();
            String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            // The application brings no logger, and SLF4J tells so.
            assertThat(said.lines().filter(line -> !line.startsWith("SLF4J"))).isEmpty();
            assertThat(process.waitFor()).isZero();
        }
    }
}
