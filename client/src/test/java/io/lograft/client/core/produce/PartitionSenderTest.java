package io.lograft.client.core.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.model.Backoff;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.TopicPartition;
import io.lograft.record.BatchHeader;
import io.lograft.record.Compression;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class PartitionSenderTest {
    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);
    private static final ProducerIdentity FIRST = new ProducerIdentity(7, (short) 0, false);
    private static final ProducerIdentity SECOND = new ProducerIdentity(8, (short) 0, false);
    private static final long DELIVERY_MS = 1_000;

    private final PartitionAccumulator source = new PartitionAccumulator(4_096, Compression.NONE);
    private PartitionSender sender = new PartitionSender(
            PARTITION,
            new PartitionSenderConfig(5, 5, DELIVERY_MS, 400, true, true, PartitionSenderConfig.NO_NAME, 0),
            source);
    private final List<String> outcomes = new ArrayList<>();
    private long nowMs = 100_000;

    @Test
    void sendsAtOnceWhenNothingIsInFlightAndGathersWhileSomethingIs() {
        start();
        ProducerBatch first = sent(add("a")).get(0);
        assertThat(sent(add("b"))).isEmpty();
        assertThat(sent(add("c"))).isEmpty();

        List<ProducerBatch> next = sent(acknowledge(first, 0));

        assertThat(next).hasSize(1);
        assertThat(next.get(0).recordCount()).isEqualTo(2);
        assertThat(sequence(next.get(0))).isEqualTo(1);
    }

    @Test
    void timeoutsCountFromTheLeadersLastWordOfAQuota() {
        start();
        add("a");
        for (int i = 0; i < 5; i++) {
            nowMs += DELIVERY_MS - 1;
            assertThat(on(new PartitionSenderEvent.Throttled(1)))
                    .noneMatch(PartitionSenderEffect.SuspectBroker.class::isInstance);
        }
        assertThat(outcomes).isEmpty();

        nowMs += DELIVERY_MS;
        on(new PartitionSenderEvent.Throttled(2));
        assertThat(outcomes).containsExactly("a REQUEST_TIMED_OUT");
    }

    @Test
    void aFailedBatchOfATransactionFailsTheRestAndKeepsTheIdentity() {
        on(new PartitionSenderEvent.LeaderIs(1, 0));
        on(new PartitionSenderEvent.IdentityGranted(new ProducerIdentity(7, (short) 0, true)));
        ProducerBatch first = sent(add("a")).get(0);
        add("b");

        assertThat(refuse(first, ErrorCode.OUT_OF_ORDER_SEQUENCE))
                .allMatch(PartitionSenderEffect.Fail.class::isInstance);
        assertThat(add("c")).allMatch(PartitionSenderEffect.Fail.class::isInstance);
        assertThat(outcomes)
                .containsExactly("a OUT_OF_ORDER_SEQUENCE", "b OUT_OF_ORDER_SEQUENCE", "c OUT_OF_ORDER_SEQUENCE");

        on(new PartitionSenderEvent.IdentityGranted(new ProducerIdentity(7, (short) 1, true)));
        assertThat(sequence(sent(add("d")).get(0))).isZero();
    }

    @Test
    void aStoppedSenderDoesNotSendARecordThatArrivesDuringAnEvent() {
        Queue<String> arriving = new ArrayDeque<>();
        ProducerBatchSource racing = new ProducerBatchSource() {
            @Override
            public ProducerBatch take(boolean mayTakeOpen) {
                return source.take(mayTakeOpen);
            }

            @Override
            public long oldestMs() {
                long oldestMs = source.oldestMs();
                if (!arriving.isEmpty()) {
                    append(arriving.remove());
                }
                return oldestMs;
            }

            @Override
            public boolean hasClosed() {
                return source.hasClosed();
            }
        };
        sender = new PartitionSender(
                PARTITION,
                new PartitionSenderConfig(5, 5, DELIVERY_MS, 400, true, true, PartitionSenderConfig.NO_NAME, 0),
                racing);
        on(new PartitionSenderEvent.LeaderIs(1, 0));
        on(new PartitionSenderEvent.IdentityGranted(new ProducerIdentity(7, (short) 0, true)));
        refuse(sent(add("a")).get(0), ErrorCode.OUT_OF_ORDER_SEQUENCE);

        arriving.add("b");
        assertThat(sent(on(PartitionSenderEvent.Wake.INSTANCE))).isEmpty();

        on(PartitionSenderEvent.Wake.INSTANCE);
        assertThat(outcomes).containsExactly("a OUT_OF_ORDER_SEQUENCE", "b OUT_OF_ORDER_SEQUENCE");
    }

    @Test
    void aBrokenInvariantFailsWaitingAndLaterRecordsAndSendsNothing() {
        start();
        ProducerBatch first = sent(add("a")).get(0);
        add("b");
        first.fail(new Failure(ErrorCode.BUSY, "completed without the sender"));

        List<PartitionSenderEffect> effects = on(new PartitionSenderEvent.LeaderIs(2, 9));
        assertThat(sent(effects)).isEmpty();
        assertThat(effects).anyMatch(PartitionSenderEffect.Stop.class::isInstance);

        on(new PartitionSenderEvent.IdentityGranted(SECOND));
        assertThat(sent(add("c"))).isEmpty();
        assertThat(outcomes).containsExactly("a BUSY", "b INTERNAL", "c INTERNAL");
    }

    @Test
    void theHalvesOfABatchStayInItsTransaction() {
        on(new PartitionSenderEvent.LeaderIs(1, 0));
        on(new PartitionSenderEvent.IdentityGranted(new ProducerIdentity(7, (short) 0, true)));
        append("a");

        List<ProducerBatch> halves = sent(refuse(sent(add("b")).get(0), ErrorCode.RECORD_TOO_LARGE));

        assertThat(halves)
                .hasSize(2)
                .allMatch(half ->
                        BatchHeader.read(ByteBuffer.wrap(half.bytes()), 0).isTransactional());
    }

    @Test
    void theFailuresOfALeaderDoNotLengthenThePauseAtItsSuccessor() {
        start();
        ProducerBatch batch = sent(add("a")).get(0);
        for (int failures = 1; failures <= 4; failures++) {
            refuse(batch, ErrorCode.UNAVAILABLE);
            nowMs += Backoff.REQUESTS.delayMs(failures);
            assertThat(sent(on(PartitionSenderEvent.Wake.INSTANCE))).containsExactly(batch);
        }
        on(new PartitionSenderEvent.LeaderIs(2, 9));

        refuse(batch, ErrorCode.UNAVAILABLE);
        nowMs += Backoff.REQUESTS.firstMs();

        assertThat(sent(on(PartitionSenderEvent.Wake.INSTANCE))).containsExactly(batch);
    }

    @Test
    void anOpenBatchLingersOnlySoLong() {
        start();
        add("a");
        List<PartitionSenderEffect> effects = add("b");
        assertThat(effects).contains(new PartitionSenderEffect.WakeAt(nowMs + 5));

        nowMs += 5;

        assertThat(sent(on(PartitionSenderEvent.Wake.INSTANCE))).hasSize(1);
    }

    @Test
    void aBatchLingersWithNoneInFlightWhereThatIsAsked() {
        startWithLingerMin(3);
        assertThat(add("a")).containsExactly(new PartitionSenderEffect.WakeAt(nowMs + 3));
        nowMs += 2;
        assertThat(on(PartitionSenderEvent.Wake.INSTANCE)).isEmpty();
        append("b");

        nowMs += 1;

        assertThat(sent(on(PartitionSenderEvent.Wake.INSTANCE)))
                .extracting(ProducerBatch::recordCount)
                .containsExactly(2);
    }

    @Test
    void neitherAnAnswerNorAShorterLingerEndsTheLeastWait() {
        startWithLingerMin(20);
        ProducerBatch first = fill(1).get(0);
        assertThat(add("a")).containsExactly(new PartitionSenderEffect.WakeAt(nowMs + 20));
        nowMs += 19;
        assertThat(sent(on(PartitionSenderEvent.Wake.INSTANCE))).isEmpty();
        assertThat(sent(acknowledge(first, 0))).isEmpty();

        nowMs += 1;

        assertThat(sent(on(PartitionSenderEvent.Wake.INSTANCE))).hasSize(1);
    }

    @Test
    void aFullBufferEndsTheLeastWaitOfTheRecordsThatAreInIt() {
        startWithLingerMin(20);
        add("a");

        ProducerBatch first = sent(on(PartitionSenderEvent.BufferFull.INSTANCE)).get(0);

        acknowledge(first, 0);
        nowMs += 1;
        assertThat(sent(add("b"))).isEmpty();
    }

    @Test
    void recordsLeaveWithOtherPartitionsAndTheNextOnesLingerAgain() {
        startWithLingerMin(20);
        add("a");
        assertThat(sent(on(PartitionSenderEvent.OtherLingerEnded.INSTANCE))).hasSize(1);

        assertThat(sent(add("b"))).isEmpty();

        assertThat(sent(on(PartitionSenderEvent.OtherLingerEnded.INSTANCE)))
                .extracting(batch -> sequence(batch))
                .containsExactly(1);
    }

    @Test
    void otherPartitionsDoNotEndALongerLingerBehindABatchInFlight() {
        startWithLingerMin(2);
        fill(1);
        add("a");

        assertThat(sent(on(PartitionSenderEvent.OtherLingerEnded.INSTANCE))).isEmpty();
    }

    @Test
    void theTimerOfRecordsThatHaveLeftEndsNoLinger() {
        startWithLingerMin(20);
        add("a");
        long dueMs = nowMs + 20;
        assertThat(sender.endsLingerAt(dueMs)).isTrue();

        on(PartitionSenderEvent.OtherLingerEnded.INSTANCE);
        assertThat(sender.endsLingerAt(dueMs)).isFalse();
        nowMs += 1;
        add("b");

        assertThat(sender.endsLingerAt(dueMs)).isFalse();
    }

    @Test
    void anAnswerShortensTheWaitToTheLeast() {
        startWithLingerMin(2);
        ProducerBatch first = fill(1).get(0);
        assertThat(add("a")).containsExactly(new PartitionSenderEffect.WakeAt(nowMs + 5));

        assertThat(acknowledge(first, 0)).contains(new PartitionSenderEffect.WakeAt(nowMs + 2));
    }

    @Test
    void recordsThatAreDueButHaveNoLeaderDoNotWakeTheSenderAgainAndAgain() {
        startWithLingerMin(3);
        on(new PartitionSenderEvent.LeaderIs(-1, 1));
        add("a");
        long expiresMs = nowMs + DELIVERY_MS;

        nowMs += 3;

        assertThat(on(PartitionSenderEvent.Wake.INSTANCE)).containsExactly(new PartitionSenderEffect.WakeAt(expiresMs));
        assertThat(sent(on(new PartitionSenderEvent.LeaderIs(2, 2)))).hasSize(1);
    }

    @Test
    void atMostFiveBatchesAreInFlight() {
        start();
        for (int i = 0; i < 10; i++) {
            source.close();
            add("record-" + i);
        }
        assertThat(sender.unacknowledged()).hasSize(5);
    }

    @Test
    void withoutLeaderOrIdentityNothingIsSent() {
        assertThat(sent(add("a"))).isEmpty();
        assertThat(on(new PartitionSenderEvent.LeaderIs(1, 0))).contains(new PartitionSenderEffect.RequestIdentity());
        assertThat(sent(on(new PartitionSenderEvent.IdentityGranted(FIRST)))).hasSize(1);
    }

    @Test
    void aRefusalThatMayPassResendsAllInOrderWithTheSameSequences() {
        start();
        List<ProducerBatch> inFlight = fill(3);
        assertThat(sent(refuse(inFlight.get(0), ErrorCode.NOT_ENOUGH_REPLICAS))).isEmpty();
        nowMs += 1_000 / 2;

        List<ProducerBatch> again = sent(on(PartitionSenderEvent.Wake.INSTANCE));

        assertThat(again).containsExactlyElementsOf(inFlight);
        assertThat(again).extracting(PartitionSenderTest::sequence).containsExactly(0, 1, 2);
    }

    @Test
    void answersToOlderCopiesThatRefuseAreIgnored() {
        start();
        List<ProducerBatch> inFlight = fill(2);
        long oldCopy = inFlight.get(1).correlationId();
        refuse(inFlight.get(0), ErrorCode.NOT_ENOUGH_REPLICAS);
        nowMs += 50;
        on(PartitionSenderEvent.Wake.INSTANCE);

        List<PartitionSenderEffect> effects = on(new PartitionSenderEvent.Refused(
                inFlight.get(1), oldCopy, new Failure(ErrorCode.OUT_OF_ORDER_SEQUENCE, "a gap"), 0));

        assertThat(effects).isEmpty();
        assertThat(sender.unacknowledged()).hasSize(2);
    }

    @Test
    void aNewLeaderGetsEverythingAtOnce() {
        start();
        List<ProducerBatch> inFlight = fill(3);

        List<PartitionSenderEffect> effects = on(new PartitionSenderEvent.LeaderIs(2, 1));

        assertThat(effects)
                .startsWith(
                        new PartitionSenderEffect.Send(inFlight.get(0), 2, 1),
                        new PartitionSenderEffect.Send(inFlight.get(1), 2, 1),
                        new PartitionSenderEffect.Send(inFlight.get(2), 2, 1));
        assertThat(on(new PartitionSenderEvent.LeaderIs(1, 0)))
                .as("an older epoch")
                .isEmpty();
    }

    @Test
    void aBatchRefusedForGoodFailsAloneAndTheRestTakesAnotherIdentity() {
        start();
        List<ProducerBatch> inFlight = fill(3);

        List<PartitionSenderEffect> effects = refuse(inFlight.get(0), ErrorCode.RECORD_TOO_LARGE);

        assertThat(outcomes).containsExactly("record-0 RECORD_TOO_LARGE");
        assertThat(effects).contains(new PartitionSenderEffect.RequestIdentity());
        List<ProducerBatch> again = sent(on(new PartitionSenderEvent.IdentityGranted(SECOND)));
        assertThat(again).containsExactly(inFlight.get(1), inFlight.get(2));
        assertThat(again).extracting(PartitionSenderTest::sequence).containsExactly(0, 1);
        assertThat(again).allMatch(batch -> batch.identity.equals(SECOND));
    }

    @Test
    void aBatchThatIsTooLargeIsSentAgainInHalvesWithTheSameSequences() {
        start();
        append("record-0");
        append("record-1");
        append("record-2");
        source.close();
        ProducerBatch whole = sent(on(PartitionSenderEvent.Wake.INSTANCE)).get(0);
        ProducerBatch behind = fill(1).get(0);

        List<ProducerBatch> halves = sent(refuse(whole, ErrorCode.RECORD_TOO_LARGE));

        assertThat(halves).hasSize(3).endsWith(behind);
        assertThat(halves).extracting(ProducerBatch::recordCount).containsExactly(1, 2, 1);
        assertThat(halves).extracting(PartitionSenderTest::sequence).containsExactly(0, 1, 3);
        assertThat(halves).allMatch(batch -> batch.identity.equals(FIRST));
        refuse(halves.get(0), ErrorCode.RECORD_TOO_LARGE);
        assertThat(outcomes).as("a record by itself").containsExactly("record-0 RECORD_TOO_LARGE");
        List<ProducerBatch> again = sent(on(new PartitionSenderEvent.IdentityGranted(SECOND)));
        assertThat(again).containsExactly(halves.get(1), behind);
        assertThat(again).extracting(PartitionSenderTest::sequence).containsExactly(0, 2);
        acknowledge(halves.get(1), 7);
        assertThat(outcomes).endsWith("record-1 at 7", "record-2 at 8");
    }

    @Test
    void aBatchIsSplitUntilOnlyItsFaultyRecordsFail() {
        start();
        append("sound");
        append("bad-1");
        append("bad-2");
        source.close();
        ProducerBatch whole = sent(on(PartitionSenderEvent.Wake.INSTANCE)).get(0);
        Failure invalid = new Failure(ErrorCode.INVALID_REQUEST, "no schema");

        List<ProducerBatch> halves =
                sent(on(new PartitionSenderEvent.Refused(whole, whole.correlationId(), invalid, 2)));
        acknowledge(halves.get(0), 7);
        on(new PartitionSenderEvent.Refused(halves.get(1), halves.get(1).correlationId(), invalid, 2));

        assertThat(outcomes).containsExactly("sound at 7", "bad-1 INVALID_REQUEST", "bad-2 INVALID_REQUEST");
    }

    @Test
    void aRefusalThatOvertakesAnAcknowledgementChangesNoIdentity() {
        start();
        List<ProducerBatch> inFlight = fill(3);

        assertThat(refuse(inFlight.get(1), ErrorCode.RECORD_TOO_LARGE))
                .as("the first one may be written and wait for replicas")
                .noneMatch(PartitionSenderEffect.RequestIdentity.class::isInstance);
        nowMs += 100;
        assertThat(sent(on(PartitionSenderEvent.Wake.INSTANCE))).isEqualTo(inFlight);
        assertThat(inFlight).extracting(PartitionSenderTest::sequence).containsExactly(0, 1, 2);
        assertThat(outcomes).isEmpty();
        acknowledge(inFlight.get(0), 5);
        refuse(inFlight.get(1), ErrorCode.RECORD_TOO_LARGE);
        assertThat(outcomes).containsExactly("record-0 at 5", "record-1 RECORD_TOO_LARGE");
    }

    @Test
    void theLastBatchRefusedForGoodLeavesItsSequenceToTheNext() {
        start();
        ProducerBatch only = fill(1).get(0);
        refuse(only, ErrorCode.RECORD_TOO_LARGE);

        List<ProducerBatch> next = sent(add("next"));

        assertThat(next).hasSize(1);
        assertThat(sequence(next.get(0))).isZero();
        assertThat(next.get(0).identity).isEqualTo(FIRST);
    }

    @Test
    void whatMayHaveBeenWrittenIsNeverSentUnderAnotherIdentity() {
        start();
        List<ProducerBatch> inFlight = fill(3);
        on(new PartitionSenderEvent.StreamBroken(1, new Failure(ErrorCode.UNAVAILABLE, "broken")));
        nowMs += 100;
        on(PartitionSenderEvent.Wake.INSTANCE);

        refuse(inFlight.get(0), ErrorCode.RECORD_TOO_LARGE);

        assertThat(outcomes)
                .containsExactly("record-0 RECORD_TOO_LARGE", "record-1 RECORD_TOO_LARGE", "record-2 RECORD_TOO_LARGE");
    }

    @Test
    void aFreshSequenceErrorOfTheFirstBatchTakesAnotherIdentity() {
        start();
        ProducerBatch first = fill(1).get(0);

        List<PartitionSenderEffect> effects = refuse(first, ErrorCode.UNKNOWN_PRODUCER);

        assertThat(outcomes).isEmpty();
        assertThat(effects).contains(new PartitionSenderEffect.RequestIdentity());
        assertThat(sent(on(new PartitionSenderEvent.IdentityGranted(SECOND)))).containsExactly(first);
    }

    @Test
    void batchesBehindRecordsThatTheLeaderHasLostContinueUnderAnotherIdentity() {
        List<ProducerBatch> behind = refuseBehindALostBatch();

        assertThat(outcomes).containsExactly("record-0 at 0");
        List<ProducerBatch> again = sent(on(new PartitionSenderEvent.IdentityGranted(SECOND)));
        assertThat(again).isEqualTo(behind).allMatch(batch -> batch.identity.equals(SECOND));
        assertThat(again).extracting(PartitionSenderTest::sequence).containsExactly(0, 1);

        acknowledge(again.get(0), 0);
        acknowledge(again.get(1), 1);
        add("later");
        assertThat(sent(on(new PartitionSenderEvent.LeaderIs(3, 2)))).hasSize(1);
        assertThat(outcomes).containsExactly("record-0 at 0", "record-1 at 0", "record-2 at 1");
    }

    @Test
    void batchesWithAnotherIdentityGoToNoLeaderThatMayHaveTheirFirstCopies() {
        refuseBehindALostBatch();
        on(new PartitionSenderEvent.IdentityGranted(SECOND));

        assertThat(sent(on(new PartitionSenderEvent.LeaderIs(1, 2)))).isEmpty();

        assertThat(outcomes).containsExactly("record-0 at 0", "record-1 OUTCOME_UNKNOWN", "record-2 OUTCOME_UNKNOWN");
    }

    /** The first leader acknowledges one of three batches, and the second leader has none. Returns the other two. */
    private List<ProducerBatch> refuseBehindALostBatch() {
        start();
        List<ProducerBatch> inFlight = fill(3);
        acknowledge(inFlight.get(0), 0);
        on(new PartitionSenderEvent.LeaderIs(2, 1));
        refuse(inFlight.get(1), ErrorCode.OUT_OF_ORDER_SEQUENCE);
        return inFlight.subList(1, 3);
    }

    @Test
    void aDuplicateTooOldToBePlacedIsAcknowledgedWithoutOffset() {
        start();
        refuse(fill(1).get(0), ErrorCode.DUPLICATE_SEQUENCE);

        assertThat(outcomes).containsExactly("record-0 at -1");
    }

    @Test
    void afterTheDeliveryTimeoutTheBatchFailsWithTheLastReason() {
        start();
        ProducerBatch batch = fill(1).get(0);
        refuse(batch, ErrorCode.NOT_ENOUGH_REPLICAS);
        nowMs += DELIVERY_MS;

        on(PartitionSenderEvent.Wake.INSTANCE);

        assertThat(outcomes).containsExactly("record-0 NOT_ENOUGH_REPLICAS");
    }

    @Test
    void withoutLeaderRecordsFailAfterTheDeliveryTimeoutToo() {
        add("a");
        nowMs += DELIVERY_MS;
        on(PartitionSenderEvent.Wake.INSTANCE);

        assertThat(outcomes).containsExactly("a REQUEST_TIMED_OUT");
    }

    @Test
    void aLeaderThatDoesNotAnswerIsSuspected() {
        start();
        fill(1);
        nowMs += 400;

        assertThat(on(PartitionSenderEvent.Wake.INSTANCE)).contains(new PartitionSenderEffect.SuspectBroker(1));
    }

    @Test
    void withAcksNoneABatchIsDoneOnceSent() {
        PartitionSender unanswered = new PartitionSender(
                PARTITION,
                new PartitionSenderConfig(5, 5, DELIVERY_MS, 400, false, false, PartitionSenderConfig.NO_NAME, 0),
                source);
        append("a");
        List<PartitionSenderEffect> effects = new ArrayList<>();
        unanswered.on(new PartitionSenderEvent.LeaderIs(1, 0), nowMs, effects);
        settle(effects);

        assertThat(sent(effects)).hasSize(1);
        assertThat(outcomes).containsExactly("a at -1");
    }

    @Test
    void withoutIdempotenceOneBatchIsInFlight() {
        PartitionSender plain = new PartitionSender(
                PARTITION,
                new PartitionSenderConfig(5, 5, DELIVERY_MS, 400, false, true, PartitionSenderConfig.NO_NAME, 0),
                source);
        append("a");
        source.close();
        append("b");
        source.close();
        List<PartitionSenderEffect> effects = new ArrayList<>();
        plain.on(new PartitionSenderEvent.LeaderIs(1, 0), nowMs, effects);

        assertThat(sent(effects)).hasSize(1);
    }

    @Test
    void aTopicThatIsGoneFailsAllThatWaits() {
        start();
        fill(2);
        on(new PartitionSenderEvent.TopicGone(new Failure(ErrorCode.UNKNOWN_TOPIC, "deleted")));

        assertThat(outcomes).containsExactly("record-0 UNKNOWN_TOPIC", "record-1 UNKNOWN_TOPIC");
    }

    private void start() {
        on(new PartitionSenderEvent.LeaderIs(1, 0));
        on(new PartitionSenderEvent.IdentityGranted(FIRST));
    }

    private void startWithLingerMin(long lingerMinMs) {
        PartitionSenderConfig config = new PartitionSenderConfig(
                5, 5, DELIVERY_MS, 400, true, true, PartitionSenderConfig.NO_NAME, lingerMinMs);
        sender = new PartitionSender(PARTITION, config, source);
        start();
    }

    /** Puts batches of one record each in flight. */
    private List<ProducerBatch> fill(int count) {
        for (int i = 0; i < count; i++) {
            append("record-" + i);
            source.close();
        }
        List<ProducerBatch> batches = sent(on(PartitionSenderEvent.Wake.INSTANCE));
        assertThat(batches).hasSize(count);
        return batches;
    }

    private void append(String value) {
        byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
        source.grant(source.missingBytes(bytes.length + 100));
        if (source.append(0, null, bytes, List.of(), new Recorded(value)) != PartitionAccumulator.Appended.ADDED) {
            source.opened(nowMs);
        }
    }

    private List<PartitionSenderEffect> add(String value) {
        append(value);
        return on(PartitionSenderEvent.Wake.INSTANCE);
    }

    private List<PartitionSenderEffect> acknowledge(ProducerBatch batch, long offset) {
        return on(new PartitionSenderEvent.Acknowledged(
                batch, new ProducerBatchAck(PARTITION, offset, 0, -1, 1, 1, false)));
    }

    private List<PartitionSenderEffect> refuse(ProducerBatch batch, ErrorCode code) {
        return on(new PartitionSenderEvent.Refused(batch, batch.correlationId(), new Failure(code, "refused"), 0));
    }

    private List<PartitionSenderEffect> on(PartitionSenderEvent event) {
        List<PartitionSenderEffect> effects = new ArrayList<>();
        sender.on(event, nowMs, effects);
        settle(effects);
        return effects;
    }

    private static void settle(List<PartitionSenderEffect> effects) {
        for (PartitionSenderEffect effect : effects) {
            if (effect instanceof PartitionSenderEffect.Acknowledge done) {
                done.batch().acknowledge(done.ack());
            } else if (effect instanceof PartitionSenderEffect.Fail failed) {
                failed.batch().fail(failed.failure());
            }
        }
    }

    private static List<ProducerBatch> sent(List<PartitionSenderEffect> effects) {
        return effects.stream()
                .filter(PartitionSenderEffect.Send.class::isInstance)
                .map(effect -> ((PartitionSenderEffect.Send) effect).batch())
                .toList();
    }

    private static int sequence(ProducerBatch batch) {
        return BatchHeader.read(ByteBuffer.wrap(batch.bytes()), 0).baseSequence();
    }

    private final class Recorded implements ProducedRecordCallback {
        private final String value;

        private Recorded(String value) {
            this.value = value;
        }

        @Override
        public void acknowledged(ProducerBatchAck ack, int index) {
            outcomes.add(value + " at " + (ack.baseOffset() < 0 ? -1 : ack.baseOffset() + index));
        }

        @Override
        public void failed(Failure failure) {
            outcomes.add(value + " " + failure.code());
        }
    }
}
