package io.lograft.client.core.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.TopicPartition;
import io.lograft.record.BatchHeader;
import io.lograft.record.Compression;
import io.lograft.record.DecodedRecord;
import io.lograft.record.NamedProducerId;
import io.lograft.record.RecordBatch;
import io.lograft.record.RecordCursor;
import io.lograft.record.RecordHeader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class NamedSenderTest {
    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);
    private static final long ID = NamedProducerId.of("loader");
    private static final long DELIVERY_MS = 1_000;

    private final PartitionAccumulator source = new PartitionAccumulator(4_096, Compression.GZIP, ID);
    private PartitionSender sender = new PartitionSender(
            PARTITION, new PartitionSenderConfig(5, 0, DELIVERY_MS, 400, false, true, ID, 0), source);
    private final List<String> outcomes = new ArrayList<>();
    private long nowMs = 100_000;
    private boolean hasOwnTime = true;

    @Test
    void untilAllBrokersUnderstandGapsABatchHasNoneAndOneIsInFlight() {
        ProducerBatch first = sent(add(7)).get(0);
        add(8);
        add(9);
        add(11);
        assertThat(header(first).producerId()).isEqualTo(ID);
        assertThat(header(first).baseSequence()).isEqualTo(7);

        ProducerBatch second = sent(acknowledge(first, 0)).get(0);
        assertThat(values(second)).containsExactly("8");
        second = sent(acknowledge(second, 1)).get(0);
        assertThat(values(second)).containsExactly("9");
        ProducerBatch third = sent(acknowledge(second, 2)).get(0);
        assertThat(header(third).baseSequence()).isEqualTo(11);
    }

    @Test
    void aRefusedBatchThatExpiresWhileItsRetryIsUnderWayMayBeWritten() {
        refuse(sent(add(7)).get(0), ErrorCode.BUSY);
        nowMs += DELIVERY_MS - 1;
        assertThat(sent(on(PartitionSenderEvent.Wake.INSTANCE))).hasSize(1);
        nowMs++;
        on(PartitionSenderEvent.Wake.INSTANCE);
        assertThat(outcomes).containsExactly("7 REQUEST_TIMED_OUT");
    }

    @Test
    void aBatchLingersWhereThatIsAsked() {
        sender = new PartitionSender(
                PARTITION, new PartitionSenderConfig(5, 0, DELIVERY_MS, 400, false, true, ID, 3), source);
        assertThat(add(7)).contains(new PartitionSenderEffect.WakeAt(nowMs + 3));
        assertThat(sent(add(8))).isEmpty();

        nowMs += 3;

        assertThat(sent(on(PartitionSenderEvent.Wake.INSTANCE)))
                .extracting(ProducerBatch::recordCount)
                .containsExactly(2);
    }

    @Test
    void aBatchMayLeaveSequencesOutOnceAllBrokersUnderstandThat() {
        ProducerBatch first = sent(add(7)).get(0);
        add(8);
        add(11);
        add(20);
        on(PartitionSenderEvent.GapsSupported.INSTANCE);

        ProducerBatch second = sent(acknowledge(first, 0)).get(0);

        assertThat(second.recordCount()).isEqualTo(3);
        assertThat(second.hasSequenceGaps()).isTrue();
        assertThat(second.firstSequence()).isEqualTo(8);
        assertThat(second.previousSequence()).isEqualTo(7);
        assertThat(header(second).baseSequence()).isEqualTo(18);
        ProducerBatch half =
                sent(refuse(second, ErrorCode.OUT_OF_ORDER_SEQUENCE)).get(0);
        assertThat(header(half).baseSequence()).isEqualTo(8);
        ProducerBatch rest = sent(acknowledge(half, 1)).get(0);
        assertThat(header(rest).baseSequence()).isEqualTo(19);
        assertThat(rest.previousSequence()).isEqualTo(8);
    }

    @Test
    void aFullBatchDoesNotOvertakeAWaitingHalfWhenGapsBecomeSupported() {
        ProducerBatch first = sent(add(7)).get(0);
        add(8);
        add(11);
        ProducerBatch half = sent(acknowledge(first, 0)).get(0);
        add(12);
        source.close();

        assertThat(sent(on(PartitionSenderEvent.GapsSupported.INSTANCE))).isEmpty();

        assertThat(sent(acknowledge(half, 1)))
                .extracting(ProducerBatch::firstSequence)
                .containsExactly(11L, 12L);
    }

    @Test
    void theSequenceBeforeIsTheLastOneThatIsWritten() {
        ProducerBatch first = sent(add(3)).get(0);
        add(4);
        ProducerBatch tooLarge = sent(acknowledge(first, 0)).get(0);
        add(5);
        ProducerBatch next = sent(refuse(tooLarge, ErrorCode.RECORD_TOO_LARGE)).get(0);
        assertThat(next.firstSequence()).isEqualTo(5);
        assertThat(next.previousSequence()).isEqualTo(3);
    }

    @Test
    void whereTheLeaderLacksWhatWasWrittenNothingMoreIs() {
        ProducerBatch first = sent(add(3)).get(0);
        add(4);
        add(5);
        List<PartitionSenderEffect> effects = refuse(sent(acknowledge(first, 0)).get(0), ErrorCode.LOG_TRUNCATED);
        assertThat(effects).anyMatch(PartitionSenderEffect.Stop.class::isInstance);
        assertThat(outcomes).containsExactly("3@0", "4 LOG_TRUNCATED", "5 LOG_TRUNCATED");
    }

    @Test
    void aPartitionThatHasForgottenTheNameGetsTheNextBatchAsAFirstOne() {
        ProducerBatch first = sent(add(3)).get(0);
        acknowledge(first, 0);
        ProducerBatch second = sent(add(4)).get(0);
        assertThat(second.previousSequence()).isEqualTo(3);

        ProducerBatch again = sent(refuse(second, ErrorCode.UNKNOWN_PRODUCER)).get(0);

        assertThat(again.previousSequence()).isZero();
        acknowledge(again, 1);
        assertThat(sent(add(5)).get(0).previousSequence()).isEqualTo(4);
        assertThat(outcomes).containsExactly("3@0", "4@1");
    }

    @Test
    void whereTheFirstRecordGotLostAPartitionThatKnowsNothingTakesNoneBehindIt() {
        on(new PartitionSenderEvent.LeaderIs(1, 0));
        source.prepareFor(new Outcome(3, hasOwnTime, outcomes));
        ProducerBatch second = sent(add(4)).get(0);
        assertThat(second.previousSequence()).isEqualTo(3);
        List<PartitionSenderEffect> effects = refuse(second, ErrorCode.UNKNOWN_PRODUCER);
        assertThat(effects).anyMatch(PartitionSenderEffect.Stop.class::isInstance);
    }

    @Test
    void aBatchEndsWithItsEpoch() {
        long border = 1L << 31;
        add(1);
        add(border - 1);
        add(border);
        source.close();
        ProducerBatch low = source.take(true);
        ProducerBatch high = source.take(true);
        assertThat(List.of(header(low).producerEpoch(), header(high).producerEpoch()))
                .containsExactly((short) 0, (short) 1);
        assertThat(List.of(header(low).baseSequence(), header(high).baseSequence()))
                .containsExactly(Integer.MAX_VALUE, 0);
    }

    @Test
    void aBatchThatTheLeaderHasInPartGoesAgainInHalves() {
        ProducerBatch whole = batchOf(20, 3);
        List<ProducerBatch> halves = sent(refuse(whole, ErrorCode.OUT_OF_ORDER_SEQUENCE));
        assertThat(halves).hasSize(1);
        ProducerBatch first = halves.get(0);
        assertThat(values(first)).containsExactly("20");

        ProducerBatch rest = sent(acknowledge(first, 40)).get(0);
        assertThat(values(rest)).containsExactly("21", "22");
        assertThat(header(rest).baseSequence()).isEqualTo(21);
        assertThat(RecordBatch.of(rest.bytes()).verifyCrc()).isTrue();
        acknowledge(rest, 50);
        assertThat(outcomes).containsExactly("20@40", "21@50", "22@51");
        assertThat(first.reservedBytes() + rest.reservedBytes()).isEqualTo(whole.reservedBytes());
    }

    @Test
    void aBatchThatIsTooLargeGoesAgainInHalvesUntilOneRecordIsLeft() {
        ProducerBatch whole = batchOf(20, 2);
        ProducerBatch first = sent(refuse(whole, ErrorCode.RECORD_TOO_LARGE)).get(0);
        ProducerBatch second = sent(refuse(first, ErrorCode.RECORD_TOO_LARGE)).get(0);
        acknowledge(second, 5);
        assertThat(outcomes).containsExactly("20 RECORD_TOO_LARGE", "21@5");
    }

    @Test
    void aRecordThatIsRefusedForItsTimeIsWantedWhereTheClientsClockSetIt() {
        hasOwnTime = false;
        ProducerBatch whole = batchOf(20, 2);
        ProducerBatch first = sent(refuse(whole, ErrorCode.INVALID_TIMESTAMP)).get(0);
        assertThat(refuse(first, ErrorCode.INVALID_TIMESTAMP)).anyMatch(PartitionSenderEffect.Stop.class::isInstance);
        assertThat(outcomes).containsExactly("20 INVALID_TIMESTAMP", "21 INVALID_TIMESTAMP");
    }

    @Test
    void aRecordThatIsRefusedForTheTimeThatItBroughtLetsTheNextOnesGoOn() {
        ProducerBatch whole = batchOf(20, 2);
        ProducerBatch first = sent(refuse(whole, ErrorCode.INVALID_TIMESTAMP)).get(0);
        ProducerBatch second = sent(refuse(first, ErrorCode.INVALID_TIMESTAMP)).get(0);
        acknowledge(second, 5);
        assertThat(outcomes).containsExactly("20 INVALID_TIMESTAMP", "21@5");
    }

    @Test
    void aBatchThatIsOutOfOrderFailsAndTheNextOneIsWritten() {
        ProducerBatch single = sent(add(3)).get(0);
        add(9);
        ProducerBatch next =
                sent(refuse(single, ErrorCode.OUT_OF_ORDER_SEQUENCE)).get(0);
        acknowledge(next, 1);
        assertThat(outcomes).containsExactly("3 OUT_OF_ORDER_SEQUENCE", "9@1");
    }

    @Test
    void behindARecordThatMayStillBeWantedNothingIsWritten() {
        sent(add(3));
        add(4);
        add(9);
        nowMs += DELIVERY_MS;
        List<PartitionSenderEffect> effects = on(PartitionSenderEvent.Wake.INSTANCE);

        assertThat(outcomes).containsExactly("3 REQUEST_TIMED_OUT", "4 REQUEST_TIMED_OUT", "9 REQUEST_TIMED_OUT");
        assertThat(effects).anyMatch(PartitionSenderEffect.Stop.class::isInstance);
        assertThat(sent(add(10))).isEmpty();
        assertThat(outcomes).endsWith("10 REQUEST_TIMED_OUT");
    }

    @Test
    void fiveFullBatchesAreInFlightAndEachNamesTheOneBefore() {
        List<ProducerBatch> inFlight = fullBatches(2, 8);
        assertThat(inFlight).extracting(ProducerBatch::previousSequence).containsExactly(1L, 2L, 3L, 4L, 5L);
        assertThat(sent(acknowledge(inFlight.get(0), 1)))
                .extracting(ProducerBatch::firstSequence)
                .containsExactly(7L);
    }

    @Test
    void batchesThatWereRefusedBehindABadRecordGoAgainOneByOne() {
        List<ProducerBatch> inFlight = fullBatches(2, 4);
        PartitionSenderEvent late = new PartitionSenderEvent.Refused(
                inFlight.get(1), inFlight.get(1).correlationId(), new Failure(ErrorCode.LOG_TRUNCATED, "no"), 0);
        assertThat(sent(refuse(inFlight.get(0), ErrorCode.RECORD_TOO_LARGE)))
                .extracting(ProducerBatch::previousSequence)
                .containsExactly(1L);
        on(late);
        refuse(inFlight.get(2), ErrorCode.LOG_TRUNCATED);
        assertThat(sent(acknowledge(inFlight.get(1), 1))).containsExactly(inFlight.get(2));
        acknowledge(inFlight.get(2), 2);
        assertThat(outcomes).containsExactly("1@0", "2 RECORD_TOO_LARGE", "3@1", "4@2");
    }

    @Test
    void aRefusalThatOvertakesItsCauseDoesNotStopTheProducer() {
        List<ProducerBatch> inFlight = fullBatches(2, 3);
        refuse(inFlight.get(1), ErrorCode.LOG_TRUNCATED);
        refuse(inFlight.get(0), ErrorCode.BUSY);
        nowMs += DELIVERY_MS / 2;
        assertThat(sent(on(PartitionSenderEvent.Wake.INSTANCE))).containsExactly(inFlight.get(0));
        assertThat(sent(acknowledge(inFlight.get(0), 1))).containsExactly(inFlight.get(1));
    }

    /** Returns those that leave when sequence 1 is acknowledged. */
    private List<ProducerBatch> fullBatches(long first, long last) {
        on(PartitionSenderEvent.GapsSupported.INSTANCE);
        ProducerBatch before = sent(add(1)).get(0);
        for (long sequence = first; sequence <= last; sequence++) {
            assertThat(sent(add(sequence))).isEmpty();
            source.close();
        }
        return sent(acknowledge(before, 0));
    }

    private ProducerBatch batchOf(long first, int count) {
        ProducerBatch before = sent(add(1)).get(0);
        for (int i = 0; i < count; i++) {
            add(first + i);
        }
        ProducerBatch batch = sent(acknowledge(before, 0)).get(0);
        outcomes.clear();
        return batch;
    }

    private List<PartitionSenderEffect> add(long sequence) {
        on(new PartitionSenderEvent.LeaderIs(1, 0));
        Outcome outcome = new Outcome(sequence, hasOwnTime, outcomes);
        source.prepareFor(outcome);
        source.grant(source.missingBytes(100));
        byte[] value = Long.toString(sequence).getBytes(StandardCharsets.UTF_8);
        List<RecordHeader> headers = List.of(new RecordHeader("h", null));
        if (source.append(5, value, value, headers, outcome) != PartitionAccumulator.Appended.ADDED) {
            source.opened(nowMs);
        }
        return on(PartitionSenderEvent.Wake.INSTANCE);
    }

    private List<PartitionSenderEffect> acknowledge(ProducerBatch batch, long offset) {
        return on(new PartitionSenderEvent.Acknowledged(
                batch, new ProducerBatchAck(PARTITION, offset, 0, -1, 1, 1, false)));
    }

    private List<PartitionSenderEffect> refuse(ProducerBatch batch, ErrorCode code) {
        return on(new PartitionSenderEvent.Refused(batch, batch.correlationId(), new Failure(code, "no"), 0));
    }

    private List<PartitionSenderEffect> on(PartitionSenderEvent event) {
        List<PartitionSenderEffect> effects = new ArrayList<>();
        sender.on(event, nowMs, effects);
        for (PartitionSenderEffect effect : effects) {
            if (effect instanceof PartitionSenderEffect.Acknowledge acknowledge) {
                acknowledge.batch().acknowledge(acknowledge.ack());
            } else if (effect instanceof PartitionSenderEffect.Fail fail) {
                fail.batch().fail(fail.failure());
            }
        }
        return effects;
    }

    private static List<ProducerBatch> sent(List<PartitionSenderEffect> effects) {
        return effects.stream()
                .filter(PartitionSenderEffect.Send.class::isInstance)
                .map(effect -> ((PartitionSenderEffect.Send) effect).batch())
                .toList();
    }

    private static BatchHeader header(ProducerBatch batch) {
        return RecordBatch.of(batch.bytes()).header();
    }

    private static List<String> values(ProducerBatch batch) {
        List<String> values = new ArrayList<>();
        RecordCursor cursor = RecordBatch.of(batch.bytes()).records();
        while (cursor.advance()) {
            DecodedRecord record = cursor.record();
            assertThat(record.headers()).hasSize(1);
            values.add(new String(record.value(), StandardCharsets.UTF_8));
        }
        return values;
    }

    private record Outcome(long sequence, boolean hasExplicitTimestamp, List<String> outcomes)
            implements ProducedRecordCallback {
        @Override
        public void acknowledged(ProducerBatchAck ack, int index) {
            outcomes.add(sequence + "@" + (ack.baseOffset() + index));
        }

        @Override
        public void failed(Failure failure) {
            outcomes.add(sequence + " " + failure.code());
        }
    }
}
