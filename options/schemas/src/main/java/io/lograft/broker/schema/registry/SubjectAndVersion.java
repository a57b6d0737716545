package io.lograft.broker.schema.registry;

import io.lograft.model.SchemaReference;

/** Identifies a schema registry version by its subject and version number. */
public record SubjectAndVersion(SubjectName subject, int number) implements Comparable<SubjectAndVersion> {
    /** The version that a schema of this context refers to. */
    public static SubjectAndVersion of(SchemaReference reference, String context) {
        return new SubjectAndVersion(SubjectName.parse(reference.subject(), context), reference.version());
    }

    @Override
    public int compareTo(SubjectAndVersion other) {
        int bySubject = subject.compareTo(other.subject);
        return bySubject != 0 ? bySubject : Integer.compare(number, other.number);
    }

    @Override
    public String toString() {
        return "version " + number + " of " + subject.title();
    }
}
