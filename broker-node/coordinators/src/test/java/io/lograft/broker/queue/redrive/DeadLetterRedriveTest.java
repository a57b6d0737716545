package io.lograft.broker.queue.redrive;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.queue.DeadLetterPosition;
import io.lograft.broker.queue.DeadRecordReference;
import io.lograft.broker.queue.ParsedDeadLetter;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class DeadLetterRedriveTest {
    private static final PartitionId LETTERS = new PartitionId(new TopicId(2, 2), 0);
    private static final TopicId ORDERS = new TopicId(1, 1);
    private static final TopicId REFUNDS = new TopicId(1, 2);
    private static final RedriveEvent NO_POSITIONS = new RedriveEvent.Positions(Map.of(), Map.of());
    private static final RedriveEvent ONE_OFFERED = new RedriveEvent.Offered(1, 0, Optional.empty());

    private DeadLetterRedrive redrive = new DeadLetterRedrive(LETTERS.topic(), 1, Optional.empty(), 0);

    /** Each topic has one partition. The name "orders" belongs to a topic that no letter names. */
    private static RedriveEvent topics(Set<TopicId> deleted) {
        return new RedriveEvent.Topics(new DeadLetterSourceResolver() {
            @Override
            public Optional<Source> withId(TopicId id) {
                return Optional.of(new Source(id, 1, deleted.contains(id)));
            }

            @Override
            public Optional<Source> named(String name) {
                return Optional.of(new Source(new TopicId(9, 9), 1, false));
            }
        });
    }

    private static ParsedDeadLetter letter(long place, TopicId topic) {
        DeadRecordReference.Fingerprint evidence =
                new DeadRecordReference.Fingerprint(Optional.of(topic), 0, 0, OptionalLong.empty(), 0);
        return new ParsedDeadLetter(
                new DeadLetterPosition(1, place), "orders", 0, new DeadRecordReference(place, Optional.of(evidence)));
    }

    private static RedriveEvent read(long endOffset, ParsedDeadLetter... letters) {
        return new RedriveEvent.DeadLettersRead(
                List.of(letters), letters[letters.length - 1].position().next(), endOffset);
    }

    private RedriveStep on(RedriveEvent... events) {
        RedriveStep step = null;
        for (RedriveEvent event : events) {
            step = redrive.on(event, 0);
        }
        return step;
    }

    private static RedriveStep offer(TopicId topic, ParsedDeadLetter... letters) {
        return new RedriveStep.Offer(LETTERS, new TreeMap<>(Map.of(new PartitionId(topic, 0), List.of(letters))));
    }

    @Test
    void aLetterFollowsItsTopicToANewName() {
        assertThat(on(NO_POSITIONS, read(1, letter(0, ORDERS)), topics(Set.of())))
                .isEqualTo(offer(ORDERS, letter(0, ORDERS)));
    }

    @Test
    void thePositionWaitsForARestorableTopicWhileOtherLettersAreRedriven() {
        assertThat(on(
                        NO_POSITIONS,
                        read(4, letter(0, REFUNDS), letter(1, ORDERS)),
                        topics(Set.of(ORDERS)),
                        ONE_OFFERED))
                .isEqualTo(new RedriveStep.Store(LETTERS, new DeadLetterPosition(1, 1)));
        RedriveStep.Finish paused = (RedriveStep.Finish) redrive.on(new RedriveEvent.Stored(), 5_000);
        assertThat(paused.outcome().postponed()).isEqualTo(1);

        // The topic is restored between two calls.
        redrive = new DeadLetterRedrive(LETTERS.topic(), 1, paused.outcome().resume(), 0);
        assertThat(on(NO_POSITIONS))
                .isEqualTo(new RedriveStep.Read(LETTERS, Optional.of(new DeadLetterPosition(1, 2)), 0, 4));
        assertThat(on(read(4, letter(2, ORDERS), letter(3, REFUNDS)), topics(Set.of())))
                .isEqualTo(offer(REFUNDS, letter(3, REFUNDS)));

        assertThat(on(ONE_OFFERED))
                .isEqualTo(new RedriveStep.Finish(new RedriveOutcome(Optional.empty(), Optional.empty(), 1, 0, 1)));
    }

    @Test
    void aFailedOfferStoresNothingAndKeepsTheEndAndTheCounts() {
        Optional<RedriveEvent.Failed> failure = Optional.of(new RedriveEvent.Failed(ErrorCode.BUSY, "later"));

        RedriveStep step = on(
                NO_POSITIONS,
                read(2, letter(0, REFUNDS), letter(1, ORDERS)),
                topics(Set.of()),
                new RedriveEvent.Offered(1, 0, failure));

        RedriveCursor cursor = new RedriveCursor(LETTERS, Optional.empty(), 2, Set.of());
        assertThat(step).isEqualTo(new RedriveStep.Finish(new RedriveOutcome(failure, Optional.of(cursor), 1, 0, 0)));
    }

    @Test
    void aCopyOfThePositionCountsOnlyWhereTheOriginalIsMissing() {
        Map<PartitionId, RedriveEvent.GroupOffset> copy = Map.of(LETTERS, new RedriveEvent.GroupOffset(9, true));
        DeadLetterPosition stored = new DeadLetterPosition(1, 9);

        assertThat(on(new RedriveEvent.Positions(Map.of(), copy)))
                .isEqualTo(new RedriveStep.Read(LETTERS, Optional.empty(), 9, -1));
        assertThat(on(new RedriveEvent.Positions(Map.of(LETTERS, stored), copy)))
                .isEqualTo(new RedriveStep.Read(LETTERS, Optional.of(stored), 0, -1));
    }

    @Test
    void everyPartitionOfTheLettersIsRead() {
        redrive = new DeadLetterRedrive(LETTERS.topic(), 2, Optional.empty(), 0);

        assertThat(on(NO_POSITIONS, new RedriveEvent.DeadLettersRead(List.of(), new DeadLetterPosition(0, 0), 0)))
                .isEqualTo(new RedriveStep.Read(new PartitionId(LETTERS.topic(), 1), Optional.empty(), 0, -1));
    }
}
