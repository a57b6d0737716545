package io.lograft.broker.mirror;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.client.MirrorFinding;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.Amount;
import io.lograft.model.ErrorCode;
import io.lograft.model.ShellCommand;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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
                + ". \"" + ShellCommand.lograft("mirror check").argument(mirror) + "\" shows all findings"
                + advice(open));
    }

    private static String advice(List<MirrorFinding> open) {
        Map<Boolean, List<MirrorFinding>> byAcceptance = open.stream()
                .collect(Collectors.partitioningBy(finding -> Stream.of(FindingKind.values())
                        .anyMatch(kind -> kind.matches(finding) && kind.canBeAccepted())));
        String kinds = byAcceptance.get(true).stream()
                .map(MirrorFinding::kind)
                .distinct()
                .collect(Collectors.joining(","));
        if (byAcceptance.get(false).isEmpty()) {
            return ". To promote in spite of them, add --accept " + kinds;
        }
        MirrorFinding first = byAcceptance.get(false).getFirst();
        return ". " + first.kind() + " cannot be accepted: " + first.cure()
                + (kinds.isEmpty() ? "" : ". To promote in spite of the others, add --accept " + kinds);
    }

    /** Returns why the source's topics stop a promotion of those that are {@code mirrored}, whatever it accepts. */
    Optional<String> refusalOf(ChangeOverActions.SyncedTopics synced, Set<String> mirrored) {
        List<String> deleted =
                synced.deleted().stream().filter(mirrored::contains).toList();
        if (!deleted.isEmpty()) {
            return Optional.of("the source no longer has or shows these topics: " + Amount.some(deleted)
                    + ". For each, "
                    + SourceClusterMetadata.cureOfDeletion(mirror, deleted.size() == 1 ? deleted.getFirst() : "NAME"));
        }
        // An ended mirror would never copy a topic that could not be created here, or is newer than the request.
        List<String> left = synced.copied().stream()
                .filter(name -> !mirrored.contains(name))
                .toList();
        if (endsMirror() && !left.isEmpty()) {
            return Optional.of("these topics of the source are not mirrored yet: " + Amount.some(left)
                    + ". See \"lograft mirror describe\" and try again, or name the other topics with --topic");
        }
        return Optional.empty();
    }

    /** Returns why a partition of these topics is no longer copied, if there is such a partition. */
    static Optional<String> failureIn(ClusterImage image, Collection<String> names) {
        return names.stream()
                .flatMap(name -> image
                        .topic(name)
                        .flatMap(topic -> image.mirrors().link(topic.id()))
                        .stream()
                        .flatMap(link -> link.findings().failures().entrySet().stream())
                        .map(failure -> name + "-" + failure.getKey() + " has failed: " + failure.getValue()))
                .findFirst();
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
