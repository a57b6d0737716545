package io.lograft.broker.group.assign;

import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The server-side uniform assignor. It balances partitions over a group's members as far as their subscriptions allow,
 * and moves no more partitions than necessary.
 *
 * <p>First, every member keeps its partitions of the topics that it still subscribes to. Second, each unowned partition
 * goes to the member with the fewest partitions, starting with topics that have few subscribers. Third, partitions move
 * from heavily to lightly loaded members along the shortest chain in which each member can take a partition from the
 * previous one.
 *
 * <p>The third step repeats until no chain leads to a member with at least two partitions fewer than the chain's first
 * member. The result is as even as possible, because such a chain exists whenever a more even assignment does.
 */
public final class UniformAssignor implements CoordinatorAssignor {
    @Override
    public String name() {
        return "uniform";
    }

    @Override
    public SortedMap<String, SortedSet<PartitionId>> assign(AssignorInput input) {
        UniformAssignorState loads = new UniformAssignorState(input);
        assignUnowned(input, loads);
        new UniformAssignmentBalancer(loads).run();
        SortedMap<String, SortedSet<PartitionId>> assigned = new TreeMap<>();
        loads.all().forEach(load -> assigned.put(load.id, load.partitions()));
        return assigned;
    }

    private static void assignUnowned(AssignorInput input, UniformAssignorState loads) {
        SortedSet<PartitionId> held = new TreeSet<>();
        loads.all().forEach(load -> held.addAll(load.partitions()));
        List<TopicId> fewReadersFirst = input.partitionCounts().keySet().stream()
                .sorted(Comparator.comparingInt(
                                (TopicId topic) -> loads.readers(topic).size())
                        .thenComparing(Comparator.naturalOrder()))
                .toList();
        for (TopicId topic : fewReadersFirst) {
            List<UniformAssignorState.Load> readers = loads.readers(topic);
            for (int i = 0; !readers.isEmpty() && i < input.partitionCounts().get(topic); i++) {
                PartitionId partition = new PartitionId(topic, i);
                if (!held.contains(partition)) {
                    loadOfFewest(readers).add(partition);
                }
            }
        }
    }

    private static UniformAssignorState.Load loadOfFewest(List<UniformAssignorState.Load> readers) {
        UniformAssignorState.Load fewest = readers.getFirst();
        for (UniformAssignorState.Load reader : readers) {
            if (reader.size() < fewest.size()) {
                fewest = reader;
            }
        }
        return fewest;
    }
}
