package io.lograft.broker.mirror;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.ErrorCode;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * An operator's request to promote or fail over a mirror's topics.
 *
 * @param topics empty for all of the mirror's topics, which ends the mirror
 */
public record ChangeOverRequest(String mirror, List<String> topics, boolean isFailover, long deadlineMs) {
    public TopicLink.State goal() {
        return isFailover ? TopicLink.State.FAILED_OVER : TopicLink.State.PROMOTED;
    }

    boolean endsMirror() {
        return topics.isEmpty();
    }

    public RequestFailedException unknownTopic(String name) {
        return unknownTopic(mirror, name);
    }

    public static RequestFailedException unknownTopic(String mirror, String name) {
        return new RequestFailedException(
                ErrorCode.UNKNOWN_TOPIC,
                "mirror " + mirror + " has no topic '" + TopicNameAndConfigValidator.abbreviate(name) + "'");
    }

    RequestFailedException refusal(String blockedReason) {
        return new RequestFailedException(
                ErrorCode.UNSAFE_CHANGE,
                "no topic of mirror " + mirror + " was made writable, because " + blockedReason);
    }

    /** Returns the names of those of the request's topics whose links are wanted. */
    public SortedSet<String> topicsIn(ClusterImage image, Predicate<TopicLink> isWanted) {
        return image.mirrors().linksOf(mirror).stream()
                .filter(isWanted)
                .map(link -> image.topic(link.topic()).orElseThrow().name())
                .filter(name -> topics.isEmpty() || topics.contains(name))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
