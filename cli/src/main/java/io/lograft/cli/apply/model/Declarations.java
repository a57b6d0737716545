package io.lograft.cli.apply.model;

import io.lograft.access.AccessEntry;
import io.lograft.broker.schema.registry.SubjectName;
import io.lograft.client.queue.NewQueue;
import io.lograft.model.SchemaDefinition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What the files of one run ask for. Names are unique, and the values of settings are valid and in their plain form.
 *
 * @param sections those that some file has, even as an empty list. Nothing is pruned in the others, because the file
 *     that has them may have been forgotten
 * @param roles the names under {@code roles}, also those without members
 * @param access the role members, ACLs and quotas
 */
public record Declarations(
        Set<DeclarationSection> sections,
        OwnedNames owned,
        SortedMap<String, Value> settings,
        List<Topic> topics,
        List<Queue> queues,
        List<Subject> subjects,
        Set<String> roles,
        List<Entry> access) {
    /** The value of a setting. */
    public record Value(FilePosition position, String plain) {}

    /** A topic. A count is empty if the cluster chooses it. */
    public record Topic(
            FilePosition position,
            String name,
            OptionalInt partitionCount,
            OptionalInt replicaCount,
            SortedMap<String, Value> config) {}

    /** A queue, with the topics that it reads. */
    public record Queue(FilePosition position, String name, List<String> topics, SortedMap<String, Value> config) {
        public NewQueue definition() {
            return new NewQueue(name, topics, plain(config));
        }
    }

    /** A subject with its schemas, oldest first, or a context with only settings. */
    public record Subject(
            FilePosition position, SubjectName name, SortedMap<String, Value> config, List<Schema> versions) {}

    /**
     * One version of a subject.
     *
     * @param definition has no references, because their numbers depend on the cluster
     * @param compatibility the level at which this version is registered, in place of the subject's
     */
    public record Schema(
            FilePosition position,
            SchemaDefinition definition,
            List<Reference> references,
            Optional<String> compatibility) {}

    /**
     * A reference to another subject. Without a number it means the last version in the files, or else the latest one
     * in the cluster.
     *
     * @param version a number that the cluster gave
     * @param index the place among that subject's versions in the files, counted from 1
     */
    public record Reference(
            FilePosition position, String name, String subject, OptionalInt version, OptionalInt index) {}

    /** A role member, an ACL or a quota. */
    public record Entry(FilePosition position, AccessEntry value) {}

    /** Returns the values of these settings by their keys. */
    public static SortedMap<String, String> plain(Map<String, Value> config) {
        SortedMap<String, String> values = new TreeMap<>();
        config.forEach((key, value) -> values.put(key, value.plain()));
        return values;
    }

    public boolean has(DeclarationSection section) {
        return sections.contains(section);
    }
}
