package io.lograft.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.EventLoop;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** How records are divided into batches. Nothing is sent, so the writer needs no partition. */
final class CoordinatorLogWriterTest {
    private static final String LONG = "x".repeat(10_000);

    private final EventLoop loop = new EventLoop("group", Clock.SYSTEM, 1, failure -> {});
    private final CoordinatorLogWriter writer = new CoordinatorLogWriter(
            null, CoordinatorLoop.of(loop, () -> true), () -> {}, (code, why) -> {}, (code, why) -> {});

    @AfterEach
    void stop() {
        loop.close();
    }

    @Test
    void aWholeChangeIsOneBatchHoweverLargeItIs() {
        writer.append(records(20));
        writer.appendAtomically(records(100));

        assertThat(writer.lastBatch()).isEqualTo(2);
    }

    @Test
    void otherRecordsAreSpreadOverBatches() {
        writer.append(records(100));

        assertThat(writer.lastBatch()).isEqualTo(4);
    }

    private static List<CoordinatorRecord> records(int count) {
        return Collections.nCopies(count, new CoordinatorRecord(ByteString.copyFromUtf8(LONG), Optional.empty()));
    }
}
