package io.lograft.broker.queue.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.queue.QueueLeaseHolder;
import io.lograft.broker.queue.QueuePartitionAdminOperation;
import io.lograft.broker.queue.QueueSettlement;
import io.lograft.testing.TestSeeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A queue with two attempts and no dead-letter topic drops a record only if a worker has said that it has failed. */
final class LostWorkerTest {
    private static final long LONGEST_PAUSE_MS = 5_400_000;

    private final DrivenQueue queue = new DrivenQueue(DrivenQueue.policy(false, 2, 0, ""));
    private final QueueLeaseHolder worker = DrivenQueue.kafka("worker");

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRecordOutlastsAnyNumberOfLostWorkers(boolean doesLeaseRunOut) {
        queue.log.append("a");
        for (int attempt = 1; attempt <= 20; attempt++) {
            assertThat(queue.take(worker, 1)).containsExactly(0L);
            if (!doesLeaseRunOut) {
                queue.core.release(worker, queue.time());
            }
            queue.pass(DrivenQueue.LEASE_MS);
            queue.pass(LONGEST_PAUSE_MS);
        }

        assertThat(queue.drain(worker)).containsExactly(0L);
        assertThat(queue.status().getDead()).isZero();
        assertThat(queue.core.sparedReason()).isEmpty();
    }

    @Test
    void aSparedRecordPausesAndIsNamedAlsoByTheNextLeader() {
        spareOneRecord();
        queue.failOver();

        assertThat(queue.take(worker, 1)).isEmpty();
        assertThat(queue.status().getWaiting()).isOne();
        assertThat(queue.core.sparedReason()).startsWith("offset 0 has failed 2 attempts");
    }

    @ParameterizedTest
    @EnumSource(names = {"RETRY", "REJECT"})
    void aWorkersVerdictStillDropsASparedRecord(QueueSettlement.Kind verdict) {
        spareOneRecord();
        queue.run(new QueuePartitionAdminOperation.Retry(Optional.empty()));

        queue.settle(worker, verdict, queue.take(worker, 1));

        assertThat(queue.status().getDead()).isOne();
        assertThat(queue.core.sparedReason()).isEmpty();
    }

    @Test
    void aSparedRecordBecomesADeadLetterOnceTheQueueHasATopicForIt() {
        spareOneRecord();
        queue.configure(DrivenQueue.policy(false, 2, 0, "dlq"));
        queue.pass(LONGEST_PAUSE_MS);

        loseWorkerWithARecord();

        assertThat(queue.status().getDying()).isOne();
        assertThat(queue.core.sparedReason()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("seeded")
    void everyRecordIsAcceptedInTheEndHoweverWorkersAndLeadersAreLost(boolean isOrdered) {
        for (long seed : TestSeeds.of(50).toArray()) {
            Random random = new Random(seed);
            DrivenQueue drawn = new DrivenQueue(DrivenQueue.policy(isOrdered, 1 + random.nextInt(3), 0, ""));
            drawn.log.appendMany(20, index -> "key " + index % 5);
            List<Long> accepted = new ArrayList<>();
            for (int round = 0; round < 60; round++) {
                List<Long> got = drawn.take(worker, 1 + random.nextInt(8));
                switch (random.nextInt(6)) {
                    case 0 -> {
                        drawn.settle(worker, QueueSettlement.Kind.ACCEPT, got);
                        accepted.addAll(got);
                    }
                    case 1 -> drawn.failOver();
                    case 2 -> drawn.pass(DrivenQueue.LEASE_MS);
                    default -> drawn.core.release(worker, drawn.time());
                }
                drawn.pass(random.nextInt(60_000));
            }
            drawn.pass(LONGEST_PAUSE_MS);
            accepted.addAll(drawn.drain(worker));

            assertThat(accepted).as("seed %d", seed).hasSize(20).doesNotHaveDuplicates();
        }
    }

    private void spareOneRecord() {
        queue.log.append("a");
        loseWorkerWithARecord();
        loseWorkerWithARecord();
    }

    private void loseWorkerWithARecord() {
        assertThat(queue.take(worker, 1)).hasSize(1);
        queue.core.release(worker, queue.time());
        queue.pass(0);
    }
}
