package io.lograft.broker.queue.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.queue.DeadLetterHeaders;
import io.lograft.broker.queue.DeadLetterPosition;
import io.lograft.broker.queue.DeadLetterRedriveProgress;
import io.lograft.broker.queue.DeadRecordReference;
import io.lograft.broker.queue.ParsedDeadLetter;
import io.lograft.broker.queue.QueueLeaseHolder;
import io.lograft.broker.queue.QueueSettlement;
import io.lograft.broker.queue.RedriveCounts;
import io.lograft.broker.queue.SelectedDeadLetters;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.record.DecodedRecord;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Which letters open the finished record at offset 0. Its batch has the epoch 0. */
final class RedriveDeduplicatorTest {
    private static final TopicId TOPIC = new TopicId(1, 1);
    private static final Optional<TopicId> ELSEWHERE = Optional.of(new TopicId(1, 2));
    private static final PartitionId LETTERS = new PartitionId(new TopicId(2, 2), 0);
    private static final long WRITER = 77;
    private static final long WRITTEN_MS = DrivenQueue.START_MS;

    private final DrivenQueue queue = new DrivenQueue(DrivenQueue.policy(false, 1, 0, "dlq"));
    private final QueueLeaseHolder worker = DrivenQueue.sdk("one");
    private final OptionalLong same;
    private final OptionalLong other;
    private long letterCount;

    RedriveDeduplicatorTest() {
        queue.log.append("a", "b");
        Map<Long, DecodedRecord> records = queue.log.batchAt(0).orElseThrow().records(Set.of(0L, 1L));
        same = OptionalLong.of(DeadLetterHeaders.digest(records.get(0L)));
        other = OptionalLong.of(DeadLetterHeaders.digest(records.get(1L)));
    }

    private Optional<RedriveCounts> offer(DeadLetterPosition place, DeadRecordReference.Fingerprint evidence) {
        ParsedDeadLetter letter =
                new ParsedDeadLetter(place, "orders", 0, new DeadRecordReference(0, Optional.of(evidence)));
        return queue.core.redrive(
                LETTERS, List.of(letter), new DeadRecordReference.Origin(TOPIC, WRITER), queue.time());
    }

    private boolean opens(Optional<TopicId> topic, int epoch, long timeMs, OptionalLong digest, long writer) {
        queue.drain(worker);
        DeadRecordReference.Fingerprint evidence =
                new DeadRecordReference.Fingerprint(topic, epoch, timeMs, digest, writer);
        return offer(new DeadLetterPosition(0, letterCount++), evidence)
                        .orElseThrow()
                        .offered()
                == 1;
    }

    private DeadRecordReference.Fingerprint right() {
        return new DeadRecordReference.Fingerprint(Optional.of(TOPIC), 0, WRITTEN_MS, same, WRITER);
    }

    @Test
    void aRecordThatReplacesALostTailIsNotTheOneThatDied() {
        assertThat(opens(Optional.of(TOPIC), 3, WRITTEN_MS, same, WRITER)).isFalse();
        assertThat(opens(Optional.of(TOPIC), 0, WRITTEN_MS, OptionalLong.empty(), 5))
                .isTrue();
    }

    @Test
    void aCopyInAnotherTopicMustHaveTheTimestampAndTheContent() {
        assertThat(opens(ELSEWHERE, 0, WRITTEN_MS - 1, same, WRITER)).isFalse();
        assertThat(opens(ELSEWHERE, 0, WRITTEN_MS, other, WRITER)).isFalse();
        assertThat(opens(ELSEWHERE, 0, WRITTEN_MS, OptionalLong.empty(), WRITER))
                .isFalse();
        assertThat(opens(ELSEWHERE, 9, WRITTEN_MS, same, 5)).isTrue();
    }

    @Test
    void aLetterWithoutATopicIdNeedsTwoSignsOfItsRecord() {
        Optional<TopicId> none = Optional.empty();
        assertThat(opens(none, -1, WRITTEN_MS + 1, other, WRITER))
                .as("other content")
                .isFalse();
        assertThat(opens(none, -1, WRITTEN_MS - 1, same, 5))
                .as("a recreated topic")
                .isFalse();
        assertThat(opens(none, -1, WRITTEN_MS + 1, OptionalLong.empty(), 5))
                .as("only its age")
                .isFalse();
        assertThat(opens(none, -1, WRITTEN_MS + 1, same, 5)).as("after a reset").isTrue();
        assertThat(opens(none, -1, WRITTEN_MS - 1, same, WRITER))
                .as("a producer's clock ran ahead")
                .isTrue();
        assertThat(opens(none, -1, WRITTEN_MS + 1, OptionalLong.empty(), WRITER))
                .as("without its value")
                .isTrue();
    }

    @Test
    void aLetterIsNotUsedUpWhileItsRecordIsStillDying() {
        queue.settle(worker, QueueSettlement.Kind.REJECT, queue.take(worker, 1));
        assertThat(offer(new DeadLetterPosition(0, 0), right())).isEmpty();

        queue.core.deadLettersWritten(1);

        assertThat(offer(new DeadLetterPosition(0, 0), right())).contains(new RedriveCounts(1, 0));
    }

    @Test
    void theOpenedRecordAndItsLettersPlaceAreInOneWrite() {
        queue.drain(worker);
        offer(new DeadLetterPosition(2, 7), right());

        QueueStateWrite write = queue.write();

        assertThat(write.pages().get(0L)).isNotEmpty();
        assertThat(write.redriven())
                .isEqualTo(Map.of(LETTERS, DeadLetterRedriveProgress.NONE.upTo(new DeadLetterPosition(2, 8))));
        queue.drain(worker);
        assertThat(offer(new DeadLetterPosition(2, 7), right())).contains(new RedriveCounts(0, 1));
        assertThat(offer(new DeadLetterPosition(3, 0), right()))
                .as("after a lost tail")
                .contains(new RedriveCounts(1, 0));
    }

    private SelectedDeadLetters chosen(long from, long until, long oldestOffset) {
        DeadRecordReference record = new DeadRecordReference(0, Optional.of(right()));
        return new SelectedDeadLetters(
                LETTERS,
                LongStream.range(from, until)
                        .mapToObj(
                                offset -> new ParsedDeadLetter(new DeadLetterPosition(0, offset), "orders", 0, record))
                        .toList(),
                oldestOffset);
    }

    @Test
    void chosenLettersAreRememberedUpToALimitUntilTheyAreDeletedOrPassed() {
        int max = DeadLetterRedriveProgress.CHOSEN_MAX;
        queue.drain(worker);
        queue.core.redriveChosen(chosen(1, max + 1, 0), new DeadRecordReference.Origin(TOPIC, WRITER), queue.time());

        assertThat(queue.core.canTrack(chosen(max, max + 1, 0)))
                .as("one that it has")
                .isTrue();
        assertThat(queue.core.canTrack(chosen(max + 1, max + 2, 0))).isFalse();
        assertThat(queue.core.canTrack(chosen(max + 1, max + 2, 2)))
                .as("after retention")
                .isTrue();

        assertThat(offer(new DeadLetterPosition(0, max), right())).contains(new RedriveCounts(0, 1));
        assertThat(queue.write().redriven().get(LETTERS).chosen()).isEmpty();
    }
}
