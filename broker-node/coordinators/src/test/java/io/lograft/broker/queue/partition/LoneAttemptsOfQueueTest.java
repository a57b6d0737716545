package io.lograft.broker.queue.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.queue.Allowance;
import io.lograft.broker.queue.Company;
import io.lograft.broker.queue.Grant;
import io.lograft.broker.queue.LeaseHolder;
import io.lograft.broker.queue.LeasedSpan;
import io.lograft.broker.queue.Settlement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A record is never given up because of another record in the same worker. */
final class LoneAttemptsOfQueueTest {
    private final DrivenQueue queue = new DrivenQueue(DrivenQueue.policy(false, 2, 0, ""));
    private final LeaseHolder worker = DrivenQueue.sdk("worker");

    /** Asks until the partition gives no more, as a worker with free places does. */
    private List<Long> fill(Company company) {
        List<Long> got = new ArrayList<>();
        for (Grant grant = queue.ask(worker, 8, company); !grant.spans().isEmpty(); ) {
            for (LeasedSpan span : grant.spans()) {
                for (long offset = span.first(); offset <= span.last(); offset++) {
                    got.add(offset);
                }
            }
            grant = company == Company.ALONE ? Grant.NONE : queue.ask(worker, 8, company);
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
            List<Long> shared = fill(Company.SHARED);
            List<Long> got = shared.isEmpty() ? fill(Company.ALONE) : shared;
            if (got.contains(3L)) {
                crash();
            } else {
                accepted.addAll(got);
                queue.settle(worker, Settlement.Kind.ACCEPT, got);
            }
        }

        assertThat(accepted).containsExactly(0L, 1L, 2L, 4L, 5L, 6L, 7L);
        assertThat(queue.status().dead()).isOne();
    }

    @Test
    void aBusyWorkerIsToldOfALoneAttemptUntilAnotherHasIt() {
        queue.log.append("a");
        fill(Company.SHARED);
        crash();
        queue.log.append("b");

        assertThat(queue.ask(worker, 8, Company.SHARED)).isEqualTo(Grant.FOR_IDLE_WORKER);
        assertThat(queue.ask(worker, 1, Company.DRAINING)).isEqualTo(Grant.FOR_IDLE_WORKER);
        assertThat(queue.ask(DrivenQueue.sdk("idle"), 8, Company.ALONE).spans())
                .containsExactly(new LeasedSpan(0, 0, 2));

        assertThat(queue.ask(worker, 1, Company.DRAINING)).isEqualTo(Grant.NONE);
        assertThat(queue.ask(worker, 1, Company.ALONE)).isEqualTo(Grant.NONE);
        assertThat(fill(Company.SHARED)).containsExactly(1L);
    }

    @Test
    void aLastAttemptAfterAnOrdinaryFailureStopsNoWorkerAndIsRepeatedAloneAfterACrash() {
        queue.log.append("a");
        queue.settle(worker, Settlement.Kind.RETRY, fill(Company.SHARED));
        queue.log.append("b");
        assertThat(fill(Company.SHARED)).containsExactly(0L, 1L);

        crash();

        assertThat(queue.status().dead()).isZero();
        assertThat(queue.ask(worker, 1, Company.ALONE).spans()).containsExactly(new LeasedSpan(0, 0, 2));
        crash();
        assertThat(queue.status().dead()).isOne();
    }

    @Test
    void aLastAttemptDoesNotJoinTheRecordsOfAnotherPartitionInKafkasAnswer() {
        DrivenQueue other = new DrivenQueue(DrivenQueue.policy(false, 3, 0, ""));
        LeaseHolder kafka = DrivenQueue.kafka("kafka");
        other.log.append("a");
        for (int attempt = 1; attempt < 3; attempt++) {
            other.settle(kafka, Settlement.Kind.RETRY, other.take(kafka, 1));
        }

        Allowance afterOthers = Allowance.exactly(9).withBytesMax(1 << 20).minus(1, 0);
        assertThat(other.core.acquire(kafka, afterOthers, other.time()).spans()).isEmpty();
        assertThat(other.take(kafka, 8)).containsExactly(0L);
    }
}
