package io.lograft.broker.kafka.mapping;

import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Finds what a request names more than once. Kafka refuses such a change, as its outcome would depend on the order. */
public final class Repeats {
    private Repeats() {}

    public static <T, K> Set<K> in(Collection<T> items, Function<T, K> key) {
        Set<K> seen = new HashSet<>();
        return items.stream().map(key).filter(each -> !seen.add(each)).collect(Collectors.toSet());
    }
}
