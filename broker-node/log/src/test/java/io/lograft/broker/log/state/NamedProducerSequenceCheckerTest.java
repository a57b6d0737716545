package io.lograft.broker.log.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.model.ErrorCode;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import io.lograft.record.NamedProducerId;
import io.lograft.record.RecordBatch;
import io.lograft.record.SentSequences;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class NamedProducerSequenceCheckerTest {
    private static final long ID = NamedProducerId.of("loader");

    private final ProducerStates states = new ProducerStates();

    private static BatchHeader batch(long sequence, int count, long baseOffset) {
        return new BatchHeader(
                baseOffset,
                BatchHeader.SIZE_BYTES + count,
                1,
                0,
                (short) 0,
                count - 1,
                5,
                5,
                ID,
                NamedProducerId.epochOf(sequence),
                NamedProducerId.baseSequenceOf(sequence),
                count);
    }

    private SequenceCheckResult check(long sequence, int count) {
        return states.check(batch(sequence, count, 0));
    }

    private void append(long sequence, int count, long offset) {
        append(sequence, count, offset, SentSequences.NONE);
    }

    /** Appends what a leader finds to be new, and takes note of it as a leader does. */
    private void append(long sequence, int count, long offset, SentSequences sent) {
        BatchHeader batch = batch(sequence, count, offset);
        assertThat(states.check(batch, sent)).isInstanceOf(SequenceCheckResult.New.class);
        states.appended(batch, 1_000);
        states.noteFirst(batch, sent);
    }

    private static void assertRefused(SequenceCheckResult check, ErrorCode code, String part) {
        assertThat(check).isInstanceOf(SequenceCheckResult.Refused.class);
        assertThat(((SequenceCheckResult.Refused) check).code()).isEqualTo(code);
        assertThat(((SequenceCheckResult.Refused) check).message()).contains(part);
    }

    @Test
    void sequencesMayBeginAnywhereAndHaveGaps() {
        append(70, 3, 10);
        append(99, 1, 20);
        append(100, 2, 21);
    }

    @Test
    void anyPartOfARememberedBatchIsADuplicateAtItsPlace() {
        append(70, 4, 10);
        append(80, 2, 14);
        assertThat(check(70, 4)).isEqualTo(new SequenceCheckResult.Duplicate(10, 13));
        assertThat(check(71, 2)).isEqualTo(new SequenceCheckResult.Duplicate(11, 12));
        assertThat(check(73, 1)).isEqualTo(new SequenceCheckResult.Duplicate(13, 13));
        assertThat(check(81, 1)).isEqualTo(new SequenceCheckResult.Duplicate(15, 15));
    }

    @Test
    void belowWhatIsRememberedADuplicateHasNoOffsetAndWaitsForAllThatIsKnown() {
        for (int i = 0; i < ProducerStates.BATCHES_KEPT + 1; i++) {
            append(10 * i + 1, 2, 100 + 2 * i);
        }
        assertThat(check(11, 2)).isEqualTo(new SequenceCheckResult.Duplicate(102, 103));
        assertThat(check(1, 2)).isEqualTo(new SequenceCheckResult.Duplicate(-1, 111));
    }

    @Test
    void aPartlyDuplicateBatchIsOutOfOrder() {
        append(70, 3, 10);
        assertRefused(check(72, 2), ErrorCode.OUT_OF_ORDER_SEQUENCE, "sequences above 72");
        append(73, 1, 13);
        assertRefused(check(72, 2), ErrorCode.OUT_OF_ORDER_SEQUENCE, "sequences above 73");
    }

    @Test
    void aSkippedSequenceIsOutOfOrderAndNotADuplicate() {
        append(70, 3, 10);
        append(80, 3, 13);
        assertRefused(check(75, 1), ErrorCode.OUT_OF_ORDER_SEQUENCE, "skipped sequences 73 to 79");
        assertRefused(check(72, 9), ErrorCode.OUT_OF_ORDER_SEQUENCE, "sequences above 82");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 6, 50})
    void aLateRowIsRefusedHoweverManyBatchesFollow(int laterCount) {
        long offset = 0;
        for (int row = 1; row <= 5 + laterCount; row++) {
            if (row != 5) {
                append(row, 1, offset++);
            }
        }

        assertRefused(check(5, 1), ErrorCode.OUT_OF_ORDER_SEQUENCE, "sequences above " + (5 + laterCount));
        assertThat(check(4, 1)).isInstanceOf(SequenceCheckResult.Duplicate.class);
        assertThat(check(6, 1)).isInstanceOf(SequenceCheckResult.Duplicate.class);
        // The client splits a batch that is refused, and so finds the late row in it.
        assertRefused(check(3, 4), ErrorCode.OUT_OF_ORDER_SEQUENCE, "sequences above");
    }

    @Test
    void aLeaderKeepsTheGapsBetweenLargerBatches() {
        append(1, 4, 0);
        for (int i = 0; i < 50; i++) {
            append(7 + 3 * i, 3, 4 + 3 * i);
        }

        assertRefused(check(5, 1), ErrorCode.OUT_OF_ORDER_SEQUENCE, "skipped sequences 5 to 6");
        assertThat(check(1, 4)).isEqualTo(new SequenceCheckResult.Duplicate(-1, 153));
    }

    @Test
    void onlyTheNewestGapsAreKept() {
        int lastOffset = SkippedSequences.GAPS_KEPT + 1;
        for (int i = 0; i <= lastOffset; i++) {
            append(1 + 2 * i, 1, i);
        }

        assertThat(check(2, 1)).isEqualTo(new SequenceCheckResult.Duplicate(-1, lastOffset));
        assertRefused(check(4, 1), ErrorCode.OUT_OF_ORDER_SEQUENCE, "skipped sequence 4");
    }

    @Test
    void aLateRowDoesNotGetTheOffsetOfAnotherRowInABatchWithGaps() {
        // 3, 4 and 6
        append(4, 3, 10, SentSequences.ofNamedProducer(3, 0));

        assertThat(check(5, 2)).isEqualTo(new SequenceCheckResult.Duplicate(-1, 12));
        assertThat(check(6, 1)).isEqualTo(new SequenceCheckResult.Duplicate(12, 12));
    }

    @Test
    void anotherReplicaKnowsThatABatchWithoutRoomForGapsHasNone() {
        states.appended(batch(1, 3, 0), 1_000);
        states.appended(batch(4, 4, 3), 1_000);

        assertThat(check(2, 2)).isEqualTo(new SequenceCheckResult.Duplicate(1, 2));
        assertThat(check(6, 2)).isEqualTo(new SequenceCheckResult.Duplicate(5, 6));
    }

    @Test
    void aUserContinuesWithTheGapsOfTheNameAloneUntilItHasItsOwnState() {
        append(1, 1, 0);
        for (int i = 1; i <= 10; i++) {
            append(2 + i, 1, i);
        }
        SentSequences sent = SentSequences.NONE.sentAs(ID);
        assertRefused(states.check(ofUser("alice", 2, 0), sent), ErrorCode.OUT_OF_ORDER_SEQUENCE, "skipped");

        for (int i = 11; i <= 20; i++) {
            states.appended(ofUser("alice", 2 + i, i), 1_000);
        }

        for (int written : new int[] {1, 3, 12, 13}) {
            assertThat(states.check(ofUser("alice", written, 0), sent))
                    .isInstanceOf(SequenceCheckResult.Duplicate.class);
        }
    }

    @Test
    void sequencesContinueInTheNextEpochWithoutFencingThePreviousOne() {
        long border = 1L << 31;
        append(border - 2, 2, 10);
        append(border, 2, 12);
        assertThat(check(border - 1, 1)).isEqualTo(new SequenceCheckResult.Duplicate(11, 11));
        assertThat(check(border + 1, 1)).isEqualTo(new SequenceCheckResult.Duplicate(13, 13));
        append(NamedProducerId.SEQUENCE_MAX, 1, 14);
    }

    @Test
    void whereTheSequenceSentBeforeIsMissingNothingIsAppended() {
        append(70, 3, 10, SentSequences.ofNamedProducer(0, 0));
        SequenceCheckResult check = states.check(batch(80, 1, 0), SentSequences.ofNamedProducer(0, 75));
        assertRefused(check, ErrorCode.LOG_TRUNCATED, "sequence 75, which was sent before 80, is not in the log");
        append(80, 1, 13, SentSequences.ofNamedProducer(0, 72));
    }

    @Test
    void anUnknownProducerIsAcceptedOnlyIfItClaimsNoPreviousSequence() {
        SequenceCheckResult check = states.check(batch(80, 1, 0), SentSequences.ofNamedProducer(0, 72));
        assertRefused(check, ErrorCode.UNKNOWN_PRODUCER, "it sent sequence 72 before");
        append(80, 1, 13, SentSequences.ofNamedProducer(0, 0));
    }

    @Test
    void aBatchWhoseSequencesHaveGapsIsKnownByItsFirstAndItsLast() {
        append(5, 1, 10);
        // 10, 20, 21 and 22
        append(19, 4, 11, SentSequences.ofNamedProducer(10, 5));
        append(30, 1, 15);
        assertThat(states.check(batch(19, 4, 0), SentSequences.ofNamedProducer(10, 5)))
                .isEqualTo(new SequenceCheckResult.Duplicate(11, 14));
        assertThat(check(22, 1)).isEqualTo(new SequenceCheckResult.Duplicate(14, 14));
        assertThat(check(21, 2)).isEqualTo(new SequenceCheckResult.Duplicate(-1, 15));
        assertThat(states.check(batch(19, 2, 0), SentSequences.ofNamedProducer(10, 0)))
                .isEqualTo(new SequenceCheckResult.Duplicate(-1, 15));
        assertThat(check(10, 1)).isEqualTo(new SequenceCheckResult.Duplicate(-1, 15));
        assertRefused(check(7, 1), ErrorCode.OUT_OF_ORDER_SEQUENCE, "skipped sequences 6 to 9");
        assertRefused(
                states.check(batch(29, 2, 0), SentSequences.ofNamedProducer(22, 21)),
                ErrorCode.OUT_OF_ORDER_SEQUENCE,
                "skipped sequences 23 to 29");
    }

    @Test
    void anotherReplicaKnowsTheLastSequencesAndTakesWhatIsBelowForWritten() {
        append(5, 1, 10);
        append(19, 4, 11, SentSequences.ofNamedProducer(10, 5));
        ProducerStates follower =
                ProducerStates.of(ProducerSnapshotCodec.decode(ProducerSnapshotCodec.encode(states.entries()))
                        .orElseThrow());

        assertThat(follower.check(batch(10, 1, 0))).isEqualTo(new SequenceCheckResult.Duplicate(-1, 14));
        assertThat(follower.check(batch(21, 2, 0))).isEqualTo(new SequenceCheckResult.Duplicate(-1, 14));
        assertThat(follower.check(batch(19, 4, 0), SentSequences.ofNamedProducer(10, 5)))
                .isEqualTo(new SequenceCheckResult.Duplicate(11, 14));
        assertThat(follower.check(batch(23, 2, 0), SentSequences.ofNamedProducer(22, 21)))
                .isInstanceOf(SequenceCheckResult.Refused.class);
        assertThat(follower.check(batch(30, 2, 0), SentSequences.ofNamedProducer(25, 22)))
                .isInstanceOf(SequenceCheckResult.New.class);
    }

    @Test
    void sentSequencesThatContradictTheBatchAreRejected() {
        assertRefused(
                states.check(batch(5, 2, 0), SentSequences.ofNamedProducer(6, 0)),
                ErrorCode.INVALID_REQUEST,
                "first_sequence 6");
        assertRefused(
                states.check(batch(5, 2, 0), SentSequences.ofNamedProducer(0, 5)),
                ErrorCode.INVALID_REQUEST,
                "previous_sequence 5");
    }

    @Test
    void aBatchMustNotPassTheEndOfItsEpoch() {
        assertRefused(check((1L << 31) - 1, 2), ErrorCode.INVALID_REQUEST, "the end of its epoch");
    }

    @Test
    void usersContinueTheSequencesOfTheNameAloneAndThenDoNotAffectEachOther() {
        append(5, 1, 10);
        SentSequences sent = SentSequences.NONE.sentAs(ID);
        assertThat(states.check(ofUser("alice", 5, 0), sent)).isEqualTo(new SequenceCheckResult.Duplicate(10, 10));

        states.appended(ofUser("bob", 1_000_000, 11), 1_000);

        assertThat(states.check(
                        ofUser("alice", 6, 0),
                        SentSequences.ofNamedProducer(0, 5).sentAs(ID)))
                .isEqualTo(SequenceCheckResult.NEW);
        assertThat(states.check(ofUser("bob", 6, 0), sent)).isInstanceOf(SequenceCheckResult.Duplicate.class);
    }

    private static BatchHeader ofUser(String user, int sequence, long offset) {
        BatchBuilder builder = new BatchBuilder(1_000);
        builder.append(5, null, new byte[1]);
        RecordBatch batch =
                RecordBatch.of(builder.build(BatchOptions.idempotent(Compression.NONE, ID, (short) 0, sequence)));
        batch.assignProducerId(NamedProducerId.ofUser(user, ID));
        assertThat(batch.verifyCrc()).isTrue();
        return batch.header().assigned(offset, 0);
    }
}
