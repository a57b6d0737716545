package io.lograft.cli.perf;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.cli.ProgressPrinter;
import io.lograft.client.LograftException;
import io.lograft.client.ProducerRecord;
import io.lograft.client.SendCallback;
import io.lograft.model.ErrorCode;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PerfProduceRunTest {
    /** Fails each record. */
    private record FailingProducer(ErrorCode code) implements PerfProducerAdapter {
        @Override
        public void send(ProducerRecord record, SendCallback callback) {
            callback.onCompletion(null, new LograftException(code, "refused"));
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }

    @ParameterizedTest
    @CsvSource({"UNKNOWN_TOPIC, 1", "NOT_ENOUGH_REPLICAS, 10"})
    void onlyADeletedTopicEndsTheRunEarly(ErrorCode code, long failedCount) throws IOException {
        PerfProduceRun run =
                new PerfProduceRun(new FailingProducer(code), "orders", new PerfValueSource.FixedSize(1, 100), false);

        try (ProgressPrinter progress =
                ProgressPrinter.ofRecords("perf", 10, new PrintStream(OutputStream.nullOutputStream(), true, UTF_8))) {
            run.run(10, 0, progress);
        }

        assertThat(run.tally().acks().failedCount()).isEqualTo(failedCount);
    }
}
