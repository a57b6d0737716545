package io.lograft.broker.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.fuzz.FuzzedBroker;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.model.ErrorCode;
import io.lograft.record.BatchRewriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class OffsetPreservingAppenderTest {
    private final FuzzedBroker broker = new FuzzedBroker();
    private final OffsetPreservingAppender appends =
            new OffsetPreservingAppender(ProduceBatchDispatcherFixture.environment(
                    broker.registry(),
                    partition -> {
                        throw new AssertionError(partition + " is led here");
                    },
                    broker.loops()));
    private final List<OffsetPreservingAppender.Outcome> outcomes = new ArrayList<>();

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void aRequestThatBeginsBelowTheLogEndAppendsNothing() {
        long end = logEnd();
        append(end - 1, end, end + 1);
        assertThat(logEnd()).isEqualTo(end);
        assertThat(outcomes).singleElement().isInstanceOfSatisfying(OffsetPreservingAppender.Stopped.class, stopped -> {
            assertThat(stopped.refusal().code()).isEqualTo(ErrorCode.OFFSET_OUT_OF_RANGE);
            assertThat(stopped.refusal().message()).contains("the log ends at " + end);
        });
    }

    @Test
    void aRequestThatBeginsAtTheLogEndIsAppendedWhole() {
        long end = logEnd();
        append(end, end + 1, end + 2);
        assertThat(logEnd()).isEqualTo(end + 3);
    }

    /** Sends one request, with a batch of one offset for each number. */
    private void append(long... offsets) {
        ByteBuffer batches = ByteBuffer.allocate(1 << 10);
        for (long offset : offsets) {
            batches.put(BatchRewriter.filler(offset, offset, 0));
        }
        appends.accept(
                new OffsetPreservingAppender.Request(FuzzedBroker.LED, batches.flip(), -1, 1_000), outcomes::add);
        broker.settle();
    }

    private long logEnd() {
        ReplicaRuntime partition = broker.registry().find(FuzzedBroker.LED).orElseThrow();
        List<Long> ends = new ArrayList<>();
        partition.queries().endOfEpoch(FuzzedBroker.LEADER_EPOCH, ends::add);
        broker.settle();
        return ends.getFirst();
    }
}
