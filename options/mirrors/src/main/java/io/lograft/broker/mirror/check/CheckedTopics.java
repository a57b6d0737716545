package io.lograft.broker.mirror.check;

import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.ShellCommand;
import java.util.Collection;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The topics of a mirror that a check is about.
 *
 * @param requested the names that the operator has given; empty for the whole mirror
 * @param links of those that are or were copied, by name
 */
public record CheckedTopics(
        ClusterImage image, Mirror mirror, Set<String> requested, SortedMap<String, TopicLink> links) {
    public static CheckedTopics of(ClusterImage image, Mirror mirror, Collection<String> requested) {
        SortedMap<String, TopicLink> links = new TreeMap<>();
        image.mirrors()
                .linksOf(mirror.name())
                .forEach(link ->
                        links.put(image.topic(link.topic()).orElseThrow().name(), link));
        CheckedTopics topics = new CheckedTopics(image, mirror, Set.copyOf(requested), links);
        links.keySet().removeIf(name -> !topics.covers(name));
        return topics;
    }

    public boolean covers(String topic) {
        return isWholeMirror() || requested.contains(topic);
    }

    public boolean isWholeMirror() {
        return requested.isEmpty();
    }

    public boolean isMirrored(String topic) {
        return links.containsKey(topic) && links.get(topic).isReadOnly();
    }

    boolean hasEnded() {
        return mirror.state() == Mirror.State.ENDED;
    }

    /** Returns a command about this mirror, such as {@code lograft mirror resume NAME}. */
    ShellCommand command(String verb) {
        return ShellCommand.lograft("mirror " + verb).argument(mirror.name());
    }
}
