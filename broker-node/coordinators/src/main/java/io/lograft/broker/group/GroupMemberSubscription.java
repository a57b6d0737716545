package io.lograft.broker.group;

import java.util.List;

/**
 * The topics that a group member subscribes to, as the group coordinator stores them.
 *
 * @param assignor the preferred server-side assignor; empty for no preference
 * @param topics topic names, sorted and distinct
 * @param pattern a regular expression (RE2) that must match a whole topic name; empty for none
 * @param reader the principal whose ACLs restrict which topics the pattern matches; empty for no restriction
 */
public record GroupMemberSubscription(String assignor, List<String> topics, String pattern, String reader) {
    public static final GroupMemberSubscription NONE = new GroupMemberSubscription("", List.of(), "", "");

    public GroupMemberSubscription {
        topics = topics.stream().distinct().sorted().toList();
    }
}
