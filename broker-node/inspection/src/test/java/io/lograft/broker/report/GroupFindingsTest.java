package io.lograft.broker.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.group.GroupDescription;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class GroupFindingsTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final Duration PASSED = Duration.ofSeconds(5);

    private static GroupDescription group(String state, boolean hasMember, GroupDescription.Partition... partitions) {
        return new GroupDescription(
                "billing",
                state,
                "consumer",
                "range",
                3,
                new GroupDescription.Coordinator(1, "host-1:7400"),
                hasMember
                        ? List.of(new GroupDescription.Member(
                                "m-1",
                                Optional.empty(),
                                "app",
                                "10.0.0.7",
                                3,
                                Optional.empty(),
                                List.of(ORDERS),
                                false))
                        : List.of(),
                List.of(partitions),
                false);
    }

    /** Up to offset 100. */
    private static GroupDescription.Partition read(long committed, boolean isOwned) {
        return new GroupDescription.Partition(
                ORDERS,
                OptionalLong.of(committed),
                OptionalLong.of(100),
                OptionalLong.of(100 - committed),
                Optional.of(Duration.ofMinutes(10)),
                isOwned ? Optional.of("m-1") : Optional.empty(),
                Optional.empty(),
                OptionalLong.of(100));
    }

    private static List<String> explained(GroupDescription before, GroupDescription now, long start) {
        return GroupFindings.of(before, now, PASSED, Map.of(ORDERS, start)).stream()
                .map(Finding::what)
                .toList();
    }

    @Test
    void aGroupThatGetsOnHasNoFindings() {
        assertThat(explained(group("Stable", true, read(40, true)), group("Stable", true, read(60, true)), 0))
                .isEmpty();
        GroupDescription done = group("Stable", true, read(100, true));
        assertThat(explained(done, done, 0)).as("nothing to read").isEmpty();
    }

    @Test
    void aCommitBeyondTheEndOfTheLogIsNamed() {
        GroupDescription ahead = group("Stable", true, read(500, true));
        assertThat(explained(ahead, ahead, 0))
                .containsExactly("has committed beyond the end of the log in orders-0 at offset 500 (the end is 100)");
    }

    @Test
    void aMemberThatCommitsNothingIsNamed() {
        GroupDescription stuck = group("Stable", true, read(40, true));
        assertThat(explained(stuck, stuck, 0))
                .containsExactly("is stuck in orders-0 at offset 40 (the next record has waited 10 min): member m-1 at"
                        + " 10.0.0.7 committed nothing there in the 5 s of this check");
    }

    private static GroupDescription.Partition owned(int number, long committed, long end, int waitedSeconds) {
        return new GroupDescription.Partition(
                new TopicPartition("orders", number),
                OptionalLong.of(committed),
                OptionalLong.of(end),
                OptionalLong.of(end - committed),
                Optional.of(Duration.ofSeconds(waitedSeconds)),
                Optional.of("m-1"),
                Optional.empty(),
                OptionalLong.of(end));
    }

    @Test
    void aMemberThatCommitsInAnotherPartitionIsNotStuck() {
        GroupDescription before = group("Stable", true, owned(0, 40, 100, 55), owned(1, 10, 100, 55));
        GroupDescription now = group("Stable", true, owned(0, 40, 110, 60), owned(1, 20, 110, 55));
        assertThat(explained(before, now, 0))
                .singleElement()
                .asString()
                .startsWith("is behind in orders-0 at offset 40")
                .contains("committed only in its other partitions");
    }

    @Test
    void aMemberWhoseLagGrowsWhileItCommitsIsSlow() {
        assertThat(explained(
                        group("Stable", true, owned(0, 40, 100, 58)), group("Stable", true, owned(0, 50, 140, 60)), 0))
                .containsExactly("is slower than its producers in orders-0: member m-1 at 10.0.0.7 commits, but its lag"
                        + " grew by 30 records in the 5 s of this check");
    }

    @Test
    void recordsThatWaitForTheNextCommitAreNoFinding() {
        GroupDescription now = group("Stable", true, owned(0, 40, 100, 6));
        assertThat(explained(group("Stable", true, owned(0, 40, 45, 1)), now, 0))
                .isEmpty();
        assertThat(explained(group("Stable", true, owned(0, 40, 40, 0)), group("Stable", true, read(40, true)), 0))
                .as("old records that were written just now")
                .isEmpty();
    }

    @Test
    void aMemberThatIsOutOfCreditIsNamed() {
        GroupDescription.Member member = new GroupDescription.Member(
                "m-1", Optional.empty(), "subscribe", "10.0.0.7", 3, Optional.empty(), List.of(ORDERS), true);
        GroupDescription stuck = new GroupDescription(
                "billing",
                "Stable",
                "consumer",
                "range",
                3,
                new GroupDescription.Coordinator(1, "host-1:7400"),
                List.of(member),
                List.of(read(40, true)),
                false);
        assertThat(explained(stuck, stuck, 0))
                .singleElement()
                .asString()
                .contains("member m-1 at 10.0.0.7 is out of credit");
    }

    @Test
    void recordsThatWereDeletedBeforeTheyWereReadAreCounted() {
        GroupDescription now = group("Stable", true, read(40, true));
        assertThat(explained(group("Stable", true, read(30, true)), now, 70))
                .containsExactly("was too slow for orders-0: 30 records were deleted before it read them");
    }

    @Test
    void aGroupWithoutMembersIsNotStuckButUnread() {
        GroupDescription empty = group("Empty", false, read(40, false));
        assertThat(explained(empty, empty, 0)).containsExactly("has no members, and records wait in orders-0");
    }

    @Test
    void aLongRebalanceIsReported() {
        GroupDescription busy = group("Reconciling", true, read(100, true));
        assertThat(explained(busy, busy, 0))
                .containsExactly(
                        "is Reconciling for 5 s and more: its members give up partitions and take others over");
    }

    @Test
    void aLeaderThatDoesNotAnswerLeavesItsPartitionOpen() {
        GroupDescription now = group(
                "Stable",
                true,
                new GroupDescription.Partition(
                        ORDERS,
                        OptionalLong.of(4),
                        OptionalLong.empty(),
                        OptionalLong.empty(),
                        Optional.empty(),
                        Optional.of("m-1"),
                        Optional.empty(),
                        OptionalLong.empty()));
        assertThat(explained(now, now, 0))
                .containsExactly("cannot be checked in orders-0, whose leaders do not answer");
    }
}
