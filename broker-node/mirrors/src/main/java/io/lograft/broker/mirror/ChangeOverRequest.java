package io.lograft.broker.mirror;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.client.MirrorFinding;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.ErrorCode;
import io.lograft.model.ShellCommand;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * An operator's request to promote or fail over a mirror's topics.
 *
 * @param topics empty for all of the mirror's topics, which ends the mirror
 * @param accepted the kinds of findings that do not stop a promotion
 */
public record ChangeOverRequest(
        String mirror, List<String> topics, boolean isFailover, Set<String> accepted, long deadlineMs) {
    /** A refusal travels in the trailers of its call, which are small. */
    private static final int FINDINGS_CHARS_MAX = 1_000;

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

    /** Returns why these findings stop a promotion, or empty if the request accepts all of them. */
    Optional<String> refusalOf(List<MirrorFinding> findings) {
        List<MirrorFinding> open = unaccepted(findings);
        if (open.isEmpty()) {
            return Optional.empty();
        }
        String text = open.stream()
                .map(finding -> finding.kind() + " (" + finding.problem() + "; " + finding.cure() + ")")
                .collect(Collectors.joining(", "));
        return Optional.of("the check has found "
                + (text.length() <= FINDINGS_CHARS_MAX ? text : text.substring(0, FINDINGS_CHARS_MAX) + "...")
                + ". \"" + ShellCommand.lograft("mirror check").argument(mirror) + "\" shows all findings. To promote"
                + " in spite of them, add --accept "
                + open.stream().map(MirrorFinding::kind).distinct().collect(Collectors.joining(",")));
    }

    /** Returns true if a part of the source could not be compared, and the request does not accept that. */
    boolean needsAnotherCheck(List<MirrorFinding> findings) {
        return unaccepted(findings).stream().anyMatch(FindingKind.NOT_COMPARED::matches);
    }

    private List<MirrorFinding> unaccepted(List<MirrorFinding> findings) {
        return findings.stream()
                .filter(finding -> finding.isSerious() && !accepted.contains(finding.kind()))
                .toList();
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
