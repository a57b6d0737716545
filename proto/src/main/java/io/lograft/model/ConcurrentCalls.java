package io.lograft.model;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Gatherers;

/**
 * Makes a blocking call for each of many independent items, with several in flight, so that the caller does not wait
 * for one round trip after another.
 *
 * <p>The methods throw what the first failed item has thrown. The calls for some later items may have been made by then.
 * So a call that changes or deletes something must return its failure as a result, and the caller must report each
 * result. Changes that stop at their first failure belong in a plain loop.
 */
public final class ConcurrentCalls {
    /** The most calls that are in flight at a time. */
    public static final int IN_FLIGHT_MAX = 32;

    private ConcurrentCalls() {}

    /** Returns the results in the order of the items. */
    public static <T, R> List<R> map(Collection<T> items, Function<T, R> call) {
        List<R> results = new ArrayList<>(items.size());
        stream(items, call, results::add);
        return List.copyOf(results);
    }

    /** Passes each result on while later calls still run, in the order of the items, and on the caller's thread. */
    public static <T, R> void stream(Collection<T> items, Function<T, R> call, Consumer<R> results) {
        if (items.size() == 1) {
            results.accept(call.apply(items.iterator().next()));
        } else {
            items.stream().gather(Gatherers.mapConcurrent(IN_FLIGHT_MAX, call)).forEachOrdered(results);
        }
    }
}
