package io.lograft.broker.mirror;

import io.lograft.access.AccessEntry;
import io.lograft.access.AccessRule;
import io.lograft.access.Resource;
import io.lograft.metadata.control.MirrorOwnership;
import io.lograft.metadata.image.ClusterImage;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.stream.Stream;

/**
 * Keeps a source's changes of ACLs away from the topics that have been promoted, while the mirror continues for others.
 * An ACL for a prefix or for all topics may cover both kinds. Its change is then made topic by topic. Pure.
 *
 * @param promoted the topics that belong to this cluster
 * @param mirrored those that still belong to the source
 */
public record PromotedTopicAcls(SortedSet<String> promoted, SortedSet<String> mirrored) {
    public static final PromotedTopicAcls NONE =
            new PromotedTopicAcls(Collections.emptySortedSet(), Collections.emptySortedSet());

    public static PromotedTopicAcls of(ClusterImage image, String mirror) {
        return new PromotedTopicAcls(
                MirrorOwnership.promotedTopics(image, mirror), MirrorOwnership.mirroredTopics(image, mirror));
    }

    /** Returns what is copied in place of an entry that the source has added. */
    Stream<AccessEntry> insteadOfAdded(AccessEntry entry) {
        return entry instanceof AccessRule rule
                        && forEach(promoted, rule).findAny().isPresent()
                ? forEach(mirrored, rule)
                : Stream.of(entry);
    }

    /** Returns the ACLs that the promoted topics keep of an entry that the source has removed. */
    List<AccessEntry> keptOfRemoved(AccessEntry entry) {
        return entry instanceof AccessRule rule ? forEach(promoted, rule).toList() : List.of();
    }

    private static Stream<AccessEntry> forEach(SortedSet<String> topics, AccessRule rule) {
        return topics.stream()
                .map(Resource::topic)
                .filter(rule::isAbout)
                .map(topic ->
                        new AccessRule(rule.principal(), rule.host(), rule.operation(), topic, false, rule.isDeny()));
    }
}
