package io.lograft.cli.apply.plan;

import io.lograft.cli.apply.model.DeclaredSettings;
import io.lograft.model.SettingUnit;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The settings to set and to remove, for the cluster, a topic or a queue. Values are in their plain form. */
record SettingsDifference(DeclaredSettings kind, SortedMap<String, String> set, SortedSet<String> remove) {
    /** Returns the declared values that differ from the present ones. It removes nothing. */
    static SettingsDifference toReach(
            DeclaredSettings kind, Map<String, String> declared, Map<String, String> present) {
        SortedMap<String, String> set = new TreeMap<>(declared);
        set.entrySet().removeIf(one -> kind.isSame(one.getKey(), one.getValue(), present.get(one.getKey())));
        return new SettingsDifference(kind, set, new TreeSet<>());
    }

    /** Returns a copy that also removes these settings. */
    SettingsDifference removing(Collection<String> keys) {
        SortedSet<String> all = new TreeSet<>(remove);
        all.addAll(keys);
        return new SettingsDifference(kind, set, all);
    }

    /** Returns the part for the keys that pass the test. */
    SettingsDifference only(Predicate<String> isWanted) {
        SettingsDifference part = new SettingsDifference(kind, new TreeMap<>(set), new TreeSet<>(remove));
        part.set.keySet().removeIf(isWanted.negate());
        part.remove.removeIf(isWanted.negate());
        return part;
    }

    boolean isEmpty() {
        return set.isEmpty() && remove.isEmpty();
    }

    Stream<String> keys() {
        return Stream.concat(set.keySet().stream(), remove.stream());
    }

    /** Returns a line for each change, such as {@code retention.ms: 7d -> 3d}. */
    List<String> details(Map<String, String> present) {
        return keys().map(key -> {
                    String next = set.containsKey(key) ? shown(key, set.get(key)) : "the default";
                    String former = present.containsKey(key) ? shown(key, present.get(key)) : "";
                    if (former.equals(next)) {
                        return key + ": " + next + ", no longer inherited";
                    }
                    return key + ": " + (former.isEmpty() ? "" : former + " -> ") + next;
                })
                .toList();
    }

    private String shown(String key, String plain) {
        return plain.isEmpty() ? "\"\"" : kind.readable(key, plain);
    }

    /** Returns a warning for each time that looks like a number of seconds. */
    List<String> unitWarnings() {
        return set.entrySet().stream()
                .flatMap(one -> SettingUnit.secondsNote(one.getKey(), one.getValue()).stream())
                .toList();
    }
}
