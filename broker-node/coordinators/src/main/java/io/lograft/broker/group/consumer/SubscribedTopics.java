package io.lograft.broker.group.consumer;

import io.lograft.broker.group.GroupCoordinatorTopicView;
import io.lograft.broker.group.GroupRecord.ConsumerMemberState;
import io.lograft.broker.group.TopicPattern;
import io.lograft.model.TopicId;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The subscriptions of a consumer group's members, resolved against the existing topics.
 *
 * @param topics the subscribed topics, by member id
 * @param partitionCounts for every subscribed topic
 */
record SubscribedTopics(SortedMap<String, SortedSet<TopicId>> topics, SortedMap<TopicId, Integer> partitionCounts) {
    static final SubscribedTopics NONE = new SubscribedTopics(new TreeMap<>(), new TreeMap<>());

    static SubscribedTopics of(Collection<ConsumerMemberState> members, GroupCoordinatorTopicView catalog) {
        SubscribedTopics subscribed = new SubscribedTopics(new TreeMap<>(), new TreeMap<>());
        Map<String, List<String>> matches = new HashMap<>();
        for (ConsumerMemberState member : members) {
            SortedSet<TopicId> topics = new TreeSet<>();
            member.subscription().topics().forEach(name -> subscribed.add(name, catalog, topics));
            String pattern = member.subscription().pattern();
            if (!pattern.isEmpty()) {
                matches.computeIfAbsent(pattern, any -> TopicPattern.matches(pattern, catalog)).stream()
                        .filter(name -> catalog.isVisible(member.subscription().reader(), name))
                        .forEach(name -> subscribed.add(name, catalog, topics));
            }
            subscribed.topics.put(member.identity().memberId(), topics);
        }
        return subscribed;
    }

    private void add(String name, GroupCoordinatorTopicView catalog, SortedSet<TopicId> topics) {
        catalog.find(name).ifPresent(topic -> {
            topics.add(topic.id());
            partitionCounts.put(topic.id(), topic.partitionCount());
        });
    }
}
