package io.lograft.broker.queue.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.queue.AcquireLimits;
import io.lograft.broker.queue.QueueLeaseGrant;
import io.lograft.broker.queue.QueueLeaseHolder;
import io.lograft.broker.queue.QueueLeasedRange;
import io.lograft.broker.queue.QueueSettlement;
import io.lograft.broker.queue.WorkerIsolation;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A record is never given up because of another record in the same worker. */
final class LoneAttemptsOfQueueTest {
    private final DrivenQueue queue = new DrivenQueue(DrivenQueue.policy(false, 2, 0, "dlq"));
    private final QueueLeaseHolder worker = DrivenQueue.sdk("worker");

    /** Asks until the partition gives no more, as a worker with free places does. */
    private List<Long> fill(WorkerIsolation workerIsolation) {
        List<Long> got = new ArrayList<>();
        for (QueueLeaseGrant grant = queue.ask(worker, 8, workerIsolation);
                !grant.ranges().isEmpty(); ) {
            for (QueueLeasedRange span : grant.ranges()) {
                for (long offset = span.first(); offset <= span.last(); offset++) {
                    got.add(offset);
                }
            }
            grant = workerIsolation == WorkerIsolation.ALONE
                    ? QueueLeaseGrant.NONE
                    : queue.ask(worker, 8, workerIsolation);
        }
        return got;
    }

    private void crash() {
        queue.core.release(worker, queue.time());
    }

    @Test
    void aWorkerWithManyPlacesLosesOnlyTheRecordThatKillsIt() {
        queue.log.appendMany(8, index -> null);
        List<Long> accepted = new ArrayList<>();

        for (int round = 0; round < 20; round++) {
            List<Long> shared = fill(WorkerIsolation.SHARED);
            List<Long> got = shared.isEmpty() ? fill(WorkerIsolation.ALONE) : shared;
            if (got.contains(3L)) {
                crash();
            } else {
                accepted.addAll(got);
                queue.settle(worker, QueueSettlement.Kind.ACCEPT, got);
            }
        }

        assertThat(accepted).containsExactly(0L, 1L, 2L, 4L, 5L, 6L, 7L);
        assertThat(queue.status().getDying()).isOne();
    }

    @Test
    void aBusyWorkerIsNotifiedOfALoneAttemptUntilAnotherTakesIt() {
        queue.log.append("a");
        fill(WorkerIsolation.SHARED);
        crash();
        queue.log.append("b");

        assertThat(queue.ask(worker, 8, WorkerIsolation.SHARED)).isEqualTo(QueueLeaseGrant.FOR_IDLE_WORKER);
        assertThat(queue.ask(worker, 1, WorkerIsolation.DRAINING)).isEqualTo(QueueLeaseGrant.FOR_IDLE_WORKER);
        assertThat(queue.ask(DrivenQueue.sdk("idle"), 8, WorkerIsolation.ALONE).ranges())
                .containsExactly(new QueueLeasedRange(0, 0, 2));

        assertThat(queue.ask(worker, 1, WorkerIsolation.DRAINING)).isEqualTo(QueueLeaseGrant.NONE);
        assertThat(queue.ask(worker, 1, WorkerIsolation.ALONE)).isEqualTo(QueueLeaseGrant.NONE);
        assertThat(fill(WorkerIsolation.SHARED)).containsExactly(1L);
    }

    @Test
    void aLastAttemptAfterAnOrdinaryFailureStopsNoWorkerAndIsRepeatedAloneAfterACrash() {
        queue.log.append("a");
        queue.settle(worker, QueueSettlement.Kind.RETRY, fill(WorkerIsolation.SHARED));
        queue.log.append("b");
        assertThat(fill(WorkerIsolation.SHARED)).containsExactly(0L, 1L);

        crash();

        assertThat(queue.status().getDying()).isZero();
        assertThat(queue.ask(worker, 1, WorkerIsolation.ALONE).ranges()).containsExactly(new QueueLeasedRange(0, 0, 2));
        crash();
        assertThat(queue.status().getDying()).isOne();
    }

    @Test
    void aLastAttemptDoesNotJoinTheRecordsOfAnotherPartitionInKafkasAnswer() {
        DrivenQueue other = new DrivenQueue(DrivenQueue.policy(false, 3, 0, ""));
        QueueLeaseHolder kafka = DrivenQueue.kafka("kafka");
        other.log.append("a");
        for (int attempt = 1; attempt < 3; attempt++) {
            other.settle(kafka, QueueSettlement.Kind.RETRY, other.take(kafka, 1));
        }

        AcquireLimits afterOthers =
                AcquireLimits.exactly(9).withBytesMax(1 << 20).minus(1, 0);
        assertThat(other.core.acquire(kafka, afterOthers, other.time()).ranges())
                .isEmpty();
        assertThat(other.take(kafka, 8)).containsExactly(0L);
    }
}
