package io.lograft.broker.mirror.check;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A difference between a mirror's source and this cluster that matters in a change-over.
 *
 * @param subjects the names of what differs; at most {@link #SUBJECTS_MAX}
 */
public record ChangeOverFinding(Kind kind, List<String> subjects, String problem, String cure) {
    static final int SUBJECTS_MAX = 100;

    /** A sentence names no more subjects, so that it stays readable. */
    private static final int NAMED_MAX = 20;

    /** The kinds, in the order in which they are shown. A serious one loses something or locks somebody out. */
    public enum Kind {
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

        private final boolean isSerious;

        Kind(boolean isSerious) {
            this.isSerious = isSerious;
        }

        public boolean isSerious() {
            return isSerious;
        }

        /** Returns the name that scripts see. */
        public String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    public ChangeOverFinding {
        subjects = List.copyOf(subjects.subList(0, Math.min(subjects.size(), SUBJECTS_MAX)));
    }

    /** Returns a finding whose problem ends with the names of its subjects, or nothing if there are none. */
    public static Stream<ChangeOverFinding> about(Kind kind, Collection<?> subjects, String problem, String cure) {
        List<String> names = subjects.stream().map(Object::toString).distinct().toList();
        return names.isEmpty()
                ? Stream.empty()
                : Stream.of(new ChangeOverFinding(kind, names, problem + ": " + listed(names), cure));
    }

    /** Like {@link #about}, with a cure for each subject. It names the only one, or has NAME in its place. */
    public static Stream<ChangeOverFinding> aboutEach(
            Kind kind, Collection<String> subjects, String problem, UnaryOperator<String> cure) {
        return about(
                kind,
                subjects,
                problem,
                cure.apply(subjects.size() == 1 ? subjects.iterator().next() : "NAME"));
    }

    /** Returns the finding that a part of the source could not be read. */
    public static ChangeOverFinding notCompared(String part, String reason, String cure) {
        return new ChangeOverFinding(
                Kind.NOT_COMPARED, List.of(part), "the " + part + " could not be compared: " + reason, cure);
    }

    ChangeOverFinding followedBy(String sentences) {
        return new ChangeOverFinding(kind, subjects, problem + sentences, cure);
    }

    static String listed(List<String> names) {
        String first = names.stream().limit(NAMED_MAX).collect(Collectors.joining(", "));
        return names.size() > NAMED_MAX ? first + " and " + (names.size() - NAMED_MAX) + " more" : first;
    }
}
