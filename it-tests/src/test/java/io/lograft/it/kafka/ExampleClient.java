package io.lograft.it.kafka;

import io.lograft.client.assign.Assignor;
import io.lograft.client.assign.MemberSubscription;
import io.lograft.client.assign.RangeAssignor;
import io.lograft.client.assign.RoundRobinAssignor;
import io.lograft.model.TopicPartition;
import java.util.List;
import java.util.Map;

/**
 * A program of {@code examples/kafka}, which takes an address, a topic, a count of records and a group.
 *
 * @param command that it starts with, before these arguments
 * @param isIdempotent whether its records come into the log once at most
 * @param assignor that it has in common with our members
 */
record ExampleClient(String name, List<String> command, boolean isIdempotent, Assignor assignor) {

    ExampleClient(String name, String... command) {
        this(name, List.of(command), true, new RangeAssignor());
    }

    /** Returns a copy that describes a client that cannot write idempotently. */
    ExampleClient notIdempotent() {
        return new ExampleClient(name, command, false, assignor);
    }

    /** Returns a copy that describes a client that assigns partitions round-robin, under this assignor name. */
    ExampleClient assigningInTurn(String assignorName) {
        return new ExampleClient(name, command, isIdempotent, new InTurn(assignorName));
    }

    private record InTurn(String name) implements Assignor {
        private static final Assignor IN_TURN = new RoundRobinAssignor();

        @Override
        public boolean isCooperative() {
            return false;
        }

        @Override
        public Map<String, List<TopicPartition>> assign(
                Map<String, Integer> partitionCounts, Map<String, MemberSubscription> members) {
            return IN_TURN.assign(partitionCounts, members);
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
