package io.lograft.broker.queue.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.queue.DeadLetter;
import io.lograft.broker.queue.QueueLeaseHolder;
import io.lograft.broker.queue.QueueLeasedRange;
import io.lograft.broker.queue.QueuePartitionAdminOperation;
import io.lograft.broker.queue.QueueSettlement;
import io.lograft.model.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class PendingDeadLetterTrackerTest {
    private final DrivenQueue queue = new DrivenQueue(DrivenQueue.policy(true, 1, 0, "dlq"));
    private final QueueLeaseHolder worker = DrivenQueue.kafka("worker");

    @Test
    void aLetterIsOfferedOnceItsSequenceIsStoredAndKeepsItAcrossFailovers() {
        queue.log.append("a", "a", "b");
        queue.take(worker, 1);
        queue.core.settle(
                worker,
                List.of(new QueueSettlement(0, 0, QueueSettlement.Kind.REJECT, 0, "no such user")),
                queue.time());
        assertThat(queue.core.nextDeadLetters(10)).isEmpty();
        queue.write();

        for (int attempt = 0; attempt < 2; attempt++) {
            DeadLetter letter = queue.core.nextDeadLetters(10).getFirst();
            assertThat(List.of(letter.sequence(), letter.offset())).containsExactly(1L, 0L);
            assertThat(letter.reason()).isEqualTo("no such user");
            queue.core.deadLettersWritten(1);
            queue.failOver();
        }

        assertThat(queue.drain(worker)).containsExactly(2L);
        queue.core.deadLettersWritten(1);
        assertThat(queue.drain(worker)).containsExactly(1L);
        assertThat(queue.status().getDead()).isEqualTo(1);
    }

    @Test
    void aRedrivenRecordComesAgainWithNoAttemptCounted() {
        queue.log.append("a", "b");
        queue.settle(worker, QueueSettlement.Kind.RETRY, queue.take(worker, 1));
        queue.core.deadLettersWritten(1);

        assertThat(queue.run(new QueuePartitionAdminOperation.Redrive(List.of(0L, 0L, 1L, 7L)))
                        .status()
                        .getChangedCount())
                .isEqualTo(1);
        queue.failOver();

        assertThat(queue.lease(worker, 10)).containsExactly(new QueueLeasedRange(0, 1, 1));
    }

    @Test
    void aRedriveSucceedsThoughItsBatchesAreNeverDownloadedAtTheSameTime() {
        queue.log.append("a");
        queue.log.append("b");
        assertThat(queue.drain(worker)).containsExactly(0L, 1L);
        QueuePartitionAdminOperation redrive = new QueuePartitionAdminOperation.Redrive(List.of(0L, 1L));

        queue.log.isAtHand = offset -> offset == 1;
        assertThat(queue.run(redrive).error()).isEqualTo(ErrorCode.BUSY);
        queue.log.isAtHand = offset -> offset == 0;

        assertThat(queue.run(redrive).status().getChangedCount()).isEqualTo(2);
    }

    private OptionalInt route(int partitionCount) {
        return queue.core.routeDeadLetters(queue.core.nextDeadLetters(10), 5, partitionCount);
    }

    @Test
    void aLetterThatMayBeWrittenKeepsItsPartitionIfTheTopicGrows() {
        queue.log.append("a", "b");
        queue.settle(worker, QueueSettlement.Kind.REJECT, queue.take(worker, 1));
        assertThat(route(2)).isEmpty();
        queue.write();
        assertThat(route(2)).hasValue(1);

        assertThat(route(3)).hasValue(1);
        queue.failOver();
        assertThat(route(3)).hasValue(1);

        queue.settle(worker, QueueSettlement.Kind.REJECT, queue.take(worker, 1));
        queue.core.deadLettersWritten(1);
        assertThat(route(3)).as("before the end of the first letter is stored").isEmpty();
        assertThat(queue.write().head().deadLetterPartition()).isEqualTo(1);
        assertThat(route(3)).as("before the new partition is stored").isEmpty();
        queue.write();
        assertThat(route(3)).hasValue(2);
    }

    @Test
    void lettersLeaveAPartitionThatTheirTopicNoLongerHas() {
        queue.log.append("a");
        queue.settle(worker, QueueSettlement.Kind.REJECT, queue.take(worker, 1));
        route(8);
        queue.write();
        assertThat(route(8)).hasValue(5);

        route(2);
        queue.write();

        assertThat(route(2)).hasValue(1);
    }

    @Test
    void givingUpReachesPausedRecordsAndThoseBehindThemButSparesLeasedAndLaterOnes() {
        queue.configure(DrivenQueue.policy(true, 5, 1_000, "dlq"));
        queue.log.append("held");
        for (int i = 0; i < 200; i++) {
            queue.log.append("stuck");
        }
        queue.take(worker, 1);
        queue.settle(worker, QueueSettlement.Kind.RETRY, queue.take(worker, 1));

        List<Long> written = new ArrayList<>();
        for (int round = 0; round < 10; round++) {
            queue.core.giveUpBelow(200, queue.time());
            queue.write();
            for (DeadLetter letter : queue.core.nextDeadLetters(256)) {
                assertThat(letter.content()).isPresent();
                written.add(letter.offset());
                queue.core.deadLettersWritten(letter.sequence());
            }
        }

        assertThat(written).isEqualTo(LongStream.range(1, 200).boxed().toList());
        assertThat(queue.core.startOffset()).isZero();
        assertThat(queue.drain(worker)).containsExactly(200L);
    }
}
