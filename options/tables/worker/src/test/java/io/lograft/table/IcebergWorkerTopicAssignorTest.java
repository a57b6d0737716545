package io.lograft.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.assign.MemberSubscription;
import io.lograft.model.TopicPartition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class IcebergWorkerTopicAssignorTest {
    private static final Map<String, Integer> TOPICS = Map.of("a", 2, "b", 1, "c", 1, "d", 1);
    private static final MemberSubscription ALL = MemberSubscription.of("a", "b", "c", "d", "missing");

    private final Map<String, MemberSubscription> members = new HashMap<>();

    private String rebalance() {
        Map<String, List<TopicPartition>> assignment = new IcebergWorkerTopicAssignor().assign(TOPICS, members);
        members.replaceAll((member, subscription) -> subscription.withOwned(assignment.get(member), 1));
        return assignment.toString();
    }

    @Test
    void aNewWorkerGetsWholeTopicsOnceTheirOwnerHasGivenThemUp() {
        members.put("1", ALL);
        assertThat(rebalance()).isEqualTo("{1=[a-0, a-1, b-0, c-0, d-0]}");

        members.put("2", ALL);

        assertThat(rebalance()).isEqualTo("{1=[c-0, d-0], 2=[]}");
        assertThat(rebalance()).isEqualTo("{1=[c-0, d-0], 2=[a-0, a-1, b-0]}");
        assertThat(rebalance()).isEqualTo("{1=[c-0, d-0], 2=[a-0, a-1, b-0]}");
    }

    @Test
    void aWorkerGetsOnlyTopicsThatItHasNamed() {
        members.put("1", MemberSubscription.of("a", "b", "c"));
        members.put("2", MemberSubscription.of("c"));

        assertThat(rebalance()).isEqualTo("{1=[a-0, a-1, b-0], 2=[c-0]}");
    }
}
