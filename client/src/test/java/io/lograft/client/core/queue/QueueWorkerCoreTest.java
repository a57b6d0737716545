package io.lograft.client.core.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.core.ClientMetadataSnapshot;
import io.lograft.model.ErrorCode;
import io.lograft.model.OffsetGaps;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class QueueWorkerCoreTest {
    private static final TopicId TOPIC = new TopicId(1, 2);
    private static final PartitionId FIRST = new PartitionId(TOPIC, 0);
    private static final PartitionId SECOND = new PartitionId(TOPIC, 1);
    private static final PartitionId THIRD = new PartitionId(TOPIC, 2);
    private static final QueueLeaseTerms TERMS = new QueueLeaseTerms(3_000, true, -1, "");
    private static final QueueWorkerDecision RETRY =
            new QueueWorkerDecision(QueueWorkerDecision.Kind.RETRY, QueueWorkerDecision.BY_QUEUE, "");
    private static final QueueWorkerCore.ResponseFlags NO_REMARKS = new QueueWorkerCore.ResponseFlags(false, false);
    private static final QueueWorkerCore.ResponseFlags WANTS_IDLE = new QueueWorkerCore.ResponseFlags(false, true);

    private final QueueWorkerCore<QueueWorkerLease> core = new QueueWorkerCore<>(500, 0);
    private long nowMs = 1_000;
    private long lastNumber;

    QueueWorkerCoreTest() {
        core.assign(Map.of(FIRST, ledBy(1)), nowMs);
    }

    @Test
    void oneFreePlaceGoesToOneLeaderAtATimeAndThenToTheOneWithWork() {
        core.assign(Map.of(FIRST, ledBy(1), SECOND, ledBy(2), THIRD, ledBy(3)), nowMs);
        core.addDemand(1);

        for (int leader = 1; leader <= 3; leader++) {
            assertThat(poll()).containsExactly("grant 1 to " + leader);
            assertThat(poll()).isEmpty();
            core.taken(leader, List.of(), List.of(), NO_REMARKS, nowMs);
        }
        assertThat(poll()).isEmpty();
        core.hasWork(2);

        assertThat(core.needsPoll(nowMs)).isTrue();
        assertThat(poll()).containsExactly("grant 1 to 2");
    }

    @Test
    void newWorkersBeginAtDifferentLeaders() {
        List<Integer> asked = new ArrayList<>();
        for (int firstTurn = -1; firstTurn <= 1; firstTurn++) {
            QueueWorkerCore<QueueWorkerLease> worker = new QueueWorkerCore<>(1, firstTurn);
            worker.assign(Map.of(), nowMs);
            worker.assign(Map.of(FIRST, ledBy(1), SECOND, ledBy(2), THIRD, ledBy(3)), nowMs);
            worker.addDemand(1);
            asked.add(((QueueWorkerEffect.Grant<?>) worker.poll(nowMs).get(0)).leader());
        }

        assertThat(asked).containsExactlyInAnyOrder(1, 2, 3);
    }

    @Test
    void aLoneAttemptWaitsForAllLeadersRecordsAndGetsNothingBesideIt() {
        core.assign(Map.of(FIRST, ledBy(1), SECOND, ledBy(2)), nowMs);
        core.addDemand(8);
        assertThat(poll()).containsExactly("grant 4 to 1", "grant 4 to 2");
        core.taken(2, List.of(), List.of(), WANTS_IDLE, nowMs);
        assertThat(poll()).isEmpty();
        arrive("a");
        QueueWorkerLease neighbour = next();
        assertThat(poll()).isEmpty();

        core.settle(neighbour, QueueWorkerDecision.ACK, nowMs);
        assertThat(poll()).containsExactly("to 1: ACK 0-0");
        core.settled(lastNumber, null, List.of(), nowMs);
        assertThat(poll()).containsExactly("0 stored", "grant 1 to 2 ALONE");
        core.taken(2, List.of(new QueueWorkerLease(SECOND, 7, null, 10, TERMS)), List.of(), NO_REMARKS, nowMs);
        QueueWorkerLease lone = next();
        nowMs += 2 * PoisonRecordIsolator.RECHECK_MS;
        assertThat(poll()).isEmpty();

        core.settle(lone, QueueWorkerDecision.ACK, nowMs);
        assertThat(poll()).containsExactly("to 2: ACK 7-7");
        core.settled(lastNumber, null, List.of(), nowMs);
        assertThat(poll()).containsExactly("7 stored", "grant 1 to 2 ALONE");
        core.taken(2, List.of(), List.of(), NO_REMARKS, nowMs);
        assertThat(poll()).containsExactly("grant 8 to 1");
    }

    @Test
    void aWorkerWithALongJobResumesOnceAnotherHasTakenTheLoneAttempt() {
        arrive("a");
        next();
        core.addDemand(3);
        poll();
        core.taken(1, List.of(), List.of(), WANTS_IDLE, nowMs);
        assertThat(poll()).isEmpty();

        nowMs += PoisonRecordIsolator.RECHECK_MS;
        assertThat(poll()).containsExactly("grant 1 to 1 DRAINING");
        core.taken(1, List.of(), List.of(), NO_REMARKS, nowMs);
        core.hasWork(1);

        assertThat(poll()).containsExactly("grant 3 to 1");
    }

    @Test
    void aLeaderThatIsGoneKeepsNoWorkerWaitingForItsLoneAttempt() {
        core.addDemand(1);
        poll();
        core.taken(1, List.of(), List.of(), WANTS_IDLE, nowMs);
        assertThat(poll()).containsExactly("grant 1 to 1 ALONE");

        core.assign(Map.of(FIRST, ledBy(2)), nowMs);

        assertThat(poll()).containsExactly("grant 1 to 2");
    }

    @Test
    void aLeaderThatFailsIsLeftAloneForAWhile() {
        core.addDemand(1);
        poll();
        core.taken(1, List.of(), List.of(), new QueueWorkerCore.ResponseFlags(true, false), nowMs);

        assertThat(poll()).isEmpty();
        assertThat(core.nextPollMs(nowMs)).isLessThan(nowMs + 100);
        nowMs += 100;
        assertThat(poll()).containsExactly("grant 1 to 1");
    }

    @Test
    void acknowledgementsGoAsRunsAndEndOnceTheyAreStored() {
        arrive("a", "b", "c", "d");
        List<QueueWorkerLease> running = List.of(next(), next(), next(), next());
        nowMs += 100;
        core.settle(running.get(1), QueueWorkerDecision.ACK, nowMs);
        core.settle(running.get(0), QueueWorkerDecision.ACK, nowMs);
        assertThat(poll()).isEmpty();
        assertThat(core.nextPollMs(nowMs)).isEqualTo(nowMs + QueueWorkerCore.LINGER_MS);
        core.settle(running.get(3), QueueWorkerDecision.ACK, nowMs);
        core.settle(running.get(2), RETRY, nowMs);

        assertThat(poll()).containsExactly("to 1: ACK 0-1 RETRY 2-2 ACK 3-3");
        assertThat(core.settle(running.get(0), RETRY, nowMs)).isFalse();
        assertThat(core.isConfirmed()).isFalse();
        core.settled(lastNumber, null, List.of(new LeasedOffsetRange(3, 3)), nowMs);
        assertThat(poll()).containsExactly("0 stored", "1 stored", "2 stored", "3 LEASE_LOST");
        assertThat(core.isConfirmed()).isTrue();
    }

    @Test
    void aKeyRunsInOrderAndWhatFollowsAFailureGoesBackUntried() {
        arrive("a", "a", "b", "a", "a");
        QueueWorkerLease first = next();
        assertThat(next().offset()).isEqualTo(2);
        assertThat(next()).isNull();

        nowMs += 100;
        core.settle(first, QueueWorkerDecision.ACK, nowMs);
        core.settle(next(), RETRY, nowMs);

        assertThat(next()).isNull();
        nowMs += QueueWorkerCore.LINGER_MS;
        assertThat(poll()).containsExactly("to 1: ACK 0-0 RETRY 1-1 UNTRIED 3-4");
    }

    @Test
    void recordsBehindTheirKeyFillNoPlaceAndGoBackIfTheyWaitLong() {
        arrive("a", "a", "a", "a");
        next();
        core.addDemand(3);
        assertThat(poll()).containsExactly("grant 3 to 1");

        nowMs += QueueWorkerCore.UNBEGUN_MS_MAX;
        poll();
        nowMs += QueueWorkerCore.LINGER_MS;
        assertThat(poll()).containsExactly("to 1: UNTRIED 1-3");
    }

    @Test
    void onlyAFastWorkerPrefetches() {
        arrive("a", "b", "c");
        QueueWorkerLease slow = next();
        nowMs += 100;
        core.settle(slow, QueueWorkerDecision.ACK, nowMs);
        QueueWorkerLease second = next();
        QueueWorkerLease third = next();
        assertThat(poll()).isEmpty();

        core.settle(second, QueueWorkerDecision.ACK, nowMs);
        core.settle(third, QueueWorkerDecision.ACK, nowMs);
        assertThat(poll()).containsExactly("to 1: ACK 0-2", "grant 2 to 1");
    }

    @Test
    void aNewLeaderIsShownTheLeasesAndGetsTheUnconfirmedSettlementsAgain() {
        arrive("a", "b", "c");
        QueueWorkerLease done = next();
        next();
        next();
        nowMs += 100;
        core.settle(done, QueueWorkerDecision.ACK, nowMs);
        nowMs += QueueWorkerCore.LINGER_MS;
        poll();
        long unanswered = lastNumber;

        core.assign(Map.of(FIRST, ledBy(2)), nowMs);
        assertThat(poll()).containsExactly("to 2: reclaim 0-2 ACK 0-0");
        core.expired(1, FIRST, List.of(new LeasedOffsetRange(1, 2)), nowMs);
        core.settled(unanswered, null, List.of(), nowMs);
        assertThat(poll()).isEmpty();
        core.settled(lastNumber, null, List.of(new LeasedOffsetRange(2, 2)), nowMs);
        assertThat(poll()).containsExactlyInAnyOrder("0 stored", "1 renewed", "2 LEASE_LOST");
    }

    @Test
    void anOldSettlementIsNotSentForTheNextDeliveryOfItsRecord() {
        arrive("a");
        core.settle(next(), RETRY, nowMs);
        poll();
        arrive("a");
        next();

        core.disconnected(1, nowMs);
        nowMs += 200;
        assertThat(poll()).containsExactly("0 LEASE_LOST", "to 1: reclaim 0-0");
    }

    @Test
    void ofTwoUnconfirmedDeliveriesOfARecordTheLaterOneIsSettled() {
        arrive("a");
        core.settle(next(), RETRY, nowMs);
        poll();
        arrive("a");
        core.settle(next(), QueueWorkerDecision.ACK, nowMs);
        poll();

        core.disconnected(1, nowMs);
        nowMs += 200;
        assertThat(poll()).contains("0 LEASE_LOST", "to 1: reclaim 0-0 ACK 0-0");
    }

    @Test
    void aRunningRecordIsRenewedOnlyIfAskedAndIsLostWithoutThat() {
        arrive("a");
        QueueWorkerLease record = next();
        nowMs += 1_500;
        assertThat(poll()).isEmpty();

        core.enableAutoRenew();
        nowMs += 100;
        poll();
        nowMs += QueueWorkerCore.LINGER_MS;
        assertThat(poll()).containsExactly("to 1: RENEW 0-0");
        nowMs += 1_500;
        assertThat(poll()).containsExactly("0 LEASE_LOST");
        assertThat(core.settle(record, QueueWorkerDecision.ACK, nowMs)).isFalse();
    }

    @Test
    void nothingBeginsAfterItsLeaseHasEnded() {
        arrive("a", "a");
        nowMs += TERMS.leaseMs();

        assertThat(next()).isNull();
        assertThat(poll()).containsExactly("0 LEASE_LOST", "to 1: UNTRIED 1-1");
    }

    @Test
    void aWorkerThatStopsGivesBackWhatItHasNotBegun() {
        core.addDemand(5);
        poll();
        core.stop(nowMs);
        arrive("a", "b");

        assertThat(next()).isNull();
        assertThat(poll()).containsExactly("to 1: UNTRIED 0-1");
    }

    @Test
    void aRecordThatIsCountedTwiceBreaksAnInvariant() {
        core.taken(1, List.of(new QueueWorkerLease(FIRST, 0, null, 10, TERMS)), List.of(), NO_REMARKS, nowMs);
        QueueWorkerLease record = next();
        core.settle(record, RETRY, nowMs);
        assertThat(core.findViolation()).isNull();

        record.state = QueueWorkerLease.State.RUNNING;
        core.settle(record, RETRY, nowMs);
        assertThat(core.findViolation().code()).isEqualTo(ErrorCode.INTERNAL);
    }

    private static ClientMetadataSnapshot.Partition ledBy(int broker) {
        return new ClientMetadataSnapshot.Partition(broker, broker, List.of(), OffsetGaps.NONE);
    }

    /** Records with these keys, from offset 0 on. */
    private void arrive(String... keys) {
        List<QueueWorkerLease> records = IntStream.range(0, keys.length)
                .mapToObj(at -> new QueueWorkerLease(
                        FIRST, at, ByteBuffer.wrap(keys[at].getBytes(StandardCharsets.UTF_8)), 10, TERMS))
                .toList();
        core.taken(1, records, List.of(), NO_REMARKS, nowMs);
    }

    private QueueWorkerLease next() {
        return core.next(nowMs);
    }

    private List<String> poll() {
        assertThat(core.findViolation()).isNull();
        return core.poll(nowMs).stream().map(this::text).toList();
    }

    private String text(QueueWorkerEffect<QueueWorkerLease> effect) {
        if (effect instanceof QueueWorkerEffect.Grant<QueueWorkerLease> grant) {
            return "grant " + grant.records() + " to " + grant.leader()
                    + (grant.isolation() == QueueWorkerEffect.WorkerIsolation.SHARED ? "" : " " + grant.isolation());
        }
        if (effect instanceof QueueWorkerEffect.Ended<QueueWorkerLease> ended) {
            return ended.record().offset() + " "
                    + (ended.failure() == null ? "stored" : ended.failure().code());
        }
        if (effect instanceof QueueWorkerEffect.Settle<QueueWorkerLease> settle) {
            lastNumber = settle.number();
            StringBuilder text = new StringBuilder("to " + settle.leader() + ":");
            settle.reclaim().forEach(run -> text.append(" reclaim " + run.first() + "-" + run.last()));
            settle.spans()
                    .forEach(range ->
                            text.append(" " + range.decision().kind() + " " + range.first() + "-" + range.last()));
            return text.toString();
        }
        return ((QueueWorkerEffect.Renewed<QueueWorkerLease>) effect).record().offset() + " renewed";
    }
}
