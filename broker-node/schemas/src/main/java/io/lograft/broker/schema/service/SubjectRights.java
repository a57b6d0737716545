package io.lograft.broker.schema.service;

import io.lograft.access.Names;
import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.access.Caller;
import io.lograft.broker.access.RefusedException;
import io.lograft.broker.schema.registry.RegistryImage;
import io.lograft.broker.schema.registry.RegistryRecord.Version;
import io.lograft.broker.schema.registry.SchemaId;
import io.lograft.broker.schema.registry.SubjectName;
import io.lograft.broker.schema.registry.SubjectSettings;
import io.lograft.broker.schema.registry.VersionName;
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
 * schemas.
 */
record SubjectRights(Caller caller) {
    void demand(Operation operation, SubjectName subject) {
        demand(operation, subject.isContext() ? Resource.CLUSTER : resourceOf(operation, subject));
    }

    /** The readers of a subject need its replaced versions for old records. */
    private static Resource resourceOf(Operation operation, SubjectName subject) {
        return Resource.subject((operation == Operation.DESCRIBE ? subject.original() : subject).toString());
    }

    void demand(Operation operation, Resource resource) {
        caller.refusal(operation, resource).ifPresent(RefusedException::raise);
    }

    /** Resolves an alias, and authorizes the operation on both the alias and its target. */
    SubjectName demandBehindAlias(RegistryImage image, Operation operation, SubjectName asked) {
        SubjectName subject = SubjectSettings.behindAlias(image, asked);
        Stream.of(asked, subject).distinct().forEach(one -> demand(operation, one));
        return subject;
    }

    /** Requires read access to all references, because a schema exposes the schemas that it refers to. */
    void demandReferences(RegistryImage image, SubjectName subject, SchemaDefinition definition) {
        definition
                .references()
                .forEach(reference -> demandVersion(image, VersionName.of(reference, subject.context())));
    }

    boolean mayRead(RegistryImage image, VersionName name) {
        return maySee(name.subject()) || isReferredByVisible(image, List.of(name));
    }

    void demandVersion(RegistryImage image, VersionName name) {
        if (maySee(name.subject()) || !isReferredByVisible(image, List.of(name))) {
            demand(Operation.DESCRIBE, name.subject());
        }
    }

    /**
     * Authorizes reading a schema. One without a subject, which only an import leaves, needs permission on all
     * subjects.
     */
    void demandSchema(RegistryImage image, SchemaId id) {
        List<VersionName> uses = namesOf(image, id);
        Optional<VersionName> seen =
                uses.stream().filter(use -> maySee(use.subject())).findFirst();
        if (seen.isPresent()) {
            demand(Operation.DESCRIBE, seen.get().subject());
        } else if (!isReferredByVisible(image, uses)) {
            // The refusal must not name the subjects that have the id.
            caller.refusal(Operation.DESCRIBE, Resource.subject(Names.ANY))
                    .map(
                            why -> !why.code().isDenial()
                                    ? why
                                    : new Failure(
                                            why.code(),
                                            caller.identity().principal() + " may not read schema " + id.number()
                                                    + "; that needs the right to describe its subject or its topic, which for a dead letter is the topic that it came from"))
                    .ifPresent(RefusedException::raise);
            uses.forEach(use -> demand(Operation.DESCRIBE, use.subject()));
        }
    }

    boolean maySee(SubjectName subject) {
        return caller.may(Operation.DESCRIBE, resourceOf(Operation.DESCRIBE, subject));
    }

    boolean maySee(Version version) {
        return maySee(version.name().subject());
    }

    /** True if a schema that the caller may see needs one of these versions, directly or through others. */
    private boolean isReferredByVisible(RegistryImage image, List<VersionName> names) {
        Set<SchemaId> seen = new HashSet<>();
        Deque<VersionName> open = new ArrayDeque<>(names);
        while (!open.isEmpty()) {
            for (SchemaId referrer : image.referrersOf(open.removeFirst())) {
                List<VersionName> uses = seen.add(referrer) ? namesOf(image, referrer) : List.of();
                if (uses.stream().anyMatch(use -> maySee(use.subject()))) {
                    return true;
                }
                open.addAll(uses);
            }
        }
        return false;
    }

    private static List<VersionName> namesOf(RegistryImage image, SchemaId id) {
        return image.usesOf(id).stream().map(Version::name).toList();
    }
}
