package io.lograft.broker.queue.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.queue.QueueLeaseHolder;
import io.lograft.broker.queue.QueueLeasedRange;
import io.lograft.broker.queue.QueueOffsetRange;
import io.lograft.broker.queue.QueuePartitionAdminOperation;
import io.lograft.broker.queue.QueueReports;
import io.lograft.broker.queue.QueueSettleResult;
import io.lograft.broker.queue.QueueSettlement;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.QueuePartitionReport;
import io.lograft.testing.TestSize;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class QueueLeasesTest {
    private final DrivenQueue queue = DrivenQueue.unordered();
    private final QueueLeaseHolder one = DrivenQueue.kafka("one");
    private final QueueLeaseHolder two = DrivenQueue.kafka("two");

    @Test
    void aRecordThatIsHeldForGoodStopsNothingAndKeepsTheStateSmall() {
        int count = TestSize.of(100_000, 1_000_000);
        queue.log.appendMany(count, index -> null);
        assertThat(queue.take(one, 1)).containsExactly(0L);

        assertThat(queue.drain(two).size()).isEqualTo(count - 1);

        assertThat(queue.storedBytes()).isLessThan(100);
        assertThat(QueueReports.lag(queue.status())).isEqualTo(1);
        assertThat(queue.status().getStartOffset()).isZero();
    }

    @Test
    void anEmptyBatchIsInNoSpanAndIsNoLag() {
        queue.log.append("a");
        queue.log.appendEmpty(2_000_000_000);
        queue.log.append("b");

        assertThat(queue.take(one, 10)).containsExactly(0L, 2_000_000_001L);
        assertThat(QueueReports.lag(queue.status())).isEqualTo(2);
    }

    @Test
    void markersAndAbortedBatchesAreSkipped() {
        queue.log.appendAborted("a", "b");
        queue.log.appendMarker();
        assertThat(QueueReports.lag(queue.status())).isZero();
        queue.log.append("c");

        assertThat(queue.drain(one)).containsExactly(3L);
    }

    @Test
    void aReleasedRecordThatCompactionRemovesIsDone() {
        queue.log.append("a");
        queue.log.append("b", "c", "d");
        queue.settle(one, QueueSettlement.Kind.RETRY, queue.take(one, 10));
        queue.log.compactAway(0);
        queue.log.compactAway(2);

        assertThat(queue.drain(two)).containsExactly(1L, 3L);
        assertThat(QueueReports.lag(queue.status())).isZero();
        assertThat(queue.status().getExpired()).isZero();
    }

    @Test
    void recordsBelowTheLogStartCountAsExpiredUnlessTheirWorkerAcceptsThem() {
        queue.log.append("accepted late", "returned late", "waiting", "ready");
        queue.take(one, 3);
        queue.core.settle(
                one, List.of(new QueueSettlement(2, 2, QueueSettlement.Kind.RETRY, 60_000, "")), queue.time());
        queue.log.append("not scanned", "kept");
        queue.log.startOffset = 5;
        queue.pass(1);

        assertThat(queue.settle(one, QueueSettlement.Kind.ACCEPT, 0)).isEqualTo(QueueSettleResult.OK);
        assertThat(queue.settle(one, QueueSettlement.Kind.RETRY, 1)).isEqualTo(QueueSettleResult.OK);
        queue.failOver();

        assertThat(queue.drain(two)).containsExactly(5L);
        assertThat(queue.status().getExpired()).isEqualTo(4);
    }

    @Test
    void oneBadSpanSpoilsAllOfAKafkaWorkerAndOnlyItselfOfANativeOne() {
        queue.log.append("a", "b", "c", "d");
        QueueLeaseHolder sdk = DrivenQueue.sdk("sdk");
        queue.take(one, 2);
        queue.take(sdk, 2);

        assertThat(queue.settle(one, QueueSettlement.Kind.ACCEPT, List.of(0L, 2L))
                        .error())
                .isEqualTo(ErrorCode.LEASE_LOST);
        assertThat(queue.status().getLeased()).isEqualTo(4);
        QueueSettlement all =
                new QueueSettlement(0, Long.MAX_VALUE - 1, QueueSettlement.Kind.ACCEPT, QueueSettlement.BY_POLICY, "");
        assertThat(queue.core.settle(sdk, List.of(all), queue.time()).lost())
                .containsExactly(new QueueOffsetRange(0, 1), new QueueOffsetRange(4, Long.MAX_VALUE - 1));
        assertThat(queue.status().getLeased()).isEqualTo(2);
    }

    @Test
    void spansThatOverlapDescendOrHaveNoEndAreRefused() {
        queue.log.append("a", "b");
        queue.take(one, 2);

        for (List<Long> offsets :
                List.of(List.of(0L, 0L), List.of(1L, 0L), List.of(-1L), List.of(0L, Long.MAX_VALUE))) {
            assertThat(queue.settle(one, QueueSettlement.Kind.ACCEPT, offsets).error())
                    .isEqualTo(ErrorCode.INVALID_REQUEST);
        }
        assertThat(queue.status().getLeased()).isEqualTo(2);
    }

    @Test
    void aRenewedLeaseOutlastsTheOthers() {
        queue.log.append("a", "b");
        queue.take(one, 2);
        queue.pass(DrivenQueue.LEASE_MS - 1);
        queue.settle(one, QueueSettlement.Kind.RENEW, 1);

        assertThat(queue.pass(1)).isEqualTo(Map.of(one, List.of(new QueueOffsetRange(0, 0))));
        assertThat(queue.lease(two, 10)).containsExactly(new QueueLeasedRange(0, 0, 2));
    }

    @Test
    void aRenewedLeaseStillCountsFromItsDelivery() {
        queue.log.append("a", "b");
        queue.take(one, 1);
        queue.pass(1_000);
        queue.take(one, 1);
        queue.pass(9_000);
        queue.settle(one, QueueSettlement.Kind.RENEW, List.of(0L, 1L));

        assertThat(queue.run(new QueuePartitionAdminOperation.Explain(Optional.empty()))
                        .status()
                        .getHoldupsList())
                .extracting(QueuePartitionReport.Unfinished::getSinceMs)
                .containsExactly(DrivenQueue.START_MS, DrivenQueue.START_MS + 1_000);
    }

    @Test
    void theEndOfASessionLeavesTheRecordsOfTheMembersNextSession() {
        queue.log.append("a", "b");
        QueueLeaseHolder again = DrivenQueue.kafka("one");
        queue.take(one, 1);
        queue.take(again, 1);

        queue.core.release(one, queue.time());

        assertThat(queue.take(two, 10)).containsExactly(0L);
    }

    @Test
    void leasingStopsWhileTheStoreConfirmsNothing() {
        queue.log.appendMany(10_000, index -> null);
        queue.isStoring = false;

        assertThat(queue.drain(one).size()).isBetween(2_000, 4_000);
        assertThat(queue.core.isStored(queue.core.awaitedChange())).isFalse();
        queue.write();
        assertThat(queue.take(one, 1)).hasSize(1);
    }

    @Test
    void aRecordThatKillsItsWorkersDiesAlone() {
        queue.configure(DrivenQueue.policy(false, 5, 0, "dlq"));
        queue.log.appendMany(100, index -> null);
        Set<Long> accepted = new HashSet<>();

        for (List<Long> got = queue.take(one, 100); !got.isEmpty(); got = queue.take(one, 100)) {
            if (got.contains(37L)) {
                queue.core.release(one, queue.time());
            } else {
                accepted.addAll(got);
                queue.settle(one, QueueSettlement.Kind.ACCEPT, got);
            }
        }

        assertThat(accepted).hasSize(99);
        assertThat(queue.status().getDying()).isEqualTo(1);
    }

    @Test
    void groupsHalveWhateverTheBatchesOfTheProducer() {
        for (int batch = 0; batch < 8; batch++) {
            queue.log.append("a");
        }
        List<Integer> sizes = new ArrayList<>();

        for (int attempt = 1; attempt <= 5; attempt++) {
            sizes.add(queue.take(one, 100).size());
            queue.core.release(one, queue.time());
        }

        assertThat(sizes).containsExactly(8, 8, 8, 4, 1);
    }

    @Test
    void aNewLeaderKnowsAcceptancesAttemptsAndPauses() {
        queue.log.append("a", "b", "c");
        queue.take(one, 3);
        queue.settle(one, QueueSettlement.Kind.ACCEPT, 0);
        queue.core.settle(one, List.of(new QueueSettlement(1, 1, QueueSettlement.Kind.RETRY, 5_000, "")), queue.time());
        queue.write();

        queue.failOver();

        assertThat(queue.lease(two, 10)).containsExactly(new QueueLeasedRange(2, 2, 1));
        queue.pass(5_000);
        assertThat(queue.lease(two, 10)).containsExactly(new QueueLeasedRange(1, 1, 2));
    }

    @Test
    void offsetsThatAnUncleanElectionGivesToOtherRecordsAreDeliveredAgain() {
        queue.log.append("a");
        queue.log.append("b", "c");
        queue.settle(one, QueueSettlement.Kind.ACCEPT, queue.take(one, 2));
        queue.log.truncateTo(1);
        queue.log.append("x", "y");

        queue.failOver();
        queue.core.truncateTo(1);

        assertThat(queue.drain(two)).containsExactly(1L, 2L);
    }
}
