package io.lograft.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
final class FreePortsTest {
    /** Prints a port that it was given. */
    static final class PortPrinter {
        private PortPrinter() {}

        public static void main(String[] arguments) {
            System.out.print(FreePorts.one());
        }
    }

    @Test
    void anotherProcessGetsNoPortOfThisOneThoughNoneIsBound() throws Exception {
        List<Integer> own =
                Stream.generate(FreePorts::one).limit(FreePorts.RANGE_SIZE).toList();

        Process other = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xlog:disable",
                        "-cp",
                        System.getProperty("java.class.path"),
                        PortPrinter.class.getName())
                .start();
        try {
            assertThat(other.waitFor())
                    .as(new String(other.getErrorStream().readAllBytes(), UTF_8))
                    .isZero();
            assertThat(own)
                    .doesNotContain(
                            Integer.valueOf(new String(other.getInputStream().readAllBytes(), UTF_8)));
        } finally {
            other.destroyForcibly();
        }
    }
}
