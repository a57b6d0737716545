package io.lograft.broker.mirror;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.group.RegexSizeEstimator;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.MirrorTopicSelector;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.model.ErrorCode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** Selects the topics and groups that a mirror copies, by regular expressions. Immutable. */
public final class MirrorNameFilter {
    private static final int PATTERNS_MAX = 1_000;
    private static final int CHARS_MAX = 100_000;

    /** A pattern that is written as a topic's name, whether its dots are escaped or not. */
    private static final Pattern NAME = Pattern.compile("([\\w.-]|\\\\[.-])+");

    private final List<Pattern> topics;
    private final List<Pattern> excludedTopics;
    private final List<Pattern> groups;
    private final MirrorTopicSelector selector;

    /** Throws {@link RequestFailedException} for a pattern that is not valid. */
    public MirrorNameFilter(Mirror.Selection selection) {
        topics = compiled(selection.topics());
        excludedTopics = compiled(selection.excludedTopics());
        groups = compiled(selection.groups());
        selector = new MirrorTopicSelector(selection);
    }

    /** Throws if one of these patterns names a topic that an exclusion leaves out all the same. */
    public void requireNotExcluded(List<String> included) {
        for (String pattern : included.stream().filter(NAME::matches).toList()) {
            String name = pattern.replace("\\", "");
            for (Pattern exclusion : excludedTopics) {
                if (exclusion.matches(name)) {
                    throw new RequestFailedException(
                            ErrorCode.INVALID_REQUEST,
                            "topic " + TopicNameAndConfigValidator.abbreviate(name)
                                    + " would not be copied, because the exclusion '"
                                    + TopicNameAndConfigValidator.abbreviate(exclusion.pattern())
                                    + "' matches it. End that by giving it with --topic, and name with --exclude what must still be left out");
                }
            }
        }
    }

    private static List<Pattern> compiled(List<String> patterns) {
        if (patterns.size() > PATTERNS_MAX
                || patterns.stream().mapToLong(String::length).sum() > CHARS_MAX
                || patterns.stream()
                                .mapToLong(pattern -> RegexSizeEstimator.of(pattern, CHARS_MAX))
                                .sum()
                        > CHARS_MAX) {
            throw new RequestFailedException(
                    ErrorCode.INVALID_REQUEST,
                    "a mirror takes at most " + PATTERNS_MAX + " patterns of each kind, with " + CHARS_MAX
                            + " characters in all when their repetitions are written out");
        }
        return patterns.stream().map(MirrorNameFilter::compiled).toList();
    }

    private static Pattern compiled(String pattern) {
        try {
            return Pattern.compile(pattern);
        } catch (PatternSyntaxException wrong) {
            throw new RequestFailedException(
                    ErrorCode.INVALID_REQUEST,
                    "'" + TopicNameAndConfigValidator.abbreviate(pattern)
                            + "' is not a regular expression such as 'orders.*': " + wrong.getDescription());
        }
    }

    /** A cluster's own topics are never copied. Others that begin with two underscores need a pattern. */
    public boolean selectsTopic(SourceClusterMetadata.Topic topic) {
        return !topic.isInternal() && selector.selects(topic.name());
    }

    /** Returns true for a topic that is left out only because its name begins with two underscores. */
    public boolean overlooksTopic(SourceClusterMetadata.Topic topic) {
        return !topic.isInternal() && selector.overlooks(topic.name());
    }

    public boolean selectsGroup(String name) {
        return groups.isEmpty() || matches(groups, name);
    }

    /** Takes apart the lists with commas that MirrorMaker has. A group's name may have a comma, so its list also stays whole. */
    public static Mirror.Selection withListsSplit(Mirror.Selection given) {
        return new Mirror.Selection(
                split(given.topics()).toList(),
                split(given.excludedTopics()).toList(),
                Stream.concat(
                                given.groups().stream(),
                                split(given.groups())
                                        .filter(part -> !given.groups().contains(part)))
                        .toList());
    }

    private static Stream<String> split(List<String> lists) {
        return lists.stream().flatMap(list -> parts(list).stream());
    }

    /** A comma within brackets, as in {@code a{1,3}}, belongs to its pattern. Never empty, which would select everything. */
    private static List<String> parts(String list) {
        List<String> parts = new ArrayList<>();
        int depth = 0;
        int start = 0;
        boolean isEscaped = false;
        for (int i = 0; i < list.length(); i++) {
            char next = list.charAt(i);
            if (isEscaped || next == '\\') {
                isEscaped = !isEscaped;
            } else if (next == ',' && depth == 0) {
                parts.add(list.substring(start, i).strip());
                start = i + 1;
            } else if ("([{".indexOf(next) >= 0) {
                depth++;
            } else if (")]}".indexOf(next) >= 0) {
                depth--;
            }
        }
        parts.add(list.substring(start).strip());
        parts.removeIf(String::isEmpty);
        return start == 0 || parts.isEmpty() ? List.of(list) : parts;
    }

    /** A sentence for each pattern of topics that matches none of the source's, which is probably a mistake. */
    public List<String> notesOnTopics(Collection<String> names) {
        return Stream.concat(
                        unmatchedPatterns(topics, names, "topic of the source yet"),
                        unmatchedPatterns(excludedTopics, names, "topic of the source yet, so it excludes nothing"))
                .toList();
    }

    /**
     * Returns a warning for each group pattern that matches none of the source's groups. A comma-separated list is
     * checked part by part.
     */
    public List<String> notesOnGroups(Collection<String> names) {
        List<Pattern> single = groups.stream()
                .filter(pattern -> parts(pattern.pattern()).equals(List.of(pattern.pattern())))
                .toList();
        return unmatchedPatterns(single, names, "group of the source yet").toList();
    }

    private static Stream<String> unmatchedPatterns(List<Pattern> patterns, Collection<String> names, String what) {
        return patterns.stream()
                .filter(pattern -> names.stream().noneMatch(pattern::matches))
                .map(Pattern::pattern)
                .map(text -> "the regular expression '" + text + "' matches no " + what
                        + (text.matches(".*[\\w-]\\*.*") ? ". For any characters, write .* instead of *" : ""));
    }

    private static boolean matches(List<Pattern> patterns, String name) {
        return patterns.stream().anyMatch(pattern -> pattern.matches(name));
    }
}
