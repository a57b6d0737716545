package io.lograft.broker.schema.service;

import io.lograft.access.Names;
import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.access.Caller;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.schema.registry.SchemaId;
import io.lograft.broker.schema.registry.SchemaRegistryImage;
import io.lograft.broker.schema.registry.SchemaRegistryRecord.Version;
import io.lograft.broker.schema.registry.SubjectAndVersion;
import io.lograft.broker.schema.registry.SubjectName;
import io.lograft.broker.schema.registry.SubjectSettings;
import io.lograft.model.Failure;
import io.lograft.model.SchemaDefinition;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Authorizes one caller's operations on schema registry subjects. Permission to describe a subject includes reading its
 * schemas, because a producer that may only write has to look up its schema too.
 */
record SubjectAuthorizer(Caller caller) {
    void authorize(Operation operation, SubjectName subject) {
        authorize(operation, subject.isContext() ? Resource.CLUSTER : resourceOf(operation, subject));
    }

    /** The readers of a subject need its replaced versions for old records. */
    private static Resource resourceOf(Operation operation, SubjectName subject) {
        return Resource.subject((operation == Operation.DESCRIBE ? subject.original() : subject).toString());
    }

    void authorize(Operation operation, Resource resource) {
        caller.authorize(operation, resource).ifPresent(RequestFailedException::raise);
    }

    /** Resolves an alias, and authorizes the operation on both the alias and its target. */
    SubjectName resolveAliasAndAuthorize(SchemaRegistryImage image, Operation operation, SubjectName requested) {
        SubjectName subject = SubjectSettings.resolveAlias(image, requested);
        Stream.of(requested, subject).distinct().forEach(one -> authorize(operation, one));
        return subject;
    }

    /** Requires read access to all references, because a schema exposes the schemas that it refers to. */
    void authorizeReferences(SchemaRegistryImage image, SubjectName subject, SchemaDefinition definition) {
        definition
                .references()
                .forEach(reference -> authorizeVersion(image, SubjectAndVersion.of(reference, subject.context())));
    }

    boolean mayRead(SchemaRegistryImage image, SubjectAndVersion name) {
        return maySee(name.subject()) || isReferredByVisible(image, List.of(name));
    }

    void authorizeVersion(SchemaRegistryImage image, SubjectAndVersion name) {
        if (maySee(name.subject()) || !isReferredByVisible(image, List.of(name))) {
            authorize(Operation.DESCRIBE, name.subject());
        }
    }

    /**
     * Authorizes reading a schema. One without a subject, which only an import leaves, needs permission on all
     * subjects.
     */
    void authorizeSchema(SchemaRegistryImage image, SchemaId id) {
        List<SubjectAndVersion> uses = namesOf(image, id);
        Optional<SubjectAndVersion> seen =
                uses.stream().filter(use -> maySee(use.subject())).findFirst();
        if (seen.isPresent()) {
            authorize(Operation.DESCRIBE, seen.get().subject());
        } else if (!isReferredByVisible(image, uses)) {
            // The refusal must not name the subjects that have the id.
            caller.authorize(Operation.DESCRIBE, Resource.subject(Names.ANY))
                    .map(
                            why -> !why.code().isDenial()
                                    ? why
                                    : new Failure(
                                            why.code(),
                                            caller.identity().principal() + " may not read schema " + id.number()
                                                    + "; that needs the right to describe its subject or its topic, which for a dead letter is the topic that it came from"))
                    .ifPresent(RequestFailedException::raise);
            uses.forEach(use -> authorize(Operation.DESCRIBE, use.subject()));
        }
    }

    boolean maySee(SubjectName subject) {
        return caller.may(Operation.DESCRIBE, resourceOf(Operation.DESCRIBE, subject));
    }

    boolean maySee(Version version) {
        return maySee(version.name().subject());
    }

    /**
     * Returns true if a schema that the caller may see references one of these versions, directly or through other
     * schemas.
     */
    private boolean isReferredByVisible(SchemaRegistryImage image, List<SubjectAndVersion> names) {
        Set<SchemaId> seen = new HashSet<>();
        Deque<SubjectAndVersion> open = new ArrayDeque<>(names);
        while (!open.isEmpty()) {
            for (SchemaId referrer : image.referrersOf(open.removeFirst())) {
                List<SubjectAndVersion> uses = seen.add(referrer) ? namesOf(image, referrer) : List.of();
                if (uses.stream().anyMatch(use -> maySee(use.subject()))) {
                    return true;
                }
                open.addAll(uses);
            }
        }
        return false;
    }

    private static List<SubjectAndVersion> namesOf(SchemaRegistryImage image, SchemaId id) {
        return image.usesOf(id).stream().map(Version::name).toList();
    }
}
