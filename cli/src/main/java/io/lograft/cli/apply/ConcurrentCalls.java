package io.lograft.cli.apply;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Gatherers;

/** Makes independent calls side by side, so that a run does not wait for one round trip after another. */
final class ConcurrentCalls {
    private static final int IN_FLIGHT_MAX = 16;

    private ConcurrentCalls() {}

    /** Returns the results in the order of the items. Throws what the first failed call has thrown. */
    static <T, R> List<R> map(List<T> items, Function<T, R> call) {
        return items.size() == 1
                ? List.of(call.apply(items.getFirst()))
                : items.stream()
                        .gather(Gatherers.mapConcurrent(IN_FLIGHT_MAX, call))
                        .toList();
    }
}
