package io.lograft.broker.kafka.mapping;

import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Finds the keys, such as topic names, that occur more than once in a request. Kafka rejects such changes, because
 * their result would depend on the order.
 */
public final class RequestDuplicateKeyFinder {
    private RequestDuplicateKeyFinder() {}

    public static <T, K> Set<K> in(Collection<T> items, Function<T, K> key) {
        Set<K> seen = new HashSet<>();
        return items.stream().map(key).filter(each -> !seen.add(each)).collect(Collectors.toSet());
    }
}
