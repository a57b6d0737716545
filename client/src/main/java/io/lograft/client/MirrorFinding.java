package io.lograft.client;

import java.util.List;

/**
 * A difference between a mirror's source and this cluster that matters in a promotion or failover.
 *
 * @param kind such as {@code topic-not-copied} or {@code acls-missing}
 * @param isSerious true if something would be lost or locked out
 * @param subjects the names of the topics, groups, users or settings, or the ACLs; at most 100
 * @param problem a sentence for the operator, as is the cure
 */
public record MirrorFinding(String kind, boolean isSerious, List<String> subjects, String problem, String cure) {
    /** The kind of a finding whose subjects are topics that the mirror selects, but has not copied. */
    public static final String TOPIC_NOT_COPIED = "topic-not-copied";
}
