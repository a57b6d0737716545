package io.lograft.broker.group;

import java.util.List;

/**
 * The topics that a group member subscribes to.
 *
 * @param assignor the preferred server-side assignor; empty for no preference
 * @param topics topic names, sorted and distinct
 * @param pattern empty, or a regular expression (RE2) for whole names
 * @param reader the principal whose ACLs limit the pattern's matches; empty for no limit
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
