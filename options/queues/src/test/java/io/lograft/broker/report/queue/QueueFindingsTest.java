package io.lograft.broker.report.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.report.Finding;
import io.lograft.client.queue.QueueDescription;
import io.lograft.client.queue.QueueDescription.Held;
import io.lograft.client.queue.QueueDescription.Progress;
import io.lograft.client.queue.QueueDescription.Worker;
import io.lograft.client.queue.QueueKeys;
import io.lograft.model.TopicPartition;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class QueueFindingsTest {
    private static final long NOW_MS = 1_000_000;
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final List<Worker> ONE_WORKER = List.of(new Worker("w1", "", "", List.of("orders"), 0));

    private static QueueDescription queue(List<Worker> workers, Progress... partitions) {
        return new QueueDescription(
                "my q",
                "",
                1,
                new TreeMap<>(),
                List.of("orders"),
                workers,
                List.of(partitions),
                Collections.emptySortedMap(),
                false);
    }

    private static Progress progress(long ready, long oldestAgeMs, Held... holdups) {
        return new Progress(ORDERS, 0, 99, ready, 0, 0, 0, 0, 0, 0, 0, oldestAgeMs, "", List.of(holdups), 0);
    }

    private static Held paused(byte[] key, long behind) {
        return new Held(7, Optional.of(ByteBuffer.wrap(key)), "WAITING", 2, "", 0, NOW_MS + 3_500, behind, "no\nluck");
    }

    private static Held leased(long forMs, long behind) {
        return new Held(8, Optional.empty(), "LEASED", 0, "w1", NOW_MS - forMs, NOW_MS + 1, behind, "");
    }

    private static List<String> findings(QueueDescription queue) {
        return QueueFindings.of(queue, NOW_MS).stream()
                .map(finding -> finding.what() + " -> " + finding.next())
                .toList();
    }

    @Test
    void aDeadLetterTopicThatKeepsTooLittleIsNamedWithTheCommandThatFixesIt() {
        QueueDescription queue = new QueueDescription(
                "q",
                "",
                1,
                new TreeMap<>(Map.of(QueueKeys.DEAD_LETTER_TOPIC, "dead")),
                List.of("orders"),
                ONE_WORKER,
                List.of(),
                new TreeMap<>(Map.of("retention.ms", "-1", "remote.storage.enable", "true")),
                false);

        assertThat(findings(queue))
                .containsExactly("has a dead-letter topic, dead, that keeps less than its topics do"
                        + " -> lograft topic alter dead -c remote.storage.enable=true -c retention.ms=-1");
    }

    @Test
    void aPartitionThatTheQueueHasNotStartedOnIsNamedUnlessAWorkerIsAboutToStartIt() {
        Progress recreated = new Progress(ORDERS, -1, -1, 0, 0, 0, 0, 0, 0, 0, 0, 0, "", List.of(), 0);

        assertThat(findings(queue(List.of(), recreated)))
                .containsExactly("has not started on orders-0, so the records there are not counted"
                        + " -> start a worker, or run: lograft queue alter 'my q' --add-topic orders");
        assertThat(findings(queue(ONE_WORKER, recreated))).isEmpty();
    }

    @Test
    void aBusyQueueHasNoFinding() {
        assertThat(findings(queue(ONE_WORKER, progress(50, 2_000, leased(100, 30)))))
                .isEmpty();
    }

    @Test
    void aStuckKeyIsNamedWithTheCommandThatRetriesIt() {
        byte[] key = "it's".getBytes(StandardCharsets.UTF_8);
        assertThat(findings(queue(ONE_WORKER, progress(5, 900_000, paused(key, 12)))))
                .containsExactly("has 12 records behind key \"it's\" (offset 7 of orders-0). 2 attempts failed"
                        + " (no\\nluck). The next attempt is in 4 s -> fix the cause, then end the pause:"
                        + " lograft queue retry 'my q' --key='it'\\''s'");
    }

    @Test
    void aNameThatBeginsWithADashIsNoOptionOfTheAdvisedCommand() {
        QueueDescription queue = new QueueDescription(
                "-q",
                "",
                1,
                new TreeMap<>(),
                List.of("orders"),
                List.of(),
                List.of(progress(5, 900_000, paused(new byte[] {'k'}, 12))),
                Collections.emptySortedMap(),
                false);

        assertThat(QueueFindings.of(queue, NOW_MS))
                .extracting(Finding::next)
                .containsExactly(
                        "fix the cause, then end the pause: lograft queue retry --key=k -- -q",
                        "start one, for example: lograft queue work -- -q COMMAND");
    }

    @Test
    void aKeyThatCannotBeTypedIsGivenInBase64() {
        for (byte[] key : List.of(new byte[] {-1, 0}, new byte[] {0, 0})) {
            assertThat(findings(queue(ONE_WORKER, progress(0, 0, paused(key, 1)))))
                    .singleElement()
                    .asString()
                    .containsPattern("--key-base64=..A=$");
        }
    }

    @Test
    void aFailedKeyComesBeforeOneThatIsOnlyBusy() {
        QueueDescription queue = queue(ONE_WORKER, progress(0, 0, leased(100, 500), paused(new byte[1], 1)));
        assertThat(UnfinishedQueueRecord.worst(queue))
                .map(holdup -> holdup.held().offset())
                .containsExactly(7L, 8L);
    }

    @Test
    void missingSlowAndHangingWorkersHaveDifferentFindings() {
        assertThat(findings(queue(List.of(), progress(1, 0))))
                .singleElement()
                .asString()
                .startsWith("has no worker for orders, where 1 record is ready");
        assertThat(findings(queue(ONE_WORKER, progress(9, 60_000))))
                .singleElement()
                .asString()
                .startsWith("is behind in orders, where 9 records are ready");
        assertThat(findings(queue(ONE_WORKER, progress(0, 0, leased(90_000, 0)))))
                .singleElement()
                .asString()
                .startsWith("waits for offset 8 of orders-0. The record has been with worker w1 for 90 s");
    }

    @Test
    void aPartitionThatDoesNotAnswerLeavesTheSumsUnknown() {
        Progress silent = new Progress(ORDERS, -1, -1, 0, 0, 0, 0, 0, 0, 0, 0, 0, "it has no leader", List.of(), 0);
        QueueDescription queue = queue(ONE_WORKER, progress(3, 0), silent);
        assertThat(QueueJson.summary(queue).counts().lag()).isEmpty();
        assertThat(findings(queue)).containsExactly("is held up in orders-0: it has no leader -> ");
    }
}
