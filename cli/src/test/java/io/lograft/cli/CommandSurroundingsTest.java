package io.lograft.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.lograft.client.fake.FakeCluster;
import io.lograft.model.TopicPartition;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Nothing is lost where the output of a command cannot be written. {@link EveryCommandTest} has what each says then. */
@Timeout(60)
class CommandSurroundingsTest {
    private static final Path FULL = Path.of("/dev/full");
    private static final TopicPartition ORDERS_0 = new TopicPartition("orders", 0);

    private final InputStream realInput = System.in;
    private FakeCluster fake;
    private String err;

    @BeforeEach
    void start() {
        assumeTrue(Files.exists(FULL), "this system has no " + FULL);
        fake = new FakeCluster(1);
        fake.createTopic("orders", 1);
        System.setIn(new ByteArrayInputStream("1\n2\n".getBytes(StandardCharsets.UTF_8)));
    }

    @AfterEach
    void stop() {
        System.setIn(realInput);
        if (fake != null) {
            fake.close();
        }
    }

    @Test
    void recordsAreProducedThoughTheirCountCannotBePrinted() throws IOException {
        assertThat(runOntoAFullDisk("produce", "orders", "-o", "json")).isEqualTo(1);
        assertThat(err).endsWith("error: OUTPUT: cannot write the output: No space left on device\n");
        assertThat(fake.records(ORDERS_0)).hasSize(2);
    }

    @Test
    @Tag("slow")
    void aGroupReadsAgainWhatCouldNotBePrinted() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        assertThat(run(out, "produce", "orders")).isZero();
        String[] consume = {"consume", "orders", "--group", "g", "--from-beginning", "--until-end"};

        assertThat(runOntoAFullDisk(consume)).isEqualTo(1);
        assertThat(err).endsWith("error: OUTPUT: cannot write the output: No space left on device\n");

        assertThat(run(out, consume)).isZero();
        assertThat(out.toString(StandardCharsets.UTF_8)).isEqualTo("1\n2\n");
    }

    private int runOntoAFullDisk(String... args) throws IOException {
        try (OutputStream full = new FileOutputStream(FULL.toFile())) {
            return run(full, args);
        }
    }

    private int run(OutputStream out, String... args) {
        ByteArrayOutputStream errBytes = new ByteArrayOutputStream();
        int status = Main.run(
                args,
                Map.of("LOGRAFT_BOOTSTRAP", fake.bootstrap()),
                out,
                new PrintStream(errBytes, true, StandardCharsets.UTF_8));
        err = errBytes.toString(StandardCharsets.UTF_8);
        return status;
    }
}
