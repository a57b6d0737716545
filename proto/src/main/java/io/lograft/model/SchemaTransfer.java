package io.lograft.model;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The schema versions and settings to import from another schema registry.
 *
 * @param versions each after those that it refers to
 * @param configs the settings by subject. The empty subject stands for the default context
 */
public record SchemaTransfer(List<SchemaVersion> versions, Map<String, Map<String, String>> configs) {
    /** The most versions and configs that one call imports. */
    public static final int ITEMS_MAX = 1_000;

    /** The most bytes that one call imports. */
    public static final int BYTES_MAX = 8 << 20;

    private static final int PART_CHARS = 256 << 10;

    /**
     * The result of an import.
     *
     * @param changedCount the versions and configs that were new or have changed
     * @param notes sentences about versions that had another schema here, and have moved to another subject
     */
    public record Outcome(int changedCount, List<String> notes) {
        public static final Outcome NOTHING = new Outcome(0, List.of());

        public Outcome plus(Outcome other) {
            List<String> all = new ArrayList<>(notes);
            all.addAll(other.notes);
            return new Outcome(changedCount + other.changedCount, List.copyOf(all));
        }
    }

    public SchemaTransfer {
        versions = List.copyOf(versions);
        configs = Map.copyOf(configs);
    }

    /** Splits the content, in order, into parts that each fit into one call. */
    public List<SchemaTransfer> inParts() {
        List<SchemaTransfer> parts = new ArrayList<>();
        int first = 0;
        long chars = 0;
        for (int end = 1; end <= versions.size(); end++) {
            SchemaDefinition last = versions.get(end - 1).definition();
            chars += last.text().length()
                    + last.metadata().length()
                    + last.ruleSet().length();
            if (chars >= PART_CHARS || end - first == ITEMS_MAX || end == versions.size()) {
                parts.add(new SchemaTransfer(versions.subList(first, end), Map.of()));
                first = end;
                chars = 0;
            }
        }
        List<String> subjects = List.copyOf(configs.keySet());
        for (int from = 0; from < subjects.size(); from += ITEMS_MAX) {
            Map<String, Map<String, String>> some = new HashMap<>();
            subjects.subList(from, Math.min(subjects.size(), from + ITEMS_MAX))
                    .forEach(subject -> some.put(subject, configs.get(subject)));
            parts.add(new SchemaTransfer(List.of(), some));
        }
        return parts;
    }
}
