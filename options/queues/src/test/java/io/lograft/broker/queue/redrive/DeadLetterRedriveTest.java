package io.lograft.broker.queue.redrive;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.queue.DeadLetterPosition;
import io.lograft.broker.queue.DeadRecordReference;
import io.lograft.broker.queue.ParsedDeadLetter;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class DeadLetterRedriveTest {
    private static final PartitionId LETTERS = new PartitionId(new TopicId(2, 2), 0);
    private static final TopicId ORDERS = new TopicId(1, 1);
    private static final TopicId REFUNDS = new TopicId(1, 2);

    private record Store(PartitionId letters, DeadLetterPosition next) {}

    /** The reads, offers and stores, in their order. */
    private final List<Object> requests = new ArrayList<>();

    private final Queue<RedriveActions.Letters> reads = new ArrayDeque<>();
    private RedrivePositions positions = new RedrivePositions(Map.of(), Map.of());
    private Set<TopicId> deleted = Set.of();
    private Optional<Failure> offerFailure = Optional.empty();
    private long nowMs;

    /** Each offer gets one letter through, and each store takes longer than a call may. */
    private final RedriveActions cluster = new RedriveActions() {
        @Override
        public RedrivePositions positions() {
            return positions;
        }

        @Override
        public Letters read(Read read) {
            requests.add(read);
            return reads.isEmpty() ? new Letters(List.of(), new DeadLetterPosition(0, 0), 0) : reads.remove();
        }

        // Each topic has one partition. The name "orders" belongs to a topic that no letter names.
        @Override
        public DeadLetterSourceResolver topics() {
            return new DeadLetterSourceResolver() {
                @Override
                public Optional<Source> withId(TopicId id) {
                    return Optional.of(new Source(id, 1, deleted.contains(id)));
                }

                @Override
                public Optional<Source> named(String name) {
                    return Optional.of(new Source(new TopicId(9, 9), 1, false));
                }
            };
        }

        @Override
        public Offered offer(Offer offer) {
            requests.add(offer);
            return new Offered(1, 0, offerFailure);
        }

        @Override
        public void store(PartitionId letters, DeadLetterPosition next) {
            requests.add(new Store(letters, next));
            nowMs += 5_000;
        }
    };

    private static ParsedDeadLetter letter(long place, TopicId topic) {
        DeadRecordReference.Fingerprint evidence =
                new DeadRecordReference.Fingerprint(Optional.of(topic), 0, 0, OptionalLong.empty(), 0);
        return new ParsedDeadLetter(
                new DeadLetterPosition(1, place), "orders", 0, new DeadRecordReference(place, Optional.of(evidence)));
    }

    private void willRead(long endOffset, ParsedDeadLetter... letters) {
        reads.add(new RedriveActions.Letters(
                List.of(letters), letters[letters.length - 1].position().next(), endOffset));
    }

    private RedriveOutcome redrive(int partitionCount, Optional<RedriveCursor> resume) {
        requests.clear();
        return new DeadLetterRedrive(cluster, LETTERS.topic(), partitionCount, resume).run(() -> nowMs);
    }

    private static RedriveActions.Offer offer(TopicId topic, ParsedDeadLetter... letters) {
        return new RedriveActions.Offer(
                LETTERS, new TreeMap<>(Map.of(new PartitionId(topic, 0), List.of(letters))), OptionalLong.empty());
    }

    @Test
    void aLetterFollowsItsTopicToANewName() {
        willRead(1, letter(0, ORDERS));

        redrive(1, Optional.empty());

        assertThat(requests).contains(offer(ORDERS, letter(0, ORDERS)));
    }

    @Test
    void thePositionWaitsForARestorableTopicWhileOtherLettersAreRedriven() {
        deleted = Set.of(ORDERS);
        willRead(4, letter(0, REFUNDS), letter(1, ORDERS));
        RedriveOutcome paused = redrive(1, Optional.empty());
        assertThat(requests).last().isEqualTo(new Store(LETTERS, new DeadLetterPosition(1, 1)));
        assertThat(paused.postponed()).isEqualTo(1);

        // The topic is restored between two calls.
        deleted = Set.of();
        willRead(4, letter(2, ORDERS), letter(3, REFUNDS));
        RedriveOutcome rest = redrive(1, paused.resume());

        assertThat(requests)
                .containsExactly(
                        new RedriveActions.Read(LETTERS, Optional.of(new DeadLetterPosition(1, 2)), 0, 4),
                        offer(REFUNDS, letter(3, REFUNDS)));
        assertThat(rest).isEqualTo(new RedriveOutcome(Optional.empty(), Optional.empty(), 1, 0, 1));
    }

    @Test
    void aFailedOfferStoresNothingAndKeepsTheEndAndTheCounts() {
        offerFailure = Optional.of(new Failure(ErrorCode.BUSY, "later"));
        willRead(2, letter(0, REFUNDS), letter(1, ORDERS));

        RedriveOutcome outcome = redrive(1, Optional.empty());

        RedriveCursor cursor = new RedriveCursor(LETTERS, Optional.empty(), 2, Set.of());
        assertThat(outcome).isEqualTo(new RedriveOutcome(offerFailure, Optional.of(cursor), 1, 0, 0));
        assertThat(requests).noneMatch(Store.class::isInstance);
    }

    @Test
    void aCopyOfThePositionCountsOnlyWhereTheOriginalIsMissing() {
        var copy = Map.of(LETTERS, new RedrivePositions.GroupOffset(9, true));
        DeadLetterPosition stored = new DeadLetterPosition(1, 9);

        positions = new RedrivePositions(Map.of(), copy);
        redrive(1, Optional.empty());
        assertThat(requests).containsExactly(new RedriveActions.Read(LETTERS, Optional.empty(), 9, -1));

        positions = new RedrivePositions(Map.of(LETTERS, stored), copy);
        redrive(1, Optional.empty());
        assertThat(requests).containsExactly(new RedriveActions.Read(LETTERS, Optional.of(stored), 0, -1));
    }

    @Test
    void everyPartitionOfTheLettersIsRead() {
        redrive(2, Optional.empty());

        assertThat(requests)
                .last()
                .isEqualTo(new RedriveActions.Read(new PartitionId(LETTERS.topic(), 1), Optional.empty(), 0, -1));
    }
}
