package io.lograft.broker.schema.registry;

import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/** An immutable map from keys to sorted sets, used for the indexes of {@link SchemaRegistryImage}. */
record ImmutableSortedMultimap<K extends Comparable<K>, V extends Comparable<V>>(TreePMap<K, TreePSet<V>> sets) {
    static <K extends Comparable<K>, V extends Comparable<V>> ImmutableSortedMultimap<K, V> empty() {
        return new ImmutableSortedMultimap<>(TreePMap.<K, TreePSet<V>>empty());
    }

    TreePSet<V> of(K key) {
        TreePSet<V> set = sets.get(key);
        return set == null ? TreePSet.<V>empty() : set;
    }

    ImmutableSortedMultimap<K, V> plus(K key, V value) {
        return new ImmutableSortedMultimap<>(sets.plus(key, of(key).plus(value)));
    }

    ImmutableSortedMultimap<K, V> minus(K key, V value) {
        TreePSet<V> rest = of(key).minus(value);
        return new ImmutableSortedMultimap<>(rest.isEmpty() ? sets.minus(key) : sets.plus(key, rest));
    }
}
