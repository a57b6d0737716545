package io.lograft.client.core.group;

import java.util.Collection;
import java.util.List;
import java.util.TreeSet;

/**
 * A consumer's subscription: topic names, a pattern, or both.
 *
 * @param topics names, sorted
 * @param pattern also reads topics whose whole name matches this RE2 expression; empty: none
 */
public record TopicSubscription(List<String> topics, String pattern) {
    public TopicSubscription {
        topics = List.copyOf(new TreeSet<>(topics));
        if (topics.isEmpty() && pattern.isEmpty()) {
            throw new IllegalArgumentException("a subscription names topics or a pattern");
        }
    }

    /** Returns true if the subscription includes this topic name. */
    public boolean covers(String topic) {
        return topics.contains(topic) || (!pattern.isEmpty() && topic.matches(pattern));
    }

    public static TopicSubscription toTopics(Collection<String> topics) {
        return new TopicSubscription(List.copyOf(topics), "");
    }

    public static TopicSubscription toPattern(String pattern) {
        return new TopicSubscription(List.of(), pattern);
    }
}
