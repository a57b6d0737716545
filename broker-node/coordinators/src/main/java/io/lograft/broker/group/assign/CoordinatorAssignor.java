package io.lograft.broker.group.assign;

import io.lograft.model.PartitionId;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;

/**
 * A way to spread partitions over members: every partition of a subscribed topic goes to one of the topic's
 * subscribers. The same input has the same result.
 */
public sealed interface CoordinatorAssignor permits UniformAssignor, CoordinatorRangeAssignor {
    /** All there are; the first is the one for members without a wish. */
    List<CoordinatorAssignor> ALL = List.of(new UniformAssignor(), new CoordinatorRangeAssignor());

    /** As on the wire. */
    String name();

    /** The partitions of each member; every member is in the result. */
    SortedMap<String, SortedSet<PartitionId>> assign(AssignorInput input);

    /** The one of this name; the first where it is empty. */
    static Optional<CoordinatorAssignor> named(String name) {
        return ALL.stream()
                .filter(assignor -> name.isEmpty() || assignor.name().equals(name))
                .findFirst();
    }
}
