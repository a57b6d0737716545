package io.lograft.broker.group;

import java.util.List;

/**
 * The topics that a member wants to read.
 *
 * @param assignor how it wants partitions to be spread; empty: no wish
 * @param topics names of topics, sorted and without repetition
 * @param pattern empty, or a regular expression (RE2) for whole names
 * @param reader the user whose rights limit the pattern's matches; empty for no limit
 */
public record Subscription(String assignor, List<String> topics, String pattern, String reader) {
    public static final Subscription NONE = new Subscription("", List.of(), "");

    public Subscription {
        topics = topics.stream().distinct().sorted().toList();
    }

    public Subscription(String assignor, List<String> topics, String pattern) {
        this(assignor, topics, pattern, "");
    }
}
