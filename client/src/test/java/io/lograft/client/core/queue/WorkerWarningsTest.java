package io.lograft.client.core.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;

class WorkerWarningsTest {
    private static final Failure BROKEN = new Failure(ErrorCode.UNAVAILABLE, "the stream broke");
    private static final TopicPartition PARTITION = new TopicPartition("mails", 0);

    private final WorkerWarnings warnings = new WorkerWarnings("mailer");

    @Test
    void theRecordsOfOneLeaderDoNotHideTheFailuresOfAnother() {
        List<String> told = duringAMinute(nowMs -> {
            warnings.failed(1, BROKEN, nowMs);
            warnings.answered(2);
        });

        assertThat(told).containsExactly("queue mailer gives no records at broker 1, retrying: " + BROKEN);
    }

    @Test
    void aFailureThatABusyWorkerHasNotRetriedIsNotTold() {
        warnings.failed(1, BROKEN, -3_000);
        warnings.failed(1, BROKEN, 0);

        assertThat(duringAMinute(nowMs -> {})).isEmpty();
    }

    @Test
    void aPartitionWithoutALeaderIsToldInsteadOfItsFormerLeader() {
        warnings.failed(1, new Failure(ErrorCode.STORAGE_ERROR, "the disk has failed"), 0);
        warnings.assign(Map.of(PARTITION, -1));

        assertThat(duringAMinute(nowMs -> {})).containsExactly("partition mails-0 has no leader; waiting for one");
    }

    private List<String> duringAMinute(LongConsumer eachSecond) {
        List<String> told = new ArrayList<>();
        for (long nowMs = 0; nowMs < 60_000; nowMs += 1_000) {
            eachSecond.accept(nowMs);
            told.addAll(warnings.due(nowMs));
        }
        return told;
    }
}
