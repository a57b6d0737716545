package io.lograft.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.sim.SimBatch;
import io.lograft.model.ErrorCode;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** When a write with acks=1 is answered. */
final class LeaderProduceHandlerTest {
    private final ReplicaFixture f = new ReplicaFixture();

    @Test
    void aLeaderThatCommitsAloneAnswersOnceTheRecordCanBeRead() {
        leadAlone(1);
        long request = f.produce(2, RequiredAcks.LEADER_READABLE);
        assertThat(isAnswered(request)).isFalse();

        f.flush();

        assertThat(f.outcome(request)).isInstanceOf(ProduceOutcome.Acknowledged.class);
        assertThat(f.replica.highWatermark()).isEqualTo(2);
    }

    @Test
    void noAnswerWaitsForOtherReplicas() {
        f.leading();
        assertThat(isAnswered(f.produce(1, RequiredAcks.LEADER_READABLE))).isTrue();

        f.metadata(f.configuration(1, 1, 2, 1));
        assertThat(isAnswered(f.produce(1, RequiredAcks.LEADER_READABLE))).isTrue();
    }

    @Test
    void theBrokersOwnWritesNeverWait() {
        leadAlone(1);

        assertThat(isAnswered(f.produce(1, RequiredAcks.LEADER))).isTrue();
    }

    @Test
    void theWaitEndsLongBeforeTheProducerRetries() {
        leadAlone(1);
        long request = f.produce(1, RequiredAcks.LEADER_READABLE);
        f.nowMs += 999;
        f.turn(ReplicaEvent.Tick.INSTANCE);
        assertThat(isAnswered(request)).isFalse();

        f.nowMs += 1;
        f.turn(ReplicaEvent.Tick.INSTANCE);

        assertThat(isAnswered(request)).isTrue();
    }

    @Test
    void aWaitThatEndsWithoutTheCommitIsNoFailure() {
        leadAlone(1);
        long timedOut = f.produce(1, RequiredAcks.LEADER_READABLE);
        f.nowMs += 30_000;
        f.turn(ReplicaEvent.Tick.INSTANCE);
        assertThat(isAnswered(timedOut)).isTrue();
        long belowMinimum = f.produce(1, RequiredAcks.LEADER_READABLE);
        f.metadata(f.configuration(1, 1, 2, 1));
        leadAlone(3);
        long deposed = f.produce(1, RequiredAcks.LEADER_READABLE);
        f.metadata(f.configuration(2, 2, 4, 2));

        for (long request : new long[] {timedOut, belowMinimum, deposed}) {
            assertThat(f.outcome(request)).isInstanceOf(ProduceOutcome.Acknowledged.class);
        }
    }

    /** A refusal would let the retry of a producer without idempotence fall behind its later batches. */
    @Test
    void atTheLimitOfWaitingRequestsTheEarlierOnesAreAcknowledged() {
        leadAlone(1);
        List<Long> earlier = Stream.generate(() -> f.produce(1, RequiredAcks.LEADER_READABLE))
                .limit(ReplicaFixture.SETTINGS.pendingRequestsMax())
                .toList();
        assertThat(earlier).noneMatch(this::isAnswered);

        long latest = f.produce(1, RequiredAcks.LEADER_READABLE);

        assertThat(earlier).map(f::outcome).allMatch(ProduceOutcome.Acknowledged.class::isInstance);
        assertThat(isAnswered(latest)).isFalse();
    }

    @Test
    void aFailedAppendIsAnsweredOnce() {
        leadAlone(1);
        f.nextAppendFailure = new ReplicaEvent.AppendFailed(ErrorCode.DISK_FULL, "no room");
        long failed = f.produce(1, RequiredAcks.LEADER_READABLE);
        f.produce(1, RequiredAcks.LEADER_READABLE);
        f.flush();

        assertThat(f.effects)
                .filteredOn(effect -> effect instanceof ReplicaEffect.Complete done && done.requestId() == failed)
                .hasSize(1);
    }

    @Test
    void aBatchThatWaitsWhileTheStorageFailsIsNotAcknowledged() {
        leadAlone(1);
        long request = f.produce(1, RequiredAcks.LEADER_READABLE);

        f.turn(new ReplicaEvent.StorageFailed("the disk is gone"));

        assertThat(f.outcome(request)).isInstanceOf(ProduceOutcome.Refused.class);
    }

    @Test
    void aRetryWaitsLikeItsOriginalAndIsAnsweredInOrder() {
        leadAlone(1);
        long original = produceSequence(0);
        long retry = produceSequence(0);
        long next = produceSequence(1);
        assertThat(List.of(original, retry, next)).noneMatch(this::isAnswered);

        f.flush();

        assertThat(f.seen(ReplicaEffect.Complete.class))
                .extracting(ReplicaEffect.Complete::requestId)
                .containsExactly(original, retry, next);
        assertThat(isDuplicate(retry)).isTrue();
    }

    @Test
    void theRetryOfACommittedBatchEndsNoOtherWait() {
        leadAlone(1);
        produceSequence(0);
        f.flush();
        assertThat(isDuplicate(produceSequence(0))).isTrue();
        long other = f.produce(1, RequiredAcks.LEADER_READABLE);

        long retry = produceSequence(0);

        assertThat(List.of(other, retry)).noneMatch(this::isAnswered);
        f.nowMs += 1_000;
        f.turn(ReplicaEvent.Tick.INSTANCE);
        assertThat(isDuplicate(retry)).isTrue();
    }

    private long produceSequence(int sequence) {
        return f.produce(SimBatch.fromClient(7, 0, sequence, 1, "s" + sequence), RequiredAcks.LEADER_READABLE);
    }

    private boolean isDuplicate(long request) {
        return ((ProduceOutcome.Acknowledged) f.outcome(request)).duplicate();
    }

    private void leadAlone(int partitionEpoch) {
        f.metadata(ReplicaFixture.away(2, f.configuration(1, 1, partitionEpoch, 1), 1));
    }

    private boolean isAnswered(long request) {
        return f.effects.stream()
                .anyMatch(effect -> effect instanceof ReplicaEffect.Complete done && done.requestId() == request);
    }
}
