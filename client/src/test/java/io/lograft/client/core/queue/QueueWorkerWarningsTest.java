package io.lograft.client.core.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class QueueWorkerWarningsTest {
    private static final Failure BROKEN = new Failure(ErrorCode.UNAVAILABLE, "the stream broke");
    private static final TopicPartition PARTITION = new TopicPartition("mails", 0);

    private final QueueWorkerWarnings warnings = new QueueWorkerWarnings("mailer");

    @ParameterizedTest
    @ValueSource(longs = {1_000, 20_000})
    void theRecordsOfOneLeaderDoNotHideTheFailuresOfAnother(long jobMs) {
        List<String> told = new ArrayList<>();
        for (long nowMs = 0; nowMs < 60_000; nowMs += jobMs) {
            told.addAll(warnings.failed(1, BROKEN, nowMs));
            warnings.answered(2);
        }

        assertThat(told).containsExactly("queue mailer gives no records at broker 1, retrying: " + BROKEN);
    }

    @Test
    void transientFailuresCauseNoWarning() {
        assertThat(warnings.failed(1, BROKEN, 0)).isEmpty();
        warnings.answered(1);
        assertThat(warnings.failed(1, BROKEN, 60_000)).isEmpty();
        warnings.assign(Map.of(PARTITION, 2), List.of());
        warnings.assign(Map.of(PARTITION, 1), List.of());
        assertThat(warnings.failed(1, BROKEN, 120_000)).isEmpty();
    }

    @Test
    void aPartitionThatStaysWithoutALeaderCausesAWarning() {
        warnings.assign(Map.of(PARTITION, -1), List.of());

        assertThat(warnings.due(0)).isEmpty();
        assertThat(warnings.due(10_000)).containsExactly("partition mails-0 has no leader; waiting for one");
    }

    @Test
    void aMissingTopicCausesAWarningUntilItExistsAgain() {
        warnings.assign(Map.of(), List.of("mails"));

        assertThat(warnings.due(0)).isEmpty();
        assertThat(warnings.due(10_000)).singleElement().asString().contains("there is no topic 'mails'");
        warnings.assign(Map.of(PARTITION, 1), List.of());
        assertThat(warnings.current()).isEmpty();
    }
}
