package io.lograft.broker.group.assign;

import io.lograft.model.PartitionId;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;

/**
 * A deterministic server-side partition assignor. It assigns every partition of a subscribed topic to one of the
 * topic's subscribers.
 */
public sealed interface CoordinatorAssignor permits UniformAssignor, CoordinatorRangeAssignor {
    /** All assignors. The first is the default. */
    List<CoordinatorAssignor> ALL = List.of(new UniformAssignor(), new CoordinatorRangeAssignor());

    /** Returns the name used on the wire. */
    String name();

    /** The partitions of each member; every member is in the result. */
    SortedMap<String, SortedSet<PartitionId>> assign(AssignorInput input);

    /** Returns the assignor with this name, or the default if the name is empty. */
    static Optional<CoordinatorAssignor> named(String name) {
        return ALL.stream()
                .filter(assignor -> name.isEmpty() || assignor.name().equals(name))
                .findFirst();
    }
}
