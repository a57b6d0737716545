package io.lograft.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.group.GroupRecord.Offset;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class CommittedOffsetsTest {
    private static final TopicId ORDERS = new TopicId(1, 1);
    private static final TopicId RETURNS = new TopicId(2, 2);

    private final CommittedOffsets offsets = new CommittedOffsets();

    private static Offset committed(String group, TopicId topic, int partition, long offset, long atMs) {
        return new Offset(
                group,
                new PartitionId(topic, partition),
                Optional.of(new CommittedOffset(offset, 3, "text", atMs, 0, -1)));
    }

    private static Offset removed(String group, TopicId topic, int partition) {
        return new Offset(group, new PartitionId(topic, partition), Optional.empty());
    }

    @Test
    void theLastRecordOfAPartitionCounts() {
        offsets.replay(committed("a", ORDERS, 0, 5, 1), Long.MIN_VALUE);
        offsets.replay(committed("a", ORDERS, 1, 6, 1), Long.MIN_VALUE);
        offsets.replay(committed("b", ORDERS, 0, 7, 1), Long.MIN_VALUE);
        offsets.replay(committed("a", ORDERS, 0, 4, 2), Long.MIN_VALUE);
        assertThat(offsets.of("a"))
                .containsEntry(new PartitionId(ORDERS, 0), new CommittedOffset(4, 3, "text", 2, 0, -1))
                .containsEntry(new PartitionId(ORDERS, 1), new CommittedOffset(6, 3, "text", 1, 0, -1))
                .hasSize(2);
        assertThat(offsets.groups()).containsExactly("a", "b");
        assertThat(offsets.of("c")).isEmpty();
    }

    @Test
    void aGroupIsForgottenWithItsLastOffset() {
        offsets.replay(removed("a", ORDERS, 0), Long.MIN_VALUE);
        assertThat(offsets.hasAny("a")).isFalse();
        offsets.replay(committed("a", ORDERS, 0, 5, 1), Long.MIN_VALUE);
        offsets.replay(committed("a", ORDERS, 1, 5, 1), Long.MIN_VALUE);
        offsets.replay(removed("a", ORDERS, 0), Long.MIN_VALUE);
        assertThat(offsets.hasAny("a")).isTrue();
        offsets.replay(removed("a", ORDERS, 1), Long.MIN_VALUE);
        assertThat(offsets.hasAny("a")).isFalse();
        assertThat(offsets.groups()).isEmpty();
    }

    @Test
    void theReturnedOffsetsOfAGroupAreACopy() {
        offsets.replay(committed("a", ORDERS, 0, 5, 1), Long.MIN_VALUE);
        offsets.of("a").clear();
        assertThat(offsets.hasAny("a")).isTrue();
    }

    @Test
    void anOffsetIsOldOnlyIfItIsByBothClocks() {
        offsets.replay(committed("a", ORDERS, 0, 5, 100), 1_000);
        assertThat(offsets.removal("a", (partition, kept) -> kept.isOlderThan(100, 999)))
                .isEmpty();
        assertThat(offsets.removal("a", (partition, kept) -> kept.isOlderThan(99, 1_000)))
                .isEmpty();
        assertThat(offsets.removal("a", (partition, kept) -> kept.isOlderThan(100, 1_000)))
                .hasSize(1);
    }

    @Test
    void aRemovalListsTheMatchingOffsetsWithoutDeletingThem() {
        offsets.replay(committed("a", ORDERS, 0, 5, 100), Long.MIN_VALUE);
        offsets.replay(committed("a", RETURNS, 1, 5, 101), Long.MIN_VALUE);
        offsets.replay(committed("b", RETURNS, 0, 5, 100), Long.MIN_VALUE);
        assertThat(offsets.removal("a")).isEqualTo(List.of(removed("a", ORDERS, 0), removed("a", RETURNS, 1)));
        assertThat(offsets.removal("a", (partition, kept) -> kept.isOlderThan(99, 0)))
                .isEmpty();
        assertThat(offsets.removal("a", (partition, kept) -> kept.isOlderThan(100, 0)))
                .isEqualTo(List.of(removed("a", ORDERS, 0)));
        assertThat(offsets.removalOfDeleted(new WithoutReturns(OptionalLong.empty())))
                .isEqualTo(List.of(removed("a", RETURNS, 1), removed("b", RETURNS, 0)));
        assertThat(offsets.removal("c")).isEmpty();
        assertThat(offsets.groups())
                .as("nothing is removed before the records are replayed")
                .hasSize(2);
    }

    @Test
    void theOffsetsOfARestorableTopicAreKeptUpToItsUploadedEnd() {
        offsets.replay(committed("a", ORDERS, 0, 9, 100), Long.MIN_VALUE);
        offsets.replay(committed("a", RETURNS, 0, 5, 100), Long.MIN_VALUE);
        offsets.replay(committed("b", RETURNS, 0, 9, 100), Long.MIN_VALUE);
        GroupCoordinatorTopicView topics = new WithoutReturns(OptionalLong.of(5));

        assertThat(offsets.removalOfDeleted(topics)).isEmpty();
        assertThat(offsets.lowerOffsetsOfDeletedTopics(topics))
                .containsExactly(new Offset(
                        "b", new PartitionId(RETURNS, 0), Optional.of(new CommittedOffset(5, -1, "text", 100, 0, -1))));
    }

    private record WithoutReturns(OptionalLong uploadedEnd) implements GroupCoordinatorTopicView {
        @Override
        public List<String> names() {
            return List.of();
        }

        @Override
        public Optional<Topic> find(String name) {
            return Optional.empty();
        }

        @Override
        public boolean exists(TopicId id) {
            return !id.equals(RETURNS);
        }

        @Override
        public boolean exists(PartitionId partition) {
            return exists(partition.topic());
        }

        @Override
        public OptionalLong restorableEnd(PartitionId partition) {
            return exists(partition) ? OptionalLong.empty() : uploadedEnd;
        }
    }
}
