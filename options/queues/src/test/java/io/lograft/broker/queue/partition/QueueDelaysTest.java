package io.lograft.broker.queue.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.queue.QueueDeliverySettings;
import io.lograft.broker.queue.QueueDeliveryTime;
import io.lograft.broker.queue.QueueLeaseHolder;
import io.lograft.broker.queue.QueueScanSettings;
import io.lograft.broker.queue.QueueSettlement;
import io.lograft.testing.TestSize;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class QueueDelaysTest {
    private final DrivenQueue queue = DrivenQueue.unordered();
    private final QueueLeaseHolder worker = DrivenQueue.sdk("worker");

    private static String in(long ms) {
        return Long.toString(DrivenQueue.START_MS + ms);
    }

    @Test
    void delaysInRandomOrderComeNeitherEarlyNorLateAcrossAFailover() {
        long[] delays =
                new Random(1).longs(TestSize.of(20_000, 300_000), 1, 10_001).toArray();
        for (int from = 0; from < delays.length; from += 1_000) {
            queue.log.appendDelayed(
                    null,
                    Arrays.stream(delays, from, from + 1_000)
                            .mapToObj(QueueDelaysTest::in)
                            .toArray(String[]::new));
        }
        assertThat(queue.drain(worker)).isEmpty();
        assertThat(queue.status().getDelayed()).isEqualTo(delays.length);
        assertThat(queue.status().getOldestAgeMs()).isZero();

        for (long ms = 2_500; ms <= 10_000; ms += 2_500) {
            long untilMs = ms;
            queue.failOver();
            queue.pass(2_500);
            assertThat(queue.drain(worker).stream()
                            .mapToLong(offset -> delays[offset.intValue()])
                            .sorted()
                            .toArray())
                    .isEqualTo(Arrays.stream(delays)
                            .filter(delay -> delay > untilMs - 2_500 && delay <= untilMs)
                            .sorted()
                            .toArray());
        }
    }

    @Test
    void aPartOfABatchAndTheWholeBatchAreNotDeliveredTogether() {
        queue.log.appendDelayed(null, in(10), in(10), in(10));
        queue.drain(worker);
        queue.pass(10);
        queue.log.splitOff(0);

        assertThat(queue.take(worker, 10)).containsExactly(0L);
        assertThat(queue.take(worker, 10)).containsExactly(1L, 2L);
    }

    @Test
    void recordsThatAreDueTogetherDoNotStarveNewOnes() {
        queue.log.appendDelayed(null, Collections.nCopies(5_000, in(10)).toArray(String[]::new));
        queue.drain(worker);
        queue.pass(10);
        queue.log.append("new");

        assertThat(queue.drain(worker).indexOf(5_000L)).isBetween(0, 1_500);
    }

    @Test
    void aBadHeaderMeansNoDelay() {
        queue.log.appendDelayed(
                null, "soon", "", "-5", "99999999999999999999999", "600000", "2030-01-01T00:00:00", in(1));

        assertThat(queue.drain(worker)).containsExactly(0L, 1L, 2L, 3L, 4L, 5L);
        assertThat(queue.status().getUnreadableDelays())
                .as("an empty value means no delay")
                .isEqualTo(5);
    }

    @Test
    void aTimeMayBeWrittenInAnyUsualForm() {
        String[] forms = {
            "1700000600000",
            "1700000599999.1",
            "1700000600",
            "1700000600.0",
            "1700000600000000",
            "1700000600000000000",
            "1.7000006E12",
            " 1700000600000\n",
            "\"1700000600000\"",
            "2023-11-14T22:23:20Z",
            "2023-11-14 23:23:20.000+01:00"
        };
        queue.log.appendDelayed(null, forms);

        queue.pass(599_999);
        assertThat(queue.drain(worker)).isEmpty();
        queue.pass(1);
        assertThat(queue.drain(worker)).hasSize(forms.length);
        assertThat(queue.status().getUnreadableDelays()).isZero();
        assertThat(QueueDeliveryTime.ofAnyForm(ByteBuffer.allocate(8)
                                .putLong(1_700_000_600_000L)
                                .array())
                        .dueMs())
                .isEqualTo(1_700_000_600_000L);
    }

    @Test
    void aRecordThatAnOlderLeaderCountedBehindItsKeyIsNotLostToANewFormOfTime() {
        QueueDeliverySettings now = DrivenQueue.policy(true, 100, 0, "");
        QueueScanSettings digitsOnly =
                new QueueScanSettings(true, true, now.rules().isolation(), false);
        DrivenQueue ordered = new DrivenQueue(new QueueDeliverySettings(
                digitsOnly, now.retries(), now.leaseMs(), true, now.leasesMax(), now.openMax(), ""));
        ordered.log.appendDelayed(
                "a", Collections.nCopies(200, "2023-11-14T22:23:20Z").toArray(String[]::new));
        ordered.settle(worker, QueueSettlement.Kind.ACCEPT, ordered.take(worker, 1));

        ordered.configure(now);
        ordered.failOver();

        assertThat(ordered.drain(worker)).hasSize(199);
        ordered.log.appendDelayed("a", "2023-11-14T22:23:20Z");
        assertThat(ordered.drain(worker)).isEmpty();
        assertThat(ordered.status().getDelayed()).isOne();
    }

    @Test
    void aRecordWaitsAgainIfTheClockJumpsBack() {
        queue.log.appendDelayed(null, in(1_000));
        queue.drain(worker);
        queue.wallMs += 5_000;
        assertThat(queue.core.available(1, queue.time())).isEqualTo(1);

        queue.wallMs -= 5_000;

        assertThat(queue.drain(worker)).isEmpty();
        queue.pass(1_000);
        assertThat(queue.drain(worker)).containsExactly(0L);
    }

    @Test
    void aDelayedRecordHoldsUpNoneOfItsKeyAndThenWaitsForItsTurn() {
        DrivenQueue ordered = DrivenQueue.ordered();
        ordered.log.appendDelayed("a", in(1_000));
        ordered.log.append("a");
        assertThat(ordered.take(worker, 10)).containsExactly(1L);
        ordered.pass(1_000);

        assertThat(ordered.take(worker, 10)).isEmpty();
        ordered.settle(worker, QueueSettlement.Kind.ACCEPT, 1);
        assertThat(ordered.take(worker, 10)).containsExactly(0L);
    }

    @Test
    void pausesDoubleUpToTheirLimit() {
        QueueDeliverySettings.Retries retries = new QueueDeliverySettings.Retries(100, 1_000, 5_000);

        assertThat(IntStream.of(1, 2, 3, 4, 99).mapToLong(retries::backoffAfterMs))
                .containsExactly(1_000L, 2_000L, 4_000L, 5_000L, 5_000L);
    }

    @Test
    void theScanStopsAtTheLimitOfMemoryAndSaysSo() {
        queue.core.configure(DrivenQueue.policy(false, 5, 0, ""), 100);
        queue.log.appendDelayed(null, Collections.nCopies(150, in(10)).toArray(String[]::new));

        assertThat(queue.status().getObstacle()).contains("100 records", "heap");
        queue.pass(10);
        assertThat(queue.drain(worker)).hasSize(150);
    }
}
