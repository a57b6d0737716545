package io.lograft.broker.mirror;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.lograft.broker.group.ExpandedLength;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.control.TopicRules;
import io.lograft.model.ErrorCode;
import java.util.Collection;
import java.util.List;

/** Says which topics and groups a mirror copies. Immutable. */
public final class NameFilter {
    private static final int PATTERNS_MAX = 1_000;
    private static final int CHARS_MAX = 100_000;

    private final List<Pattern> topics;
    private final List<Pattern> excludedTopics;
    private final List<Pattern> groups;

    /** Throws {@link MirrorException} for a pattern that is not valid. */
    public NameFilter(Mirror.Selection selection) {
        topics = compiled(selection.topics());
        excludedTopics = compiled(selection.excludedTopics());
        groups = compiled(selection.groups());
    }

    private static List<Pattern> compiled(List<String> patterns) {
        if (patterns.size() > PATTERNS_MAX
                || patterns.stream().mapToLong(String::length).sum() > CHARS_MAX
                || patterns.stream()
                                .mapToLong(pattern -> ExpandedLength.of(pattern, CHARS_MAX))
                                .sum()
                        > CHARS_MAX) {
            throw new MirrorException(
                    ErrorCode.INVALID_REQUEST,
                    "a mirror takes at most " + PATTERNS_MAX + " patterns of each kind, with " + CHARS_MAX
                            + " characters in all when their repetitions are written out");
        }
        return patterns.stream().map(NameFilter::compiled).toList();
    }

    private static Pattern compiled(String pattern) {
        try {
            return Pattern.compile(pattern);
        } catch (PatternSyntaxException wrong) {
            throw new MirrorException(
                    ErrorCode.INVALID_REQUEST,
                    "'" + TopicRules.abbreviate(pattern) + "' is not a regular expression such as 'orders.*': "
                            + wrong.getDescription());
        }
    }

    /** A cluster's own topics are never copied. Others that begin with two underscores need a pattern. */
    public boolean takes(SourceView.Topic topic) {
        String name = topic.name();
        boolean isChosen = topics.isEmpty() ? !name.startsWith("__") : matches(topics, name);
        return isChosen && !topic.isInternal() && !matches(excludedTopics, name);
    }

    public boolean takesGroup(String name) {
        return groups.isEmpty() || matches(groups, name);
    }

    /** The patterns for topics that match none of these names, which are probably mistakes. */
    public List<String> idlePatterns(Collection<String> names) {
        return topics.stream()
                .filter(pattern -> names.stream().noneMatch(pattern::matches))
                .map(Pattern::pattern)
                .toList();
    }

    private static boolean matches(List<Pattern> patterns, String name) {
        return patterns.stream().anyMatch(pattern -> pattern.matches(name));
    }
}
