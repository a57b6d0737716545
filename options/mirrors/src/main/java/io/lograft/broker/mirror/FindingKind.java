package io.lograft.broker.mirror;

import io.lograft.client.MirrorFinding;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The kinds of {@link MirrorFinding}s, in the order in which they are shown. A serious one loses something or locks somebody
 * out. Each kind creates its findings.
 */
public enum FindingKind {
    NOT_COMPARED(true),
    PAUSED(true),
    TOPIC_NOT_COPIED(true),
    TOPIC_OVERLOOKED(true),
    TOPIC_DELETED(true),
    PARTITIONS_BEHIND(true),
    PRODUCERS_WRITING(true),
    RECORDS_LEFT_BEHIND(true),
    OFFSETS_NOT_COPIED(true),
    QUEUE_INCOMPLETE(true),
    CHANGELOG_NOT_COPIED(true),
    SCHEMAS_NOT_COPIED(true),
    ACLS_MISSING(true),
    DENIALS_MISSING(true),
    WRITES_REVOKED(true),
    USERS_MISSING(true),
    OPEN_AT_SOURCE(true),
    RETENTION_SHORTER(true),
    TOPICS_LEFT_OUT(false),
    GROUPS_LEFT_OUT(false),
    GROUPS_AT_SOURCE(false),
    GROUPS_BEHIND(false),
    PRODUCERS_RECENT(false),
    SCHEMAS_IN_TOPIC(false),
    WRITES_DENIED_AT_SOURCE(false),
    ACLS_NOT_ENFORCED(false),
    USERS_UNVERIFIED(false),
    SETTING_DIFFERS(false);

    public static final int SUBJECTS_MAX = 100;

    /** The subject of {@link #NOT_COMPARED} if nothing could be read. */
    public static final String SOURCE = "source";

    /** The subject of {@link #NOT_COMPARED} if the source's registry could not be read. */
    public static final String SCHEMAS = "schemas";

    /** A sentence names no more subjects, so that it stays readable. */
    private static final int NAMED_MAX = 20;

    private final boolean isSerious;

    FindingKind(boolean isSerious) {
        this.isSerious = isSerious;
    }

    /** A promotion waits at some serious findings, and is always refused at others. */
    public boolean canBeAccepted() {
        return switch (this) {
            case PARTITIONS_BEHIND, PRODUCERS_WRITING, PAUSED, TOPIC_DELETED -> false;
            default -> isSerious;
        };
    }

    /** Returns the name that scripts see. */
    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public boolean matches(MirrorFinding finding) {
        return word().equals(finding.kind());
    }

    /** Returns a finding with at most {@link #SUBJECTS_MAX} of these subjects. */
    public MirrorFinding finding(List<String> subjects, String problem, String cure) {
        return new MirrorFinding(
                word(), isSerious, subjects.stream().limit(SUBJECTS_MAX).toList(), problem, cure);
    }

    /** Returns a finding whose problem ends with the names of its subjects, or nothing if there are none. */
    public Stream<MirrorFinding> about(Collection<?> subjects, String problem, String cure) {
        List<String> names = subjects.stream().map(Object::toString).distinct().toList();
        return names.isEmpty() ? Stream.empty() : Stream.of(finding(names, problem + ": " + listed(names), cure));
    }

    /** Like {@link #about}, with a cure for each subject. It names the only one, or has NAME in its place. */
    public Stream<MirrorFinding> aboutEach(Collection<String> subjects, String problem, UnaryOperator<String> cure) {
        return about(
                subjects,
                problem,
                cure.apply(subjects.size() == 1 ? subjects.iterator().next() : "NAME"));
    }

    /** Returns the finding that a part of the source could not be read. */
    public static MirrorFinding notCompared(String part, String reason, String cure) {
        return NOT_COMPARED.finding(List.of(part), "the " + part + " could not be compared: " + reason, cure);
    }

    /** Returns true if the finding leaves open whether the built-in registry has all schemas of the source. */
    public static boolean mayLackSchemas(MirrorFinding finding) {
        return SCHEMAS_NOT_COPIED.matches(finding)
                || SCHEMAS_IN_TOPIC.matches(finding)
                || (NOT_COMPARED.matches(finding)
                        && (finding.subjects().contains(SOURCE)
                                || finding.subjects().contains(SCHEMAS)));
    }

    /** Orders findings by their kinds. */
    public static Comparator<MirrorFinding> order() {
        List<String> words = Stream.of(values()).map(FindingKind::word).toList();
        return Comparator.comparingInt(finding -> words.indexOf(finding.kind()));
    }

    public static String listed(List<String> names) {
        String first = names.stream().limit(NAMED_MAX).collect(Collectors.joining(", "));
        return names.size() > NAMED_MAX ? first + " and " + (names.size() - NAMED_MAX) + " more" : first;
    }
}
