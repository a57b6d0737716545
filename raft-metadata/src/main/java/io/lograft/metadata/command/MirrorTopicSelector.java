package io.lograft.metadata.command;

import com.google.re2j.Pattern;
import java.util.List;

/** Tells which names of topics a mirror selects. The controller and the mirror must agree on that. Immutable. */
public final class MirrorTopicSelector {
    /** What a mirror without patterns selects: all names that do not begin with two underscores. */
    static final String BY_DEFAULT = "_|_?[^_].*";

    private final List<Pattern> included;
    private final List<Pattern> excluded;
    private final boolean selectsByDefault;

    /** The patterns must be valid, as those of a stored mirror are. */
    public MirrorTopicSelector(Mirror.Selection selection) {
        included = compiled(selection.topics().isEmpty() ? List.of(BY_DEFAULT) : selection.topics());
        excluded = compiled(selection.excludedTopics());
        selectsByDefault = selection.topics().isEmpty() || selection.topics().contains(BY_DEFAULT);
    }

    private static List<Pattern> compiled(List<String> patterns) {
        return patterns.stream().map(Pattern::compile).toList();
    }

    public boolean selects(String name) {
        return matches(included, name) && !matches(excluded, name);
    }

    /** Returns true if a name is left out only because it begins with two underscores. */
    public boolean overlooks(String name) {
        return selectsByDefault && !matches(included, name) && !matches(excluded, name);
    }

    private static boolean matches(List<Pattern> patterns, String name) {
        return patterns.stream().anyMatch(pattern -> pattern.matches(name));
    }

    /** Returns the pattern that matches only this topic. */
    public static String patternFor(String topic) {
        return topic.replace(".", "\\.");
    }
}
