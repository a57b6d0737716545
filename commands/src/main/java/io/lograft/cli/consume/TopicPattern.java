package io.lograft.cli.consume;

import io.lograft.client.GroupProtocol;
import io.lograft.client.TopicListing;
import io.lograft.model.ReplacedNames;
import io.lograft.model.TopicId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The pattern of {@code consume --include}. Pure.
 *
 * @param atStart the topics that matched when the command started
 */
record TopicPattern(Pattern names, Map<String, TopicId> atStart) {
    /** Finds whatever Java may read differently from RE2: groups with flags or look-around, possessives, escapes, nested classes. */
    private static final Pattern BEYOND_RE2 = Pattern.compile("\\(\\?|[*+?}]\\+|\\\\[^.dw-]|&&|\\[[^]]*\\[");

    static TopicPattern of(Pattern names, List<TopicListing> topics) {
        return new TopicPattern(names, new TopicPattern(names, Map.of()).matching(topics));
    }

    /** Returns the names that matched at the start, and belong to other topics now. */
    Set<String> recreated(List<TopicListing> topics) {
        return matching(topics).entrySet().stream()
                .filter(topic ->
                        !atStart.getOrDefault(topic.getKey(), topic.getValue()).equals(topic.getValue()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /** Returns the ids of the matching topics by their names. */
    Map<String, TopicId> matching(List<TopicListing> topics) {
        return topics.stream()
                .filter(topic -> !topic.isInternal()
                        && !ReplacedNames.isReplaced(topic.name())
                        && names.matcher(topic.name()).matches())
                .collect(Collectors.toMap(TopicListing::name, TopicListing::id, (first, _) -> first, TreeMap::new));
    }

    /** The brokers evaluate a pattern with RE2. A member of the classic protocol does it itself, in Java's syntax. */
    GroupProtocol groupProtocol() {
        return BEYOND_RE2.matcher(names.pattern()).find() ? GroupProtocol.CLASSIC : GroupProtocol.CONSUMER;
    }
}
